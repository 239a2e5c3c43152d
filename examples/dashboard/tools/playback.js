// Plays a recording of real nodes to the page of the static site, by replacing fetch and EventSource.
// A recording lists the page's requests and the server's events in order (see recorder.js). It pauses at each action, and at
// the end of each step, until the page has got there too. It only runs forwards: to go back, the page reloads and fast-forwards.
(() => {
  const FASTER = 25; // times, for the page's timers while it fast-forwards
  const COMMAND = "mvn -Dmaven.test.skip=true -pl examples/dashboard -am package && java -jar examples/dashboard/target/dashboard.jar";
  /** The controls that would need real nodes. */
  const LIVE = "#console, #tunables, #ring, #merge, #compare, #rumour, .setting, .recall, .segments:has(.token)";

  const { stories, repository } = document.currentScript.dataset;
  const address = new URLSearchParams(location.hash.slice(1));
  const story = stories.split(" ").find((id) => id === address.get("story")) ?? "start";
  const firstStep = ["start", "summary"].includes(story) ? 0 : Math.max(0, parseInt(address.get("step")) || 0);
  history.scrollRestoration = "manual";
  history.replaceState(null, "", `#story=${story}&step=${firstStep}`);
  document.documentElement.classList.toggle("skipping", firstStep > 1);

  const loaded = fetch(`recordings/${story}.json`).then((response) => response.json()).then(withCompleteVersions);
  const [realNow, realTimeout] = [Date.now, setTimeout];
  const streams = new Set();
  const emit = (type, init) => streams.forEach((stream) => stream.dispatchEvent(new MessageEvent(type, init)));
  /** The index of the last action, or end of a step, that the page has reached. */
  let reached = -1;
  let offset = 0;
  let wake = () => {};
  const sleep = (millis) => new Promise((done) => { wake = done; if (millis < Infinity) realTimeout(done, millis); });
  const settle = () => new Promise((done) => realTimeout(done, 5));

  const playback = (window.playback = {
    story,
    repository,
    isSeeking: firstStep > 0,
    /** Resolves when the page has had the same events as the live page had when it wrote its caption. */
    async endOfStep() {
      const entries = await loaded;
      await reach(entries, entries.findIndex(({ isEnd }, i) => isEnd && i > reached));
      const ends = entries.filter(({ isEnd }) => isEnd);
      const left = Math.min(firstStep, ends.length) - ends.filter(({ resolve }) => resolve).length;
      playback.isSeeking = left > 0;
      document.documentElement.classList.toggle("skipping", left > 1);
    },
    jump(id, step) {
      history.pushState(null, "", `#story=${id}&step=${step}`);
      location.reload();
    },
  });
  addEventListener("popstate", () => location.reload());

  /**
   * A version's context and parents may be recorded after the response to its put. A page that is ahead would then show
   * an incomplete vector clock, or send a read that was never recorded.
   */
  function withCompleteVersions(entries) {
    const complete = new Map();
    for (const { key, versions = [] } of entries.flatMap(({ events = [] }) => events).filter(({ type }) => type === "key").map(({ data }) => data).reverse()) {
      for (const version of versions) {
        if (version.context) complete.set(`${key} ${version.id}`, version);
        else Object.assign(version, complete.get(`${key} ${version.id}`));
      }
    }
    return entries;
  }

  function reach(entries, index) {
    reached = Math.max(reached, index);
    return new Promise((resolve) => { entries[index].resolve = resolve; wake(); });
  }

  /** @param {number} lap counts the repetitions of the first screen, whose events must not seem to be old */
  async function play(entries, lap) {
    offset = entries[0].at - realNow();
    for (const [index, entry] of entries.entries()) {
      while (entry.events ? !streams.size : (entry.action || entry.isEnd) && index > reached) await sleep(Infinity);
      if (index > reached && !playback.isSeeking && entry.at > Date.now()) await sleep(entry.at - Date.now());
      offset = entry.at - realNow();
      if (entry.events) emit("events", { data: JSON.stringify(entry.events.map((event) => ({ ...event, number: event.number + lap * 1e6 }))) });
      if (entry.replyTo !== undefined) entries[entry.replyTo].resolve?.(entries[entry.replyTo]);
      if (entry.isEnd) { await settle(); entry.resolve(); await settle(); }
    }
    if (story === "start") play(entries, lap + 1);
  }
  loaded.then((entries) => play(entries, 0));

  /** An action gets the next recorded response to the same request in the current step. */
  function act(entries, request) {
    const start = entries.findLastIndex(({ isEnd, resolve }) => isEnd && resolve);
    const index = entries.findIndex(({ action, isEnd, resolve }, i) => i > start && (isEnd || (action === request && !resolve)));
    return entries[index]?.action && reach(entries, index);
  }

  /** A query gets the recorded response that is nearest in time, preferably one since the last action. */
  function query(entries, request) {
    const next = entries.findIndex(({ action, isEnd }, i) => (action || isEnd) && i > reached);
    const all = entries.filter((entry, i) => entry.query === request && (i < next || next < 0));
    const distance = ({ at }) => Math.abs(at - Date.now());
    return all.filter((entry) => entries.indexOf(entry) > reached).sort((a, b) => distance(a) - distance(b))[0]
      ?? all.at(-1) ?? entries.find((entry) => entry.query === request);
  }

  const REFUSAL = { status: 409, body: { status: 409, title: "This is a recording", detail: "To try your own experiments, run the dashboard on your computer." } };
  window.fetch = async (url, { method = "GET" } = {}) => {
    const find = method !== "GET" || url.startsWith("api/data/") ? act : query;
    const { status, body } = (await find(await loaded, `${method} ${url}`)) ?? REFUSAL;
    return new Response(JSON.stringify(body), { status });
  };
  window.EventSource = class extends EventTarget {
    constructor() { super(); streams.add(this); realTimeout(() => wake()); }
    close() { streams.delete(this); }
  };
  window.setTimeout = (run, millis = 0) => realTimeout(run, playback.isSeeking ? millis / FASTER : millis);
  Date.now = () => realNow() + offset; // the page shows the ages of recorded timestamps
  setInterval(() => emit("beat"), 2000);

  addEventListener("DOMContentLoaded", () => {
    const note = Object.assign(document.createElement("footer"), { className: "recording" });
    note.innerHTML = `<b>This is a recording.</b> For real nodes, run this in a clone: <code tabindex="0"></code> <a href="api/">Javadoc</a>`;
    note.querySelector("code").textContent = COMMAND;
    document.body.append(note);
    document.title = "Dynamo: a guided tour";
    const disable = () => { for (const control of document.querySelectorAll(LIVE)) control.inert = true; };
    new MutationObserver(disable).observe(document.body, { childList: true, subtree: true });
    disable();
  });
})();
