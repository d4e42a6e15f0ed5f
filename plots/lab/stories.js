// The stories. A step has its text, the actions with which it begins (act), and what it waits for (until).
// Both get the state of a run, and the run. A step without one of them for a system does nothing there.
// A story that is about votes (votes) waits at each of them. A story can end with a button for another story (sequel).

const ids = (s) => s.nodes.slice(1).map((n) => n.id);
const voters = (s, run) => s.nodes.slice(1, run.voters + 1);
const others = (s, run, ...not) => voters(s, run).map((n) => n.id).filter((id) => !not.includes(id));
const serves = (s) => leaderOf(s) > 0;
const answered = (s, run) => s.requests.length === run.request.settings.Requests.filter((r) => parseFloat(r.At) <= s.at).length && s.requests.every((r) => r.answer !== undefined);
const holds = (n, value) => n.log.some((e) => e.value === value);
const applied = (n, value) => n.log.slice(0, committedIn(n)).some((e) => e.value === value);
const settled = (s) => serves(s) && s.nodes.slice(1).every((n) => !n.up || (n.active && (n.id === leaderOf(s) || n.leader === leaderOf(s)) && n.committed === s.nodes[leaderOf(s)].committed));
const some = (role) => (s) => s.nodes.some((n) => n && n.role === role);
const last = (s, run) => s.nodes[run.voters]; // the best vote while all logs are equal
const follower = (s, run) => others(s, run, leaderOf(s))[0];
const either = (f) => ({ raft: f, zab: f });
const BOB = 1, TOM = 2;
const strandLeader = (s, run) => {
  const l = leaderOf(s), [near, a, b] = others(s, run, l);
  return [["partition", `${l}.${near}-${near}.${a}.${b}`]];
};

const stories = [
  {
    name: "finalize-wait", system: "both", votes: true,
    title: ["How a leader is elected", "如何选出领导者"],
    settings() {},
    steps: [
      {
        text: ["Five servers start without a leader. In Raft, each waits for its election timeout (the arc around it). In Zab, all are LOOKING for a leader at once. Each first votes for itself, and tells the others in a NOTIFICATION.",
          "五台服务器启动，还没有领导者。Raft 中，每台先等待选举超时（周围的弧线）。Zab 中，所有服务器立即寻找领导者（LOOKING）：先投给自己，并用 NOTIFICATION 告诉其他服务器。"],
        until: { zab: (s) => s.nodes.some((n) => n && Object.keys(n.heard).length) },
      },
      {
        text: ["A server that hears of a better vote adopts it and tells the others. Better is a later epoch (the number of a leader's period), then a longer log, then a greater number. All logs are empty here, so server 5 gets all votes.",
          "服务器听到更好的选票就改投，并告诉其他服务器。先比较纪元（领导者在任时期的编号），再比较日志长度和编号，大者更好。这里日志都为空，所以都投给服务器 5。"],
        until: { zab: (s, run) => voters(s, run).every((n) => n.vote === run.voters) && votesFor(last(s, run)) > run.voters / 2 },
      },
      {
        text: ["In Zab, a server that sees a majority waits for 200 ms more (finalizeWait), in case a better vote is on its way. Meanwhile, the first timeout ends in Raft, and this server becomes a candidate.",
          "Zab 中，看到多数选票的服务器再等 200 毫秒（finalizeWait），以防更好的选票还在路上。同时，Raft 中第一个超时结束，该服务器成为候选人。"],
        until: { raft: some("candidate") },
      },
      {
        text: ["Raft: a majority elects the candidate. It adds an empty entry (no-op) to the logs, with its term and index below it. When a majority has stored this entry, the leader can commit writes.",
          "Raft：多数服务器选出候选人。它在日志中加入一个空条目（no-op），下方是它的任期和索引。多数服务器保存它之后，领导者就可以提交写入。"],
        until: { raft: serves },
      },
      {
        text: ["Zab: the wait ends, and server 5 is elected. Rounds only count attempts to vote, so it still needs a new epoch. It proposes one, and a majority accepts it (discovery). A follower shows this epoch once it has the leader's log.",
          "Zab：等待结束，服务器 5 当选。轮次只记录投票的尝试次数，所以它还需要一个新纪元。它提出新纪元，多数服务器接受（发现阶段）。跟随者得到领导者的日志之后才显示这个纪元。"],
        until: { zab: (s, run) => serves(s) || last(s, run).phase === "Synchronization" },
      },
      {
        text: ["Synchronization: the leader sends each follower the entries that it lacks (DIFF, here empty), and NEWLEADER. When a majority has confirmed this, the leader can commit writes.",
          "同步阶段：领导者把缺少的条目（DIFF，这里为空）和 NEWLEADER 发给每个跟随者。多数服务器确认后，领导者就可以提交写入。"],
        until: { zab: settled },
      },
      {
        text: ["A client writes \"bob\": in Raft to the leader, in Zab to a follower, which forwards it. The leader sends it to all, and commits it when a majority has stored it. Zab calls this phase broadcast.",
          "客户端写入 “bob”：Raft 中写给领导者，Zab 中写给跟随者，由它转交。领导者把它发给所有服务器，多数服务器保存后提交。Zab 称之为广播阶段。"],
        act: { raft: (s) => [["write", leaderOf(s), BOB]], zab: (s, run) => [["write", follower(s, run), BOB]] },
        until: either((s, run) => answered(s, run) && s.nodes.every((n) => !n || applied(n, BOB))),
      },
      {
        text: ["Both leaders crash. Compare the timelines at the bottom: a server is orange while it looks for votes. In Raft, the servers wait first, and then vote. In Zab, they vote at once, and then wait.",
          "两个领导者都崩溃。比较底部的时间线：争取选票的服务器是橙色。Raft 先等待，再投票；Zab 立即投票，然后等待。"],
        act: either((s) => [["crash", leaderOf(s)]]),
        until: either(settled),
      },
    ],
  },
  {
    name: "split-vote", system: "both", votes: true,
    title: ["Split vote", "选票瓜分"],
    settings(s, system) {
      s.Cluster.Voters = 4;
      if (system !== "raft") return;
      s.Raft.CandidateTimeout = "150ms-300ms";
      s.Nodes = [{ ID: [1, 2], Timeout: "150ms-150ms" }, { ID: [3, 4], Timeout: "290ms-300ms" }];
      const near = (a, b, delay) => ({ From: [a], To: [b], Both: true, Delay: `constant(${delay}ms)` });
      s.Links = [near(1, 3, 4), near(2, 4, 4), near(1, 4, 7), near(2, 3, 7)];
    },
    steps: [
      {
        text: ["Four servers start without a leader. In Raft, servers 1 and 2 happen to have the same election timeout, so both become candidates. In Zab, all servers vote at once.", "四台服务器启动，还没有领导者。Raft 中，服务器 1 和 2 的选举超时恰好相同，所以都成为候选人。Zab 中，所有服务器立即投票。"],
        until: { raft: (s) => s.nodes.filter((n) => n && n.role === "candidate").length === 2 },
      },
      {
        text: ["Raft: both candidates vote for themselves and ask for votes. Server 3 votes for 1, and server 4 for 2. A server has one vote per term, so neither gets a majority.", "Raft：两个候选人都投给自己，并请求投票。服务器 3 投给 1，服务器 4 投给 2。每台服务器在一个任期内只有一票，所以没有人得到多数选票。"],
        until: { raft: (s) => votesFor(s.nodes[1]) === 2 && votesFor(s.nodes[2]) === 2 },
      },
      {
        text: ["Term 1 ends without a leader. Both candidates wait for a new random timeout. In Zab, a server changes its vote when it hears of a better one, so votes cannot stay split.", "任期 1 没有选出领导者。两个候选人各自等待一个新的随机超时。Zab 中，服务器听到更好的选票就会改投，所以选票不会一直分散。"],
        until: { raft: (s) => s.nodes.some((n) => n && n.epoch >= 2) },
      },
      {
        text: ["The first timeout that ends begins term 2, in which every server has a new vote. This candidate gets the votes and leads. Random timeouts make it rare that a vote is split again.",
          "先超时的服务器开始任期 2，每台服务器又有一票。这个候选人得到选票并成为领导者。随机超时使选票很少再次被瓜分。"],
        until: either(serves),
      },
    ],
  },
  {
    name: "old-leader", system: "both",
    title: ["The old leader returns", "旧领导者归来"],
    settings() {},
    steps: [
      { text: ["Five servers elect their first leader. In Raft, they wait before they vote. In Zab, they vote at once and then wait, in case a better vote arrives.", "五台服务器选出第一个领导者。Raft 先等待，再投票。Zab 立即投票，然后等待，以防更好的选票到达。"], until: either(settled) },
      {
        text: ["The leader crashes. Zab's followers notice it at once, because their connections to the leader break. Raft's followers wait for their election timeouts.", "领导者崩溃。Zab 的跟随者与领导者的连接中断，所以立即发现。Raft 的跟随者要等到选举超时。"],
        act: either((s) => [["crash", leaderOf(s)]]),
        until: { zab: (s) => s.nodes.every((n) => !n || !n.up || n.role === "candidate") },
      },
      { text: ["The others elect a new leader, in a new term (Raft) or epoch (Zab).", "其余服务器选出新的领导者，进入新的任期（Raft）或纪元（Zab）。"], until: either(settled) },
      {
        text: ["A client writes \"tom\" to the new leader. The write is committed, although one server is down: three of five are a majority.", "客户端向新领导者写入 “tom”。虽然有一台服务器停机，写入仍被提交：五台中的三台就是多数。"],
        act: either((s) => [["write", leaderOf(s), TOM]]),
        until: either(answered),
      },
      {
        text: ["The old leader starts again. In Raft, a heartbeat with a later term makes it a follower. In Zab, it votes for itself, because it knows only old votes. But a majority answers that it already has a leader, so it follows this one without an election.", "旧领导者重新启动。Raft 中，带有更新任期的心跳使它成为跟随者。Zab 中，它只知道旧的选票，所以投给自己；但多数服务器回答说已经有领导者，于是它不经选举就跟随这个领导者。"],
        act: either(() => [["end", "crash"]]),
        until: either((s) => s.nodes.every((n) => !n || applied(n, TOM))),
      },
    ],
  },
  {
    name: "epochs", system: "both",
    title: ["Terms, rounds and epochs", "任期、轮次与纪元"],
    settings() {},
    steps: [
      {
        text: ["Raft has one counter, the term. Each attempt to elect a leader begins a new term, and the winner leads in that term. Zab has two counters. A round is an attempt to elect a leader. The winner then begins a new epoch, in which it leads.",
          "Raft 只有一个计数器：任期。每次选举尝试都开始一个新任期，当选者在该任期内领导。Zab 有两个计数器。一轮就是一次选举尝试；当选者随后开始一个新纪元，并在该纪元内领导。"],
        until: either(settled),
      },
      {
        text: ["A client writes \"bob\". The number of each entry shows which leader wrote it. In Raft, 1.2 means term 1 and index 2. In Zab, the number is called zxid, and 1.1 means the first write of epoch 1.",
          "客户端写入 “bob”。每个条目的编号表明它是哪个领导者写的。Raft 中，1.2 表示任期 1、索引 2。Zab 中，这个编号叫 zxid，1.1 表示纪元 1 的第一个写入。"],
        act: either((s) => [["write", leaderOf(s), BOB]]),
        until: either((s) => s.nodes.every((n) => !n || applied(n, BOB))),
      },
      {
        text: ["The leader is cut off from the other servers, and a client writes \"tom\" to it. The leader proposes this entry in term 1 or epoch 1. Its messages are stuck in the network.",
          "领导者被隔离，客户端向它写入 “tom”。它在任期 1 或纪元 1 中提议这个条目。它的消息被阻塞在网络中。"],
        act: either((s) => [["isolate", leaderOf(s)], ["write", leaderOf(s), TOM]]),
        until: either((s) => s.nodes.some((n) => n && holds(n, TOM))),
      },
      {
        text: ["The others elect a new leader. They store its term (Raft) or its epoch (Zab) on disk. This is a promise to accept nothing more from an older leader.",
          "其他服务器选出新的领导者，并把它的任期（Raft）或纪元（Zab）存到磁盘上。这是一个承诺：不再接受更早的领导者的任何内容。"],
        until: either((s) => s.nodes.every((n) => !n || holds(n, TOM) || (n.active && n.epoch > 1))),
      },
      {
        text: ["The links work again, and the old proposal arrives. No server accepts it. Raft's servers reject the old term. Zab's servers now listen only to the leader of epoch 2. The old leader becomes a follower, and removes \"tom\".",
          "链路恢复，旧的提议到达，但没有服务器接受它。Raft 的服务器拒绝旧任期。Zab 的服务器现在只听从纪元 2 的领导者。旧领导者成为跟随者，并删除 “tom”。"],
        act: either(() => [["end", "isolate"]]),
        until: either((s) => settled(s) && !s.nodes.some((n) => n && holds(n, TOM))),
      },
      {
        text: ["Rounds keep the votes of different attempts apart, but they cannot identify a leader. Servers change their votes, so one round can have two winners. A majority accepts each epoch only once. Also, rounds are not stored on disk. To show this, all servers crash.",
          "轮次用来区分不同尝试的选票，但不能标识领导者。服务器会改投，所以一轮可能有两个当选者；而每个纪元只会被多数服务器接受一次。而且轮次不存到磁盘上。为了说明这一点，所有服务器都崩溃。"],
        act: either((s) => ids(s).map((id) => ["crash", id])),
        until: either((s) => s.nodes.every((n) => !n?.up)),
      },
      {
        text: ["After the restart, Zab votes in round 1 again, but its new leader gets epoch 3. So only the epoch shows which leader is newer. Raft needs no second counter, because a server votes once per term and stores this vote.",
          "重启后，Zab 又从第 1 轮开始投票，但新的领导者得到纪元 3。所以只有纪元能表明哪个领导者更新。Raft 不需要第二个计数器，因为服务器在每个任期只投一票，并把这一票存到磁盘上。"],
        act: either(() => [["end", "crash"]]),
        until: either(settled),
      },
    ],
  },
  {
    name: "partition", system: "both",
    title: ["Partition: bob and tom", "网络分区：bob 和 tom"],
    settings() {},
    steps: [
      { text: ["Five servers elect a leader. What happens when the network splits them?", "五台服务器选出领导者。如果网络把它们分开，会发生什么？"], until: either(settled) },
      {
        text: ["The dashed links are cut, which leaves the leader with one follower. A client writes \"bob\" to this leader. Only two of five servers store it, so it is not committed.", "虚线链路被切断，领导者只剩一个跟随者。客户端向它写入 “bob”。五台中只有两台保存了它，所以不能提交。"],
        act: either((s, run) => {
          const l = leaderOf(s), f = follower(s, run);
          return [["partition", `${l}.${f}-${ids(s).filter((id) => id !== l && id !== f).join(".")}`], ["write", l, BOB]];
        }),
        until: either((s) => s.nodes.filter((n) => n && holds(n, BOB)).length === 2),
      },
      {
        text: ["The three others elect a leader. In Raft, the old leader does not notice this. In Zab, it steps down, because it has not heard from a majority for some time.", "另外三台服务器选出新的领导者。Raft 中，旧领导者没有察觉。Zab 中，它一段时间没有收到多数服务器的消息，所以退位。"],
        until: either((s) => { const l = s.nodes[leaderOf(s)]; return l && !holds(l, BOB); }),
      },
      {
        text: ["Another client writes \"tom\" to the new leader. Three of five servers have it, so it is committed.", "另一个客户端向新领导者写入 “tom”。五台中的三台有了它，所以它被提交。"],
        act: either((s) => [["write", leaderOf(s), TOM]]),
        until: either((s, run) => s.nodes.filter((n) => n && applied(n, TOM)).length >= 3),
      },
      {
        text: ["The partition ends. The old leader follows the new one, and \"bob\" is removed from the two logs that had it. The client of \"bob\" cannot know this: its answer was \"unknown\".",
          "分区结束。旧领导者跟随新领导者，“bob” 从那两份日志中删除。它的客户端无从得知：得到的回答是“未知”。"],
        act: either(() => [["end", "partition"]]),
        until: either((s) => s.nodes.every((n) => !n || (applied(n, TOM) && !holds(n, BOB)))),
      },
    ],
  },
  {
    name: "standstill", system: "both", sequel: "remedy",
    title: ["A majority without a leader", "有多数，却没有领导者"],
    settings(s) { Object.assign(s.Raft, { PreVote: true, CheckQuorum: true }); },
    steps: [
      { text: ["Five servers elect a leader. Raft runs with PreVote and CheckQuorum. Is a connected majority always enough for a new leader?", "五台服务器选出领导者。Raft 启用了 PreVote 和 CheckQuorum。相互连通的多数服务器总能选出新的领导者吗？"], until: either(settled) },
      {
        text: ["The dashed links are cut. The leader reaches only one follower, so it steps down. This follower and two others still reach each other, and they are a majority.",
          "虚线链路被切断。领导者只能联系到一个跟随者，所以退位。这个跟随者与另外两台服务器仍然相互连通，它们构成多数。"],
        act: either(strandLeader),
        until: either((s) => !serves(s)),
      },
      {
        text: ["Raft: a server asks for votes itself, so the winner reaches a majority. Zab: the old leader has the best vote. Its neighbour adopts this vote, and passes it on.",
          "Raft：服务器自己请求投票，所以当选者一定能联系到多数服务器。Zab：旧领导者的选票最好。它的邻居改投这张选票，并把它传给其他服务器。"],
        until: { raft: serves, zab: (s, run) => voters(s, run).filter((n) => n.role === "follower").length > run.voters / 2 },
      },
      {
        text: ["Zab: three servers have decided for the old leader. Two cannot connect to it, and it sees only two votes itself. They give up and vote again, with the same result. No write can be committed.",
          "Zab：三台服务器决定跟随旧领导者。其中两台无法连接到它，而它自己只看到两票。它们放弃后重新投票，结果相同。任何写入都无法提交。"],
        until: { zab: (s, run) => voters(s, run).filter((n) => n.role === "follower" && n.round > 3).length > run.voters / 2 },
      },
      {
        text: ["In Zab, the last link of the old leader fails too. Its vote no longer reaches the majority, which now elects a leader. So one more failure ends the outage. A small change of the election is a better remedy.",
          "在 Zab 中，旧领导者的最后一条链路也断开了。它的选票不再传到多数服务器，于是它们选出了领导者。所以，再多一个故障反而结束了停顿。更好的办法是对选举稍作修改。"],
        act: { zab: (s, run) => [["isolate", run.voters]] },
        until: { zab: serves },
      },
    ],
  },
  {
    name: "remedy", system: "zab",
    title: ["A remedy for the standstill", "停顿的解决办法"],
    settings(s) { s.Zab.Connected = true; },
    steps: [
      {
        text: ["Our Zab has the option connected_candidates, which ZooKeeper lacks. With this option, a server first checks that it hears from a majority. Only then does it ask for votes.",
          "我们的 Zab 有一个 ZooKeeper 没有的选项 connected_candidates。启用后，服务器先确认自己能收到多数服务器的消息，然后才争取选票。"],
        until: { zab: settled },
      },
      {
        text: ["The links fail as in the story \"A majority without a leader\". The leader reaches only one follower, so it steps down.", "链路像“有多数，却没有领导者”中那样断开。领导者只能联系到一个跟随者，所以退位。"],
        act: { zab: strandLeader },
        until: { zab: (s) => !serves(s) },
      },
      {
        text: ["The old leader hears from no majority, so it does not ask for votes. The three connected servers elect one of themselves.", "旧领导者收不到多数服务器的消息，所以不争取选票。相互连通的三台服务器从它们之中选出领导者。"],
        until: { zab: serves },
      },
      {
        text: ["A client writes \"bob\". The write is committed, although the links are still cut.", "客户端写入 “bob”。虽然链路仍然断开，写入还是被提交了。"],
        act: { zab: (s) => [["write", leaderOf(s), BOB]] },
        until: { zab: answered },
      },
    ],
  },
  {
    name: "membership", system: "both",
    title: ["Add and remove a server", "添加和移除服务器"],
    settings(s) { Object.assign(s.Cluster, { Voters: 3, Spare: 1 }); },
    steps: [
      {
        text: ["Servers 1 to 3 are the voters, so two are a majority. Server 4 (a square) runs, but has no vote. How can the voters change without allowing two leaders?",
          "服务器 1 到 3 有投票权，所以两台就是多数。服务器 4（方形）在运行，但没有投票权。怎样改变投票成员，才不会出现两个领导者？"],
        until: { raft: serves, zab: settled },
      },
      {
        text: ["An operator adds server 4. The leader writes the new voters into its log, as the entry \"1234\". In Raft, a server uses the new voters at once. This is safe, because only one server changes: each old majority overlaps each new one.",
          "运维人员添加服务器 4。领导者把新的投票成员写入日志，即条目 “1234”。Raft 中，服务器立即使用新成员。这是安全的，因为只改变了一台服务器：任何旧的多数都与任何新的多数相交。"],
        act: either(() => [["add", 4]]),
        until: either((s) => s.nodes.some((n) => n?.log.some((e) => e.voters))),
      },
      {
        text: ["Zab commits this entry with two majorities: one of the old voters, and one of the new voters. So Zab can also change several servers at once. Now a write needs three of four servers in both protocols.",
          "Zab 提交这个条目需要两个多数：旧成员的多数和新成员的多数。所以 Zab 也能一次改变多台服务器。现在，两种协议的写入都需要四台中的三台。"],
        until: either((s) => settled(s) && s.nodes.every((n) => !n || (n.voters?.length === 4 && committedIn(n) === n.log.length))),
      },
      {
        text: ["The operator removes the leader, which commits this change and then steps down. In Zab, the leader names its successor, so no vote is needed.",
          "运维人员移除领导者。领导者提交这个变更，然后退位。Zab 中，领导者指定继任者，所以不需要投票。"],
        act: either((s) => [["remove", leaderOf(s)]]),
        until: { zab: (s) => s.nodes[leaderOf(s)]?.epoch > 1 },
      },
      {
        text: ["In Raft, the followers must wait for an election timeout, as after a crash. An operator can avoid this pause by transferring the leadership first.",
          "Raft 中，跟随者必须像崩溃之后那样等到选举超时。运维人员先转移领导权，就可以避免这次停顿。"],
        until: { raft: (s) => s.nodes[leaderOf(s)]?.epoch > 1 },
      },
      {
        text: ["A client writes \"bob\". Two of the three remaining voters are enough to commit it.", "客户端写入 “bob”。剩下三台有投票权的服务器中，两台就足以提交。"],
        act: either((s) => [["write", leaderOf(s), BOB]]),
        until: either(answered),
      },
    ],
  },
  {
    name: "figure-8", system: "raft",
    title: ["Figure 8 of the Raft paper", "Raft 论文的图 8"],
    settings(s, system) {
      if (system !== "raft") return;
      Object.assign(s.Raft, { MaxEntries: 1, Window: 1, CandidateTimeout: "100ms-150ms" });
      s.Nodes = [{ ID: [1], Timeout: "150ms-160ms" }, { ID: [5], Timeout: "300ms-310ms" }, { ID: [2, 3, 4], Timeout: "9s-10s" }];
    },
    steps: [
      { text: ["Server 1 leads. Can an entry be lost that a majority of servers has? In the logs, each entry shows its term and its index. Every new leader begins with an empty entry (no-op).",
          "服务器 1 是领导者。多数服务器都有的条目会丢失吗？日志中的每个条目都标有任期和索引。每个新领导者先写入一个空条目（no-op）。"], until: { raft: settled } },
      {
        text: ["(a) The dashed links are cut, so the leader can reach only server 2. A client writes \"bob\", and these two store it.", "(a) 虚线链路被切断，领导者只能联系到服务器 2。客户端写入 “bob”，这两台保存了它。"],
        act: { raft: () => [["partition", "1.2-3.4.5"], ["write", 1, BOB]] },
        until: { raft: (s) => holds(s.nodes[2], BOB) },
      },
      {
        text: ["Server 1 crashes, and server 5 becomes a candidate. Servers 3 and 4 vote for it, because its log is as long as theirs.", "服务器 1 崩溃，服务器 5 成为候选人。它的日志与服务器 3 和 4 的一样长，所以它们投票给它。"],
        act: { raft: () => [["crash", 1]] },
        until: { raft: (s) => s.nodes[3].vote === 5 && s.nodes[4].vote === 5 },
      },
      {
        text: ["(b) Server 5 is elected, and writes an entry of term 2 to its log. Its links are cut, so no other server gets this entry.", "(b) 服务器 5 当选，把任期 2 的一个条目写入日志。它的链路被切断，所以其他服务器得不到这个条目。"],
        act: { raft: () => [["mute", "5-2"], ["mute", "5-3"], ["mute", "5-4"]] },
        until: { raft: (s) => s.nodes[5].role === "leader" },
      },
      {
        text: ["(c) Server 5 loses power. Server 1 returns and is elected again. It copies \"bob\" to server 3. Three of five servers have it, but its term is old, so the leader does not commit it yet.",
          "(c) 服务器 5 断电。服务器 1 恢复并再次当选。它把 “bob” 复制到服务器 3。五台中的三台有了它，但它属于旧任期，所以领导者还不提交它。"],
        act: { raft: () => [["end", "partition"], ["end", "crash"], ["off", 5], ["cut", "1-4"]] },
        until: { raft: (s) => holds(s.nodes[3], BOB) },
      },
      {
        text: ["(d) Server 1 crashes, and server 5 returns. Its last entry has a later term than \"bob\", so servers 3 and 4 vote for it.", "(d) 服务器 1 崩溃，服务器 5 恢复。它最后一个条目的任期比 “bob” 更新，所以服务器 3 和 4 投票给它。"],
        act: { raft: () => [["end", "off"], ["end", "mute"], ["crash", 1]] },
        until: { raft: (s) => s.nodes[5].role === "leader" },
      },
      {
        text: ["Server 5 replaces \"bob\" in the logs of servers 2 and 3, although a majority had it. So a leader counts copies only for entries of its own term. These also commit all entries before them.",
          "服务器 5 替换了服务器 2 和 3 日志中的 “bob”，尽管多数服务器曾有它。因此领导者只对自己任期的条目计算副本数；它们提交时，之前的所有条目也随之提交。"],
        until: { raft: (s) => !s.nodes.some((n) => n && n.up && holds(n, BOB)) },
      },
    ],
  },
  {
    name: "better-vote", system: "zab", votes: true,
    title: ["A better vote arrives", "更好的选票到达"],
    settings(s) { s.Links = [{ From: [5], To: [1, 2, 3, 4], Both: true, Delay: "constant(80ms)" }]; },
    steps: [
      {
        text: ["Server 5 has the best vote: all logs are empty, and its number is the greatest. But its messages need 80 ms. The others agree on server 4, and wait for some time (finalizeWait). Does the better vote arrive in time?",
          "服务器 5 的选票最好：日志都为空，而它的编号最大。但它的消息需要 80 毫秒。其他服务器同意选服务器 4，并等待一段时间（finalizeWait）。更好的选票会及时到达吗？"],
        until: { zab: (s) => s.nodes.slice(1, 5).every((n) => n.vote === 4) && votesFor(s.nodes[4]) >= 3 },
      },
      {
        text: ["The vote of server 5 arrives after 80 ms. A server that still waits then changes its vote, and waits again.", "服务器 5 的选票在 80 毫秒后到达。此时仍在等待的服务器会改投，并重新等待。"],
        until: { zab: (s) => some("leader")(s) || s.nodes.slice(1, 5).every((n) => n.vote === 5) },
      },
      {
        text: ["The wait ends, and the server with a majority leads. After a wait of 200 ms, it is server 5. After 20 ms, it is server 4. Try it in \"Set-up\".", "等待结束，得到多数选票的服务器成为领导者。等待 200 毫秒，它是服务器 5；等待 20 毫秒，它是服务器 4。请在“设置”中试试。"],
        until: { zab: settled },
      },
      {
        text: ["Both 4 and 5 had a majority of votes. This is safe with any wait: a winner commits nothing until a majority has accepted its new epoch. These servers then reject earlier epochs. The wait only helps the best server to win.",
          "4 和 5 都曾得到多数选票。无论等待多久，这都是安全的：多数服务器接受新纪元之前，当选者不能提交任何写入；之后这些服务器会拒绝更早的纪元。等待只是帮助最好的服务器当选。"],
        until: { zab: settled },
      },
      {
        text: ["So far, all logs were equal. Now the link from the leader to server 4 is cut, and a client writes \"bob\". It is committed without server 4.", "到目前为止，所有日志都相同。现在领导者与服务器 4 之间的链路被切断，客户端写入 “bob”。它在没有服务器 4 的情况下被提交。"],
        act: { zab: (s) => [["cut", "5-4"], ["write", leaderOf(s), BOB]] },
        until: { zab: answered },
      },
      {
        text: ["The leader crashes. Server 4 has the greatest number, but the newer log counts first, so server 3 wins. Every majority has a server with \"bob\". So a committed write is never lost.", "领导者崩溃。服务器 4 的编号最大，但先比较的是日志，所以服务器 3 当选。任何多数中都有一台服务器保存了 “bob”，所以已提交的写入不会丢失。"],
        act: { zab: (s) => [["crash", leaderOf(s)]] },
        until: { zab: settled },
      },
    ],
  },
  {
    name: "stale-read", system: "zab",
    title: ["Stale read and sync", "过期读与 sync"],
    settings() {},
    steps: [
      {
        text: ["Zab elects a leader. Every server answers reads from its own data, without asking the leader. Can an answer be out of date?", "Zab 选出领导者。每台服务器都用自己的数据回答读请求，不询问领导者。回答会过期吗？"],
        until: { zab: settled },
      },
      {
        text: ["A client writes \"bob\". All servers know that it is committed: it is green in all logs.", "客户端写入 “bob”。所有服务器都知道它已提交：它在每份日志中都是绿色。"],
        act: { zab: (s) => [["write", leaderOf(s), BOB]] },
        until: { zab: (s, run) => answered(s, run) && s.nodes.every((n) => !n || applied(n, BOB)) },
      },
      {
        text: ["The link between the leader and server 1 becomes slow. A client writes \"tom\", and it is committed, because a majority has it. Server 1 does not have it yet.", "领导者与服务器 1 之间的链路变慢。客户端写入 “tom”。多数服务器有了它，所以它被提交，但服务器 1 还没有。"],
        act: { zab: (s) => [["slow", `${leaderOf(s)}-1`, 60], ["write", leaderOf(s), TOM]] },
        until: { zab: answered },
      },
      {
        text: ["A client reads from server 1 and gets \"bob\". This is a stale read: \"tom\" was committed before the read began.", "客户端从服务器 1 读取，得到 “bob”。这是一次过期读：在读取开始之前，“tom” 已被提交。"],
        act: { zab: () => [["read", 1, "local"]] },
        until: { zab: answered },
      },
      {
        text: ["Now the client first sends a sync. Server 1 answers only when it has everything that the leader had committed. The read returns \"tom\", but takes longer.", "现在客户端先发送 sync。服务器 1 要等到有了领导者已提交的全部内容才回答。读取返回 “tom”，但耗时更长。"],
        act: { zab: () => [["read", 1, "sync"]] },
        until: { zab: answered },
      },
    ],
  },
  {
    name: "observer", system: "both",
    title: ["Observers", "观察者"],
    settings(s) { Object.assign(s.Cluster, { Voters: 3, Observers: 2 }); },
    steps: [
      {
        text: ["Servers 1 to 3 vote. Servers 4 and 5 (squares) are observers: they receive the log, but have no vote. Raft calls them learners.", "服务器 1 到 3 有投票权。服务器 4 和 5（方形）是观察者：它们接收日志，但没有投票权。Raft 称之为 learner。"],
        until: either(settled),
      },
      {
        text: ["A client writes \"bob\". Two of three voters are enough to commit it. Zab's observers get it with INFORM, after the commit.", "客户端写入 “bob”。三台有投票权的服务器中的两台就足以提交。Zab 的观察者在提交之后通过 INFORM 得到它。"],
        act: either((s) => [["write", leaderOf(s), BOB]]),
        until: either((s) => s.nodes.every((n) => !n || applied(n, BOB))),
      },
      {
        text: ["Both observers crash, and a client writes \"tom\". Two of five servers are down, but no vote is missing.", "两个观察者都崩溃，客户端写入 “tom”。五台中停了两台，但没有少一票。"],
        act: either((s) => [["crash", 4], ["crash", 5], ["write", leaderOf(s), TOM]]),
        until: either(answered),
      },
      {
        text: ["The observers return, and the leader crashes. The two other voters elect a leader, and the observers follow it. Zab's observers wait for a moment first, which spares the voters.", "观察者恢复，领导者崩溃。另外两台有投票权的服务器选出领导者，观察者跟随它。Zab 的观察者先等待片刻，以减轻投票服务器的负担。"],
        act: either((s) => [["end", "crash"], ["crash", leaderOf(s)]]),
        until: either(settled),
      },
    ],
  },
];
