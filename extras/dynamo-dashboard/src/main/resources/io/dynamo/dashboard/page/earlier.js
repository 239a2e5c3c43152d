// @ts-check
// A request from the log, to be replayed. Only its trace is left, so the nodes show what the messages prove, and nothing else.
import { picture } from "./requests.js";

/** @param {import("./cluster.js").Cluster} cluster @param {any} trace @param {{at: number, text: string}} line its line in the log */
export function earlier(cluster, trace, line) {
  const versions = (dots) => cluster.versionsOf(trace.key, dots);
  /** What each node holds by the last of these messages, at their sender or their receiver. */
  const held = (end, ...kinds) => Object.fromEntries(trace.messages.filter(({ what, lost }) => kinds.includes(what) && !lost).map((message) => {
    const all = versions(message.versions);
    return [message[end], message.hintFor.length ? { hint: { for: message.hintFor, versions: all } } : { own: all }];
  }));
  const before = held("from", "answer");
  const written = trace.messages.find(({ what }) => what === "write");
  return {
    ...picture(trace, cluster.config),
    version: versions(written?.versions ?? []).at(-1),
    before,
    after: { ...before, ...held("to", "write", "repair") },
    summary: { title: `An earlier ${trace.operation}, at ${new Date(line.at).toLocaleTimeString("en-GB")}`, text: line.text },
  };
}
