// @ts-check
// Builds the header's sentences about pending handoffs, and about what reads and writes can currently expect.
import { consequence } from "./quorum.js";
import { and } from "./requests.js";

const HINTS_LISTED = 100; // the server lists at most this many hints

/** Returns a sentence with the number of writes that await handoff and their targets, or "" if there are none. */
export function waitingWords(cluster) {
  const waiting = cluster.waitingFor({ atDown: true });
  const copies = Object.values(waiting).reduce((a, b) => a + b, 0);
  if (!copies) return "";
  // Several nodes may hold the same write, so `copies` may count it twice. Estimate the distinct writes instead,
  // as the larger of two lower bounds: the versions in the listed hints, and the highest count of any one node.
  const hints = cluster.hints();
  const counts = [...cluster.nodes.values()].flatMap((node) => [...Object.values(node.hints), ...Object.values(node.missedWrites)]);
  // A hint holds only the newest versions of its key: one version, or several siblings.
  const hinted = (key) => new Set(Object.values(cluster.holdings(key)).flatMap(({ hint }) => hint?.versions ?? [])).size || 1;
  const count = Math.max([...new Set(hints.map(({ key }) => key))].reduce((sum, key) => sum + hinted(key), 0), ...counts);
  const isExact = hints.length < HINTS_LISTED && (count >= copies || hints.length >= copies);
  return `${isExact ? "" : "At least "}${count.toLocaleString("en")} ${count === 1 ? "write awaits" : "writes await"} handoff to ${and(Object.keys(waiting).sort())}`;
}

/** Describes what reads and writes can expect. R + W > N guarantees fresh reads only while the primaries respond. */
export function outlook(cluster, key, config) {
  const overlap = config.r + config.w > config.n;
  const lacksQuorum = cluster.ids.filter((id) => cluster.isUp(id)).length < config.r;
  const warning = lacksQuorum ? `Reads fail until ${config.r === 1 ? "a node is" : `${config.r} nodes are`} up.` : unreadableWarning(cluster, key) || (overlap ? staleReadWarning(cluster, key, config) : "");
  const isSure = overlap && !warning;
  const { short, also } = consequence(config, cluster.workload, isSure);
  return { isSure, reads: warning || short, also: availabilityWarning(cluster, key, config) || also || "All replicas of this key are up." };
}

const holds = ({ own, hint }, version) => [...own, ...(hint?.versions ?? [])].includes(version);

/** Warns if a current version is on no running node. It returns "" if not, or if some node's data is unknown. */
function unreadableWarning(cluster, key) {
  if (cluster.unseen.length) return "";
  const holdings = cluster.holdings(key);
  const gone = cluster.heads(key).findLast((version) => !cluster.ids.some((id) => cluster.isUp(id) && holds(holdings[id], version)));
  return gone ? `No running node has ${gone.name}.` : "";
}

/** Returns why a read may be stale although R + W > N, or "" if it cannot be. */
function staleReadWarning(cluster, key, { n, r }) {
  // A stopped node's hint for this key may be obsolete, because the primary has received the write in another way.
  const isDue = (hint) => hint.key !== key || cluster.holdings(key)[hint.holder]?.hint;
  const waiting = [...new Set([...Object.keys(cluster.waitingFor()), ...cluster.hints().filter((hint) => !cluster.isUp(hint.holder) && isDue(hint)).map(({ target }) => target)])];
  if (waiting.length) return "Reads may be stale until all hints are delivered.";
  const fault = cluster.ids.some((id) => !cluster.isUp(id)) ? "a node is down" : cluster.faults.length && "a link is faulty";
  if (fault && cluster.ids.length > n) return `Reads may be stale while ${fault}.`;
  const holdings = cluster.holdings(key);
  const primaries = cluster.primaries(key).filter((id) => !cluster.isUnseen(id));
  const missable = cluster.heads(key).findLast((version) => primaries.filter((id) => !holds(holdings[id], version)).length >= r);
  return missable ? `Reads may miss ${missable.name}.` : "";
}

function availabilityWarning(cluster, key, { n, r, w }) {
  const running = cluster.ids.filter((id) => cluster.isUp(id)).length;
  if (running < Math.max(r, w)) return `Too few nodes are up to ${[running < r && "read", running < w && "write"].filter(Boolean).join(" or ")}.`;
  const down = cluster.preferenceListOf(key).slice(0, n).filter((id) => !cluster.isUp(id)).length;
  if (!down) return "";
  return n === 1 ? "The key’s only replica is down." : `${down} of the key’s ${n} replicas ${down === 1 ? "is" : "are"} down.`;
}
