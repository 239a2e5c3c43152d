// @ts-check
// The history of a key: versions, what each of them replaced, and what was never decided.
import { h, s, token } from "./draw.js";

const COLUMN = 118;
const LANE = 92;

/** What a person wants to see of a value. @param {string} value */
export function short(value) {
  try {
    const parsed = JSON.parse(value);
    const parts = (x) => (x && typeof x === "object" ? Object.values(x).flatMap(parts) : [String(x)]);
    return parts(parsed).join(", ");
  } catch { return value; }
}

/** @param {HTMLElement} root */
export function drawVersions(root, { cluster, key, chosen, choose, merge, canFollow }) {
  const written = cluster.versions.get(key) ?? [];
  if (!written.length) {
    root.replaceChildren(h("p", { class: "empty" }, cluster.primaries(key).every((id) => cluster.isElsewhere(id))
      ? "The nodes that keep this key are in other processes: its versions are not seen here."
      : "No versions yet. The first put makes v1, and each one after it a new version."));
    return;
  }
  const heads = cluster.heads(key);
  // The put to come is drawn as well, so that it is seen beforehand whether it makes a branch.
  const next = { dot: "next", name: "next put", value: "", parents: chosen, clock: {} };
  const history = cluster.can.write ? [...written, next] : written;
  const placed = lanes(history);
  const column = Math.max(COLUMN, Math.min(150, root.clientWidth / Math.max(history.length, 4)));
  const x = (v) => placed.get(v.dot).column * column + column / 2;
  const height = 26 + (Math.max(...[...placed.values()].map(({ lane }) => lane)) + 1) * LANE;
  const y = (v) => 42 + placed.get(v.dot).lane * LANE;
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
      h("span", { class: "value" }, v.deleted ? "deleted" : short(v.value)), h("span", { class: "clock" }, Object.entries(v.clock).map(([id, n]) => `${id}:${n}`).sort().join(" ")));
    return [button, about];
  });
  const graph = h("div", { class: "graph", style: `width:${history.length * column}px;height:${height}px` }, s("svg", { width: history.length * column, height, "aria-hidden": "true" }, ...edges), dots);
  const before = root.querySelector(".graph-scroll");
  const stay = before?.dataset.of === `${key} ${written.length}` ? before.scrollLeft : 1e6;
  const scroller = h("div", { class: "graph-scroll", "data-of": `${key} ${written.length}` }, graph);
  root.replaceChildren(scroller, heads.length > 1 ? conflict(heads, cluster.can.write && merge) : single(heads[0], written, chosen));
  scroller.scrollLeft = stay;
}

function single(head, history, chosen) {
  if (!head) return h("div", { class: "verdict" }, h("p", {}, "The key is deleted. Its tombstone stays until every node knows of it."));
  const from = history.filter(({ dot }) => chosen.includes(dot));
  const branches = from.length && !from.includes(head);
  return h("div", { class: "verdict" }, h("p", {}, branches
    ? `The next put continues from ${from.map(({ name }) => name).join(" and ")}, whose writer has not seen ${head.name}. That will make a second branch.`
    : history.length > 1 ? `${head.name} has seen all the others, so it replaces them. To make a conflict, choose an older version and put.` : "Each version remembers which ones its writer had seen. That is its vector clock."));
}

/** Why neither wins: the clocks, entry by entry. */
function conflict(heads, merge) {
  const clocks = heads.map(({ clock }) => clock);
  const ids = [...new Set(clocks.flatMap((one) => Object.keys(one)))].sort();
  const most = Object.fromEntries(ids.map((id) => [id, Math.max(...clocks.map((one) => one[id] ?? 0))]));
  const split = Object.fromEntries(ids.map((id) => [id, new Set(clocks.map((one) => one[id] ?? 0)).size > 1]));
  return h("div", { class: "verdict split" },
    h("table", { class: "clocks" },
      h("thead", {}, h("tr", {}, h("th", {}, "Writes seen of"), ids.map((id) => h("th", { scope: "col" }, token(id))))),
      h("tbody", {}, heads.map((head, i) => h("tr", {}, h("th", { scope: "row" }, head.name), ids.map((id) => h("td", { class: split[id] && (clocks[i][id] ?? 0) === most[id] ? "more" : "" }, String(clocks[i][id] ?? 0))))))),
    h("div", {}, h("p", {}, "Each has seen a write that the other has not. So neither is newer, and both are kept until a writer merges them."),
      merge && h("button", { type: "button", id: "merge", onclick: merge }, "Merge and put")));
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
