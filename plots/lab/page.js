// The page: one clock for all runs, the buttons, the stories, and the address.

const longest = 120_000; // ms of simulated time that a page records
const soon = (t) => (Math.floor(t * 10 + 1e-6) + 1) / 10; // when an action takes place: the next tenth of a millisecond
const instant = (t) => Math.ceil(t * 1000 - 1e-6) / 1000; // where a page pauses: an address can name it
const speeds = [0, 1 / 1000, 1 / 300, 1 / 100, 1 / 30, 1 / 10, 1 / 3, 1];
const reading = 2500; // ms of real time for which the automatic speed waits at a vote
const byVote = -1; // as a speed: automatic, and waits at each vote
const stride = 25; // ms of real time after which the automatic speed is chosen again
const narrow = matchMedia("(max-width: 600px)"); // there is room for one system

class Page {
  constructor(worlds) {
    this.worlds = worlds;
    this.choices = {};
    this.speed = 0; // automatic
    this.pace = speeds[3];
    document.addEventListener("keydown", (e) => this.key(e), true); // before the control that has the focus
    document.addEventListener("pointerdown", () => { this.pointed = true; });
    for (const m of [dark, narrow]) m.addEventListener("change", () => this.build());
    addEventListener("resize", () => this.draw());
    addEventListener("hashchange", (e) => this.load(e.newURL)); // remember may have replaced it since
    this.load(location.href);
  }

  // load shows what an address says.
  load(address) {
    let problem = "";
    try {
      this.start(new Setup(this.worlds, address.split("#")[1]));
    } catch (e) {
      problem = e.message;
      this.start(new Setup(this.worlds));
    }
    if (problem) this.notice.textContent = t("broken", problem);
  }

  // start begins new runs. It can keep the old ones in the browser's history.
  start(setup, keep) {
    const runs = {};
    for (const system in this.worlds) runs[system] = new Run(setup.request(system));
    if (keep) this.keep();
    for (const system in this.runs) raftzab.close(this.runs[system].world);
    Object.assign(this, { setup, runs, t: Math.min(setup.at, longest), seen: 0, goal: 0 });
    if (setup.story && setup.steps.length) this.aim();
    this.build();
    if (setup.story && !setup.closed && !setup.steps.length) this.next();
    else this.play(false);
  }

  build() {
    const body = document.body;
    document.documentElement.lang = ["en", "zh"][language];
    document.title = t("title");
    body.replaceChildren();
    const header = make("header", {}, body), main = make("main", {}, body), footer = make("footer", {}, body);
    const button = (host, name, onclick, text = t(name)) => make("button", { type: "button", name, onclick }, host, text);
    make("h1", {}, header, t("title"));
    const systems = Object.keys(this.worlds);
    this.choice = make("span", { class: "choice" }, header);
    for (const s of systems.length > 1 ? [...systems, "both"] : []) {
      button(this.choice, s, () => this.choose(s), s === "both" ? t("both") : s[0].toUpperCase() + s.slice(1));
    }
    button(header, "setup", () => this.askSetup());
    button(header, "share", () => this.askShare());
    const other = button(header, "language", () => { language = 1 - language; for (const r of Object.values(this.runs)) for (const s of r.steps) delete s.line; this.build(); }, ["中文", "English"][language]);
    other.lang = ["zh", "en"][language];
    this.notice = make("p", { class: "notice", role: "alert" }, main);
    this.story = make("section", { class: "story", "aria-label": t("stories") }, main);
    this.host = make("div", { class: "stages" }, main);
    this.allStages = systems.map((s) => new Stage(this, s)); // this.stages are those that are shown
    drawKey(main);
    this.tellStory();
    this.footer = footer;
    button(footer, "restart", () => this.seek(0), "|\u25c0").setAttribute("aria-label", t("restart"));
    button(footer, "stepback", () => this.step(-1), "\u25c0").setAttribute("aria-label", t("stepback"));
    this.button = button(footer, "run", () => this.play(!this.playing));
    button(footer, "step", () => this.step(1), "\u25b6").setAttribute("aria-label", t("step"));
    this.slider = make("input", { type: "range", min: 0, step: 0.1, "aria-label": t("time"), oninput: () => this.seek(+this.slider.value) }, footer);
    this.clock = make("output", {}, footer);
    const speed = make("select", { name: "speed", "aria-label": t("speed") }, footer);
    for (const s of speeds) make("option", { value: s }, speed, s === 0 ? t("auto") : s === 1 ? t("real") : `1/${Math.round(1 / s)}`);
    speed.firstChild.after(make("option", { value: byVote }, null, t("byvote")));
    speed.value = this.speed;
    speed.onchange = () => { this.speed = +speed.value; this.resume = 0; };
    button(footer, "crashleader", () => this.toLeaders("crash"));
    button(footer, "writeleader", () => this.toLeaders("write"));
    make("p", { class: "hint" }, footer, t("keys"));
    this.play(this.playing);
  }

  // choose shows one system or both. Both keep their runs, so a choice loses nothing.
  choose(system) {
    this.setup.system = system;
    this.show();
    this.remember();
  }

  // show displays the chosen systems. Where there is no room for both, the picture follows the text of the story.
  show() {
    const { setup } = this, step = !setup.closed && setup.story?.steps[Math.max(0, setup.steps.length - 1)];
    let { systems } = setup;
    if (narrow.matches && systems.length > 1) {
      systems = step ? [...Object.keys({ ...step.until, ...step.act }), ...(step.text[0].toLowerCase().match(/raft|zab/g) || [])] : [systems[0]];
    }
    for (const b of this.choice.children) b.setAttribute("aria-pressed", narrow.matches ? systems.includes(b.name) : b.name === setup.system);
    this.stages = this.allStages.filter((s) => systems.includes(s.system));
    for (const s of this.stages) s.root.style.order = systems.indexOf(s.system);
    if (this.allStages.some((s) => s.root.isConnected !== this.stages.includes(s))) this.host.replaceChildren(...this.stages.map((s) => s.root)); // it takes the focus away
    this.host.className = `stages of${this.stages.length}`;
    this.draw();
  }

  // keep leaves the run in the browser's history, before something of it is discarded.
  keep() {
    history.pushState(null, "", this.remember());
  }

  // fresh starts anew with a change of the set-up.
  fresh(change) {
    const setup = new Setup(this.worlds);
    Object.assign(setup, { system: this.setup.system, seed: this.setup.seed, knobs: this.setup.knobs }, change);
    this.start(setup, true);
  }

  play(on) {
    this.playing = on;
    this.resume = 0;
    if (!on) this.t = instant(this.t);
    document.body.dataset.runs = !!on;
    this.button.textContent = t(on ? "pauserun" : "run");
    for (const s of this.allStages) s.told.setAttribute("aria-live", on ? "off" : "polite");
    if (on) this.notice.textContent = "";
    else this.remember();
    this.draw();
  }

  // remember returns the address of what is shown, and gives it to the browser. A browser ignores frequent changes: then it tries again.
  remember() {
    const address = `${location.href.split("#")[0]}#${this.setup.address(instant(this.t))}`;
    history.replaceState(null, "", address);
    if (location.href !== address) this.retry ||= setTimeout(() => { this.retry = 0; this.remember(); }, 1000);
    return address;
  }

  seek(to) {
    this.t = Math.max(0, Math.min(to, this.seen));
    this.play(false);
  }

  // step goes to the next instant, or the one before, at which there is news.
  step(by) {
    let to = by < 0 ? 0 : this.t + ahead;
    for (const { run: r } of this.stages) {
      r.learn(this.t + 2 * ahead);
      const i = after(r.steps, this.t);
      if (by > 0 && r.steps[i]) to = Math.min(to, r.steps[i].at);
      if (by < 0) to = Math.max(to, r.steps.slice(0, i).findLast((s) => instant(s.at) < this.t)?.at || 0);
    }
    this.t = Math.min(to, longest);
    this.play(false);
  }

  draw() {
    if (!this.due) this.due = requestAnimationFrame((now) => this.frame(now));
  }

  frame(now) {
    this.due = 0;
    const passed = Math.min(1000, now - (this.last || now)); // a hidden page gets no frames
    this.last = this.playing ? now : 0;
    const runs = this.stages.map((s) => s.run);
    if (this.playing && now < this.resume) this.draw();
    else if (this.playing) {
      const end = Math.min(this.goal > this.t ? this.goal : longest, longest);
      if (this.speed > 0) this.t = Math.min(this.t + Math.min(100, passed * this.speed), end); // keeps a frame short
      else {
        for (let left = passed; left > 0 && now >= this.resume; left -= stride) this.advance(Math.min(left, stride), end, now);
      }
      if (this.t === end) {
        if (end === longest) this.notice.textContent = t("limit");
        this.play(false);
      } else this.draw();
    }
    for (const r of runs) {
      const far = this.t + Math.max(ahead, r.held); // on a slow network, a message needs longer to reach its fate
      r.learn(this.seen); // a hidden system is not simulated
      r.learn(this.playing || !this.t ? this.t : far); // a paused picture must not depend on the speed of the machine
      r.learn(far, performance.now() + 6); // the rest in the next frames
      if (r.known < far) this.draw();
    }
    this.seen = Math.max(this.seen, this.t);
    for (const s of this.stages) s.draw();
    this.slider.max = Math.max(this.seen, 1);
    this.slider.value = this.t;
    this.clock.textContent = `${this.t.toFixed(1)} ms`;
    this.disableButtons();
  }

  // advance lets some ms of real time pass at the automatic speed. A long frame calls it several times, so the speed
  // does not depend on the frame rate. A story plays messages more slowly, because its text is about them.
  advance(real, end, now) {
    const near = 50; // ms: a message that arrives within this time is news
    const news = this.stages.some(({ run: r }) => {
      r.learn(this.t + near);
      const s = r.steps[after(r.steps, this.t)];
      return (s && s.at - this.t < 4) || [...r.at(this.t).flying.values()].some((m) => !chats(m) && m.end - this.t < near);
    });
    const slow = this.speed === byVote || (this.setup.story && !this.setup.closed);
    const vote = this.nextVote(), aim = speeds[vote - this.t < 6 ? 2 : !news ? 5 : slow ? 3 : 4];
    this.pace *= (aim / this.pace) ** (real / 110); // no sudden changes
    this.t = Math.min(this.t + real * this.pace, end, vote);
    if (this.t === vote) [this.resume, this.pace] = [now + reading, speeds[2]];
  }

  // disableButtons disables the buttons of the footer that cannot act at the shown time.
  disableButtons() {
    const led = this.stages.some((s) => leaderOf(s.run.at(this.t)));
    const begun = this.t > 0, ended = this.t >= longest;
    const usable = { restart: begun, stepback: begun, run: !ended, step: !ended, crashleader: led, writeleader: led };
    for (const b of this.footer.querySelectorAll("button")) b.disabled = !usable[b.name];
  }

  // nextVote is the next instant at which the automatic speed waits. In Zab, all servers first vote for themselves: that is no news.
  nextVote() {
    const { story, closed } = this.setup;
    if (this.speed !== byVote && (closed || !story?.votes)) return Infinity;
    const next = ({ votes }) => votes.slice(after(votes, this.t)).find((v) => v.reason[0] !== "ownvote")?.at ?? Infinity;
    return Math.min(...this.stages.map((s) => next(s.run)));
  }

  // act adds actions of the user just after what is shown, by system. What was to come later is forgotten.
  act(lists) {
    const at = soon(this.t), actions = this.before(at);
    for (const system in lists) {
      for (const [name, first, second] of lists[system]) {
        if (name === "end") for (const a of actions[system]) { if (a.name === first && !a.end) a.end = at; }
        else actions[system].push({ at, name, first: String(first), second: second === undefined ? undefined : String(second) });
      }
    }
    this.change(actions, at);
  }

  // toLeaders does the same to the leader of each chosen system. Where both cannot be chosen, it acts on both.
  toLeaders(name) {
    const lists = {};
    for (const s of narrow.matches ? Object.keys(this.runs) : this.setup.systems) {
      this.runs[s].learn(this.t);
      const leader = leaderOf(this.runs[s].at(this.t));
      if (leader) lists[s] = [[name, leader, name === "write" ? this.setup.unwritten(s)[0] : undefined]];
    }
    if (Object.keys(lists).length) this.act(lists);
  }

  end(system, action) {
    const at = soon(this.t), actions = this.before(at);
    actions[system].find((a) => a.at === action.at && a.name === action.name && a.first === action.first).end = at; // the button may be older than the list
    this.change(actions, at);
  }

  // before returns the actions as they were at an instant.
  before(at) {
    return Object.fromEntries(Object.entries(this.setup.actions).map(([s, list]) => [s, list.filter((a) => a.at <= at).map((a) => ({ ...a, end: a.end <= at ? a.end : undefined }))]));
  }

  // change continues from an instant with other actions.
  change(actions, at) {
    if (at > longest) {
      this.notice.textContent = t("limit");
      return;
    }
    const old = this.setup.actions;
    if (Object.values(old).flat().some((a) => (a.end || a.at) > at)) this.keep();
    this.setup.actions = actions;
    try {
      for (const s in this.runs) {
        if (JSON.stringify(actions[s]) !== JSON.stringify(old[s])) this.runs[s].change(this.setup.request(s), at);
      }
    } catch (e) { // the simulation does not accept it
      this.setup.actions = old;
      this.notice.textContent = t("broken", e.message);
      return;
    }
    this.t = this.seen = at;
    for (const s of this.stages) s.run.learn(at);
    if (this.setup.story && this.setup.steps.length) { // the action can prevent the step of a story, or make it possible again
      const missed = this.goal === Infinity;
      this.aim();
      if (missed !== (this.goal === Infinity)) this.tellStory();
    }
    this.remember();
    this.draw();
  }

  // Stories.

  tellStory() {
    const { story, closed, steps } = this.setup, host = this.story;
    this.show();
    host.replaceChildren();
    host.hidden = !told(this.worlds).length;
    const button = (name, onclick, text = t(name)) => make("button", { type: "button", name, onclick }, host, text);
    const begin = (s) => button(s.name, () => this.fresh({ system: s.system, story: s, knobs: {} }), s.title[language]);
    host.classList.toggle("open", !!story && !closed);
    if (!story || closed) {
      make("p", {}, host, t("choose"));
      const list = make("div", { class: "list" }, host);
      for (const s of told(this.worlds)) list.append(begin(s));
      return;
    }
    const title = make("h2", {}, host, story.title[language]);
    make("small", {}, title, t("of", steps.length, story.steps.length));
    const step = story.steps[Math.max(0, steps.length - 1)], text = make("p", { role: "status" }, host, step.text[language]);
    if (Object.keys(this.setup.knobs).length) make("small", {}, text, ` ${t("changed")}`);
    const turn = (name) => button(name, () => {
      if (narrow.matches) this.setup.system = story.system; // there is no button for both
      this[name]();
    });
    const back = turn("back"), next = turn("next");
    back.disabled = steps.length < 2;
    next.disabled = steps.length === story.steps.length || this.goal === Infinity;
    if (this.goal === Infinity) make("strong", { class: "missed" }, text, t("missed", t(back.disabled ? "close" : "back")));
    else if (next.disabled && story.sequel) begin(stories.find((s) => s.name === story.sequel));
    else if (next.disabled) make("small", {}, text, ` ${t("last")}`);
    button("close", () => this.close());
  }

  // next begins the next step of the story, and lets the servers run until it has happened.
  next() {
    const { story, steps } = this.setup, step = story.steps[steps.length];
    this.t = Math.min(longest, Math.ceil(Math.max(this.t, this.goal) * 10 - 1e-6) / 10);
    steps.push(this.t);
    const runs = Object.entries(this.runs), lists = {};
    for (const [s, r] of runs) {
      r.learn(this.t);
      if (step.act?.[s]) lists[s] = step.act[s](r.at(this.t), r);
    }
    if (step.act) this.act(lists);
    this.aim();
    this.tellStory();
    this.remember();
    this.play(true);
    this.story.querySelector("[name=next]").focus();
  }

  // aim finds the instant at which the present step has happened. It is Infinity if that is not within 5 s after its beginning or the last action.
  aim() {
    const { story, steps } = this.setup, step = story.steps[steps.length - 1], begin = Math.min(steps.at(-1), longest), from = step.act ? soon(begin) : begin;
    const acted = Math.min(longest, Math.max(from, ...Object.values(this.setup.actions).flat().map((a) => a.end || a.at)));
    this.goal = Math.max(...Object.entries(this.runs).map(([s, r]) => {
      r.learn(from);
      if (step.act?.[s]?.(r.at(begin), r).some(([, server]) => !server)) return Infinity; // there is no leader, or no follower
      return step.until[s] ? r.find(step.until[s], from, Math.max(0, acted - from) + 5000) : 0;
    }));
  }

  // back undoes the last step.
  back() {
    const begin = Math.min(this.setup.steps.pop(), longest);
    this.change(this.before(begin), begin);
    this.tellStory();
    this.play(false);
    this.story.querySelector("[name=next]").focus();
  }

  // close ends the story. Its run goes on.
  close() {
    if (narrow.matches && this.stages.length === 1) this.setup.system = this.stages[0].system;
    Object.assign(this.setup, { closed: true, steps: [] });
    this.goal = 0;
    this.tellStory();
    this.remember();
    this.button.focus();
  }

  // Dialogs.

  dialog(name) {
    const d = make("dialog", { "aria-label": t(name) }, document.body);
    d.onclose = () => d.remove();
    make("h2", {}, d, t(name));
    return d;
  }

  askSetup() {
    const d = this.dialog("setup"), form = make("form", { method: "dialog", novalidate: "" }, d), { setup } = this;
    const fields = Object.entries(limits).map(([name, { min, max, whole }]) =>
      make("input", { type: "number", name, value: setup.get(name), min, max, step: whole ? 1 : "any" }, make("label", {}, form, t(name))));
    make("p", {}, form, t("matched"));
    const alert = make("p", { class: "missed", role: "alert" }, form); // the browser would complain in its own language
    make("button", { value: "again" }, form, t("again"));
    make("button", { value: "" }, form, t("close"));
    form.onsubmit = (e) => {
      if (!e.submitter.value) return;
      e.preventDefault();
      const next = new Setup(this.worlds);
      next.system = setup.system;
      Object.assign(next, { story: setup.story, closed: setup.closed, seed: setup.seed, knobs: { ...setup.knobs } });
      try {
        for (const f of fields) if (f.value !== f.defaultValue) next.set(f.name, f.value); // a scenario's own value can exceed the limits
        this.start(next, true);
      } catch (error) {
        alert.textContent = error.message;
      }
    };
    d.showModal();
  }

  askShare() {
    this.play(false);
    const d = this.dialog("share");
    make("p", {}, d, t("address"));
    const area = make("textarea", { readonly: "", rows: 3, "aria-label": t("address") }, d);
    area.value = this.remember();
    const copied = make("button", { type: "button", name: "copy", onclick: () => { area.select(); navigator.clipboard?.writeText(area.value); copied.textContent = t("copied"); } }, d, t("copy"));
    make("p", {}, d, t("checksum", this.t.toFixed(1)));
    for (const s of this.setup.systems) make("code", {}, d, `${s} ${this.runs[s].checksum(this.t)}`);
    make("p", {}, d, t("scenario"));
    for (const s of this.setup.systems) {
      const file = new Blob([this.setup.scenario(s, this.seen + 1000, this.runs[s].delay)], { type: "text/plain" });
      make("a", { href: URL.createObjectURL(file), download: `lab-${s}.toml` }, d, t("file", s));
    }
    make("button", { type: "button", name: "close", onclick: () => d.close() }, d, t("close"));
    d.showModal();
  }

  // key leaves Space to a control only if the user has reached it with the keyboard. A click also leaves the focus on a control.
  key(e) {
    if (e.key === "Tab") this.pointed = false;
    if (e.ctrlKey || e.altKey || e.metaKey || document.querySelector("dialog")) return;
    if (e.key === " " && (this.pointed || !e.target.matches("button, select, [role=button]"))) {
      if (this.pointed) e.target.blur(); // or the release of the key could press it
      e.stopPropagation();
      this.play(!this.playing);
    } else if (e.target.matches("input, select")) return;
    else if (e.key === "ArrowRight") this.step(1);
    else if (e.key === "ArrowLeft") this.step(-1);
    else return;
    e.preventDefault();
  }
}

// unpack returns the simulation, as an answer that can be compiled while it arrives. The text is
// base 85 as lab.go writes it: five characters for four bytes.
function unpack(text) {
  const digit = Array.from({ length: 128 }, (_, c) => c - 33), rest = (5 - (text.length % 5)) % 5;
  [...'"&<>\\'].forEach((c, i) => { digit["vwxy{".charCodeAt(i)] = digit[c.charCodeAt(0)]; });
  text += "u".repeat(rest);
  const view = new DataView(new ArrayBuffer((text.length / 5) * 4));
  for (let i = 0, n = 0; i < text.length; i++) {
    n = n * 85 + digit[text.charCodeAt(i)];
    if (i % 5 === 4) {
      view.setUint32(((i - 4) / 5) * 4, n);
      n = 0;
    }
  }
  const stream = new Blob([new Uint8Array(view.buffer, 0, view.byteLength - rest)]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Response(stream, { headers: { "Content-Type": "application/wasm" } });
}

async function main() {
  if (navigator.language.startsWith("zh")) language = 1;
  document.getElementById("loading").textContent = t("loading");
  if (!window.structuredClone || ![].findLast) throw new Error("this browser is too old"); // later errors would leave a blank page
  const data = JSON.parse(document.getElementById("data").textContent), go = new Go();
  const { instance } = await WebAssembly.instantiateStreaming(unpack(data.wasm), go.importObject);
  go.run(instance);
  if (data.story && !location.hash) history.replaceState(null, "", `#story=${data.story}`);
  new Page(data.worlds);
}
document.addEventListener("DOMContentLoaded", main);
