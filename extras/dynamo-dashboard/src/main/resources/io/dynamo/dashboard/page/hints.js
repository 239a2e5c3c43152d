// @ts-check
// The Hints tab: lists which node holds hints for which replica, and why they have not been delivered yet.
import { h, lesson, token } from "./draw.js";
import { and } from "./requests.js";

const SHOWN_MAX = 100;

/** @param {HTMLElement} root */
export function drawHints(root, { cluster }) {
  const age = (since) => `${Math.max(0, Math.round((Date.now() - since) / 1000)).toLocaleString("en")} s`;
  const reason = (holder, target) => (!cluster.isUp(target) ? "down" : cluster.reaches(holder, target) ? "being delivered" : "unreachable");
  const hints = cluster.hints();
  const rows = hints.slice(-SHOWN_MAX).map(({ holder, target, key, since }) => h("li", {},
    token(holder), h("span", {}, "holds ", h("code", {}, key), " for"), token(target, cluster.isUp(target) ? "" : "off"), h("span", { class: "muted" }, `${reason(holder, target)} · waiting for ${age(since)}`)));
  // Add a summary row if a node counts more hints than are listed, as it does for other stores. Also add one for
  // "missed writes": writes that a primary has not acknowledged, which their coordinator delivers later.
  const totals = [...cluster.nodes.values()].flatMap(({ id, hints: kept, missedWrites }) => [
    ...Object.entries(kept).filter(([target, count]) => count > hints.filter((hint) => hint.holder === id && hint.target === target).length).map(([target, count]) => [id, "holds", count, "for", target]),
    ...Object.entries(missedWrites).map(([target, count]) => [id, "still has to deliver", count, "to", target])]);
  const more = totals.map(([id, does, count, word, target]) => h("li", {}, token(id), h("span", {}, `${does} ${count.toLocaleString("en")} ${count === 1 ? "write" : "writes"} ${word}`), token(target, cluster.isUp(target) ? "" : "off")));
  const unknown = cluster.unseen.length ? `The dashboard cannot reach ${and(cluster.unseen)}, where more writes may be waiting.` : "";
  const nothing = unknown ? `No writes await handoff on the reachable nodes. ${unknown}`
    : ["No writes await handoff. ", lesson(`While a replica is down, a fallback node stores its writes, each with a *hint* that names the replica.${cluster.isDemo ? " Kill a node, then write a key." : ""}`)];
  root.replaceChildren(rows.length || more.length
    ? h("div", {}, h("ul", { class: "hints" }, more, rows), h("p", { class: "finding" }, lesson("Hinted handoff delivers them as soon as the replica can be reached again."), unknown && ` ${unknown}`))
    : h("p", { class: "empty" }, nothing));
}
