// @ts-check
// Draws the summary of the Trees tab: which replicas differ anywhere on the ring, by their Merkle roots (§4.7).
import { h, lesson, token } from "./draw.js";
import { and } from "./requests.js";

const PAIRS_MAX = 6;

/** @param {import("./cluster.js").Cluster} cluster */
export function wholeRing({ wholeRing: found, partitions }) {
  if (!found) return h("div", { class: "whole-ring" }, lesson("Comparing the Merkle trees of the whole ring…"));
  const { compared, differing, pairs, notAsked } = found;
  const among = compared === partitions ? `${partitions} partitions` : `${compared} partitions that can be compared`;
  const verdict = !compared ? "no two replicas can be compared." : differing.length ? `replicas differ in ${differing.length} of ${among}.` : `${notAsked.length ? "running " : ""}replicas agree in all ${among}.`;
  const worst = [...pairs].sort((one, other) => other.partitions.length - one.partitions.length).slice(0, PAIRS_MAX);
  return h("div", { class: "whole-ring" },
    h("p", {}, h("b", {}, "Whole ring: "), verdict, notAsked.length ? ` ${and(notAsked)} cannot be reached.` : ""),
    pairs.length > 0 && h("ul", { "aria-label": "Replicas that differ" },
      worst.map(({ a, b, partitions: where }) => h("li", {}, token(a), "≠", token(b), ` in ${where.length}`)),
      pairs.length > worst.length && h("li", {}, `and ${pairs.length - worst.length} more`)));
}
