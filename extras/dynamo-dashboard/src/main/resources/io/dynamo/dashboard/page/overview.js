// @ts-check
// The dashboard's start page: polls api/overview, and draws the cluster's health, nodes, hints, stores and charts.
// The figures of an unresponsive member are shown as unknown, never as 0.
import { TOKEN_REFUSED, WITHOUT_PROMPT, dropTokenFromAddress } from "./access.js";
import { colour, h, s, whenReleased } from "./draw.js";

const POLL_MILLIS = 1000;
/** The age at which data counts as stale. The server samples every 2 s, and a sample takes up to 3 s. */
const STALE_MILLIS = 8000;
const WINDOW_MILLIS = { min: 60_000, max: 600_000 }; // the time span of the charts
/** The CSS class of each member state. Any other state is shown as bad. */
const TONES = { up: "", copying: "is-pending", leaving: "is-pending", recovering: "is-pending", expected: "is-pending" };
const MODES = { MODE_SIBLINGS: "keeps siblings", MODE_LWW: "last-write-wins", MODE_UNSPECIFIED: "not opened yet" };

const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
const sum = (numbers) => numbers.reduce((all, one) => all + one, 0);
const number = (value) => value.toLocaleString("en", { maximumFractionDigits: value < 10 ? 1 : 0 });
const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? "" : "s"}`;
const and = (items) => new Intl.ListFormat("en-GB").format(items);
const millis = (value) => `${value.toLocaleString("en", { maximumSignificantDigits: 2 })} ms`;

function size(bytes) {
  const unit = Math.min(Math.floor((String(bytes).length - 1) / 3), 4);
  return `${number(bytes / 1000 ** unit)} ${["B", "kB", "MB", "GB", "TB"][unit]}`;
}

function time(seconds) {
  const [length, unit] = [[86_400, "d"], [3600, "h"], [60, "min"]].find(([each]) => seconds >= 2 * Number(each)) ?? [1, "s"];
  return `${Math.floor(seconds / Number(length))} ${unit}`;
}

/** Replaces an element's content only if it differs, because that resets the focus, selection and screen readers. */
function show(id, ...children) {
  const [element, next] = [byId(id), h("div", {}, children)];
  if (element.innerHTML !== next.innerHTML) whenReleased(element, () => element.replaceChildren(...next.childNodes));
}

const figure = (text) => h("td", { class: "number" }, text);
const table = (words, numbers, ...groups) => h("table", {},
  h("thead", {}, h("tr", {}, words.map((name) => h("th", {}, name)), numbers.map((name) => h("th", { class: "number" }, name)))),
  groups.map((rows) => h("tbody", {}, rows.map((cells) => h("tr", {}, cells)))));
const member = (id, isGone = false) => h("span", { class: isGone ? "member gone" : "member", style: `--c:${colour(id)}` }, id);
const storePage = (name) => `stores/${encodeURIComponent(name)}/`;
const isOpened = ({ mode }) => mode !== "MODE_UNSPECIFIED";
/** Returns, for each holder and target, the number of keys that await handoff, as hints or as undelivered writes. */
const waitingAt = (nodes) => nodes.flatMap(({ id, hints }) => hints.map((one) => ({ ...one, holder: id, keys: one.count + one.missedWrites })));

/** Returns the stores of all members, sorted by name. A report in which the store is opened takes precedence. */
function storesOf(nodes) {
  const all = nodes.flatMap(({ stores }) => stores);
  return [...new Map([...all, ...all.filter(isOpened)].map((store) => [store.name, store])).values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Groups the members by zone, sorted by name. Those without a zone have the name "". */
function zonesOf({ membership: { members }, unresponsive, states }) {
  return [...new Set(members.map(({ zone }) => zone))].sort().map((name) => {
    const own = members.filter(({ zone }) => zone === name);
    const answering = own.filter(({ id }) => !unresponsive.includes(id)).length;
    const started = own.filter(({ id }) => states[id] !== "expected");
    return { name, members: own, answering, isUnreachable: !!name && started.length > 0 && started.every(({ id }) => states[id] === "down") };
  });
}

function showHeader(status, isStale) {
  const { healthy, problems, nodes, membership } = status;
  const lost = zonesOf(status).filter(({ isUnreachable }) => isUnreachable).map(({ name }) => name);
  const bad = !lost.length ? count(problems.length, "problem") : lost.length === 1 ? `Zone ${lost} is unreachable` : `Zones ${and(lost)} are unreachable`;
  const good = nodes.length === 1 ? "The node is up" : `All ${nodes.length} nodes are up`;
  byId("health").className = `health ${isStale ? "some" : !healthy ? "bad" : membership.phase !== "PHASE_STABLE" ? "some" : ""}`;
  show("health", isStale ? "The state of the cluster is unknown" : healthy ? good : bad);
  const store = storesOf(nodes).find(isOpened);
  show("closer", store && h("a", { href: storePage(store.name) }, "Ring, versions and traces"));
}

function showTiles({ nodes, shortfalls, unresponsive, membership: { members, phase, moves } }) {
  const waiting = waitingAt(nodes);
  const moving = new Set(moves.map(({ partition }) => partition)).size;
  const tile = (id, name, value, tone, detail) => h("div", { id }, h("dt", {}, name), h("dd", { class: `figure ${tone}` }, value), h("dd", { class: "detail" }, detail));
  const underReplicated = new Set(shortfalls.flatMap(({ partitions }) => partitions)).size;
  const fewest = Math.min(...shortfalls.map(({ copies }) => copies));
  const keys = sum(waiting.map((one) => one.keys));
  const some = (ids) => (ids.length > 2 || ids.join().length > 24 ? count(ids.length, "node") : and(ids));
  const targets = [...new Set(waiting.map(({ target }) => target))];
  const hidden = unresponsive.length > 0 && `unknown at ${some(unresponsive)}`;
  show("tiles",
    tile("answering", "Live nodes", `${members.length - unresponsive.length} of ${members.length}`, unresponsive.length ? "is-bad" : "", unresponsive.length ? `no response from ${some(unresponsive)}` : "all nodes respond"),
    tile("short", "Under-replicated partitions", number(underReplicated), underReplicated ? "is-bad" : "", underReplicated ? `down to ${fewest} ${fewest === 1 ? "replica" : "replicas"}` : "no replica is missing"),
    tile("waits", "Writes awaiting handoff", count(keys, "handoff"), keys ? "is-pending" : "", [keys && `for ${some(targets)}`, hidden].filter(Boolean).join("; ") || "all are delivered"),
    phase !== "PHASE_STABLE"
      ? tile("change", "Membership change", phase === "PHASE_COPYING" ? "Copying" : "Switching", "is-pending", `${count(moving, "partition")}; ${number(sum(members.map(({ copying }) => copying)))} replicas to copy or check`)
      : tile("change", "Membership change", "None", "", "no partition is moving"));
}

function showFindings({ problems, notes }) {
  const withCode = (text) => text.split("`").map((part, at) => (at % 2 ? h("code", {}, part) : part));
  const item = (kind) => ({ description, advice }) => h("li", { class: kind }, h("span", { class: "visually-hidden" }, `${kind}: `), h("b", {}, description), " ", withCode(advice));
  show("findings", problems.map(item("problem")), notes.map(item("note")));
}

function showNodes({ nodes, unresponsive, states, membership }) {
  const figures = ({ entries, storageBytes, heapBytes, heapBytesMax, uptimeMillis, version }) =>
    [number(entries), size(storageBytes), `${size(heapBytes)} of ${size(heapBytesMax)}`, time(uptimeMillis / 1000), version].map(figure);
  const row = (node) => [
    h("th", { scope: "row" }, member(node.id, unresponsive.includes(node.id))),
    h("td", { class: TONES[states[node.id]] ?? "is-bad" }, states[node.id]),
    h("td", { class: "host" }, node.address || "–"),
    nodes.filter(({ id }) => id === node.id).map(figures)[0] ?? h("td", { class: "unknown", colspan: 5 }, "unknown: it does not respond"),
  ];
  const heading = ({ name, members, answering, isUnreachable }) => h("th", { class: "zone", scope: "rowgroup", colspan: 8 }, name ? `Zone ${name} ` : "No zone ",
    h("span", { class: isUnreachable ? "is-bad" : "muted" }, isUnreachable ? "unreachable" : `${answering} of ${members.length} ${answering === 1 ? "responds" : "respond"}`));
  const zones = zonesOf({ membership, unresponsive, states });
  const groups = zones.map((zone) => [...(zones.some(({ name }) => name) ? [heading(zone)] : []), ...zone.members.map(row)]);
  show("nodes", table(["Node", "State", "Address"], ["Entries", "Disk", "Heap", "Uptime", "Version"], ...groups));
}

function showWaiting({ nodes, unresponsive }) {
  const rows = waitingAt(nodes).map(({ holder, target, keys, oldestMillis }) =>
    [h("td", {}, member(target, unresponsive.includes(target))), h("td", {}, member(holder)), figure(number(keys)), figure(oldestMillis ? time(oldestMillis / 1000) : "unknown")]);
  const none = unresponsive.length ? "No writes await handoff on the live nodes." : "No writes await handoff.";
  show("waiting", rows.length ? table(["Target", "Held by"], ["Keys", "Oldest"], rows) : h("p", {}, none), unresponsive.length > 0 && h("p", {}, `The hints on ${and(unresponsive)} are unknown.`));
}

function showStores({ nodes, membership: { quorums } }) {
  const withQuorum = (one) => ({ ...one, ...(quorums.find(({ store }) => store === one.name) ?? quorums[0]) });
  const rows = storesOf(nodes).map(withQuorum).map(({ name, mode, n, r, w }) =>
    [h("th", { scope: "row" }, !isOpened({ mode }) ? name : h("a", { href: storePage(name) }, name)), h("td", {}, MODES[mode]), [n, r, w].map(figure)]);
  show("stores", rows.length ? table(["Store", "Concurrent writes"], ["N", "R", "W"], rows) : h("p", {}, "No store has been opened yet."));
}

/** Draws a chart with one line per series, given as [field, name, CSS class]. Missing samples leave a gap. */
function showChart(id, { history, nowMillis }, series, format) {
  const span = Math.min(WINDOW_MILLIS.max, Math.max(WINDOW_MILLIS.min, nowMillis - (history[0]?.atMillis ?? nowMillis)));
  const points = history.filter(({ atMillis }) => nowMillis - atMillis <= span);
  const most = Math.max(...points.flatMap((point) => series.map(([field]) => point[field] ?? 0)), 0) || 1;
  const top = [1, 2, 5, 10].map((step) => step * 10 ** Math.floor(Math.log10(most))).find((step) => step >= most) ?? most;
  const x = ({ atMillis }) => 100 - (100 * (nowMillis - atMillis)) / span;
  const continuesLine = (at) => at > 0 && points[at].atMillis - points[at - 1].atMillis < STALE_MILLIS;
  const line = (field) => points.map((point, at) =>
    point[field] === undefined ? "" : `${continuesLine(at) && points[at - 1][field] !== undefined ? "L" : "M"}${x(point)} ${100 - (100 * point[field]) / top}`).join("");
  const bands = points.flatMap((point, at) => (point.partial && at > 0 ? [s("rect", { x: x(points[at - 1]), width: x(point) - x(points[at - 1]), height: 100 })] : []));
  const latest = (field) => (points.at(-1)?.[field] === undefined ? "–" : format(points.at(-1)[field]));
  show(id,
    h("ul", {}, series.map(([field, name, kind]) => h("li", { class: kind }, `${name} `, h("b", {}, latest(field)))), bands.length > 0 && h("li", { class: "partial" }, "some nodes are missing")),
    h("p", {}, format(top)),
    s("svg", { viewBox: "0 0 100 100", preserveAspectRatio: "none", "aria-hidden": "true" }, bands, series.map(([field, , kind]) => s("path", { class: kind, d: line(field) })).reverse()),
    h("p", {}, h("span", {}, `${time(span / 1000)} ago`), h("span", {}, "now")));
}

function draw(page, ageMillis, failure) {
  const { status } = page;
  const isStale = failure !== undefined || ageMillis > STALE_MILLIS;
  byId("stale").hidden = status ? !isStale : failure === undefined;
  show("stale", h("b", {}, status ? "These figures are out of date. " : "Nothing is known yet. "),
    status && h("span", { "aria-hidden": "true" }, `They are ${time(ageMillis / 1000)} old. `), failure ?? "The cluster is slow to respond.");
  if (!status) return;
  for (const part of [showTiles, showFindings, showNodes, showWaiting, showStores]) part(status);
  showHeader(status, isStale);
  showChart("rates", page, [["reads", "reads", "first"], ["writes", "writes", "second"], ["failed", "failed", "failed"]], number);
  showChart("latencies", page, [["p99Millis", "99th percentile", "first"], ["p50Millis", "median", "second"]], millis);
  document.querySelector("main")?.removeAttribute("hidden");
}

function showRefusal() {
  document.querySelector("main")?.remove();
  byId("stale").hidden = true;
  byId("health").className = "health bad";
  show("health", TOKEN_REFUSED);
  show("closer");
}

let known = { page: {}, at: 0 }; // the last response, and the local time at which it arrived

async function poll() {
  let failure;
  try {
    const response = await fetch("api/overview", { headers: WITHOUT_PROMPT, signal: AbortSignal.timeout(STALE_MILLIS) });
    if (response.status === 401) return showRefusal();
    if (response.ok) known = { page: await response.json(), at: Date.now() };
    else failure = `The dashboard responds with status ${response.status}.`;
  } catch {
    failure = "The dashboard does not respond.";
  }
  setTimeout(poll, POLL_MILLIS);
  const nowMillis = known.page.nowMillis + Date.now() - known.at; // the estimated time on the server's clock
  draw({ ...known.page, nowMillis }, nowMillis - known.page.statusMillis, failure ?? (known.page.failure && `The cluster does not respond: ${known.page.failure}.`));
  document.body.dataset.ready = "";
}

dropTokenFromAddress().then(poll);
