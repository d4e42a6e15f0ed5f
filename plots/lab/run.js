// One run of one system: what the simulation reports, and the state of everything at any instant.

const ahead = 300; // ms of simulated time that are known before they are shown, so that a message is drawn with its fate
const slice = 2; // ms of one call; it reports the timers at its end, and has about one event of each server

// ask calls the simulation.
function ask(name, ...values) {
  const answer = JSON.parse(raftzab[name](...values));
  if (answer.error) throw new Error(answer.error);
  return answer;
}

const tenth = (t) => Math.round(t * 10) / 10; // actions are at tenths of a millisecond, for short addresses

class Run {
  // A request is what raftzab.open reads.
  constructor(request) {
    this.open(request);
    this.known = 0; // up to this instant the events are known
    this.events = [];
    this.steps = []; // what one server does at one instant, without heartbeats
    this.votes = []; // cast or refused
    this.lives = []; // changes of role, for the timeline
    this.flying = new Map(); // messages whose fate is not known yet, by number
    this.deadlines = [];
    this.matched = {}; // the last matchIndex that a server has reported
    this.sum = ""; // the checksum of the known events
    this.marks = []; // by slice: what was known before it
    const nodes = [null];
    for (let id = 1; id <= this.voters + this.observers; id++) nodes.push({ id, up: false, paused: false, role: "down", log: [], committed: "0.0", epoch: 0, leader: 0, vote: 0, round: 0, heard: {}, since: 0, until: 0 });
    this.frames = [{ at: -1, next: 0, nodes, flying: new Map(), lost: [], cut: new Set(), slow: new Set(), harms: new Map(), requests: [], newest: 0 }];
    this.state = copy(this.frames[0]);
  }

  open(request) {
    const { world, protocol, voters, observers, delay } = ask("open", JSON.stringify(request));
    if (this.world) raftzab.close(this.world);
    Object.assign(this, { request, world, protocol, voters, observers, delay, epoch: protocol === "raft" ? "term" : "epoch" });
    this.held = 100 + mean(request.settings.Network.Delay); // ms: a message that needs longer was sent again after a loss or a cut
  }

  // checksum is that of all events up to t.
  checksum(t) {
    const { world } = ask("open", JSON.stringify(this.request)), { checksum } = ask("run", world, t, true);
    raftzab.close(world);
    return checksum;
  }

  // late are messages that were lost on their way to a server that can be reached again.
  late(s) {
    const hears = (id) => s.nodes[id].up && !s.nodes[id].paused;
    return [...s.flying.values()].filter((m) => Math.min(m.end ?? this.known, s.at + ahead) - m.at_ms >= this.held && hears(m.node) && hears(m.peer) && !s.cut.has(`${m.node}-${m.peer}`));
  }

  // change continues with another request, which differs from t on. It goes back to the beginning of a slice,
  // and forgets all that came later. The run is then the same as one that has begun with this request.
  change(request, t) {
    this.open(request);
    let i = Math.max(0, Math.min(Math.ceil(t / slice), this.marks.length) - 1);
    if (i && ask("run", this.world, i * slice, true).checksum !== this.marks[i].sum) { // a fault can move the end of a scenario's workload
      this.open(request);
      i = 0;
    }
    const [mark] = this.marks.splice(i);
    if (!mark) return;
    Object.assign(this, { known: i * slice, deadlines: mark.deadlines, matched: mark.matched, sum: mark.sum });
    for (const { m } of this.events.slice(mark.events)) {
      delete m?.end;
      delete m?.lost;
    }
    for (const list of ["events", "steps", "votes", "lives"]) this[list].length = mark[list];
    this.flying = new Map(this.events.filter((e) => e.kind === "message" && e.end === undefined).map((e) => [e.message, e]));
    this.frames = this.frames.filter((f) => f.next <= this.events.length && f.at <= this.known);
    this.state = copy(this.frames[this.frames.length - 1]);
  }

  // learn lets the simulation go on to an instant, or until the real time is over.
  learn(to, end = Infinity) {
    while (this.known < to && performance.now() < end) {
      const a = ask("run", this.world, this.known + slice, false);
      const { events, steps, votes, lives, deadlines, matched, sum } = this;
      this.marks.push({ events: events.length, steps: steps.length, votes: votes.length, lives: lives.length, deadlines, matched, sum });
      this.sum = a.checksum;
      this.known += slice;
      this.take(a);
    }
  }

  take(answer) {
    const first = this.events.length;
    let now = this.known - slice;
    for (const e of answer.events) {
      now = e.at_ms ??= now; // a change of a log comes with what has caused it
      if (e.kind === "received" || e.kind === "lost") {
        const m = (e.m = this.flying.get(e.message));
        this.flying.delete(e.message);
        m.end = e.at_ms;
        if (e.kind === "lost") m.lost = e.text;
        else e.node = m.peer;
      } else if (e.kind === "message") {
        this.flying.set(e.message, e);
        e.as = this.seenAs(e);
      }
      if (e.kind === "state" || e.kind === "stop") this.lives.push({ at: e.at_ms, node: e.node, ...(e.state || { role: "down" }) });
      this.events.push(e);
    }
    answer.timers.forEach((until, i) => {
      if (until === this.deadlines[i]) return;
      const news = this.events.slice(first);
      let cause = news.findLast((e) => e.node === i + 1); // a timer is set when something happens there
      if (!cause) this.events.push((cause = { kind: "timer", node: i + 1, at_ms: this.known }));
      cause.until = until;
    });
    this.deadlines = answer.timers;
    this.group(this.events.slice(first));
  }

  // seenAs is the type by which a message is drawn: heartbeats and entries have one type in Raft.
  seenAs(e) {
    if (e.type === "AppendEntries" && e.text.includes(" entries=")) return "AppendEntriesData";
    if (e.type !== "AppendEntriesResponse") return e.type;
    const match = +(e.text.match(/matchIndex=(\d+)/) || [0, 0])[1], before = this.matched[e.node];
    if (match !== before) this.matched = { ...this.matched, [e.node]: match }; // a mark keeps the old one
    return match !== before ? "AppendEntriesDataResponse" : e.type;
  }

  // group makes steps, in the form that tell reads. Heartbeats are drawn, but are no news.
  group(events) {
    const steps = [];
    for (const e of events) {
      if (/^(lost|timer|log)$/.test(e.kind) || quiet.has(e.type) || (e.kind === "broken" && this.protocol === "raft")) continue; // Raft does not look at connections
      const what = { message: "send", received: "receive" }[e.kind] || e.kind, node = e.node || 0;
      const part = { what, e: e.m || e }, last = steps[steps.length - 1];
      if (last && last.at === e.at_ms && last.node === node && what !== "receive" && what !== "request") last.parts.push(part);
      else steps.push({ panel: this, at: e.at_ms, node, parts: [part] });
    }
    for (const s of steps) {
      s.vote = voteIn(s, this);
      if (s.vote) this.votes.push(s.vote);
    }
    this.steps.push(...steps.filter((s) => s.parts.some((p) => !chats(p.e))));
  }

  // at returns the state at t, which must be known.
  at(t) {
    if (t < this.state.at) this.state = copy(this.frames.findLast((f) => f.at <= t));
    const s = this.state;
    for (let e; (e = this.events[s.next]) && e.at_ms <= t; ) {
      if (s.next > this.frames[this.frames.length - 1].next + 500 && e.at_ms > s.at) this.frames.push(copy(s));
      apply(s, e);
    }
    s.at = t;
    return s;
  }

  // find returns the first instant after t at which a condition holds, or Infinity if it does not within most ms.
  find(condition, t, most) {
    const s = copy(this.at(t));
    for (let changed = false; ; changed = true) {
      while (!this.events[s.next] && this.known < t + most) this.learn(this.known + slice);
      const e = this.events[s.next];
      if (changed && (!e || e.at_ms > s.at) && condition(s, this)) return s.at;
      if (!e && condition(s, this)) return t + slice; // all servers are down
      if (!e || e.at_ms > t + most) return Infinity;
      apply(s, e);
    }
  }
}

const chats = (e) => e.kind === "message" && look(e.as)[1] === chatter;

const copy = (s) => ({ ...s, nodes: s.nodes.map((n) => n && { ...n }), flying: new Map(s.flying) }); // the rest is replaced, never changed

// apply changes a state by the next event.
function apply(s, e) {
  const n = s.nodes[e.node];
  s.next++;
  s.at = e.at_ms;
  if (e.until !== undefined) Object.assign(n, { since: e.at_ms, until: e.until });
  const act = happened[e.kind];
  if (act) act(s, e, n);
  if (/^(boot|stop|fault)$/.test(e.kind)) s.harms = new Map(harmsIn(s).map((harm) => [harm, s.harms.get(harm) ?? s.at]));
}

// harmsIn names the stopped and paused servers, and the cut links. A state knows since when each harm has lasted.
const harmsIn = (s) => [...s.cut, ...s.nodes.slice(1).filter((n) => !n.up || n.paused).map((n) => `${n.up ? "paused" : "down"} ${n.id}`)];

const pairs = (from, to) => from.flatMap((a) => to.filter((b) => b !== a).map((b) => a + "-" + b));
const apart = (groups, all) => pairs(all, all).filter((p) => !groups.some((g) => p.split("-").every((id) => g.includes(+id))));

// lasts reports whether a fault among the actions is in force in a state. Another fault can end it, also one of a scenario.
function lasts(action, actions, s) {
  const { name, first, at, end } = action, groups = first.split("-").map((g) => g.split(".").map(Number)), [a, b = ids(s)] = groups;
  const unbroken = (harm) => s.harms.get(harm) < at + 0.001; // a fault at 0 takes place a nanosecond later
  if (at > s.at || end <= s.at) return false;
  if (name === "crash" || name === "off") return unbroken(`down ${first}`);
  if (name === "pause") return unbroken(`paused ${first}`);
  if (name === "partition") return actions.findLast((x) => x.name === name && x.at <= s.at) === action && apart(groups, ids(s)).every(unbroken);
  return name === "slow" || [...pairs(a, b), ...(name === "mute" ? [] : pairs(b, a))].some(unbroken);
}

const happened = {
  boot(s, e, n) { Object.assign(n, { up: true, paused: false, role: "follower", active: false, leader: 0, vote: 0, heard: {} }); },
  stop(s, e, n) { Object.assign(n, { up: false, paused: false, role: "down", active: false, leader: 0, vote: 0, heard: {}, until: 0 }); },
  state(s, e, n) { Object.assign(n, e.state); if (n.leader) n.vote = 0; },
  message(s, e) { s.flying.set(e.message, e); },
  lost(s, e) {
    s.flying.delete(e.message);
    s.lost = [...s.lost.slice(-19), e.m];
  },
  received(s, e, n) {
    s.flying.delete(e.message);
    const m = e.m, vote = m.text.match(/^NOTIFICATION round (\d+): LOOKING votes for (\d+)/);
    if (vote && +vote[1] >= n.round) n.heard = { ...(+vote[1] > n.round ? {} : n.heard), [m.node]: +vote[2] };
    if (/^RequestVoteResponse .*voteGranted=true/.test(m.text)) n.heard = { ...n.heard, [m.node]: n.id };
  },
  event(s, e, n) {
    if (e.type === "RoundBegan") Object.assign(n, { round: e.epoch, heard: {} });
    if (e.type === "VoteCast") Object.assign(n, { vote: e.peer, round: e.epoch });
    if (e.type === "PhaseEntered") n.phase = e.text.match(/enters (\w+)/)[1];
    if (e.type === "Reconfigured") n.voters = e.text.match(/\[(.*?)\]/)[1].split(" ").map(Number);
    if (e.type === "Elected") n.won = n.vote ? n.round : 0; // a designated leader has had no vote
    if (e.type === "CommitAdvanced") n.committed = e.position;
  },
  log(s, e, n) { n.log = [...n.log.slice(0, n.log.findIndex((x) => x.id === e.after) + 1), ...e.entries]; },
  fault(s, e) {
    const lists = (e.text.match(/\[[\d ]+\]/g) || []).map((l) => l.match(/\d+/g).map(Number));
    const all = s.nodes.slice(1).map((x) => x.id);
    const [a, b] = lists;
    if (e.type === "pause" || e.type === "resume") for (const id of a) s.nodes[id].paused = e.type === "pause";
    if (e.type === "partition") s.cut = new Set(apart(lists, all));
    if (e.type === "isolate") s.cut = new Set([...s.cut, ...pairs(a, all), ...pairs(all, a)]);
    if (e.type === "cut") s.cut = new Set([...s.cut, ...pairs(a, b)]);
    if (e.type === "heal") s.cut = new Set(a ? [...s.cut].filter((p) => !pairs(a, b).includes(p)) : []);
    if (e.type === "link") s.slow = new Set(e.text.endsWith(" back") ? [...s.slow].filter((p) => !pairs(a, b).includes(p)) : [...s.slow, ...pairs(a, b)]);
  },
  request(s, e) {
    if (!/^(put|get) /.test(e.text)) return; // a change of the members
    s.requests = [...s.requests.slice(-19), { id: e.id, node: e.node, at: e.at_ms, text: e.text, newest: s.newest }];
  },
  reply(s, e) {
    const version = +(e.text.match(/version (\d+)/) || [0, 0])[1];
    s.newest = Math.max(s.newest, version);
    s.requests = s.requests.map((r) => (r.id === e.id ? { ...r, answer: e.text, stale: e.text.includes(" ok ") && version < r.newest } : r));
  },
};

// votesFor counts the votes that a server knows to be as its own, with its own.
const votesFor = (n) => Object.entries(n.heard).filter(([id, vote]) => +id !== n.id && vote === n.vote).length + 1;

// leaderOf is the active leader of the latest term or epoch, or else 0.
const leaderOf = (s) => s.nodes.slice(1).reduce((best, n) => (n.up && n.role === "leader" && n.active && (!best || n.epoch > best.epoch) ? n : best), null)?.id || 0;

// committedIn counts the committed entries of a log.
const committedIn = (n) => n.log.findIndex((x) => x.id === n.committed) + 1;
