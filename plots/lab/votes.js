// Votes: which server has voted for which, and why.

// ballotIn reads the vote in a NOTIFICATION.
function ballotIn(m) {
  const found = m?.text.match(/^NOTIFICATION round (\d+): \w+ votes for (\d+) \(epoch (\d+), zxid (\S+)\)/);
  return found && { round: +found[1], leader: +found[2], epoch: +found[3], zxid: found[4] };
}

// voteIn returns the vote that a step casts or refuses, if there is one. Its reason is the name of a text, and the values for it.
function voteIn(step, run) {
  const e = step.parts.findLast((p) => /^Vote(Cast|Refused)$/.test(p.e.type))?.e;
  if (!e) return null;
  const vote = { at: step.at, node: step.node, peer: e.peer, round: e.epoch, refused: e.type === "VoteRefused" };
  vote.from = step.parts.find((p) => p.what === "receive")?.e.node;
  vote.interrupts = step.parts.some((p) => p.e.type === "WaitRestarted");
  const led = run.protocol === "zab" && run.lives.findLast((l) => l.role === "leader" && l.active && l.at < step.at);
  vote.election = `${led?.epoch} ${vote.round}`; // a Zab server counts its rounds from 1 again after a restart
  const before = run.votes.findLast((v) => v.node === vote.node && !v.refused);
  vote.reason = (run.protocol === "raft" ? raftReason : zabReason)(vote, before, step, run);
  return vote;
}

// raftReason follows mayVote of package raft.
function raftReason({ at, node, peer, round, refused }, before, step, run) {
  if (!refused) return [peer === node ? "stands" : "grants", peer, round];
  const term = run.lives.findLast((l) => l.node === node && l.at <= at)?.epoch;
  if (term > round) return ["oldterm", peer, round, term];
  return before?.round === round ? ["hasvoted", peer, round, before.peer] : ["oldlog", peer];
}

// zabReason follows receiveVote and Vote.beats of package zab.
function zabReason({ peer, round }, before, step) {
  const m = step.parts.find((p) => p.what === "receive")?.e, heard = ballotIn(m);
  if (!heard || step.parts.some((p) => p.e.type === "RoundBegan")) return ["ownvote", round];
  if (before?.round !== round) return ["newround", m.node, round, peer];
  const [name, ...values] = step.parts.findLast((p) => p.e.type === "VoteCast").e.reason; // from bench/lab/votes.go
  return [name, m.node, before.peer, peer, ...values];
}

const explain = (vote) => t("does", vote.node) + t(...vote.reason) + (vote.interrupts ? t("interrupts") : "");

// votesAt are the votes of the instant at which a page pauses or waits.
const votesAt = (run, now) => run.votes.slice(after(run.votes, now - 0.001), after(run.votes, now));
