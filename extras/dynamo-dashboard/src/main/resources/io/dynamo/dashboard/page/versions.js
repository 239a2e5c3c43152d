// @ts-check
// The history of a key: versions, what each of them replaced, and what was never decided.
import { h, initials, s, token } from "./draw.js";
import { mergeForm } from "./merge.js";
import { and } from "./requests.js";

const COLUMN = 132;
const LANE = 92;

const VALUE_MAX = 300; // characters

const names = (versions) => and(versions.map(({ name }) => name));
const subscript = (number) => [...String(number)].map((digit) => String.fromCharCode(0x2080 + Number(digit))).join("");
const actor = ({ node, incarnation }) => `${initials(node || "↻")}${incarnation ? subscript(incarnation) : ""}`;
const badge = (entry) => (entry.node ? token(entry.node, "", actor(entry)) : h("span", { class: "token retry" }, actor(entry)));
const counters = ({ from = 1, counter }) => (from === counter ? `${counter}` : `${from}–${counter}`);
const hasSeen = ({ seen }, { write }) => seen.some((entry) => actor(entry) === actor(write) && (entry.from ?? 1) <= write.counter && write.counter <= entry.counter);

/** A version's dot, and the writes that it had seen. */
export const drawClock = ({ write, seen }) => h("span", { class: "clock" },
  h("b", {}, `${actor(write)}:${write.counter}`), seen.length > 0 && ` saw ${seen.map((entry) => `${actor(entry)}:${counters(entry)}`).join(" ")}`);

/** The values that a read has returned, as they were written. */
export const drawValues = (values) => values.map(({ name, value }) => h("span", { class: "found" },
  name && h("span", { class: `chip ${values.length > 1 ? "sibling" : ""}` }, name), " ", h("code", {}, value.length > VALUE_MAX ? `${value.slice(0, VALUE_MAX)}…` : value), " "));

/** @param {HTMLElement} root */
export function drawVersions(root, { cluster, key, chosen, choose, merge, canFollow }) {
  const written = cluster.versions.get(key) ?? [];
  if (!written.length) {
    root.replaceChildren(h("p", { class: "empty" }, cluster.primaries(key).every((id) => cluster.isUnseen(id))
      ? "The dashboard cannot ask the nodes that keep this key, so its versions are unknown."
      : !cluster.isDemo ? "No node that answers has a version of this key. Type another key."
      : "No versions yet. The first put makes v1, and each one after it a new version."));
    return;
  }
  const heads = cluster.latest(key);
  // The put to come is drawn as well, so that it is seen beforehand whether it makes a branch.
  const next = { dot: "next", name: "next put", value: "", parents: chosen };
  const history = cluster.isDemo ? [...written, next] : written;
  const placed = lanes(history);
  const column = Math.max(COLUMN, Math.min(150, root.clientWidth / Math.max(history.length, 4)));
  const x = (v) => placed.get(v.dot).column * column + column / 2;
  const height = (Math.max(...[...placed.values()].map(({ lane }) => lane)) + 1) * LANE;
  const y = (v) => 16 + placed.get(v.dot).lane * LANE;
  const byDot = new Map(history.map((v) => [v.dot, v]));
  const edges = history.flatMap((v) => v.parents.filter((dot) => byDot.has(dot)).map((dot) => {
    const [from, to] = [byDot.get(dot), v];
    const [x1, y1, x2, y2] = [x(from) + 20, y(from), x(to) - (to === next ? 36 : 20), y(to)];
    const bend = (column - 40) / 2;
    const path = y1 === y2 ? `M${x1} ${y1}H${x2}` : turn(x1, y1, y2 > y1 ? x1 : Math.max(x1, x(to) - column + 20), x2, y2, bend);
    return s("path", { class: v === next ? "edge next" : "edge", d: path });
  }));
  const dots = history.map((v) => {
    if (v === next) return h("span", { class: "version next", style: `left:${x(v)}px;top:${y(v)}px` }, "next put");
    const live = heads.includes(v);
    const mayFollow = canFollow(v, heads);
    const button = h("button", { type: "button", disabled: !mayFollow, class: `version ${live ? "live" : ""} ${live && heads.length > 1 ? "sibling" : ""}`, "aria-pressed": String(chosen.includes(v.dot)), onclick: () => choose([v.dot]), style: `left:${x(v)}px;top:${y(v)}px`, title: v.value, "data-dot": v.dot }, v.name);
    const about = h("div", { class: `about ${live ? "live" : ""}`, style: `left:${x(v)}px;top:${y(v) + 17}px;width:${column - 8}px` },
      h("span", { class: "value" }, v.deleted ? h("i", {}, "deleted") : v.value.split(/(?<=,)/).map((part) => [part, h("wbr", {})])),
      drawClock(v));
    return [button, about];
  });
  const graph = h("div", { class: "graph", style: `width:${history.length * column}px;height:${height}px` }, s("svg", { width: history.length * column, height, "aria-hidden": "true" }, ...edges), dots);
  const before = root.querySelector(".graph-scroll");
  const stay = before?.dataset.of === `${key} ${written.length}` ? before.scrollLeft : 1e6;
  const scroller = h("div", { class: "graph-scroll", "data-of": `${key} ${written.length}` }, graph);
  const values = heads.filter(({ deleted }) => !deleted);
  const verdict = values.length && heads.length > 1 ? conflict(heads, values) : h("p", { class: "verdict" }, single(heads, written, cluster.isDemo && chosen));
  root.replaceChildren(scroller, verdict, ...(cluster.isDemo && values.length > 1 ? [mergeForm(values, merge)] : []), ...footnotes(written));
  scroller.scrollLeft = stay;
}

/** @param {string[] | false} chosen what the next put replaces, if there can be one */
function single(heads, history, chosen) {
  const [head] = heads;
  if (!head) return "No node is known to hold any of these versions now.";
  if (head.deleted) return `The key is deleted. The tombstone ${head.name} stays for a while, so that no old copy brings the key back.`;
  if (chosen && !chosen.includes(head.dot)) {
    const from = names(history.filter(({ dot }) => chosen.includes(dot)));
    return `The next put ${from ? `continues from ${from}, and has` : "replaces nothing: it has"} not seen ${head.name}. That will make a second branch.`;
  }
  if (history.length === 1) return `${head.name} is write ${head.write.counter} of ${actor(head.write)}. Each version also remembers the writes that it had seen: together, its vector clock.`;
  const hasSeenAll = history.every((other) => other === head || hasSeen(head, other));
  const why = hasSeenAll ? `${head.name} has seen all the others, so it replaces them.` : `${head.name} is the only version that is left.`;
  return chosen ? `${why} To make a conflict, choose an older version and put.` : why;
}

/** Why none wins: no one's own write is among those that another had seen. */
function conflict(heads, values) {
  const entry = (of, text) => h("span", { class: "entry-of" }, badge(of), text);
  const row = ({ name, write, seen }) => h("tr", {}, h("th", { scope: "row" }, name), h("td", {}, entry(write, write.counter)),
    h("td", {}, seen.length ? seen.map((one) => entry(one, counters(one))) : "nothing"));
  const isShared = new Set(heads.map(({ write }) => actor(write))).size < heads.length;
  const outcome = values.length < heads.length ? `A delete removes only what it had seen, so ${names(values)} ${values.length === 1 ? "stays" : "stay"}.`
    : isShared ? "A dot only numbers a write: a higher one replaces nothing that it had not seen." : "A dot numbers a write, which replaces only the dots that it had seen.";
  return h("div", { class: "verdict split" },
    h("table", { class: "clocks" },
      h("thead", {}, h("tr", {}, h("td"), h("th", { scope: "col" }, "Its dot"), h("th", { scope: "col" }, "Had seen"))),
      h("tbody", {}, heads.map(row))),
    h("p", {}, `${names(heads)} have not seen each other. ${outcome}`));
}

/** Explains the entries of clocks that are more than the name of a node. */
function footnotes(history) {
  const entries = history.flatMap(({ write, seen }) => [...seen, write]);
  const restarted = entries.findLast(({ node, incarnation }) => node && incarnation);
  const retried = entries.findLast(({ node }) => !node);
  const note = (entry, text) => h("p", { class: "verdict footnote" }, badge(entry), text);
  return [
    restarted && note(restarted, ` is ${restarted.node} with a new counter, as after a restart, so that no number is used twice.`),
    retried && note(retried, " is a write that was retried at another node. With a dot of its own, it is stored only once."),
  ].filter(Boolean);
}

/** Along the own lane, then over to the other in the gap between two columns, where no words stand. */
const turn = (x1, y1, from, x2, y2, bend) => `M${x1} ${y1}H${from}C${from + bend} ${y1} ${from + bend - 12} ${y2} ${from + 2 * bend - 12} ${y2}H${x2}`;

/** A column for each version; a branch gets its own lane, a merge goes back to the first. Lanes that were closed are used again. */
function lanes(history) {
  const placed = new Map();
  const taken = new Set();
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
