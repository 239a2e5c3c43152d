// @ts-check
// The Versions tab: draws a key's history as a graph of versions with their vector clocks, and explains conflicts.
// A version has a unique id (`dot`), the clock entry of its own write (`write`), and the entries that it has `seen`, if known.
// An entry covers the counters `from` (by default 1) to `counter` of an "actor": one run (incarnation) of one node.
import { h, initials, lesson, s } from "./draw.js";
import { mergeForm } from "./merge.js";
import { and, whyNoValue } from "./requests.js";
import { drawResult } from "./result.js";
import { drawGraphValue } from "./values.js";

const COLUMN = 132; // the minimum width of a version in the graph, in pixels, except on a phone
const LANE = 72; // the height of a row of the graph, in pixels

const names = (versions) => and(versions.map(({ name }) => name));
const subscript = (number) => [...String(number)].map((digit) => String.fromCharCode(0x2080 + Number(digit))).join("");
const actor = ({ node, incarnation = 1 }) => `${node} ${incarnation}`;
const hasSeen = ({ seen = [] }, { write }) => seen.some((entry) => actor(entry) === actor(write) && (entry.from ?? 1) <= write.counter && write.counter <= entry.counter);
const entriesOf = (history) => history.flatMap(({ write, seen = [] }) => [...seen, write]);
/** Whether the history has several incarnations of this entry's node, so that its label needs a subscript. */
const isRestarted = (entry, history) => !!entry.incarnation && entriesOf(history).some((other) => other.node === entry.node && actor(other) !== actor(entry));
const label = (entry, history) => `${initials(entry.node || "↻")}${isRestarted(entry, history) ? subscript(entry.incarnation) : ""}`;

/** Formats a version's vector clock in the paper's notation. Writes after a gap in a counter follow as "+ (A,3)". */
export function clockOf({ write, seen }, history) {
  if (!seen) return `(${label(write, history)},${write.counter}), clock unknown`;
  const before = seen.find((entry) => actor(entry) === actor(write) && entry.counter === write.counter - 1);
  const entries = [...seen.filter((entry) => entry !== before), { ...write, from: before ? before.from : write.counter }]
    .sort((a, b) => actor(a).localeCompare(actor(b)) || a.counter - b.counter);
  const isDot = ({ from = 1 }) => from > 1;
  const pair = (entry) => `(${label(entry, history)},${isDot(entry) && entry.from < entry.counter ? `${entry.from}–` : ""}${entry.counter})`;
  return [`[${entries.filter((entry) => !isDot(entry)).map(pair).join(", ")}]`, ...entries.filter(isDot).map(pair)].join(" + ");
}

export const drawClock = (version, history) => h("span", { class: "clock" }, clockOf(version, history));

/**
 * `chosen` has the dots of the versions that the next put replaces, and `unreadable` the names of those that it cannot.
 * @param {HTMLElement} root
 */
export function drawVersions(root, { cluster, key, chosen, unreadable, choose, merge, canReplace }) {
  if (cluster.isLoggedOut) return root.replaceChildren();
  const written = cluster.versions.get(key) ?? [];
  const { result } = cluster.reading;
  const top = cluster.isDemo ? [] : [drawResult(result)];
  if (!written.length) {
    root.replaceChildren(...top, h("p", { class: "empty" }, cluster.primaries(key).every((id) => cluster.isUnseen(id))
      ? "The dashboard cannot reach the replicas of this key, so its versions are unknown."
      : !cluster.isDemo ? "No reachable node has a version of this key. Type another key."
      : ["This key has no versions yet. ", lesson("Each put creates a version, starting with v1.")]));
    return;
  }
  const heads = cluster.latest(key);
  // The next put is drawn too, so that the user sees in advance whether it will create a sibling.
  const next = { dot: "next", name: "next put", value: "", parents: chosen };
  const history = cluster.isDemo ? [...written, next] : written;
  const placed = lanes(history);
  // A phone shows four columns, enough for a fork and its merge. Their text wraps, so their rows are higher.
  const isNarrow = root.clientWidth < 3 * COLUMN;
  const column = isNarrow ? root.clientWidth / 4 : Math.max(COLUMN, Math.min(150, root.clientWidth / Math.max(history.length, 4)));
  const row = isNarrow || written.some(({ seen }) => !seen) ? LANE + 14 : LANE; // "clock unknown" wraps too
  const x = (v) => placed.get(v.dot).column * column + column / 2;
  const height = (Math.max(...[...placed.values()].map(({ lane }) => lane)) + 1) * row + 10;
  const y = (v) => 16 + placed.get(v.dot).lane * row;
  const byDot = new Map(history.map((v) => [v.dot, v]));
  const edges = history.flatMap((v) => v.parents.filter((dot) => byDot.has(dot)).map((dot) => {
    const [from, to] = [byDot.get(dot), v];
    const [x1, y1, x2, y2] = [x(from) + 20, y(from), x(to) - (to === next ? 36 : 20), y(to)];
    const bend = (column - 40) / 2;
    const path = y1 === y2 ? `M${x1} ${y1}H${x2}` : laneChangePath(x1, y1, y2 > y1 ? x1 : Math.max(x1, x(to) - column + 20), x2, y2, bend);
    return s("path", { class: v === next ? "edge next" : "edge", d: path });
  }));
  const dots = history.map((v) => {
    if (v === next) return h("span", { class: "version next", style: `left:${x(v)}px;top:${y(v)}px` }, "next put");
    const live = heads.includes(v);
    const isReplaceable = canReplace(v, heads);
    const button = h("button", { type: "button", disabled: !isReplaceable, class: `version ${live ? "live" : ""} ${live && heads.length > 1 ? "sibling" : ""}`, "aria-pressed": String(chosen.includes(v.dot)), onclick: () => choose([v.dot]), style: `left:${x(v)}px;top:${y(v)}px`, "data-dot": v.dot }, v.name);
    const about = h("div", { class: `about ${live ? "live" : ""}`, style: `left:${x(v)}px;top:${y(v) + 17}px;width:${column - 8}px` },
      drawGraphValue(v),
      drawClock(v, written));
    return [button, about];
  });
  const graph = h("div", { class: "graph", style: `width:${history.length * column}px;height:${height}px` }, s("svg", { width: history.length * column, height, "aria-hidden": "true" }, ...edges), dots);
  const before = root.querySelector(".graph-scroll");
  // Keep the scroll position, unless the key or the number of versions has changed; then scroll to the newest.
  // On a phone, a recent fork takes precedence over the next put.
  const fork = isNarrow && written.slice(-4).find(({ dot }) => written.filter(({ parents }) => parents.includes(dot)).length > 1);
  const scrollPosition = before?.dataset.of === `${key} ${written.length}` ? before.scrollLeft : fork ? x(fork) - column / 2 : 1e6;
  const scroller = h("div", { class: "graph-scroll", "data-of": `${key} ${written.length}` }, graph);
  const values = cluster.heads(key);
  const verdict = h("p", { class: "verdict" }, explain(heads, values, written, cluster.isDemo && chosen, result), expiryWords(values));
  root.replaceChildren(...top, scroller, verdict, ...(cluster.isDemo && values.length > 1 ? [mergeForm(values, merge, unreadable)] : []), ...footnotes(written));
  scroller.scrollLeft = scrollPosition;
}

/**
 * Explains the current versions (`heads`), of which a read returns `values`.
 * @param {string[] | false} chosen the dots that the next put replaces, or false if the page is read-only
 * @param {import("./result.js").Result} [result] what a read of a real cluster has returned
 */
function explain(heads, values, history, chosen, result) {
  if (!heads.length) return "No node is known to hold any of these versions now.";
  const tombstone = heads.find(({ deleted }) => deleted);
  const isMerged = result?.merged || (result?.values.length === 1 && values.length > 1);
  if (isMerged && heads.length > 1) return `${names(heads)} are concurrent. A read merges them, and each shows only its part of the result.`;
  if (heads.every(({ absence }) => absence === "HIDDEN")) return `The read has not returned ${names(heads)}.`;
  if (!values.length) return `The key ${whyNoValue(heads)}. ${tombstone ? `The tombstone ${tombstone.name} stays for a while, so that no stale replica brings the key back.` : "Reads find nothing."}`;
  return heads.length > 1 ? explainConflict(heads, values) : explainSingleVersion(heads[0], history, chosen);
}

const expiryWords = (values) => values.filter(({ expiresAt }) => expiresAt).map(({ name, expiresAt }) => ` ${name} expires at ${new Date(expiresAt).toLocaleString("en-GB")}.`);

function explainSingleVersion(head, history, chosen) {
  if (chosen && !chosen.includes(head.dot)) {
    const from = names(history.filter(({ dot }) => chosen.includes(dot)));
    return [`The next put ${from ? `descends from ${from}, and has` : "is a blind write: it has"} not seen ${head.name}. `, lesson("That will create a conflict.")];
  }
  if (history.length === 1) return [`${head.name} is write ${head.write.counter} of its coordinator, ${label(head.write, history)}. `, lesson("A vector clock lists such a counter for each coordinator.")];
  const hasSeenAll = history.every((other) => other === head || hasSeen(head, other));
  const reason = hasSeenAll ? `The vector clock of ${head.name} includes all the others, so it replaces them.` : `${head.name} is the only version that is left.`;
  return chosen ? [`${reason} `, lesson("To create a conflict, click an older version, then put.")] : reason;
}

/** Explains why the current versions are siblings. */
function explainConflict(heads, values) {
  const staying = `${names(values)} ${values.length === 1 ? "stays" : "stay"}`;
  const outcome = heads.some(({ absence }) => absence === "OVERRULED") ? `The last write wins in this store, so only ${staying}.`
    : heads.some(({ deleted }) => deleted) ? `A delete removes only the versions that it has seen, so ${staying}.`
    : values.length < heads.length ? `Only ${staying}, because the rest have expired.`
    : lesson(heads.length > 2 ? "No vector clock includes another, so Dynamo keeps them all." : "Neither vector clock includes the other, so Dynamo keeps both.");
  return [`${names(heads)} are concurrent. `, outcome];
}

/** Explains the parts of clocks that the paper does not have. */
function footnotes(history) {
  const restarted = entriesOf(history).findLast((entry) => entry.node && isRestarted(entry, history));
  const retried = entriesOf(history).findLast(({ node }) => !node);
  return [
    history.some((version) => clockOf(version, history).includes("+")) && lesson("A pair after + is a *dot*: a write that has not seen all earlier writes of its coordinator."),
    history.some(({ seen }) => !seen) && lesson("Nodes keep one clock for all siblings of a key. So the clock of a version is unknown if the dashboard has only seen it beside a sibling."),
    restarted && `${label(restarted, history)} is ${restarted.node} with a new counter, as after a restart, so that no number is used twice.`,
    retried && `${label(retried, history)} is a write that was retried at another node, and has a counter of its own.`,
  ].filter(Boolean).map((text) => h("p", { class: "verdict footnote" }, text));
}

/** Returns the path of an edge between two rows. It bends between two columns, where it crosses no text. */
const laneChangePath = (x1, y1, from, x2, y2, bend) => `M${x1} ${y1}H${from}C${from + bend} ${y1} ${from + bend - 12} ${y2} ${from + 2 * bend - 12} ${y2}H${x2}`;

/** Assigns each version a column and a lane (row). It continues a parent's lane, or else takes the first free one. */
function lanes(history) {
  const placed = new Map();
  const taken = new Set(); // the placed versions that already have a child
  history.forEach((v, column) => {
    const from = v.parents.map((dot) => placed.get(dot)).filter(Boolean);
    const free = from.filter((parent) => !taken.has(parent)).sort((a, b) => a.lane - b.lane)[0];
    const begin = Math.min(column, ...from.map((parent) => parent.column));
    const isBusy = (lane) => [...placed.values()].some((other) => other.lane === lane && (!taken.has(other) || other.column >= begin));
    let lane = free ? free.lane : 0;
    while (!free && isBusy(lane)) lane++;
    for (const parent of from) taken.add(parent);
    placed.set(v.dot, { lane, column });
  });
  return placed;
}
