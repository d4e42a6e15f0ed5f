// One system on the page: its servers in a ring, their logs, its clients, and a timeline.

const dark = matchMedia("(prefers-color-scheme: dark)");
const night = { "#000": "#f4f4f4", "#0072b2": "#62b5ec", "#9c4f79": "#e39ac3", "#009e73": "#35c99a", "#949494": "#8d8d8d", "#d55e00": "#ff8a3c" };
const tone = (colour) => (dark.matches && night[colour]) || colour;

function make(name, attributes, parent, text) {
  const e = document.createElement(name);
  for (const k in attributes) {
    if (typeof attributes[k] === "function") e[k] = attributes[k];
    else if (attributes[k] !== false) e.setAttribute(k, attributes[k]);
  }
  if (text !== undefined) e.textContent = text;
  if (parent) parent.append(e);
  return e;
}

// set changes what is drawn only if it is different: this runs in every frame.
function set(e, name, value) {
  const before = e.drawn || (e.drawn = {});
  if (before[name] === value) return;
  before[name] = value;
  if (name === "text") e.textContent = value;
  else e.setAttribute(name, value);
}

const many = 90; // messages that are drawn at a time

class Stage {
  constructor(page, system) {
    Object.assign(this, { page, system, run: page.runs[system], selected: 0, side: null });
    this.title = system[0].toUpperCase() + system.slice(1);
    const { voters, observers } = this.run;
    this.count = voters + observers;
    this.r = this.count > 7 ? 18 : 22;
    this.root = make("section", { class: "stage", "aria-label": this.title });
    const head = make("div", { class: "head" }, this.root);
    make("h2", {}, head, this.title);
    this.ballots = make("div", { class: "ballots", role: "group", "aria-label": t("ballots") }, head);
    this.told = make("ol", { class: "told" }, this.root);
    const world = make("div", { class: "world" }, this.root);
    this.svg = el("svg", { class: "ring", viewBox: `0 0 ${wide} ${high}`, role: "group", "aria-label": `${this.title}: ${t("servers")}` }, world);
    this.ring();
    const side = make("div", { class: "side" }, world);
    this.logs = make("table", { class: this.count > 5 ? "logs many" : "logs" }, side);
    this.client = make("ul", { class: "client", "aria-label": t("client") }, side);
    this.legend = make("dl", { class: "legend" }, side);
    this.lanes = make("canvas", { class: "lanes", role: "img", "aria-label": t("lanes", this.title) }, this.root);
    this.faults = make("div", { class: "faults", role: "group", "aria-label": t("faults"), tabindex: -1 }, this.root);
    this.tools = make("div", { class: "tools", role: "group", "aria-label": t("pick"), tabindex: -1 }, this.root);
    this.lane = Math.max(12, Math.min(20, 70 / this.count));
    this.lanes.style.height = `${this.count * this.lane + axis}px`;
    this.listen();
  }

  place(id) { return this.places[id - 1]; }

  ring() {
    this.places = placeServers(this.count, this.r);
    this.labels = this.count > 7 ? placeLabels(this.places, 38, 14) : placeLabels(this.places, 57, 20);
    this.links = [];
    const under = el("g", { class: "links" }, this.svg);
    for (let a = 1; a <= this.count; a++) {
      for (let b = a + 1; b <= this.count; b++) {
        const p = this.place(a), q = this.place(b);
        this.links.push({ a, b, line: el("line", { x1: p.x, y1: p.y, x2: q.x, y2: q.y }, under) });
      }
    }
    this.air = el("g", { class: "air" }, this.svg);
    this.sprites = new Map();
    this.spare = [];
    this.servers = [null];
    for (let id = 1; id <= this.count; id++) {
      const { x, y } = this.place(id), r = this.r, square = id > this.run.voters || this.run.request.settings.Cluster.Spare > 0; // drawServers rounds the squares of voters
      const all = el("g", { class: "server", transform: `translate(${x} ${y})`, "data-server": id }, this.svg), g = el("g", { role: "button", tabindex: 0 }, all);
      const timer = el("circle", { class: "timer", r: r + 5, pathLength: 1, transform: "rotate(-90)" }, g);
      const body = square ? el("rect", { class: "body", x: -r, y: -r, width: 2 * r, height: 2 * r, rx: 5 }, g) : el("circle", { class: "body", r }, g);
      el("text", { class: "number", y: 7 }, g, id);
      const icon = el("path", { class: "icon", transform: `translate(${r} ${-r + 3})` }, g);
      const words = el("g", { class: "label" }, all);
      const state = el("text", { y: 11 }, words), vote = el("text", { class: "vote", y: 24 }, words), count = el("text", { y: 37 }, words);
      this.servers.push({ all, g, timer, body, icon, words, state, vote, count });
    }
    this.line = el("line", { class: "scissors", visibility: "hidden" }, this.svg);
  }

  listen() {
    const at = (e) => new DOMPoint(e.clientX, e.clientY).matrixTransform(this.svg.getScreenCTM().inverse());
    const server = (e) => +(e.target.closest("[data-server]") || { dataset: {} }).dataset.server;
    const choose = (id) => {
      if (this.side) this.side[this.side.has(id) ? "delete" : "add"](id);
      else this.selected = this.selected === id ? 0 : id;
      this.page.draw();
    };
    let from = null;
    this.svg.onclick = (e) => { if (server(e)) choose(server(e)); };
    this.svg.onkeydown = (e) => {
      if ((e.key !== "Enter" && e.key !== " ") || !server(e)) return;
      e.preventDefault();
      e.stopPropagation();
      choose(server(e));
    };
    this.svg.onpointerdown = (e) => {
      if (!this.side || server(e)) return;
      from = at(e);
      this.svg.setPointerCapture(e.pointerId);
    };
    this.svg.onpointermove = (e) => {
      if (!from) return;
      const to = at(e);
      for (const [k, v] of Object.entries({ x1: from.x, y1: from.y, x2: to.x, y2: to.y, visibility: "visible" })) this.line.setAttribute(k, v);
    };
    this.svg.onpointerup = (e) => {
      if (!from) return;
      const to = at(e), a = from;
      from = null;
      this.line.setAttribute("visibility", "hidden");
      if (Math.hypot(to.x - a.x, to.y - a.y) < 30) return;
      const left = (id) => { const p = this.place(id); return (to.x - a.x) * (p.y - a.y) > (to.y - a.y) * (p.x - a.x); };
      this.divide(this.all().filter(left));
    };
    let drag = null;
    this.lanes.onpointerdown = (e) => {
      drag = { x: e.clientX, t: this.page.t };
      this.lanes.setPointerCapture(e.pointerId);
    };
    this.lanes.onpointermove = (e) => { if (drag) this.page.seek(drag.t - (e.clientX - drag.x) / this.scale()); };
    this.lanes.onpointerup = this.lanes.onpointercancel = () => { drag = null; };
  }

  all() { return Array.from({ length: this.count }, (_, i) => i + 1); }

  // divide makes a partition of these servers and the others, if there are both.
  divide(some) {
    this.side = null;
    const rest = this.all().filter((id) => !some.includes(id));
    if (some.length && rest.length) this.page.act({ [this.system]: [["partition", `${some.join(".")}-${rest.join(".")}`]] });
    else this.page.draw();
  }

  draw() {
    const s = this.run.at(this.page.t);
    this.voting = this.page.t ? votesAt(this.run, this.page.t) : [];
    this.drawBallots();
    this.drawServers(s);
    this.drawMessages(s);
    this.drawTold(s);
    this.drawLegend(s);
    this.drawLogs(s);
    this.drawClient(s);
    this.drawTools();
    this.drawLanes();
  }

  role(n) {
    if (n.paused) return t("paused");
    if (n.role === "observer" && !this.run.request.settings.Cluster.Observers) return t("outside");
    if (n.role === "leader" && !n.active) return t("elected");
    if (!n.active && (n.phase === "Discovery" || n.phase === "Synchronization")) return t(n.phase); // of Zab
    return t(n.role === "candidate" && this.run.protocol === "zab" ? "looking" : n.role);
  }

  drawServers(s) {
    for (const { a, b, line } of this.links) {
      const has = (set) => set.has(`${a}-${b}`) || set.has(`${b}-${a}`), x = s.nodes[a], y = s.nodes[b];
      const cause = this.voting.some((v) => (v.node === a && v.from === b) || (v.node === b && v.from === a));
      set(line, "class", cause ? "cause" : has(s.cut) ? "cut" : has(s.slow) ? "slow" : x.up && y.up && (x.leader === b || y.leader === a) ? "led" : "");
    }
    for (let id = 1; id <= this.count; id++) {
      const n = s.nodes[id], v = this.servers[id], r = roles[n.role], word = t(this.run.epoch);
      const marked = this.side ? this.side.has(id) : this.selected === id;
      set(v.all, "class", `server ${n.role}${n.active ? "" : " idle"}${n.paused ? " paused" : ""}${marked ? " marked" : ""}${this.voting.some((x) => x.node === id) ? " voting" : ""}`);
      set(v.g, "aria-pressed", String(marked));
      set(v.g, "aria-label", `${t("server", id)}, ${this.role(n)}${n.up ? `, ${word} ${n.epoch}` : ""}`);
      set(v.body, "fill", n.up ? r.fill : "none");
      set(v.icon, "d", r.icon);
      set(v.icon, "fill", n.up ? r.fill : "none");
      const votes = votesFor(n), voters = n.voters?.length ?? this.run.voters, hasVote = n.voters?.includes(id) ?? id <= voters, crowd = this.count > 7;
      const rounds = this.run.protocol === "zab" && !crowd;
      set(v.body, "rx", hasVote ? this.r : 5);
      set(v.state, "text", !n.up ? t("down") : crowd ? `${word} ${n.epoch}` : `${this.role(n)}, ${word} ${n.epoch}`);
      set(v.vote, "text", n.up && n.vote && !n.leader ? t(rounds ? "inround" : "votes", n.vote, n.round) : rounds && n.role === "leader" && n.won ? t("won", n.won) : "");
      set(v.count, "text", n.up && n.role === "candidate" && hasVote && !crowd ? t(votes > voters / 2 ? "waits" : "count", votes, voters) : "");
      const box = this.labels[id - 1], at = this.place(id), spare = 2 * box.h - 13 * (v.count.textContent ? 3 : v.vote.textContent ? 2 : 1) - 1;
      const down = Math.max(0, Math.min(spare, at.y - box.y + spare / 2)); // a short label stays near its server
      set(v.words, "transform", `translate(${box.x - at.x} ${box.y - box.h - at.y + down})`);
      const left = n.up && n.until > this.page.t ? (n.until - this.page.t) / (n.until - n.since) : 0;
      set(v.timer, "stroke-dasharray", `${left.toFixed(3)} 2`);
    }
  }

  drawMessages(s) {
    const now = this.page.t, seen = new Set(), drawn = [];
    const show = (m, progress, lost) => {
      if (seen.size >= many) return;
      seen.add(m.message);
      let sprite = this.sprites.get(m.message);
      if (!sprite) {
        sprite = this.spare.pop() || this.sprite();
        this.sprites.set(m.message, sprite);
        this.dress(sprite, m);
      }
      const { x1, y1, x2, y2, angle } = sprite.way, x = x1 + (x2 - x1) * progress, y = y1 + (y2 - y1) * progress;
      sprite.g.setAttribute("transform", `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
      set(sprite.arrow, "transform", `rotate(${angle})`);
      set(sprite.g, "class", lost ? "message lost" : "message");
      drawn.push({ m, sprite, x, y, w: 8, h: 8 });
    };
    for (const m of s.flying.values()) {
      const all = (m.end ?? Infinity) - m.at_ms, gone = now - m.at_ms;
      if (all < this.run.held) show(m, gone / all);
      else if (!chats(m)) show(m, m.end - now < 5 ? 1 - (m.end - now) / 10 : Math.min(0.5, gone / 10)); // it waits half way
    }
    for (const m of s.lost) if (now - m.end < 12) show(m, 0.5, true);
    for (const [message, sprite] of this.sprites) {
      if (seen.has(message)) continue;
      set(sprite.g, "class", "message gone");
      this.spare.push(sprite);
      this.sprites.delete(message);
    }
    this.nameMessages(drawn);
  }

  // nameMessages writes each type beside one of its messages, where it covers nothing. A name stays with its message as long as it can.
  nameMessages(drawn) {
    const taken = [...this.places, ...this.labels, ...drawn], named = new Set();
    for (const { m, sprite, x, y } of drawn.sort((a, b) => !a.sprite.label.textContent - !b.sprite.label.textContent)) {
      const name = m.type.replace("Data", ""), dy = sprite.way.angle > 0 ? 16 : -16, box = { x, y: y + dy, w: name.length * 4, h: 7 }; // not on its tail
      const fits = !chats(m) && !sprite.vote.textContent && !named.has(name) && taken.every((other) => gap(box, other) > 0);
      set(sprite.label, "text", fits ? name : "");
      if (!fits) continue;
      set(sprite.label, "y", dy + 4);
      named.add(name);
      taken.push(box);
    }
  }

  sprite() {
    const g = el("g", { class: "message" }, this.air), arrow = el("g", {}, g);
    return { g, arrow, tail: el("path", { d: "M-24 0H-5" }, arrow), head: el("path", {}, arrow), cross: el("path", { class: "cross", d: "M-6-6 6 6M6-6-6 6" }, g), vote: el("text", { class: "ballot", y: 4 }, g), label: el("text", {}, g) };
  }

  // dress gives a sprite the looks and the way of a message.
  dress(sprite, m) {
    const [, colour, dash] = look(m.as), ink = tone(colour), quiet = chats(m), vote = ballotIn(m)?.leader;
    const a = this.place(m.node), b = this.place(m.peer), long = Math.hypot(b.x - a.x, b.y - a.y), ux = (b.x - a.x) / long, uy = (b.y - a.y) / long;
    const off = this.r + 6, px = -uy * 4, py = ux * 4; // the two directions side by side
    sprite.way = { x1: a.x + ux * off + px, y1: a.y + uy * off + py, x2: b.x - ux * off + px, y2: b.y - uy * off + py, angle: (Math.atan2(uy, ux) * 180) / Math.PI };
    set(sprite.tail, "stroke", ink);
    set(sprite.tail, "stroke-dasharray", dash || "none");
    set(sprite.tail, "stroke-width", quiet ? 1 : 2);
    set(sprite.head, "d", vote ? "M11 0 4-6A7.2 7.2 0 1 0 4 6Z" : quiet ? "M4 0-3-3V3Z" : "M7 0-5-5.5V5.5Z");
    set(sprite.head, "stroke", ink);
    set(sprite.head, "fill", dash === "6 3" ? "var(--paper)" : ink);
    set(sprite.label, "fill", ink);
    set(sprite.vote, "text", vote || "");
  }

  // drawBallots has a button for each vote of the last term or round. It goes back to this vote.
  drawBallots() {
    const { votes } = this.run, host = this.ballots, seen = this.page.seen ? votes.slice(0, after(votes, this.page.seen)) : [];
    const last = seen[after(seen, this.page.t) - 1], list = seen.filter((v) => v.election === last?.election && v.reason[0] !== "ownvote");
    if (!this.listed || !this.listed.length !== !list.length || this.listed.some((v, i) => v !== list[i])) {
      host.replaceChildren();
      make("small", {}, host, t(list.length ? "ballots" : "noballots"));
    }
    this.listed = list;
    list.forEach((v, i) => {
      const onclick = () => {
        const at = instant(v.at), all = votesAt(this.run, at);
        this.page.setup.vote = all.length > 1 ? { at, system: this.system, index: all.indexOf(v) } : null;
        this.page.seek(v.at);
      };
      const b = host.children[i + 1] || make("button", { type: "button", title: explain(v), class: v.refused && "refused", onclick }, host, `${v.node}\u2192${v.peer}`);
      const now = this.voting.includes(v);
      if (now && !b.drawn?.["aria-pressed"]) host.scrollLeft = Math.min(b.offsetLeft, Math.max(host.scrollLeft, b.offsetLeft + b.offsetWidth - host.clientWidth));
      set(b, "aria-pressed", now);
    });
  }

  // drawTold says what to watch at the beginning, and later what has happened last.
  drawTold(s) {
    const steps = this.run.steps, lines = [], late = this.run.late(s), now = this.page.t;
    if (!now) lines.push(["", t(this.run.protocol)]);
    const chosen = this.page.setup.vote;
    const vote = (chosen?.at === now && chosen.system === this.system && this.voting[chosen.index]) || this.voting.at(-1);
    if (vote) lines.push([`${vote.at.toFixed(1)} ms `, explain(vote)]);
    for (let i = after(steps, now) - 1; i >= 0 && now && lines.length < 2; i--) {
      const line = vote && steps[i].vote === vote ? "" : this.words(steps[i]);
      if (line) lines.push([`${steps[i].at.toFixed(1)} ms `, line]);
    }
    if (late.length && !vote) {
      const next = Math.min(...late.map((m) => m.end ?? Infinity));
      lines.unshift(["", next <= now + ahead ? t("resent", next.toFixed(1)) : t("backoff")]);
      lines.length = 2;
    }
    const key = lines.join();
    if (key === this.toldKey) return;
    this.toldKey = key;
    this.told.classList.toggle("reason", !!vote);
    this.told.replaceChildren();
    for (const [at, line] of lines) {
      const li = make("li", {}, this.told);
      make("small", {}, li, at);
      li.append(line);
    }
  }

  words(step) {
    if (step.vote) return explain(step.vote);
    if (step.line === undefined) {
      const said = [...new Set(tell(step).map((l) => say(l.replace(/ \(lost: .*?\)/g, ""), this.run.protocol)))].filter(Boolean).join("; "); // a later action can change a message's fate
      step.line = said && (step.node ? t("does", step.node) : "") + said.replace(/put #\d+ key \d+ = (\d+)/g, (_, v) => `${t("write")} "${nameOf(v)}"`).replace(/get #\d+ key \d+/g, t("read"));
    }
    return step.line;
  }

  // drawLegend explains the messages that are on their way. If these are only heartbeats, it has the last others, in grey.
  drawLegend(s) {
    const steps = this.run.steps, types = new Set(), add = (m) => { if (!chats(m) && meanings[m.as]) types.add(m.as); };
    for (const m of [...s.flying.values()].reverse()) add(m);
    set(this.legend, "class", types.size ? "legend" : "legend past");
    for (let i = after(steps, this.page.t) - 1, past = !types.size; past && i >= 0 && types.size < 3; i--) for (const p of steps[i].parts) if (p.what === "send") add(p.e);
    const list = [...types].slice(0, 3).sort((a, b) => rank(a) - rank(b)), key = list.join();
    if (key === this.legendKey) return;
    this.legendKey = key;
    this.legend.replaceChildren();
    for (const type of list) {
      make("dt", { style: `border-color: ${tone(look(type)[1])}` }, this.legend, type.replace("Data", ""));
      make("dd", {}, this.legend, meanings[type][language]);
    }
  }

  drawLogs(s) {
    const nodes = s.nodes.slice(1), key = nodes.map((n) => [this.role(n), n.epoch, n.leader, n.committed, n.log.length, n.log.length && n.log[n.log.length - 1].id].join()).join(";");
    if (key === this.logsKey) return;
    this.logsKey = key;
    const longest = Math.max(1, ...nodes.map((n) => n.log.length)), first = Math.max(0, longest - 5);
    this.logs.replaceChildren();
    make("small", {}, make("caption", {}, this.logs, t("log")), t(`${this.run.protocol}id`));
    for (const n of nodes) {
      const row = make("tr", {}, this.logs), done = committedIn(n);
      make("th", { scope: "row" }, row, n.id);
      for (let i = first; i < Math.max(longest, first + 5); i++) {
        const e = n.log[i], cell = make("td", e ? { class: i < done ? "entry committed" : "entry", title: `${e.id}, ${t(i < done ? "committed" : "uncommitted")}` } : {}, row);
        if (!e) continue;
        make(e.value ? "b" : "i", {}, cell, e.value ? nameOf(e.value) : e.voters ? e.voters.join(this.count > 9 ? " " : "") : "no-op");
        make("small", {}, cell, e.id);
      }
    }
  }

  drawClient(s) {
    const list = s.requests.slice(-4), key = list.map((r) => r.id + r.answer).join();
    if (key === this.clientKey) return;
    this.clientKey = key;
    this.client.replaceChildren();
    for (const r of list) {
      const value = r.text.match(/= (\d+)/), li = make("li", {}, this.client);
      make("b", {}, li, `${value ? `${t("write")} "${nameOf(value[1])}"` : t("read")} \u2192 ${r.node}: `);
      li.append(this.answer(r, value));
    }
  }

  answer(r, written) {
    if (r.answer === undefined) return t("unanswered");
    const leader = (r.answer.match(/refused, leader (\d+)/) || [])[1], value = (r.answer.match(/value (\d+)/) || [])[1];
    if (leader !== undefined) return +leader ? t("ask", leader) : t("refused");
    if (value === undefined) return t("unknown");
    return written ? t("done") : `"${+value ? nameOf(value) : t("nothing")}"${r.stale ? ` (${t("stale")})` : ""}`;
  }

  // drawTools has the faults that last, and what can be done with the selected server.
  drawTools() {
    const now = this.page.t, id = this.selected, actions = this.page.setup.actions[this.system], ended = (a) => a.end <= now;
    const s = this.run.at(now), list = actions.filter((a) => faults[a.name] && !changes[a.name] && (ended(a) || lasts(a, actions, s)));
    list.length = list.findLastIndex((a) => !ended(a)) + 1; // a fault that has ended keeps its place before others, so that no button moves
    const up = s.nodes[id || 1].up;
    const key = [id, up, actions.length, this.side && `side ${[...this.side]}`, ...list.map((a) => write(a) + ended(a))].join(";");
    if (key === this.toolsKey) return;
    this.toolsKey = key;
    const old = document.activeElement, host = [this.faults, this.tools].find((x) => x.contains(old));
    this.faults.replaceChildren();
    this.tools.replaceChildren();
    const act = (action) => { // a fault that is in force twice would have to be ended twice
      if (!list.some((a) => !ended(a) && a.name === action[0] && a.first === String(action[1]))) this.page.act({ [this.system]: [action] });
    };
    const button = (name, onclick, text = t(name), parent = this.tools) => make("button", { type: "button", name, onclick }, parent, text);
    for (const e of [this.svg, this.tools]) e.classList.toggle("drawing", !!this.side);
    const draw = button("draw", () => { if (this.side) this.divide([...this.side]); else { this.side = new Set(); this.page.draw(); } }, t("draw"), this.faults);
    draw.setAttribute("aria-pressed", !!this.side);
    draw.disabled = this.count < 2;
    for (const a of list) {
      const whom = a.first.replace("-", a.name === "partition" ? " | " : "\u2013").replaceAll(".", " "), end = { crash: "reboot", off: "reboot", pause: "resume" }[a.name];
      const b = button("end", () => this.page.end(this.system, a), end ? t(end, whom) : t("ending", `${t(a.name)} ${whom}`), this.faults);
      b.className = "fault";
      b.disabled = ended(a);
    }
    this.drawServerTools(id || 1, up, act, button); // hidden tools keep their room: the timeline must not move
    if (this.tools.classList.toggle("unused", !!this.side || !id)) make("p", { class: "hint over" }, this.tools, t(this.side ? "drawing" : "pick"));
    if (host) (old.name !== "end" && host.querySelector(`[name=${old.name}]:enabled`) || host).focus(); // not on the end of another fault
  }

  drawServerTools(id, up, act, button) {
    make("strong", {}, this.tools, t("server", id));
    const stop = (name) => { if (this.run.at(this.page.t).nodes[id].up) act([name, id]); };
    for (const name of ["crash", "off", "pause"]) {
      Object.assign(button(name, () => stop(name)), { title: t(`${name}seen`), disabled: !up });
    }
    button("isolate", () => act(["isolate", id])).title = t("isolateseen");
    const select = (name, options) => {
      const s = make("select", { name, "aria-label": t(name) }, this.tools);
      for (const [value, text] of options) make("option", { value }, s, text);
      if (options.some(([value]) => value === this.page.choices[name])) s.value = this.page.choices[name];
      s.onchange = () => { this.page.choices[name] = s.value; };
      return s;
    };
    const value = select("value", this.page.setup.unwritten(this.system).map((v) => [v, nameOf(v)]));
    button("write", () => act(["write", id, value.value]));
    const mode = select("mode", (this.run.protocol === "raft" ? ["local", "leader", "readindex"] : ["local", "sync"]).map((m) => [m, t(`read${m}`)]));
    button("read", () => act(["read", id, mode.value]));
    const to = select("linkto", this.all().filter((x) => x !== id).map((x) => [x, `${id} \u2013 ${x}`]));
    button("cut", () => act(["cut", `${id}-${to.value}`]));
    button("mute", () => act(["mute", `${id}-${to.value}`]));
    button("slow", () => act(["slow", `${id}-${to.value}`, 50]));
    for (const name of ["linkto", "cut", "mute", "slow"]) this.tools.querySelector(`[name=${name}]`).disabled = this.count < 2;
    make("p", { class: "hint touch" }, this.tools,
      ["crash", "off", "pause", "isolate"].map((name) => `${t(name)}: ${t(`${name}seen`)}`).join(" "));
  }

  scale() { return innerWidth < 1100 ? 1.2 : 2; } // pixels a millisecond, the same for all systems

  drawLanes() {
    const c = this.lanes, ratio = devicePixelRatio, w = c.clientWidth, h = c.clientHeight, now = this.page.t;
    if (c.width !== Math.round(w * ratio) || c.height !== Math.round(h * ratio)) [c.width, c.height] = [Math.round(w * ratio), Math.round(h * ratio)];
    const g = c.getContext("2d"), k = this.scale(), left = 28, x = (at) => here + (at - now) * k, y = (id) => (id - 0.5) * this.lane;
    const here = Math.min(left + now * k, w - 2 - Math.min((w - left) / 2, (this.page.seen - now) * k)), rows = h - axis;
    const from = now - (here - left) / k, to = Math.min(this.page.seen, now + (w - here) / k);
    g.setTransform(ratio, 0, 0, ratio, 0, 0);
    g.clearRect(0, 0, w, h);
    g.font = "11px system-ui, sans-serif";
    g.fillStyle = tone("#000");
    for (const id of this.all()) g.fillText(id, 2, y(id) + 4);
    drawAxis(g, x, from, left, w, rows);
    g.save();
    g.beginPath();
    g.rect(left, 0, Math.max(0, x(to) - left), rows);
    g.clip();
    const bar = (n, a, b) => {
      const r = roles[n.role];
      if (n.role === "down" || b < from) return;
      g.fillStyle = g.strokeStyle = r.fill;
      const half = r.half / 2 + 1;
      if (n.active || n.role === "candidate") g.fillRect(x(a), y(n.node) - half, (b - a) * k, 2 * half);
      else g.strokeRect(x(a), y(n.node) - half, (b - a) * k, 2 * half);
    };
    const last = [];
    for (const n of this.run.lives) {
      if (n.at > to) break;
      if (last[n.node]) bar(last[n.node], Math.max(last[n.node].at, from - 5), n.at);
      last[n.node] = n;
    }
    for (const n of last) if (n) bar(n, Math.max(n.at, from - 5), to + 5);
    const steps = this.run.steps, paths = {}; // by colour
    for (let i = after(steps, from - 100); i < steps.length && steps[i].at <= to; i++) {
      for (const p of steps[i].parts) {
        if (p.what !== "send" || chats(p.e) || !(p.e.end - p.e.at_ms < this.run.held)) continue;
        const path = (paths[tone(p.e.lost ? "#d55e00" : look(p.e.as)[1])] ??= new Path2D());
        path.moveTo(x(p.e.at_ms), y(p.e.node));
        path.lineTo(x(p.e.end), y(p.e.peer));
      }
      if (steps[i].parts.some((p) => p.what === "fault" || p.what === "stop")) {
        g.fillStyle = tone("#d55e00");
        g.fillRect(x(steps[i].at) - 1, 0, 2, h);
      }
    }
    for (const colour in paths) {
      g.strokeStyle = colour;
      g.stroke(paths[colour]);
    }
    g.restore();
    g.fillStyle = tone("#000");
    g.fillRect(here - 0.75, 0, 1.5, rows);
  }
}

// after is the index of the first step behind t.
function after(steps, t) {
  let a = 0, b = steps.length;
  while (a < b) {
    const m = (a + b) >> 1;
    if (steps[m].at > t) b = m;
    else a = m + 1;
  }
  return a;
}
