// @ts-check
// The page's model of the cluster, and its client for the HTTP API. It loads the state once, keeps it current from
// the server's event stream, and notifies its listeners. A "story" is a request or a data transfer prepared for replay.
// A "turn" is a position on the ring, from 0 to 1. A "dot" is the unique id of a version, and its "name" is v1, v2, ….
import { TOKEN_REFUSED, WITHOUT_PROMPT } from "./access.js";
import { JsonText, stringify } from "./json-text.js";
import { and, handoffStory, withResponse, storyOf, repairStory } from "./requests.js";
import { SettingChanges } from "./settings.js";

const KEYS_MAX = 60; // details are cached for this many opened keys, and as many keys of other clients
const LINES_MAX = 400; // the number of log lines that are kept
const RETRY = 1000; // milliseconds before reconnecting after the server has rejected the stream
const POLL = 150; // milliseconds before reconnecting when the server cannot keep the stream open
const GRACE = 1000; // milliseconds for which a healthy replica's lag behind background writes is not shown
const WAIT_MAX = 86_400_000; // milliseconds; a much longer timer would overflow
const SPOTS = 1000; // the number of positions on the drawn ring at which keys can be distinguished

/** @typedef {{node: string, from?: number, counter: number, incarnation?: number}} Entry in a vector clock */
/** @typedef {{dot: string, name: string, value?: string, absence?: string, expiresAt?: number, deleted: boolean, coordinator: string, write: Entry, seen?: Entry[], parents: string[], at: number, context?: string}} Version */

/** A failed API call. `problem` is the server's error body, or has status 0 if there was no readable response. */
export class Refused extends Error {
  constructor(problem) {
    super(problem.detail ?? "The dashboard does not respond.");
    this.problem = problem;
  }
}

/** Called for each request that the user has caused, so that the Code tab can list it. */
let onAction = (_) => {};
let onTokenRefused = () => {};

function callApi(method, path, body, isAction = method !== "GET") {
  const answer = fetchAnswer(method, path, body);
  if (isAction) onAction({ method, path, body, answer });
  return answer;
}

async function fetchAnswer(method, path, body) {
  let response;
  try {
    response = await fetch(`api/${path}`, { method, body: body === undefined ? undefined : stringify(body), headers: { ...WITHOUT_PROMPT, ...(body !== undefined && { "Content-Type": "application/json" }) } });
  } catch {
    throw new Refused({ status: 0, detail: "The dashboard does not respond." });
  }
  if (response.status === 401) {
    onTokenRefused();
    throw new Refused({ status: 401, title: "Refused", detail: TOKEN_REFUSED });
  }
  // The response may not be JSON if it comes from a proxy, or if the path is malformed.
  const answer = await response.json().catch(() => { throw new Refused({ status: 0, detail: `The response, with status ${response.status}, cannot be read.` }); });
  if (!response.ok) throw new Refused(answer);
  return answer;
}

/** Treats a 404 as a result, because a read that finds no value also returns a context. */
const acceptNotFound = (e) => (e.problem?.status === 404 ? e.problem : Promise.reject(e));

const ignoreRefusal = (e) => (e instanceof Refused ? undefined : Promise.reject(e));

/** Encodes a key as a URL path segment. Browsers would resolve `.` and `..`, so these get a tilde in front. */
const path = (key) => encodeURIComponent(key.replace(/^~*\.\.?$/, "~$&"));
export const fromPath = (segment) => decodeURIComponent(segment).replace(/^~(~*\.\.?)$/, "$1");

export class Cluster {
  constructor() {
    this.listeners = new Set();
    onAction = (call) => this.emit({ type: "action", call });
    onTokenRefused = () => this.logOut();
    this.isLoggedOut = false;
    /** The sequence number of the last server event that the cluster state reflects. */
    this.stateEvent = 0;
    this.ringReload = Promise.resolve();
    this.ids = [];
    this.nodes = new Map();
    this.owners = []; // for each partition, the node that the ring assigns to it
    /** @type {string[]} the owners after the current membership change */
    this.next = [];
    /** The latest cluster change. `change` is "" unless one is running, and `told` lists the nodes that know it. */
    this.members = { number: -1, phase: "", change: "", next: "", news: "", told: [] };
    this.config = { n: 3, r: 2, w: 2 };
    this.settings = new SettingChanges((change) => this.change("POST", "cluster/config", change));
    /** Whether this is the example, which can change the cluster. The dashboard of a real cluster is read-only. */
    this.isDemo = false;
    this.faults = []; // the links that are cut, slow or lossy
    this.listedHints = [];
    this.workload = undefined; // the state and the measurements of the background writes
    /** @type {Map<string, number>} each key with its place on the ring, from 0 to 1 */
    this.keys = new Map();
    this.hasAllKeys = true;
    /** @type {Map<string, {turn: number, partition: number, list: string[]}>} with the preference list */
    this.places = new Map();
    /** @type {Map<string, Version[]>} */
    this.versions = new Map();
    /** In a real cluster, the open key and what a read of it returns. It is read again when it changes. */
    this.reading = { key: "", result: undefined, next: undefined, pause: Promise.resolve(), timer: 0, withdrawals: 0 };
    this.details = new Map(); // by key: the dots of its current versions (`heads`), and each node's `holdings`
    this.events = []; // the log lines, newest first
    this.talks = []; // the messages of the latest gossip round
    this.exchanges = []; // the latest Merkle tree comparisons, newest first
    /** @type {number[]} the ring positions of the latest background writes */
    this.written = [];
    /** @type {any} the replicas that differ; undefined unless the Trees tab is open */
    this.wholeRing = undefined;
    this.ownRequestCount = 0; // this page's requests that are in flight
    this.deferredTraces = [];
    this.handledTraceIds = new Set();
  }

  on(listener) { this.listeners.add(listener); }
  emit(event) { for (const listener of this.listeners) listener(event); }

  /** Loads the current state, then subscribes to the event stream. */
  async connect() {
    await this.load();
    this.lastMessageAt = performance.now();
    this.openStream();
  }

  async load() {
    // Listing the keys involves all nodes, so the page waits only briefly for it: a node may be behind a slow link.
    this.isListing = true;
    const listed = this.allKeys().then((keys) => { this.applyKeyList(keys); this.isListing = false; this.emit({ type: "change" }); });
    const [state, log] = await Promise.all([callApi("GET", "cluster"), callApi("GET", `events?limit=${LINES_MAX}`)]);
    const workload = state.demo ? await callApi("GET", "workload") : { measured: [] };
    this.applyState(state, state.event);
    this.lastEventNumber = state.event;
    await this.reloadRing();
    await Promise.race([listed, new Promise((done) => setTimeout(done, RETRY))]);
    this.events = log.events;
    this.workload = workload;
  }

  /** Discards the cached state and loads it again, because the server may have restarted with another cluster. */
  reload() {
    for (const known of [this.versions, this.details, this.places, this.handledTraceIds]) known.clear();
    return this.load();
  }

  /** Discards all keys and values, because the server no longer accepts the token. */
  logOut() {
    this.isLoggedOut = true;
    for (const known of [this.versions, this.details, this.keys]) known.clear();
    this.events = [];
    this.withdraw(this.reading.key);
    this.emit({ type: "change" });
  }

  /** Lists the keys. A failure gives an empty list, so that a broken cluster can still be shown. */
  allKeys() { return callApi("GET", "data").catch(() => ({ keys: [], complete: true })); }

  applyKeyList({ keys, complete }) {
    this.keys = new Map(keys.map(({ key, position }) => [key, position]));
    this.hasAllKeys = complete;
  }

  applyBackgroundWrites({ written, deleted }) {
    for (const { key, position } of written) this.keys.set(key, position);
    for (const key of deleted) this.keys.delete(key);
    if (deleted.length) this.spotCache = undefined;
    this.written = written.map(({ position }) => position);
    this.emit({ type: "written" });
  }

  /** One key per occupied position of the drawn ring: the shortest, which a user is most likely to have typed. */
  get spots() {
    if (this.spotCache?.keys !== this.keys || this.spotCache.size !== this.keys.size) {
      const spots = new Map();
      for (const [key, turn] of this.keys) {
        const spot = Math.round(turn * SPOTS);
        if (!spots.has(spot) || key.length < spots.get(spot).length) spots.set(spot, key);
      }
      this.spotCache = { keys: this.keys, size: this.keys.size, spots: [...spots.values()] };
    }
    return this.spotCache.spots;
  }

  openStream() {
    const stream = new EventSource(`api/stream?after=${this.lastEventNumber}`);
    const recordMessage = () => { this.lastMessageAt = performance.now(); };
    stream.addEventListener("beat", recordMessage);
    stream.addEventListener("open", recordMessage);
    stream.addEventListener("events", (message) => {
      recordMessage();
      this.lastEventNumber = message.lastEventId;
      for (const event of JSON.parse(message.data)) this.handleEvent(event);
      this.emit({ type: "change" });
    });
    // The server sends "later" if it cannot keep the stream open, and "reload" if the page must load everything again.
    stream.addEventListener("later", () => { stream.close(); setTimeout(() => this.openStream(), POLL); });
    stream.addEventListener("reload", () => {
      stream.close();
      this.reload().then(() => { this.openStream(); this.emit({ type: "reload" }); }, () => setTimeout(() => this.openStream(), RETRY));
    });
    // The browser reconnects by itself, except after an error response, for example from a proxy.
    stream.addEventListener("error", async () => {
      if (stream.readyState !== EventSource.CLOSED) return;
      await callApi("GET", "cluster").catch(ignoreRefusal); // a stream does not reveal the status of its response
      if (!this.isLoggedOut) setTimeout(() => this.openStream(), RETRY);
    });
  }

  get secondsSinceLastMessage() { return Math.floor((performance.now() - (this.lastMessageAt ?? performance.now())) / 1000); }

  handleEvent({ number, type, data }) {
    if (type === "cluster") this.applyState(data, number);
    if (type === "key") { this.applyKeyDetails(data); if (data.key === this.reading.key) this.readAgain(); }
    if (type === "log") { this.events.unshift(data); this.events.length = Math.min(this.events.length, LINES_MAX); }
    if (type === "workload" && data.revision >= this.workload.revision) this.workload = data;
    if (type === "keys") this.applyBackgroundWrites(data);
    if (type === "gossip") { this.talks = data.talks; this.emit({ type: "gossip" }); }
    if (type === "comparison") { this.exchanges = [data, ...this.exchanges].slice(0, 100); this.emit({ type: "movement", movement: repairStory(data) }); }
    if (type === "handoff") this.collectDelivery(data);
    if (type === "trace") this.handleTrace(data);
  }

  /** Applies a cluster state unless it is outdated. States arrive in responses and in the stream, in any order. */
  applyState(state, event) {
    if (event < this.stateEvent) return;
    this.stateEvent = event;
    this.ids = state.nodes.map(({ id }) => id);
    this.nodes = new Map(state.nodes.map((node) => [node.id, node]));
    this.config = state.config;
    this.isDemo = state.demo;
    this.faults = state.links;
    this.listedHints = state.hints;
    // Remember since when writes have been awaiting handoff to each node; see GRACE.
    const targets = state.nodes.flatMap(({ hints, missedWrites }) => Object.keys({ ...hints, ...missedWrites }));
    this.lateSince = new Map(targets.map((id) => [id, this.lateSince?.get(id) ?? performance.now()]));
    this.partitions = state.partitions;
    this.mode = state.mode;
    this.storage = state.storage;
    this.showsValues = state.showsValues;
    this.members = state.members;
    if (this.owners.length && this.loadedRingNumber !== this.members.number) this.reloadRing().then(() => this.emit({ type: "change" }), () => { this.loadedRingNumber = -1; });
  }

  /** Reloads the ring and the preference lists, because each step of a membership change may alter them. */
  reloadRing() {
    this.loadedRingNumber = this.members.number;
    const read = async () => {
      const { owners, next } = await callApi("GET", "ring");
      await Promise.all([...this.places.keys()].map((key) => this.locate(key)));
      Object.assign(this, { owners, next });
    };
    return (this.ringReload = this.ringReload.then(read, read)); // sequential, so that the newest response wins
  }

  // --- keys

  /** Loads a key's preference list, and the versions that the nodes hold. */
  async open(key) {
    if (!this.isDemo) Object.assign(this.reading, { key, result: undefined });
    if (!this.places.has(key)) await this.locate(key);
    // In the example, read the key only if a current version is unknown here (events describe only new versions), or
    const heads = this.details.get(key)?.heads;
    // if the key may exist but has no details yet. In a real cluster, the cache may be outdated, so always read it.
    if (!this.isDemo || (heads ? this.latest(key).length < heads.length : this.isListing || this.keys.has(key))) await this.refresh(key);
    this.evictOldKeys();
  }

  /** Evicts the oldest cached keys, both those opened here and those written by other clients. */
  evictOldKeys() {
    for (const old of [...this.places.keys()].slice(0, -KEYS_MAX)) this.places.delete(old);
    for (const old of [...this.versions.keys()].filter((key) => !this.places.has(key)).slice(0, -KEYS_MAX)) { this.versions.delete(old); this.details.delete(old); }
  }

  async locate(key) {
    const { position, partition, preferenceList } = await callApi("GET", `ring/key/${path(key)}`);
    this.places.set(key, { turn: position, partition, list: preferenceList });
  }

  /** Reads the key, which makes the server watch it, and then fetches its version history. */
  async refresh(key) {
    await this.trackOwnRequest(callApi("GET", `data/${path(key)}`)).catch(ignoreRefusal);
    await (this.isDemo ? this.loadVersions(key) : this.readAgain());
  }

  /** Fetches a key's history. In a real cluster it comes with the values, which events leave out, and with a read. */
  async loadVersions(key) {
    const { reading } = this;
    const [before, withdrawals] = [this.details.get(key), reading.withdrawals];
    const answer = await callApi("GET", `versions/${path(key)}`).catch((e) => ignoreRefusal(e) ?? { result: { values: [], problem: e.message, validMillis: RETRY } });
    if (this.isLoggedOut || withdrawals !== reading.withdrawals) return;
    if (answer.versions) {
      // What the stream has delivered meanwhile may be newer than the response.
      const isNews = ({ id }) => this.versionsOf(key, [id]).every(({ absence }) => !this.isDemo && (!absence || absence === "HIDDEN"));
      this.applyKeyDetails(this.details.get(key) === before ? answer : { key, versions: answer.versions.filter(isNews), ...this.details.get(key) });
    }
    if (key !== reading.key) return;
    reading.result = answer.result;
    clearTimeout(reading.timer);
    if (answer.result.validMillis !== undefined) reading.timer = setTimeout(() => this.readAgain(), Math.min(answer.result.validMillis, WAIT_MAX));
    this.emit({ type: "change" });
  }

  /** Reads the open key again. One request runs at a time, and all changes meanwhile share the next. */
  readAgain() {
    const { reading } = this;
    return (reading.next ??= reading.pause.then(() => {
      reading.next = undefined;
      const done = this.isLoggedOut ? undefined : this.loadVersions(reading.key);
      reading.pause = Promise.allSettled([done]).then(() => new Promise((resume) => setTimeout(resume, POLL)));
      return done;
    }));
  }

  /** Takes the values of a key off the page, and out of the responses that are on their way. */
  withdraw(key) {
    if (key === this.reading.key) Object.assign(this.reading, { result: undefined, withdrawals: this.reading.withdrawals + 1 });
    this.emit({ type: "withdrawn", key });
  }

  applyKeyDetails({ key, versions, heads, holdings }) {
    const known = new Map((this.versions.get(key) ?? []).map((version) => [version.dot, version]));
    const hasLostValue = versions.some(({ id, absence }) => absence && absence !== "REPLACED" && absence !== "OVERRULED" && known.get(id)?.absence !== absence);
    // Stories refer to these objects, so they are updated in place: a discarded value then leaves the stories too.
    for (const version of versions) known.set(version.id, Object.assign(known.get(version.id) ?? {}, toVersion(version, known.get(version.id))));
    this.versions.set(key, [...known.values()].sort((a, b) => Number(a.name.slice(1)) - Number(b.name.slice(1))).slice(-200));
    this.details.set(key, { heads, holdings });
    if (!this.keys.has(key) && this.places.has(key)) this.keys.set(key, this.places.get(key).turn);
    if (!this.isDemo && !this.heads(key).length) this.keys.delete(key);
    if (!this.isDemo && (hasLostValue || !heads.length)) this.withdraw(key);
    this.evictOldKeys();
  }

  turnOf(key) { return this.places.get(key)?.turn ?? this.keys.get(key) ?? 0; }
  partitionOf(key) { return this.places.get(key)?.partition ?? 0; }
  /** The key's preference list, without the nodes that have left since it was read. */
  preferenceListOf(key) { return this.places.get(key)?.list.filter((id) => this.nodes.has(id)) ?? this.ids; }
  primaries(key) { return this.preferenceListOf(key).slice(0, this.config.n); }
  versionsOf(key, dots) { return (this.versions.get(key) ?? []).filter(({ dot }) => dots.includes(dot)); }
  /** The versions that no other version has replaced. `heads` omits those without a value, such as tombstones. */
  latest(key) { return this.versionsOf(key, this.details.get(key)?.heads ?? []); }
  heads(key) { return this.latest(key).filter(({ absence }) => !absence); }

  /** Returns, by node, its versions of a key as a replica (`own`), whether they are stale (`old`), and its hint. */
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

  /** Awaits a request of this page. Its trace id is recorded, to tell its trace from those of other clients. */
  async trackOwnRequest(request) {
    this.ownRequestCount++;
    try {
      const answer = await request;
      if (answer.traceId) this.handledTraceIds.add(answer.traceId);
      return answer;
    } catch (e) {
      if (e instanceof Refused && e.problem.traceId) this.handledTraceIds.add(e.problem.traceId);
      throw e;
    } finally {
      this.endOwnRequest();
    }
  }

  endOwnRequest() {
    this.ownRequestCount--;
    if (!this.ownRequestCount) for (const trace of this.deferredTraces.splice(0)) this.handleTrace(trace);
    if (this.handledTraceIds.size > 500) this.handledTraceIds = new Set([...this.handledTraceIds].slice(-250));
  }

  /** Emits another client's trace. It is deferred while this page has requests whose trace ids are still unknown. */
  handleTrace(trace) {
    if (this.ownRequestCount) { this.deferredTraces.push(trace); return; }
    if (this.handledTraceIds.has(trace.id)) return;
    this.handledTraceIds.add(trace.id);
    this.emit({ type: "foreign", trace: storyOf(trace, this.config) });
  }

  /** Returns those of these versions that a request through `via`, or else the usual node, cannot read now. */
  outOfReach(key, versions, via) {
    const entry = via || this.preferenceListOf(key).find((id) => this.isUp(id));
    const side = this.sides.find((ids) => ids.includes(entry)) ?? this.ids;
    const holdings = Object.entries(this.details.get(key)?.holdings ?? {});
    return versions.filter(({ dot }) => !holdings.some(([id, held]) => side.includes(id) && this.isUp(id) && held.versions.includes(dot)));
  }

  /** Returns the context with which a write replaces these versions. Unless one is cached, it reads the key. */
  async contextOf(key, dots, via) {
    if (!dots.length) return undefined;
    const chosen = this.versionsOf(key, dots);
    if (dots.length === 1 && chosen[0]?.context) return chosen[0].context;
    const spared = this.heads(key).filter(({ dot }) => !dots.includes(dot));
    const known = (this.versions.get(key) ?? []).filter((version) => !spared.includes(version)).map(({ name }) => name);
    const { context, siblings = [] } = await this.trackOwnRequest(callApi("GET", `data/${path(key)}${via ? `?node=${via}` : ""}`)).catch(acceptNotFound);
    const found = siblings.map(({ version }) => version);
    if (!found.every((name) => known.includes(name))) {
      throw new Refused({ title: "The key has changed meanwhile", detail: "Nothing was written: it would have replaced a version that you had not chosen." });
    }
    // A read does not list the tombstones that it has seen.
    const missed = this.latest(key).filter((version) => chosen.includes(version) && (version.absence ? this.outOfReach(key, [version], via).length : !found.includes(version.name)));
    if (!missed.length) return context;
    throw new Refused({ title: `The read before the write missed ${and(missed.map(({ name }) => name))}`, detail: "Nothing was written: a write replaces only the versions that its writer has read." });
  }

  async put(key, value, dots, via) {
    const body = { value: new JsonText(value), context: await this.contextOf(key, dots, via), node: via || undefined };
    return this.completeRequest("put", key, this.trackOwnRequest(callApi("PUT", `data/${path(key)}`, body)), via);
  }

  async delete(key, dots, via) {
    // Without a context, the server would delete whatever it reads.
    if (!dots.length) throw new Refused({ title: "There is nothing to delete", detail: "A delete removes only the versions that it replaces, and none is chosen." });
    const query = Object.entries({ context: await this.contextOf(key, dots, via), node: via }).filter(([, value]) => value);
    return this.completeRequest("delete", key, this.trackOwnRequest(callApi("DELETE", `data/${path(key)}?${new URLSearchParams(query)}`)), via);
  }

  /** Returns this key if it has never been written, and otherwise an unused key of the same partition. */
  async unusedKey(key) { return (await callApi("GET", `unused/${path(key)}`)).key; }

  get(key, via) {
    // A user's read is listed in the Code tab, unlike the page's internal reads.
    return this.completeRequest("get", key, this.trackOwnRequest(callApi("GET", `data/${path(key)}${via ? `?node=${via}` : ""}`, undefined, true)), via);
  }

  /** Combines a request's response and its trace into a story, and emits that story. */
  async completeRequest(kind, key, request, via) {
    this.ownRequestCount++;
    try {
      const story = await this.buildStory(kind, key, request, via);
      this.emit({ type: "trace", trace: story });
      return story;
    } finally {
      this.endOwnRequest();
    }
  }

  async buildStory(kind, key, request, via) {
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
    const trace = id ? await callApi("GET", `traces/${id}`).catch(() => null) : null;
    await this.awaitVersion(key, answer);
    return withResponse(storyOf(trace ?? { operation: kind, key, entry: via, messages: [], preferenceList: this.preferenceListOf(key), n: this.config.n }, this.config), answer, problem, this.versions.get(key) ?? [], this.latest(key));
  }

  /**
   * Waits briefly for the event that has a written version's context, which may arrive after the response.
   * Earlier events may lack the version's parents, and so part of its vector clock.
   */
  async awaitVersion(key, { version }) {
    for (let tries = 0; version && tries < 20 && !(this.versions.get(key) ?? []).some(({ name, context }) => name === version && context); tries++) await new Promise((done) => setTimeout(done, 25));
  }

  // --- hinted handoff

  /** Collects the hints that are delivered within 250 ms, and emits them as one story. */
  collectDelivery(delivery) {
    this.deliveries = [...(this.deliveries ?? []), delivery];
    if (this.deliveries.length > 1) return;
    setTimeout(() => {
      const all = this.deliveries;
      this.deliveries = [];
      this.lastHandoffAt = performance.now();
      this.emit({ type: "movement", movement: handoffStory(all) });
    }, 250);
  }

  /** Waits briefly for a handoff story that is newer than `since`, and returns whether one was emitted. */
  async awaitHandoff(since) {
    for (let tries = 0; tries < 16 && !(this.lastHandoffAt > since); tries++) await new Promise((done) => setTimeout(done, 50));
    return this.lastHandoffAt > since;
  }

  /** Whether a handoff story is about to be emitted. */
  get isDelivering() { return !!this.deliveries?.length; }

  hints() { return this.listedHints; }

  /** Counts the writes that await handoff, by target node. With `atDown`, hints on stopped nodes count too. */
  waitingFor({ atDown = false } = {}) {
    const total = {};
    const isBriefLag = (target) => this.workload?.running && !this.isBroken && performance.now() - this.lateSince.get(target) < GRACE;
    const add = (target, count) => { if (!isBriefLag(target)) total[target] = (total[target] ?? 0) + count; };
    for (const { hints, missedWrites } of this.nodes.values()) for (const [target, count] of [...Object.entries(hints), ...Object.entries(missedWrites)]) add(target, count);
    if (atDown) for (const { holder, target } of this.listedHints) if (!this.isUp(holder)) add(target, 1);
    return total;
  }

  /** Whether a failure detector's view of node `other` is wrong, as during a partition or just after a crash. */
  isWrongBelief(other, { state }) { return (state === "up") !== this.isUp(other); }
  hasWrongBelief() { return [...this.nodes.values()].some(({ beliefs }) => Object.entries(beliefs).some(([other, belief]) => this.isWrongBelief(other, belief))); }

  // --- faults

  isUp(id) { return !!this.nodes.get(id)?.up; }
  /** Whether the dashboard cannot reach the node, so that its data and its view of the others are unknown. */
  isUnseen(id) { return !!this.nodes.get(id)?.unseen; }
  get unseen() { return this.ids.filter((id) => this.isUnseen(id)); }
  isLeaving(id) { return !!this.nodes.get(id)?.leaving; }
  isPaused(id) { return !!this.nodes.get(id)?.paused; }
  get slowDisks() { return this.ids.filter((id) => this.nodes.get(id).diskDelayMillis); }
  get isBroken() { return this.ids.some((id) => !this.isUp(id)) || this.faults.length > 0 || this.slowDisks.length > 0; }
  link(a, b) { return [a, b].sort().join(" "); } // the id of a link, the same in both directions
  get cuts() { return new Set(this.faults.filter(({ cut }) => cut).map(({ from, to }) => this.link(from, to))); }
  isSplit(side) { return this.ids.every((other) => side.includes(other) || side.every((id) => this.cuts.has(this.link(id, other)))); }
  /** The groups of nodes that a network partition separates, or none if all nodes are connected. */
  get sides() {
    const { ids, cuts } = this;
    const sides = [];
    for (const first of ids) {
      if (sides.flat().includes(first)) continue;
      const side = new Set([first]); // the loop also visits the nodes that it adds
      for (const a of side) for (const b of ids) if (!cuts.has(this.link(a, b))) side.add(b);
      sides.push(ids.filter((id) => side.has(id)));
    }
    return sides.length > 1 ? sides : [];
  }
  reaches(a, b) { return a === b || (this.isUp(a) && this.isUp(b) && !this.cuts.has(this.link(a, b))); }

  /** Sends a request that changes the cluster, and then reloads the cluster state. */
  async change(method, path, body) {
    const answer = await callApi(method, path, body);
    const state = await callApi("GET", "cluster");
    this.applyState(state, state.event);
    this.emit({ type: "change" });
    return answer;
  }

  /** Returns the partitions that would move if node `id` were removed or, without an id, if a node were added. */
  plan(id) { return callApi("GET", `nodes/plan${id ? `?remove=${id}` : ""}`); }
  add() { return this.change("POST", "nodes"); }
  remove(id) { return this.change("DELETE", `nodes/${id}`); }
  kill(id) { return this.change("POST", `nodes/${id}/kill`); }
  revive(id) { return this.change("POST", `nodes/${id}/revive`); }
  cut(from, to, cut = !this.cuts.has(this.link(from, to))) { return this.change("POST", "network", { from, to, cut }); }
  split(side) { return this.change("POST", "network", { from: side, to: this.ids.filter((id) => !side.includes(id)), cut: true }); }
  heal() { return this.change("POST", "heal"); }
  configure(change) { return this.settings.ask(this.wanted, change); }
  /** The setting that was last asked for, until it is in effect or has failed. */
  get wanted() { return this.settings.wanted(this.config, !!this.members.change); }

  /** Starts or stops the background writes. The page shows the requested state at once, and ignores reports from before the request. */
  async setWorkload(isOn, chaos) {
    const before = this.workload;
    const asked = (this.workload = { ...before, revision: before.revision + 1, running: isOn, chaos });
    try {
      const answer = await callApi(isOn ? "POST" : "DELETE", "workload", isOn ? { chaos } : undefined);
      if (this.workload === asked) this.workload = answer; // otherwise the stream has sent a newer state
    } catch (e) {
      this.workload = { ...before, revision: 0 }; // the outcome is unknown, so accept any report
      throw e;
    }
  }

  trace(id) { return callApi("GET", `traces/${id}`); }

  // --- replicas

  /** Returns whether two nodes hold different versions of a key. */
  compare(key, a, b) {
    const holdings = this.details.get(key)?.holdings ?? {};
    const dots = (id) => [...(holdings[id]?.versions ?? [])].sort().join();
    return { differs: dots(a) !== dots(b) };
  }

  /** Returns two nodes' cached Merkle trees. If they are outdated, it returns empty trees and fetches new ones. */
  trees(key, a, b) {
    const holdings = this.details.get(key)?.holdings ?? {};
    const state = JSON.stringify([key, a, b, holdings[a]?.versions, holdings[b]?.versions, this.isUp(a), this.isUp(b)]);
    if (this.compared?.state !== state) {
      this.compared = { state, levels: [], keys: [], keyCount: 0, exchange: null };
      callApi("GET", `merkle?key=${encodeURIComponent(key)}&a=${a}&b=${b}`).then(({ levels, keys, keyCount, exchanges }) => {
        if (this.compared.state !== state) return;
        this.compared = { state, levels, keys, keyCount, exchange: exchanges.at(-1) };
        this.emit({ type: "change" });
      }, () => {});
    }
    return this.compared;
  }

  /** Asks all nodes for the roots of their trees. */
  async compareAll() { return (await callApi("GET", "merkle")).ring; }

  /** Writes sample keys into a key's partition, unless they exist, so that its Merkle tree has several levels. */
  async fill(key) {
    const answer = await callApi("POST", "merkle/fill", { key });
    this.applyKeyList(await callApi("GET", "data"));
    return answer;
  }

  /** Stops the key's primaries from comparing their Merkle trees in the background. */
  pauseAntiEntropy(key) { return callApi("POST", "merkle/hold", { key }); }

  /** Makes the key's primaries compare their Merkle trees now. */
  exchange(key) { return callApi("POST", "merkle/compare", { key }); }
}

/** Converts a version of the API. An event without its text keeps that of the `known` version. @returns {Version} */
function toVersion({ id, name, text, absence, expiresAt, coordinator, dot, seen, parents, at, context }, known) {
  return { dot: id, name, value: absence ? "" : text ?? (known?.absence ? undefined : known?.value), absence, expiresAt: absence || text !== undefined ? expiresAt : known?.expiresAt, deleted: absence === "DELETED", coordinator, write: dot, seen, parents, at, context };
}

export { and };
