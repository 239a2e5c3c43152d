// @ts-check
// Which node keeps hints for which owner, until it can be handed over.
import { h, token } from "./draw.js";
import { and } from "./requests.js";

const SHOWN_MAX = 100;

/** @param {HTMLElement} root */
export function drawHints(root, { cluster }) {
  const age = (since) => `${Math.max(0, Math.round((Date.now() - since) / 1000)).toLocaleString("en")} s`;
  const why = (holder, target) => (!cluster.isUp(target) ? "down" : cluster.reaches(holder, target) ? "about to get it" : "cut off");
  const hints = cluster.hints();
  const rows = hints.slice(-SHOWN_MAX).map(({ holder, target, key, since }) => h("li", {},
    token(holder), h("span", {}, "keeps ", h("code", {}, key), " for"), token(target, cluster.isUp(target) ? "" : "off"), h("span", { class: "muted" }, `${why(holder, target)} · waiting for ${age(since)}`)));
  // What the nodes count themselves: it also holds the writes of other stores, and those that an owner still has to send.
  const totals = [...cluster.nodes.values()].flatMap(({ id, hints: kept, missedWrites }) => [
    ...Object.entries(kept).filter(([target, count]) => count > hints.filter((hint) => hint.holder === id && hint.target === target).length).map(([target, count]) => [id, "keeps", count, "for", target]),
    ...Object.entries(missedWrites).map(([target, count]) => [id, "still has to send", count, "to", target])]);
  const more = totals.map(([id, does, count, word, target]) => h("li", {}, token(id), h("span", {}, `${does} ${count.toLocaleString("en")} ${count === 1 ? "write" : "writes"} ${word}`), token(target, cluster.isUp(target) ? "" : "off")));
  const unknown = cluster.unseen.length ? `The dashboard cannot ask ${and(cluster.unseen)}: more writes may wait there.` : "";
  const nothing = unknown ? `No write waits at the nodes that answer. ${unknown}`
    : `Nothing waits. When a node is down, a fallback node keeps its writes, with a hint that names the owner.${cluster.isDemo ? " Kill one, and put." : ""}`;
  root.replaceChildren(rows.length || more.length
    ? h("div", {}, h("ul", { class: "hints" }, more, rows), h("p", { class: "finding" }, `They are handed over as soon as the node answers again. ${unknown}`.trim()))
    : h("p", { class: "empty" }, nothing));
}
