// @ts-check
// What each node believes of the others, and how the last news got around.
import { colour, h, onColour, s, token } from "./draw.js";
import { and } from "./requests.js";

const ROUND = 1000; // milliseconds
const STATES = { up: ["✓", "up"], suspected: ["✕", "silent"], unreachable: ["✕", "out of reach"], probing: ["?", "being asked"] };

/** @param {HTMLElement} root */
export function drawGossip(root, { cluster }) {
  const { ids, nodes } = cluster;
  const cell = (id, other) => {
    if (id === other) return h("td", { class: "belief self" }, h("span", { class: "visually-hidden" }, "itself"));
    const belief = nodes.get(id).beliefs[other];
    if (!belief) return h("td", { class: "belief" });
    const [mark, words] = STATES[belief.state] ?? ["?", belief.state];
    const wrong = cluster.isWrong(other, belief);
    const age = Math.max(0, Math.round((Date.now() - belief.since) / 1000));
    return h("td", { class: `belief ${belief.state} ${wrong ? "wrong" : ""}`, title: `${id} believes that ${other} is ${words}${belief.why ? `: ${belief.why}` : ""}` },
      h("span", { class: "visually-hidden" }, words), h("span", { "aria-hidden": "true" }, mark, belief.state === "up" ? "" : h("small", {}, ` ${age} s`)));
  };
  const rows = ids.map((id) => h("tr", { class: cluster.isUp(id) ? "" : "silent" }, h("th", { scope: "row" }, token(id)),
    cluster.isElsewhere(id) ? h("td", { class: "belief", colspan: ids.length, title: `What ${id} believes is not seen here: it is in another process` }, "elsewhere") : ids.map((other) => cell(id, other))));
  const matrix = h("table", { class: ids.length > 8 ? "beliefs dense" : "beliefs" }, h("thead", {}, h("tr", {}, h("td", {}, ""), ids.map((id) => h("th", { scope: "col" }, token(id))))), h("tbody", {}, rows));
  root.replaceChildren(h("div", { class: "gossip" },
    h("div", {}, h("h3", {}, "What each node (row) believes of the others"), matrix),
    h("div", {}, spread(cluster))));
}

/** @typedef {{title: string, at: number, of: string[], how: string, knows: {id: string, round: number, by?: string}[]}} News */

/** Who found out by itself that a member is silent, or answers again: what most nodes have begun to believe a moment ago. */
function noticed({ ids, nodes }) {
  const beliefs = ids.flatMap((id) => Object.entries(nodes.get(id).beliefs).map(([about, { state, since }]) => ({ id, about, state, since })));
  const newest = Math.max(...beliefs.map(({ since }) => since));
  const recent = beliefs.filter(({ since }) => since > newest - 10 * ROUND);
  const isStart = recent.length === beliefs.length && beliefs.every(({ state }) => state === "up");
  const alike = isStart ? [] : recent.filter(({ since }) => since > newest - 2 * ROUND).map((one) => recent.filter(({ about, state }) => about === one.about && state === one.state));
  const most = alike.reduce((all, one) => (one.length > all.length ? one : all), []);
  const first = Math.min(...most.map(({ since }) => since));
  const { about, state } = most.sort((a, b) => a.since - b.since).at(-1) ?? { about: "", state: "" };
  // For some it may be no news.
  const knew = beliefs.filter((one) => one.about === about && one.state === state && !most.includes(one));
  const knows = [...knew.map(({ id }) => ({ id, round: 0 })), ...most.map(({ id, since }) => ({ id, round: 1 + Math.floor((since - first) / ROUND) }))];
  return { title: `${about} is ${(STATES[state] ?? ["", state])[1]}`, at: newest, of: ids.filter((id) => id !== about), how: "A round takes a second: each node hears from every other one, and notices by itself who is silent.", knows };
}

/** Who was told of the last change of the cluster, and by whom. Each node stands below the one that told it. */
function told({ ids, members }) {
  const known = new Map(members.told.map((one) => [one.node, one]));
  const first = Math.min(...members.told.map(({ at }) => at));
  const round = ({ by, at }) => Math.max(known.has(by) ? round(known.get(by)) + 1 : 0, Math.ceil((at - first) / ROUND));
  const knows = members.told.filter(({ node }) => ids.includes(node)).map((one) => ({ id: one.node, round: round(one), by: one.by }));
  return { title: members.news || "The cluster has changed", at: Math.max(...members.told.map(({ at }) => at)), of: ids, how: "The node that leads a change tells all others at once. Who misses it learns it by gossip: each second, each node compares what it knows with one other.", knows };
}

/** The last news, with a row for each round in which it went on, and lines from teller to told. */
function spread(cluster) {
  const { ids } = cluster;
  const [own, heard] = [noticed(cluster), told(cluster)];
  /** @type {News} */
  const { title, of, how, knows } = heard.at > own.at - 2 * ROUND ? heard : own;
  if (!knows.length) {
    return [h("h3", {}, "News"), h("p", { class: "muted" }, `Who joins or leaves is passed on from node to node: each second, each compares what it knows with one other.${cluster.can.join ? " Add a node to watch it." : ""}`)];
  }
  // A node in another process is known to know only if it told others.
  const seen = of.filter((id) => !cluster.isElsewhere(id) || knows.some((one) => one.id === id));
  const isDense = ids.length > 8;
  const [gap, radius, step] = isDense ? [14, 5, 18] : [29, 11, 34];
  const rounds = [...new Set(knows.map(({ round }) => round))].sort((a, b) => a - b);
  const x = (id) => 62 + ids.indexOf(id) * gap + radius;
  const y = (row) => 14 + row * step;
  const lines = knows.filter(({ by }) => ids.includes(by)).map(({ id, by, round }) => s("path", { class: "told", d: `M${x(by)} ${y(rounds.indexOf(round) - 1)}L${x(id)} ${y(rounds.indexOf(round))}` }));
  const row = (round, i) => [s("text", { x: 0, y: y(i) + 4.5, class: "round" }, round ? `round ${round}` : "start"), ids.map((id) =>
    !knows.some((one) => one.id === id && one.round <= round) ? !cluster.isElsewhere(id) && s("circle", { class: "unaware", cx: x(id), cy: y(i), r: isDense ? 2 : 4 })
      : [s("circle", { cx: x(id), cy: y(i), r: radius, fill: colour(id) }),
        isDense ? null : s("text", { x: x(id), y: y(i) + 4.5, "text-anchor": "middle", style: `fill:${onColour(id)};font-weight:700` }, id)])];
  const all = seen.length < of.length ? `${and(seen)} ${seen.length === 1 ? "knows" : "know"}` : `${of.length === ids.length ? "All" : "All others"} know`;
  const last = rounds.at(-1);
  const count = knows.length < seen.length ? `${knows.length} of ${seen.length} know.` : `${all} ${last ? `since round ${last}` : "from the start"}.`;
  return [h("h3", {}, `Last news: ${title}`),
    s("svg", { class: "spread", width: 62 + ids.length * gap, height: y(rounds.length - 1) + 18, role: "img", "aria-label": `${title}. ${count}` }, lines, rounds.map(row)),
    h("p", { class: "muted" }, `${count} ${how}`)];
}
