// @ts-check
// Builds the story (see requests.js) that replays a request from the log.
// Only its trace is still known, so each node shows only the versions that appear in the messages.
import { storyOf } from "./requests.js";

/** @param {import("./cluster.js").Cluster} cluster @param {any} trace @param {{at: number, text: string}} line its line in the log */
export function storyFromLog(cluster, trace, line) {
  const versions = (dots) => cluster.versionsOf(trace.key, dots);
  /** Maps the sender (`end` is "from") or receiver ("to") of such messages to the versions in its last one. */
  const held = (end, ...kinds) => Object.fromEntries(trace.messages.filter(({ what, lost }) => kinds.includes(what) && !lost).map((message) => {
    const all = versions(message.versions);
    return [message[end], message.hintFor.length ? { hint: { for: message.hintFor, versions: all } } : { own: all }];
  }));
  const before = held("from", "answer");
  const written = trace.messages.find(({ what }) => what === "write");
  return {
    ...storyOf(trace, cluster.config),
    version: versions(written?.versions ?? []).at(-1),
    before,
    after: { ...before, ...held("to", "write", "repair") },
    summary: { title: `An earlier ${trace.operation}, at ${new Date(line.at).toLocaleTimeString("en-GB")}`, text: line.text },
  };
}
