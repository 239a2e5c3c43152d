// @ts-check
// What the top of the page says about reads and writes, given the state of the cluster.
import { consequence } from "./quorum.js";
import { and } from "./requests.js";

const HINTS_LISTED = 100; // by the server

/** How many writes wait, and for whom; empty if none does. */
export function waitingWords(cluster) {
  const waiting = cluster.waitingFor({ atDown: true });
  const copies = Object.values(waiting).reduce((a, b) => a + b, 0);
  if (!copies) return "";
  // Several nodes may keep one write, each for several owners. Only the listed hints have keys to tell writes apart.
  const hints = cluster.hints();
  const counts = [...cluster.nodes.values()].flatMap((node) => [...Object.values(node.hints), ...Object.values(node.missedWrites)]);
  // Of the writes of one key, only the newest wait: one, or its siblings.
  const hinted = (key) => new Set(Object.values(cluster.holdings(key)).flatMap(({ hint }) => hint?.versions ?? [])).size || 1;
  const count = Math.max([...new Set(hints.map(({ key }) => key))].reduce((sum, key) => sum + hinted(key), 0), ...counts);
  const isExact = hints.length < HINTS_LISTED && (count >= copies || hints.length >= copies);
  return `${isExact ? "" : "At least "}${count.toLocaleString("en")} ${count === 1 ? "write awaits" : "writes await"} handoff to ${and(Object.keys(waiting).sort())}`;
}

/** What a read and a write can expect with these settings. R + W > N promises something only while the primary replicas respond. */
export function outlook(cluster, key, config) {
  const overlap = config.r + config.w > config.n;
  const doubt = unreadable(cluster, key) || (overlap ? doubtful(cluster, key, config) : "");
  const isSure = overlap && !doubt;
  const { short, also } = consequence(config, cluster.workload, isSure);
  return { isSure, reads: doubt || short, also: availability(cluster, key, config) || also || "All replicas of this key are up." };
}

const holds = ({ own, hint }, version) => [...own, ...(hint?.versions ?? [])].includes(version);

function unreadable(cluster, key) {
  if (cluster.unseen.length) return "";
  const holdings = cluster.holdings(key);
  const gone = cluster.heads(key).findLast((version) => !cluster.ids.some((id) => cluster.isUp(id) && holds(holdings[id], version)));
  return gone ? `No running node has ${gone.name}.` : "";
}

function doubtful(cluster, key, { n, r }) {
  // A node that is down may still have a hint for an owner that has got this key's write in another way.
  const isDue = (hint) => hint.key !== key || cluster.holdings(key)[hint.holder]?.hint;
  const waiting = [...new Set([...Object.keys(cluster.waitingFor()), ...cluster.hints().filter((hint) => !cluster.isUp(hint.holder) && isDue(hint)).map(({ target }) => target)])];
  if (waiting.length) return "Reads may be stale until all hints are delivered.";
  const fault = cluster.ids.some((id) => !cluster.isUp(id)) ? "a node is down" : cluster.faults.length && "a link is faulty";
  if (fault && cluster.ids.length > n) return `Reads may be stale while ${fault}.`;
  const holdings = cluster.holdings(key);
  const owners = cluster.primaries(key).filter((id) => !cluster.isUnseen(id));
  const rare = cluster.heads(key).findLast((version) => owners.filter((id) => !holds(holdings[id], version)).length >= r);
  return rare ? `Reads may miss ${rare.name}.` : "";
}

function availability(cluster, key, { n, r, w }) {
  const running = cluster.ids.filter((id) => cluster.isUp(id)).length;
  if (running < Math.max(r, w)) return `Too few nodes are up to ${[running < r && "read", running < w && "write"].filter(Boolean).join(" or ")}.`;
  const down = cluster.listOf(key).slice(0, n).filter((id) => !cluster.isUp(id)).length;
  if (!down) return "";
  return n === 1 ? "The key’s only replica is down." : `${down} of the key’s ${n} replicas ${down === 1 ? "is" : "are"} down.`;
}
