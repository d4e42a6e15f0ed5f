// The set-up and the actions of a page: in the form of the simulation's settings, of the address, and of a scenario.

// mean of the durations in a text such as "uniform(4ms, 6ms)", in ms.
function mean(text) {
  const all = [...text.matchAll(/([\d.]+)(µs|us|ms|s)/g)].map((m) => m[1] * { ms: 1, s: 1000 }[m[2]] || m[1] / 1000);
  return tenth(all.reduce((a, b) => a + b, 0) / all.length);
}

// decimal removes the rounding error of binary arithmetic, as in 0.07 * 100.
const decimal = (x) => +x.toPrecision(15);

// Knobs are what the page can change of the settings s. Their names stand in the address.
const knobs = {
  servers: { min: 1, max: 9, whole: true, get: (s) => s.Cluster.Voters, set: (s, v) => (s.Cluster.Voters = v) },
  observers: { min: 0, max: 4, whole: true, get: (s) => s.Cluster.Observers || 0, set: (s, v) => (s.Cluster.Observers = v) },
  delay: { min: 0.1, max: 1000, unit: "ms", get: (s) => mean(s.Network.Delay), set: (s, v) => (s.Network.Delay = `uniform(${tenth(v * 0.8)}ms, ${tenth(v * 1.2)}ms)`) },
  loss: { min: 0, max: 90, unit: "%", get: (s) => decimal(s.Network.Loss * 100), set: (s, v) => (s.Network.Loss = decimal(v / 100)) },
  timeout: {
    min: 10, max: 10000, unit: "ms",
    get: (s) => mean(s.Raft.ElectionTimeout.split("-")[0]),
    set(s, v) {
      s.Raft.ElectionTimeout = `${v}ms-${2 * v}ms`;
      s.Raft.Heartbeat = `${v / 2}ms`;
      s.Zab.Tick = `${(1.5 * v) / s.Zab.SyncLimit}ms`; // a follower gives up its leader after SyncLimit ticks
    },
  },
  wait: { min: 0, max: 2000, unit: "ms", get: (s) => mean(s.Zab.FinalizeWait), set: (s, v) => (s.Zab.FinalizeWait = `${+v.toFixed(6)}ms`) },
  prevote: { min: 0, max: 1, whole: true, get: (s) => +!!s.Raft.PreVote, set: (s, v) => (s.Raft.PreVote = !!v) },
  checkquorum: { min: 0, max: 1, whole: true, get: (s) => +!!s.Raft.CheckQuorum, set: (s, v) => (s.Raft.CheckQuorum = !!v) },
};

// The limits of each number that a user can set. A seed is a uint64, and this is the largest that JavaScript can hold.
const limits = { ...knobs, seed: { min: 0, max: 2 ** 64 - 2048, whole: true } };

const node = (id) => "node:" + id;
const link = (ids) => { const [a, b] = ids.split("-"); return { From: node(a), To: node(b), Both: true }; };

const serverCount = ({ Cluster: c }) => c.Voters + (c.Observers || 0) + (c.Spare || 0);

// Changes of the members are faults without an end.
const changes = {
  add: (id) => ({ Kind: "add", Target: node(id) }),
  remove: (id) => ({ Kind: "remove", Target: node(id) }),
};

// Actions are faults and requests, made from the two values that stand in the address.
const faults = {
  ...changes,
  crash: (id) => ({ Kind: "crash", Target: node(id) }),
  off: (id) => ({ Kind: "power-off", Target: node(id) }),
  pause: (id) => ({ Kind: "pause", Target: node(id) }),
  isolate: (id) => ({ Kind: "isolate", Target: node(id) }),
  partition: (groups) => ({ Kind: "partition", Groups: groups.split("-").map((g) => g.split(".").map(Number)) }),
  cut: (ids) => ({ Kind: "cut", ...link(ids) }),
  mute: (ids) => ({ Kind: "cut", ...link(ids), Both: false }), // in one direction
  slow: (ids, delay) => ({ Kind: "link", ...link(ids), Delay: `constant(${delay}ms)` }),
};
const requests = {
  write: (id, value) => ({ To: node(id), Write: +value }),
  read: (id, mode) => ({ To: node(id), Read: mode }),
};

// An action is written as at_name_first_second, and one that has ended as at-end_name_first_second.
const write = (a) => `${a.at}${a.end ? "-" + a.end : ""}_${a.name}_${a.first}${a.second === undefined ? "" : "_" + a.second}`;
const actionForm = /^[\d.]+(-[\d.]+)?_((crash|off|pause|isolate|add|remove)_\d+|partition_\d+([.-]\d+)*|(cut|mute)_\d+-\d+|slow_\d+-\d+_\d+(\.\d+)?|write_\d+_\d+|read_\d+_[a-z]+)$/;
function read(text) {
  const [when, name, first, second] = text.split("_"), [at, end] = when.split("-").map(Number);
  if (!actionForm.test(text) || !(at <= (end ?? at))) throw new Error(`#${text}`);
  return { at, end, name, first, second };
}

// told are the stories that a page can tell: none if it shows a trial of somebody's scenario.
const told = (worlds) => (Object.keys(worlds).length > 1 && Object.values(worlds).every(({ settings: s }) => s.Cluster.Voters === 5 && !s.Faults?.length && !s.Requests?.length && !s.Workload) ? stories : []);

// A Setup is all that determines the runs of a page: seed, knobs, a story, and the actions in each system. It also says which systems are shown.
class Setup {
  constructor(worlds, address = "") {
    this.worlds = worlds;
    const q = new URLSearchParams(address);
    this.story = told(worlds).find((s) => s.name === q.get("story")) || null;
    const systems = Object.keys(worlds), asked = q.get("system") || this.story?.system;
    this.system = systems.length === 1 ? systems[0] : systems.includes(asked) ? asked : "both";
    this.closed = q.has("closed"); // only the story's set-up is left
    this.seed = null;
    this.knobs = {};
    for (const k of ["prevote", "checkquorum"]) if (q.get(k) > 0 && q.get(k) < 1) q.set(k, 1); // released pages accepted and wrote such a fraction
    for (const k in limits) if (q.has(k)) this.set(k, q.get(k));
    this.steps = q.has("steps") ? q.get("steps").split("_").map(Number) : []; // when each step of the story began
    if (!this.steps.every((at) => at >= 0) || this.steps.length > this.story?.steps.length) throw new Error(`#steps=${q.get("steps")}`);
    this.actions = {};
    for (const system in worlds) this.actions[system] = (q.get(system) || "").split(",").filter(Boolean).map(read);
    const first = worlds[this.systems[0]].settings; // a scenario has nothing to see before its faults
    this.at = Math.max(0, +(q.get("at") ?? (first.Faults?.length ? mean(first.Warmup) : 0)) || 0);
    const [system, index] = (q.get("vote") || "").split("_");
    this.vote = systems.includes(system) && /^\d+$/.test(index) ? { at: instant(this.at), system, index: +index } : null; // the selected one of several at an instant
  }

  get systems() { return this.system === "both" ? Object.keys(this.worlds) : [this.system]; }

  set(name, text) {
    const { min, max, whole } = limits[name], valid = text.trim() && +text >= min && +text <= max && (!whole || Number.isInteger(+text));
    if (!valid) throw new Error(t(whole ? "needwhole" : "neednumber", t(name), min, max));
    (name === "seed" ? this : this.knobs)[name] = +text;
  }

  get(name) {
    const { seed, settings } = this.request(this.systems[0]);
    return name === "seed" ? seed : this.knobs[name] ?? knobs[name].get(settings); // the settings have a rounded value
  }

  // unwritten are some values that no client has written. Each is written once, so that a read tells which write it saw.
  unwritten(system) {
    const written = this.actions[system].filter((a) => a.name === "write").map((a) => +a.second);
    return Array.from({ length: written.length + 5 }, (_, i) => i + 1).filter((v) => !written.includes(v));
  }

  address(at) {
    const parts = [`system=${this.system}`];
    if (this.story) parts.push(`story=${this.story.name}`, this.closed ? "closed=1" : `steps=${this.steps.join("_")}`);
    if (this.seed !== null) parts.push(`seed=${this.seed}`);
    for (const k in this.knobs) parts.push(`${k}=${this.knobs[k]}`);
    for (const s in this.actions) if (this.actions[s].length) parts.push(`${s}=${this.actions[s].map(write).join(",")}`);
    if (this.vote?.at === at) parts.push(`vote=${this.vote.system}_${this.vote.index}`);
    return [...parts, `at=${at}`].join("&");
  }

  // request is what raftzab.open reads for one system. The actions are earlier by delay.
  request(system, delay = 0) {
    const r = structuredClone(this.worlds[system]), s = r.settings;
    if (this.story) this.story.settings(s, system);
    for (const k in this.knobs) knobs[k].set(s, this.knobs[k]);
    const least = Math.max(0, ...[...(s.Nodes || []), ...(s.Links || [])].flatMap((x) => [x.ID, x.From, x.To].flatMap((list) => list || [])));
    if (least > serverCount(s)) throw new Error(t("fewer", least));
    if (this.seed !== null) r.seed = this.seed;
    s.Faults = s.Faults || [];
    s.Requests = s.Requests || [];
    for (const a of this.actions[system]) {
      if (a.first.match(/\d+/g).some((id) => id < 1 || id > serverCount(s))) throw new Error(`#${write(a)}`);
      const at = +Math.max(0, a.at - delay).toFixed(6);
      if (requests[a.name]) s.Requests.push({ At: `${at}ms`, ...requests[a.name](a.first, a.second) });
      else s.Faults.push({ At: `constant(${at}ms)`, ...faults[a.name](a.first, a.second), ...(a.end && { For: `${tenth(a.end - a.at)}ms` }) });
    }
    r.added_requests = this.actions[system].filter((a) => requests[a.name]).length;
    r.added_faults = this.actions[system].length - r.added_requests;
    return r;
  }

  // scenario is a TOML file with the same run of one system. A late leader has postponed that run by delay.
  scenario(system, until, delay = 0) {
    const { seed, exact_seed, trial, settings, awaits_leader, chance } = this.request(system, delay), { Raft, Zab, Faults, Requests, Nodes, Links, Probe, Workload, ...rest } = settings, actions = this.actions[system];
    const lines = ['title = "A run of raftzab lab"', 'question = "What happens in this run?"', `seed = ${+exact_seed === seed ? exact_seed : seed}`];
    const sections = ["", "[[run]]", 'mode = "sim"', `systems = ["${system}"]`, `trials = ${trial + 1}`];
    const put = (head, object, left = [null, undefined, ""]) => {
      const values = { ...unlessSet[head], ...Object.fromEntries(Object.entries(object).filter(([, v]) => !left.includes(v))) };
      const body = Object.entries(values).map(([k, v]) => `${key(k, head)} = ${toml(k, v)}`);
      if (body.length) sections.push("", head, ...body);
    };
    const keepsStart = (delay || chance?.heartbeat) && actions.every((a) => a.at - delay >= mean(rest.Warmup));
    if (actions.length) {
      const added = actions.filter((a) => faults[a.name]).map((a) => a.at);
      const begin = added.length && added.length === Faults.length ? Math.min(until, ...added) : delay; // of the observation
      Object.assign(rest, { Observe: `${Math.ceil(until - begin)}ms`, Warmup: keepsStart ? rest.Warmup : "0s" });
    }
    if (keepsStart && awaits_leader) delete rest.Warmup;
    for (const [k, v] of Object.entries({ AwaitRecovery: false, ...(!Workload && !Requests.length && { Observe: "0s" }), ...rest, Timeouts: "given", Conditions: "given" })) {
      if (v && typeof v === "object" && !Array.isArray(v)) put(`[${key(k)}]`, v);
      else if (v !== null && v !== "") lines.push(`${key(k)} = ${toml(k, v)}`);
    }
    put(`[${system}]`, system === "raft" ? Raft : Zab);
    for (const [name, list] of Object.entries({ "[probe]": [Probe], "[workload]": Workload && [Workload], "[[node]]": Nodes, "[[link]]": Links, "[[fault]]": Faults, "[[request]]": Requests })) {
      for (const x of list || []) put(name, x || {}, [null, undefined, "", "0s", 0, false]);
    }
    return [...lines, ...sections, ""].join("\n");
  }
}

// unlessSet has the keys that the settings leave out when they are off, and that a scenario would switch on.
const unlessSet = {
  "[clients]": { Near: false },
  "[cpu]": { Costs: "given" },
  "[probe]": { Interval: "0s", LeaderOnly: false },
  "[workload]": { Shuffle: false, Return: false, Rebalance: false, LeaveDead: false, Reads: 0 },
};

// key is a setting's name in TOML.
const odd = { Connected: "connected_candidates", RTOMin: "rto_min", RTOMax: "rto_max", PreVote: "prevote", MinNotification: "min_notification_interval", MaxNotification: "max_notification_interval", ObserverDelay: "observer_election_delay" };
const key = (name, head) => (head === "[[node]]" && name === "Timeout" ? "election_timeout" : odd[name]) || name.replace(/([a-z])([A-Z])/g, "$1_$2").toLowerCase();
const toml = (name, v) => (name === "Loss" && Number.isInteger(v) ? v.toFixed(1) : JSON.stringify(v));
