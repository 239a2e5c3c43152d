// @ts-check
// The tour about stale reads (§4.5): small quorums need not overlap, read repair helps, and R + W > N prevents them.
import { lesson } from "./draw.js";
import { and } from "./requests.js";
import { createSteps, names } from "./steps.js";

const DELAY = 10; // seconds; long enough to watch a write and then read
const FALLBACK_DELAY = 100; // milliseconds, so that a primary replica acknowledges a write before a fallback does
const some = (ids) => (ids.length > 4 ? `${ids.length} nodes` : and(ids));
const cart = (books) => JSON.stringify({ books });

/** @param {any} ui see `ui` in main.js @returns {import("./guide.js").Tour} */
export function staleRead(ui) {
  const { cluster } = ui;
  const { at, get, held, put, step, where } = createSteps(ui);
  /** The key's replicas: `writer` coordinates writes, `reader` coordinates reads, and `between` has no slow link. */
  let writer = "";
  let reader = "";
  let between = "";
  /** Whether the reader's node lacked the write when the read began. */
  let wasBehind = false;

  const has = (versions, { version }) => versions.some(({ dot }) => dot === version?.dot);
  const found = (read) => names(read.found) || "nothing";
  /** Returns the nodes whose responses formed a request's quorum. */
  const quorum = ({ acks, kind, config }) => [...new Set([...acks].sort((a, b) => a.micros - b.micros).map(({ id }) => id))].slice(0, kind === "get" ? config.r : config.w).sort();

  /** Changes R and W, and waits until the reader's node, whose links are slow, has learned of the change. */
  async function configure({ r, w }) {
    if (r === cluster.config.r && w === cluster.config.w) return;
    const before = Math.max(0, ...cluster.members.told.map((one) => one.at));
    await ui.configure({ r, w });
    await ui.until(() => cluster.members.told.some((one) => one.node === reader && one.at > before), 2 * DELAY);
  }

  async function writeThenRead(config, books) {
    await configure(config);
    const write = await put(cart(books), { via: writer });
    await ui.awaitReplays();
    wasBehind = !has(held(reader), write);
    await get(reader);
  }

  const describeQuorums = (write, read) => `The write waited for ${and(quorum(write))}, and the read waited for ${and(quorum(read))}.`;
  const staleReadCaption = (write, read) => [`The read found ${found(read)}, and missed ${write.version?.name ?? "the write"}`, describeQuorums(write, read), "This is a *stale read*.",
    lesson("When the two quorums have no replica in common, a read can return an older version of the key although the write has succeeded.")];

  return {
    id: "stale",
    name: "Quorums and stale reads",
    idea: "With R + W > N, reads see the last write.",
    key: "cart_3",
    tab: "quorum",
    title: "How many replicas should a request wait for?",
    text: "Each key has N = 3 replicas. A write waits for W of them, and a read waits for R; these numbers are the *quorums*. Small quorums are faster, and this story shows what they cost.",
    obstacle: () => (cluster.ids.length < 3 ? "This story needs at least 3 nodes." : ""),
    steps: [
      step(() => "Write with W = 1", async () => {
        [writer, between, reader] = [at(0), at(1), at(2)];
        await cluster.pauseAntiEntropy(ui.key);
        await ui.configure({ r: 1, w: 1 });
        await put(cart(1), { via: writer });
      }, (write) => [`With W = ${write.config.w}, the write waited for ${and(quorum(write))} only`, `It has since reached ${where()}.`,
        lesson("The node that handles a request is its *coordinator*. It sends a write to all N replicas, but reports success as soon as W of them have confirmed, or *acknowledged*, it.")]),

      step(() => `Slow the links to ${reader}`, async () => {
        await ui.slow(reader, cluster.ids.filter((id) => id !== reader && id !== between), DELAY * 1000);
        const fallbacks = cluster.preferenceListOf(ui.key).slice(3);
        if (fallbacks.length) await ui.slow(writer, fallbacks, FALLBACK_DELAY);
      }, () => {
        const slow = cluster.faults.filter(({ to, delayMillis }) => to === reader && delayMillis === DELAY * 1000);
        const far = cluster.faults.filter(({ to, from }) => to === writer && from !== reader).map(({ from }) => from);
        return slow.length
          ? [`Messages from ${some(slow.map(({ from }) => from))} to ${reader} take ${DELAY} s`,
            `A shopper will change the cart through ${writer}, and read it through ${reader}.`, far.length > 0 && `Messages from ${some(far)} to ${writer} are slightly delayed too.`,
            lesson("The read will start before the write has reached every replica.")]
          : [`No link to ${reader} is slow`, lesson("Reset starts the story again.")];
      }),

      step(() => "Write, then read with R = 1", () => writeThenRead({ r: 1, w: 1 }, 2), (write, read) =>
        (has(read.found, write) ? [`The read found ${found(read)}`, "This time the write arrived first.", lesson("With R = W = 1, that is luck.")] : staleReadCaption(write, read))),

      step(() => "Repeat with R = 2", () => writeThenRead({ r: 2, w: 1 }, 3), (write, read) => {
        if (!has(read.found, write)) return staleReadCaption(write, read);
        return [`The read waited for ${and(quorum(read))}, and found ${found(read)}`,
          wasBehind && has(held(reader), write) && `${reader} was stale, so the coordinator updated it, which is called *read repair*.`,
          `The read was lucky, because the write had waited for ${and(quorum(write))} only.`, lesson("R + W is still not greater than N, so the quorums need not overlap.")];
      }),

      step(() => "Repeat with R = W = 2", () => writeThenRead({ r: 2, w: 2 }, 4), (write, read) => {
        if (!has(read.found, write)) return staleReadCaption(write, read);
        const both = quorum(write).filter((id) => quorum(read).includes(id));
        const { n, r, w } = cluster.config;
        return both.length && r + w > n
          ? [`The read found ${found(read)}: ${and(both)} took part in both quorums`, describeQuorums(write, read), "With *R + W > N*, the two quorums always share a replica.",
            lesson("So a read sees the last acknowledged write, unless other nodes stand in for failed replicas, as in the next story.")]
          : [`The read found ${found(read)}`, describeQuorums(write, read)];
      }),
    ],
  };
}
