// @ts-check
// The Gossip tab: draws each node's view of the others, and how the latest change ("news") spread among the nodes.
// In a `News`, `of` lists the nodes that should learn it, and `knows` those that have, each with its sender (`by`).
import { colour, h, initials, lesson, onColour, s, token } from "./draw.js";
import { and } from "./requests.js";

const ROUND = 1000; // the length of a gossip round, in milliseconds
const STATES = { up: ["✓", "up"], suspected: ["✕", "suspected"], unreachable: ["✕", "unreachable"], probing: ["?", "being probed"] };

/** `rumour` describes the example's button that starts a change, if any. @param {HTMLElement} root */
export function drawGossip(root, { cluster, rumour }) {
  const { ids, nodes } = cluster;
  const cell = (id, other) => {
    if (id === other) return h("td", { class: "belief self" }, h("span", { class: "visually-hidden" }, "itself"));
    const belief = nodes.get(id).beliefs[other];
    if (!belief) return h("td", { class: "belief" });
    const [mark, words] = STATES[belief.state] ?? ["?", belief.state];
    const wrong = cluster.isWrongBelief(other, belief);
    const age = Math.max(0, Math.round((Date.now() - belief.since) / 1000));
    return h("td", { class: `belief ${belief.state} ${wrong ? "wrong" : ""}`, title: `${id} believes that ${other} is ${words}${belief.why ? `: ${belief.why}` : ""}` },
      h("span", { class: "visually-hidden" }, words), h("span", { "aria-hidden": "true" }, mark, belief.state === "up" ? "" : h("small", {}, ` ${age} s`)));
  };
  const rows = ids.map((id) => h("tr", { class: cluster.isUp(id) ? "" : "unresponsive" }, h("th", { scope: "row" }, token(id)),
    cluster.isUnseen(id) ? h("td", { class: "belief", colspan: ids.length, title: `What ${id} believes is unknown: the dashboard cannot reach it` }, "not seen") : ids.map((other) => cell(id, other))));
  const matrix = h("table", { class: ids.length > 8 ? "beliefs dense" : "beliefs" }, h("thead", {}, h("tr", {}, h("td", {}, ""), ids.map((id) => h("th", { scope: "col" }, token(id))))), h("tbody", {}, rows));
  root.replaceChildren(h("div", { class: "gossip" },
    h("div", {}, drawLatestNews(cluster, rumour && h("button", { type: "button", id: "rumour", "aria-disabled": String(rumour.isOff), onclick: () => rumour.isOff || rumour.run() }, rumour.text))),
    h("div", {}, h("h3", {}, lesson("Failure detection: each node’s view (row)")), matrix)));
}

/** @typedef {{title: string, at: number, of: string[], how: string | Node, knows: {id: string, after: number, by?: string}[]}} News `after`: milliseconds since the first node knew */

export const seconds = (millis) => `${(millis / 1000).toFixed(1)} s`;

/**
 * Returns the times at which the number of informed nodes had doubled, and the final time, rounded up to 0.1 s.
 * Gossip rounds are not synchronized, so a change can pass through several nodes within one round.
 * @param {News["knows"]} knows
 */
export function doublings(knows) {
  const times = knows.map(({ after }) => after).sort((a, b) => a - b);
  const moments = times.filter((_, i) => Number.isInteger(Math.log2(i + 1)) || i === times.length - 1).map((time) => Math.ceil(time / 100) * 100);
  return [...new Set(moments)].map((after) => ({ after, count: times.filter((time) => time <= after).length }));
}

/** Describes the latest failure or recovery. A "belief" is the state in which one node sees another. */
function failureDetectorNews({ ids, nodes }) {
  const beliefs = ids.flatMap((id) => Object.entries(nodes.get(id).beliefs).map(([about, { state, since }]) => ({ id, about, state, since })));
  const newest = Math.max(...beliefs.map(({ since }) => since));
  const recent = beliefs.filter(({ since }) => since > newest - 10 * ROUND);
  const isStart = recent.length === beliefs.length && beliefs.every(({ state }) => state === "up");
  // For each belief of the last two rounds, collect the recent ones that agree with it. The largest group is the news.
  const alike = isStart ? [] : recent.filter(({ since }) => since > newest - 2 * ROUND).map((one) => recent.filter(({ about, state }) => about === one.about && state === one.state));
  const most = alike.reduce((all, one) => (one.length > all.length ? one : all), []);
  const first = Math.min(...most.map(({ since }) => since));
  const { about, state } = most.sort((a, b) => a.since - b.since).at(-1) ?? { about: "", state: "" };
  // Some nodes may have held this belief already.
  const knew = beliefs.filter((one) => one.about === about && one.state === state && !most.includes(one));
  const knows = [...knew.map(({ id }) => ({ id, after: 0 })), ...most.map(({ id, since }) => ({ id, after: since - first }))];
  return { title: `${about} is ${(STATES[state] ?? ["", state])[1]}`, at: newest, of: ids.filter((id) => id !== about), how: lesson("Each node detects this on its own, from heartbeats."), knows };
}

/** Describes how the latest cluster change spread: which node learned of it when, and from whom. @returns {News} */
export function clusterChangeNews({ ids, members }) {
  const first = Math.min(...members.told.map(({ at }) => at));
  const knows = members.told.filter(({ node }) => ids.includes(node))
    .map(({ node, by, at }) => ({ id: node, by, after: Math.max(by ? 1 : 0, at - first) }));
  const leader = knows.find(({ after }) => !after)?.id;
  const direct = knows.filter(({ by }) => by === leader).length;
  const how = leader && knows.length > 1 ? `${leader} notified ${direct === knows.length - 1 ? "each of them directly" : `${direct} of them, and gossip reached the rest`}.` : "";
  return { title: members.news || "The cluster has changed", at: Math.max(...members.told.map(({ at }) => at)), of: ids, how, knows };
}

/** Draws and describes how the latest news spread. */
function drawLatestNews(cluster, button) {
  const [detected, gossiped] = [failureDetectorNews(cluster), clusterChangeNews(cluster)];
  /** @type {News} */
  const { title, of, how, knows } = gossiped.at > detected.at - 2 * ROUND ? gossiped : detected;
  if (!knows.length) return [h("h3", {}, "No changes yet"), button, h("p", { class: "muted" }, lesson("Every second, each node exchanges its state with a random other node."))];
  // A node that the dashboard cannot reach counts only if it is known to have the news.
  const seen = of.filter((id) => !cluster.isUnseen(id) || knows.some((one) => one.id === id));
  const all = seen.length < of.length ? `${and(seen)} ${seen.length === 1 ? "knows" : "know"}` : `${of.length === cluster.ids.length ? "All nodes" : "All others"} know`;
  const last = Math.max(...doublings(knows).map(({ after }) => after));
  const count = knows.length < seen.length ? `${knows.length} of ${seen.length} ${knows.length === 1 ? "knows" : "know"}.` : `${all} ${last ? `after ${seconds(last)}` : "at once"}.`;
  return [h("h3", {}, `Last change: ${title}`), button, drawSpread(cluster, knows, `${title}. ${count}`), h("p", { class: "muted" }, `${count} `, how)];
}

/** Draws a row for each doubling, with the number of informed nodes and a line from each sender to its receiver. */
function drawSpread(cluster, knows, label) {
  const { ids } = cluster;
  const isDense = ids.length > 8;
  const [gap, radius, step] = isDense ? [Math.min(22, 270 / ids.length), 5, 30] : [26, 11, 40];
  const rows = doublings(knows);
  const rowOf = (id) => rows.findIndex(({ after }) => knows.some((one) => one.id === id && one.after <= after));
  const x = (id) => 60 + ids.indexOf(id) * gap + radius;
  const y = (row) => 14 + row * step;
  const width = 60 + ids.length * gap + 20;
  // A sender and a receiver in the same row are connected by an arc.
  const line = ({ id, by }) => (rowOf(by) === rowOf(id)
    ? `M${x(by)} ${y(rowOf(id))}Q${(x(by) + x(id)) / 2} ${y(rowOf(id)) + step} ${x(id)} ${y(rowOf(id))}`
    : `M${x(by)} ${y(rowOf(id) - 1)}L${x(id)} ${y(rowOf(id))}`);
  const disc = (id, row) => {
    if (rowOf(id) < 0 || rowOf(id) > row) return !cluster.isUnseen(id) && s("circle", { class: "unaware", cx: x(id), cy: y(row), r: isDense ? 2 : 4 });
    return [s("circle", { cx: x(id), cy: y(row), r: radius, fill: colour(id) }, s("title", {}, id)),
      !isDense && s("text", { x: x(id), y: y(row) + 4.5, "text-anchor": "middle", style: `fill:${onColour(id)};font-weight:700` }, initials(id))];
  };
  const row = ({ after, count }, i) => [s("text", { x: 0, y: y(i) + 4.5, class: "round" }, after ? seconds(after) : "start"), ids.map((id) => disc(id, i)),
    s("text", { x: width, y: y(i) + 4.5, class: "knowing", "text-anchor": "end" }, String(count))];
  return s("svg", { class: "spread", width, height: y(rows.length - 1) + 24, role: "img", "aria-label": label },
    knows.filter(({ by }) => ids.includes(by)).map((one) => s("path", { class: "told", d: line(one) })), rows.map(row));
}
