// @ts-check
// The cluster as the page sees it: what the nodes have told, kept up to date by the stream of events.
import { and, handoff, named, picture, repair } from "./requests.js";

const KEYS_MAX = 60; // keys that are kept in detail, and as many that others write
const LINES_MAX = 400;
const RETRY = 1000; // milliseconds, before a stream that was refused is asked for again
const POLL = 150; // milliseconds, before a stream that the server cannot keep open is asked for again
const GRACE = 1000; // milliseconds for which a healthy replica may be late with background writes
const SPOTS = 1000; // of the ring; keys at the same one could not be told apart

/** @typedef {{node: string, from?: number, counter: number, incarnation?: number}} Entry */
/** @typedef {{dot: string, name: string, value: string, deleted: boolean, coordinator: string, write: Entry, seen: Entry[], parents: string[], at: number, context?: string}} Version */

/** A refusal of the server, with what it says about it. */
export class Refused extends Error {
  constructor(problem) {
    super(problem.detail ?? "The dashboard does not respond.");
    this.problem = problem;
  }
}

/** Hears of each request that changes something. */
let onAction = (_) => {};

async function ask(method, path, body) {
  if (method !== "GET") onAction({ method, path, body });
  let response;
  try {
    response = await fetch(`api/${path}`, { method, body: body === undefined ? undefined : JSON.stringify(body), headers: body === undefined ? {} : { "Content-Type": "application/json" } });
  } catch {
    throw new Refused({ status: 0, detail: "The dashboard does not respond." });
  }
  // A proxy, or the server for a malformed path, does not answer in JSON.
  const answer = await response.json().catch(() => { throw new Refused({ status: 0, detail: `The response, with status ${response.status}, cannot be read.` }); });
  if (!response.ok) throw new Refused(answer);
  return answer;
}

/** A read that finds no value has a context as well. */
const unlessAbsent = (e) => (e.problem?.status === 404 ? e.problem : Promise.reject(e));

/** A URL cannot name the keys `.` and `..`, so they get a tilde in front. */
const path = (key) => encodeURIComponent(key.replace(/^~*\.\.?$/, "~$&"));
export const fromPath = (segment) => decodeURIComponent(segment).replace(/^~(~*\.\.?)$/, "$1");

export class Cluster {
  constructor() {
    this.listeners = new Set();
    onAction = (call) => this.emit({ type: "action", call });
    this.stateEvent = 0;
    this.settling = Promise.resolve();
    this.ids = [];
    this.nodes = new Map();
    this.owners = [];
    /** @type {string[]} the owners after the present change of members */
    this.next = [];
    this.members = { number: -1, phase: "", change: "", next: "", news: "", told: [] };
    this.config = { n: 3, r: 2, w: 2 };
    /** Only the example has routes that change the cluster. */
    this.isDemo = false;
    this.faults = [];
    this.waiting = [];
    this.workload = undefined;
    /** @type {Map<string, number>} each key with its place on the ring, from 0 to 1 */
    this.keys = new Map();
    this.hasAllKeys = true;
    /** @type {Map<string, {turn: number, partition: number, list: string[]}>} */
    this.places = new Map();
    /** @type {Map<string, Version[]>} */
    this.versions = new Map();
    this.details = new Map();
    this.events = [];
    this.talks = [];
    this.exchanges = [];
    /** @type {number[]} where on the ring the background has just written */
    this.written = [];
    /** @type {any} the replicas that differ, while the page asks for them */
    this.wholeRing = undefined;
    this.busy = 0;
    this.later = [];
    this.seen = new Set();
  }

  on(listener) { this.listeners.add(listener); }
  emit(event) { for (const listener of this.listeners) listener(event); }

  /** Loads what is so now, then follows the stream. */
  async connect() {
    await this.load();
    this.heard = performance.now();
    this.follow();
  }

  async load() {
    // Keys are listed by all nodes, and the page must not wait for one behind a slow link.
    this.isListing = true;
    const listed = this.allKeys().then((keys) => { this.takeKeys(keys); this.isListing = false; this.emit({ type: "change" }); });
    const [state, log] = await Promise.all([ask("GET", "cluster"), ask("GET", `events?limit=${LINES_MAX}`)]);
    const workload = state.demo ? await ask("GET", "workload") : { measured: [] };
    this.take(state, state.event);
    this.last = state.event;
    await this.settle();
    await Promise.race([listed, new Promise((done) => setTimeout(done, RETRY))]);
    this.events = log.events;
    this.workload = workload;
  }

  /** The server may have been started anew, with another cluster: nothing that was known holds. */
  reload() {
    for (const known of [this.versions, this.details, this.places, this.seen]) known.clear();
    return this.load();
  }

  /** A broken cluster may be unable to list its keys; it can be shown all the same. */
  allKeys() { return ask("GET", "data").catch(() => ({ keys: [], complete: true })); }

  takeKeys({ keys, complete }) {
    this.keys = new Map(keys.map(({ key, position }) => [key, position]));
    this.hasAllKeys = complete;
  }

  takeWritten({ written, deleted }) {
    for (const { key, position } of written) this.keys.set(key, position);
    for (const key of deleted) this.keys.delete(key);
    if (deleted.length) this.spotted = undefined;
    this.written = written.map(({ position }) => position);
    this.emit({ type: "written" });
  }

  /** One key for each spot of the ring that has any: the one with the shortest name, as people type. */
  get spots() {
    if (this.spotted?.keys !== this.keys || this.spotted.size !== this.keys.size) {
      const spots = new Map();
      for (const [key, turn] of this.keys) {
        const spot = Math.round(turn * SPOTS);
        if (!spots.has(spot) || key.length < spots.get(spot).length) spots.set(spot, key);
      }
      this.spotted = { keys: this.keys, size: this.keys.size, spots: [...spots.values()] };
    }
    return this.spotted.spots;
  }

  follow() {
    const stream = new EventSource(`api/stream?after=${this.last}`);
    const alive = () => { this.heard = performance.now(); };
    stream.addEventListener("beat", alive);
    stream.addEventListener("open", alive);
    stream.addEventListener("events", (message) => {
      alive();
      this.last = message.lastEventId;
      for (const event of JSON.parse(message.data)) this.receive(event);
      this.emit({ type: "change" });
    });
    stream.addEventListener("later", () => { stream.close(); setTimeout(() => this.follow(), POLL); });
    stream.addEventListener("reload", () => {
      stream.close();
      this.reload().then(() => { this.follow(); this.emit({ type: "reload" }); }, () => setTimeout(() => this.follow(), RETRY));
    });
    // A browser connects again by itself, but not after a refusal, for example by a proxy.
    stream.addEventListener("error", () => { if (stream.readyState === EventSource.CLOSED) setTimeout(() => this.follow(), RETRY); });
  }

  /** Seconds without a word from the server. */
  get silence() { return Math.floor((performance.now() - (this.heard ?? performance.now())) / 1000); }

  receive({ number, type, data }) {
    if (type === "cluster") this.take(data, number);
    if (type === "key") this.takeKey(data);
    if (type === "log") { this.events.unshift(data); this.events.length = Math.min(this.events.length, LINES_MAX); }
    if (type === "workload") this.workload = data;
    if (type === "keys") this.takeWritten(data);
    if (type === "gossip") { this.talks = data.talks; this.emit({ type: "gossip" }); }
    if (type === "comparison") { this.exchanges = [data, ...this.exchanges].slice(0, 100); this.emit({ type: "movement", movement: repair(data) }); }
    if (type === "handoff") this.collect(data);
    if (type === "trace") this.foreign(data);
  }

  /** A state comes in answers and in the stream, and either may overtake the other. */
  take(state, event) {
    if (event < this.stateEvent) return;
    this.stateEvent = event;
    this.ids = state.nodes.map(({ id }) => id);
    this.nodes = new Map(state.nodes.map((node) => [node.id, node]));
    this.config = state.config;
    this.isDemo = state.demo;
    this.faults = state.links;
    this.waiting = state.hints;
    const targets = state.nodes.flatMap(({ hints, missedWrites }) => Object.keys({ ...hints, ...missedWrites }));
    this.lateSince = new Map(targets.map((id) => [id, this.lateSince?.get(id) ?? performance.now()]));
    this.partitions = state.partitions;
    this.mode = state.mode;
    this.showsValues = state.showsValues;
    this.members = state.members;
    if (this.owners.length && this.settled !== this.members.number) this.settle().then(() => this.emit({ type: "change" }), () => { this.settled = -1; });
  }

  /** Each step of a change of members may give partitions and keys other owners. */
  settle() {
    this.settled = this.members.number;
    const read = async () => {
      const { owners, next } = await ask("GET", "ring");
      await Promise.all([...this.places.keys()].map((key) => this.locate(key)));
      Object.assign(this, { owners, next });
    };
    return (this.settling = this.settling.then(read, read)); // in turn, so that the newest answer is the last
  }

  // --- keys

  /** Learns where a key lives and what the nodes hold of it. */
  async open(key) {
    if (!this.places.has(key)) await this.locate(key);
    // An event names all the newest versions, but describes only those that are new.
    const heads = this.details.get(key)?.heads;
    // A real cluster may list no keys, and watches only the last few.
    if (!this.isDemo || (heads ? this.latest(key).length < heads.length : this.isListing || this.keys.has(key))) await this.refresh(key);
    this.tidy();
  }

  /** Forgets the details of keys that were opened, or written by others, long ago. */
  tidy() {
    for (const old of [...this.places.keys()].slice(0, -KEYS_MAX)) this.places.delete(old);
    for (const old of [...this.versions.keys()].filter((key) => !this.places.has(key)).slice(0, -KEYS_MAX)) { this.versions.delete(old); this.details.delete(old); }
  }

  async locate(key) {
    const { position, partition, preferenceList } = await ask("GET", `ring/key/${path(key)}`);
    this.places.set(key, { turn: position, partition, list: preferenceList });
  }

  /** A read makes the server watch the key; its history then comes from the nodes. */
  async refresh(key) {
    for (const url of [`data/${path(key)}`, `versions/${path(key)}`]) {
      try {
        const before = this.details.get(key);
        const answer = await this.own(ask("GET", url));
        const streamed = this.details.get(key) === before ? {} : this.details.get(key); // may be newer than the answer
        if (answer.versions) this.takeKey({ ...answer, ...streamed });
      } catch (e) {
        if (!(e instanceof Refused)) throw e;
      }
    }
  }

  takeKey({ key, versions, heads, holdings }) {
    const known = new Map((this.versions.get(key) ?? []).map((version) => [version.dot, version]));
    for (const version of versions) known.set(version.id, adapt(version));
    this.versions.set(key, [...known.values()].sort((a, b) => Number(a.name.slice(1)) - Number(b.name.slice(1))).slice(-200));
    this.details.set(key, { heads, holdings });
    if (!this.keys.has(key) && this.places.has(key)) this.keys.set(key, this.places.get(key).turn);
    if (!this.isDemo && !this.heads(key).length) this.keys.delete(key);
    this.tidy();
  }

  turnOf(key) { return this.places.get(key)?.turn ?? this.keys.get(key) ?? 0; }
  partitionOf(key) { return this.places.get(key)?.partition ?? 0; }
  /** The key's preference list, without the nodes that have left since it was read. */
  listOf(key) { return this.places.get(key)?.list.filter((id) => this.nodes.has(id)) ?? this.ids; }
  primaries(key) { return this.listOf(key).slice(0, this.config.n); }
  versionsOf(key, dots) { return (this.versions.get(key) ?? []).filter(({ dot }) => dots.includes(dot)); }
  /** The versions that nothing has replaced, tombstones included. */
  latest(key) { return this.versionsOf(key, this.details.get(key)?.heads ?? []); }
  heads(key) { return this.latest(key).filter(({ deleted }) => !deleted); }

  /** What each node holds of a key. */
  holdings(key) {
    const holdings = this.details.get(key)?.holdings ?? {};
    return Object.fromEntries(this.ids.map((id) => {
      const held = holdings[id];
      if (!held) return [id, { own: [], old: false, hint: null }];
      const versions = this.versionsOf(key, held.versions);
      return [id, held.hintFor.length ? { own: [], old: false, hint: { for: held.hintFor, versions } } : { own: versions, old: held.old, hint: null }];
    }));
  }

  // --- requests

  /** While an own request is under way, its trace must not be taken for that of somebody else. */
  async own(request) {
    this.busy++;
    try {
      const answer = await request;
      if (answer.traceId) this.seen.add(answer.traceId);
      return answer;
    } catch (e) {
      if (e instanceof Refused && e.problem.traceId) this.seen.add(e.problem.traceId);
      throw e;
    } finally {
      this.done();
    }
  }

  done() {
    this.busy--;
    if (!this.busy) for (const trace of this.later.splice(0)) this.foreign(trace);
    if (this.seen.size > 500) this.seen = new Set([...this.seen].slice(-250));
  }

  foreign(trace) {
    if (this.busy) { this.later.push(trace); return; }
    if (this.seen.has(trace.id)) return;
    this.seen.add(trace.id);
    this.emit({ type: "foreign", trace: picture(trace, this.config) });
  }

  /** The token that stands for these versions; a read gives the one for all that are there now. */
  async contextOf(key, dots) {
    if (!dots.length) return undefined;
    const one = dots.length === 1 && this.versionsOf(key, dots)[0]?.context;
    if (one) return one;
    const known = (this.versions.get(key) ?? []).map(({ name }) => name);
    const { context, siblings = [] } = await this.own(ask("GET", `data/${path(key)}`)).catch(unlessAbsent);
    if (siblings.every(({ version }) => known.includes(version))) return context;
    throw new Refused({ title: "The key has changed meanwhile", detail: "Nothing was written: it would have replaced a version that you had not seen." });
  }

  async put(key, value, dots, via) {
    const body = { value: parse(value), context: await this.contextOf(key, dots), node: via || undefined };
    return this.finish("put", key, this.own(ask("PUT", `data/${path(key)}`, body)), via);
  }

  async delete(key, dots, via) {
    const query = Object.entries({ context: await this.contextOf(key, dots), node: via }).filter(([, value]) => value);
    return this.finish("delete", key, this.own(ask("DELETE", `data/${path(key)}?${new URLSearchParams(query)}`)), via);
  }

  /** This key if it has never been written; otherwise such a key in the same partition. */
  async unused(key) { return (await ask("GET", `unused/${path(key)}`)).key; }

  get(key, via) {
    const call = { method: "GET", path: `data/${path(key)}${via ? `?node=${via}` : ""}` };
    onAction(call); // unlike the reads that the page makes for itself
    return this.finish("get", key, this.own(ask(call.method, call.path)), via);
  }

  /** Brings answer and trace together, and passes both on as one story. */
  async finish(kind, key, request, via) {
    this.busy++;
    try {
      const story = await this.story(kind, key, request, via);
      this.emit({ type: "trace", trace: story });
      return story;
    } finally {
      this.done();
    }
  }

  async story(kind, key, request, via) {
    let answer = {};
    let problem = null;
    try {
      answer = await request;
    } catch (e) {
      if (!(e instanceof Refused)) throw e;
      if (e.problem.status === 404) answer = { ...e.problem, siblings: [], responses: [], repaired: [] };
      else problem = e.problem;
    }
    const id = answer.traceId ?? problem?.traceId;
    const trace = id ? await ask("GET", `traces/${id}`).catch(() => null) : null;
    await this.arrived(key, answer);
    return named(picture(trace ?? { operation: kind, key, entry: via, messages: [], preferenceList: this.listOf(key), n: this.config.n }, this.config), answer, problem, this.versions.get(key) ?? [], this.latest(key));
  }

  /** The events of a write may come a little later than its answer. */
  async arrived(key, { version }) {
    for (let tries = 0; version && tries < 20 && !(this.versions.get(key) ?? []).some(({ name }) => name === version); tries++) await new Promise((done) => setTimeout(done, 25));
  }

  // --- hand-overs

  /** Several hints that are delivered within a moment are one picture. */
  collect(delivery) {
    this.deliveries = [...(this.deliveries ?? []), delivery];
    if (this.deliveries.length > 1) return;
    setTimeout(() => {
      const all = this.deliveries;
      this.deliveries = [];
      this.moved = performance.now();
      this.emit({ type: "movement", movement: handoff(all) });
    }, 250);
  }

  /** Waits for the picture of the hints that were delivered since then; there may be none to show. */
  async handedOver(since) {
    for (let tries = 0; tries < 16 && !(this.moved > since); tries++) await new Promise((done) => setTimeout(done, 50));
    return this.moved > since;
  }

  /** Whether a picture of delivered hints is about to begin. */
  get isDelivering() { return !!this.deliveries?.length; }

  hints() { return this.waiting; }

  /** Writes that wait, by the node that they are for; also what nodes keep that are down, if it is wanted. */
  waitingFor({ atDown = false } = {}) {
    const total = {};
    const isPassing = (target) => this.workload?.running && !this.isBroken && performance.now() - this.lateSince.get(target) < GRACE;
    const add = (target, count) => { if (!isPassing(target)) total[target] = (total[target] ?? 0) + count; };
    for (const { hints, missedWrites } of this.nodes.values()) for (const [target, count] of [...Object.entries(hints), ...Object.entries(missedWrites)]) add(target, count);
    if (atDown) for (const { holder, target } of this.waiting) if (!this.isUp(holder)) add(target, 1);
    return total;
  }

  /** A node that stands alone may believe that another is down, and one that was just killed may still seem to be up. */
  isWrong(other, { state }) { return (state === "up") !== this.isUp(other); }
  isAnyoneWrong() { return [...this.nodes.values()].some(({ beliefs }) => Object.entries(beliefs).some(([other, belief]) => this.isWrong(other, belief))); }

  // --- faults

  isUp(id) { return !!this.nodes.get(id)?.up; }
  /** The dashboard cannot ask it: what such a node holds and believes is not known here. */
  isUnseen(id) { return !!this.nodes.get(id)?.unseen; }
  get unseen() { return this.ids.filter((id) => this.isUnseen(id)); }
  isLeaving(id) { return !!this.nodes.get(id)?.leaving; }
  isPaused(id) { return !!this.nodes.get(id)?.paused; }
  get slowDisks() { return this.ids.filter((id) => this.nodes.get(id).diskDelayMillis); }
  get isBroken() { return this.ids.some((id) => !this.isUp(id)) || this.faults.length > 0 || this.slowDisks.length > 0; }
  link(a, b) { return [a, b].sort().join(" "); }
  get cuts() { return new Set(this.faults.filter(({ cut }) => cut).map(({ from, to }) => this.link(from, to))); }
  isSplit(side) { return this.ids.every((other) => side.includes(other) || side.every((id) => this.cuts.has(this.link(id, other)))); }
  reaches(a, b) { return a === b || (this.isUp(a) && this.isUp(b) && !this.cuts.has(this.link(a, b))); }

  async change(method, path, body) {
    const answer = await ask(method, path, body);
    const state = await ask("GET", "cluster");
    this.take(state, state.event);
    this.emit({ type: "change" });
    return answer;
  }

  /** What would move if a node were removed, or else if the next one were added. */
  plan(id) { return ask("GET", `nodes/plan${id ? `?remove=${id}` : ""}`); }
  add() { return this.change("POST", "nodes"); }
  remove(id) { return this.change("DELETE", `nodes/${id}`); }
  kill(id) { return this.change("POST", `nodes/${id}/kill`); }
  revive(id) { return this.change("POST", `nodes/${id}/revive`); }
  cut(from, to, cut = !this.cuts.has(this.link(from, to))) { return this.change("POST", "network", { from, to, cut }); }
  split(side) { return this.change("POST", "network", { from: side, to: this.ids.filter((id) => !side.includes(id)), cut: true }); }
  heal() { return this.change("POST", "heal"); }
  configure(change) { return this.change("POST", "cluster/config", change); }

  /** Writes in the background, or stops it. The page shows at once what was asked for. */
  async work(isOn, chaos) {
    const before = this.workload;
    const asked = (this.workload = { ...before, running: isOn, chaos });
    try {
      const answer = await ask(isOn ? "POST" : "DELETE", "workload", isOn ? { chaos } : undefined);
      if (this.workload === asked) this.workload = answer; // unless the stream has overtaken it
    } catch (e) {
      this.workload = before;
      throw e;
    }
  }

  trace(id) { return ask("GET", `traces/${id}`); }

  // --- replicas

  /** Whether two nodes hold the same of a key. */
  compare(key, a, b) {
    const holdings = this.details.get(key)?.holdings ?? {};
    const dots = (id) => [...(holdings[id]?.versions ?? [])].sort().join();
    return { differs: dots(a) !== dots(b) };
  }

  /** The Merkle trees of two nodes as they were last read; they are read again when the nodes hold something else. */
  trees(key, a, b) {
    const holdings = this.details.get(key)?.holdings ?? {};
    const state = JSON.stringify([key, a, b, holdings[a]?.versions, holdings[b]?.versions, this.isUp(a), this.isUp(b)]);
    if (this.compared?.state !== state) {
      this.compared = { state, levels: [], keys: [], keyCount: 0, exchange: null };
      ask("GET", `merkle?key=${encodeURIComponent(key)}&a=${a}&b=${b}`).then(({ levels, keys, keyCount, exchanges }) => {
        if (this.compared.state !== state) return;
        this.compared = { state, levels, keys, keyCount, exchange: exchanges.at(-1) };
        this.emit({ type: "change" });
      }, () => {});
    }
    return this.compared;
  }

  /** Asks all nodes for the roots of their trees. */
  async compareAll() { return (await ask("GET", "merkle")).ring; }

  /** Writes more keys into the partition of a key, if they are not there yet. */
  async fill(key) {
    const answer = await ask("POST", "merkle/fill", { key });
    this.takeKeys(await ask("GET", "data"));
    return answer;
  }

  /** Keeps the owners of a key from comparing their trees by themselves. */
  hold(key) { return ask("POST", "merkle/hold", { key }); }

  /** Lets the owners of a key compare their trees at once. */
  exchange(key) { return ask("POST", "merkle/compare", { key }); }
}

/** @returns {Version} */
function adapt({ id, name, value, coordinator, dot, seen, parents, at, context }) {
  return { dot: id, name, value: value === undefined ? "" : JSON.stringify(value), deleted: value === undefined, coordinator, write: dot, seen, parents, at, context };
}

function parse(text) {
  try { return JSON.parse(text); } catch { return text; }
}

export { and };
