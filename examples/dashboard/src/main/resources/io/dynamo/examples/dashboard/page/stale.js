// @ts-check
// The story of a stale read (§4.5): small quorums miss each other, read repair mends a copy, and R + W > N makes the quorums overlap.
import { and } from "./requests.js";
import { createSteps, names } from "./steps.js";

const DELAY = 10; // seconds; long enough to watch a write and then read
const FALLBACK_DELAY = 100; // milliseconds, so that an owner acknowledges a write before a fallback does
const some = (ids) => (ids.length > 4 ? `${ids.length} nodes` : and(ids));
const price = (euros) => JSON.stringify({ euros });

/** @param {any} ui what the page offers @returns {import("./guide.js").Tour} */
export function staleRead(ui) {
  const { cluster } = ui;
  const { at, get, held, put, step, where } = createSteps(ui);
  /** Three owners: the writer's, the reader's, and one that both reach at once. */
  let writer = "";
  let reader = "";
  let between = "";
  /** Whether the reader's node lacked the write when the read began. */
  let wasBehind = false;

  const has = (versions, { version }) => versions.some(({ dot }) => dot === version?.dot);
  const found = (read) => names(read.found) || "nothing";
  /** The nodes whose answers a request waited for. */
  const quorum = ({ acks, kind, config }) => [...new Set([...acks].sort((a, b) => a.micros - b.micros).map(({ id }) => id))].slice(0, kind === "get" ? config.r : config.w).sort();

  /** Behind its slow links, the reader's node learns of the change by gossip. */
  async function configure({ r, w }) {
    if (r === cluster.config.r && w === cluster.config.w) return;
    const before = Math.max(0, ...cluster.members.told.map((one) => one.at));
    await ui.configure({ r, w });
    await ui.until(() => cluster.members.told.some((one) => one.node === reader && one.at > before), 2 * DELAY);
  }

  async function race(config, euros) {
    await configure(config);
    const write = await put(price(euros), { via: writer });
    await ui.idle();
    wasBehind = !has(held(reader), write);
    await get(reader);
  }

  const waited = (write, read) => `The write waited for ${and(quorum(write))}, the read for ${and(quorum(read))}.`;
  const missed = (write, read) => [`The read found ${found(read)}, and missed ${write.version?.name ?? "the write"}`, `${waited(write, read)} It is a *stale read*.`];

  return {
    id: "stale",
    name: "A stale read",
    key: "price",
    tab: "quorum",
    title: "The fewer nodes a request waits for, the faster it is. What does that cost?",
    text: "One person changes a price, and another one reads it behind a slow link.",
    lacks: () => (cluster.ids.length < 3 ? "Needs at least 3 nodes." : ""),
    steps: [
      step(() => "Put with R = W = 1", async () => {
        [writer, between, reader] = [at(0), at(1), at(2)];
        await cluster.hold(ui.key);
        await ui.configure({ r: 1, w: 1 });
        await put(price(10), { via: writer });
      }, (write) => [`The write waited for ${and(quorum(write))} only`, `By now it is on ${where()}. While the network is fast, nobody notices the difference.`]),

      step(() => `Slow the links to ${reader}`, async () => {
        await ui.slow(reader, cluster.ids.filter((id) => id !== reader && id !== between), DELAY * 1000);
        const fallbacks = cluster.listOf(ui.key).slice(3);
        if (fallbacks.length) await ui.slow(writer, fallbacks, FALLBACK_DELAY);
      }, () => {
        const slow = cluster.faults.filter(({ to, delayMillis }) => to === reader && delayMillis === DELAY * 1000);
        const far = cluster.faults.filter(({ to, from }) => to === writer && from !== reader).map(({ from }) => from);
        return slow.length
          ? [`Messages from ${some(slow.map(({ from }) => from))} to ${reader} take ${DELAY} s`,
            `The writer uses ${writer}, the reader ${reader}.${far.length ? ` From ${writer}, the way to ${some(far)} is a little slow too.` : ""}`]
          : [`No link to ${reader} is slow`, "Reset starts the story again."];
      }),

      step(() => `Put, then get at ${reader}`, () => race({ r: 1, w: 1 }, 12), (write, read) =>
        (has(read.found, write) ? [`The read found ${found(read)}`, "This time the write arrived first. With R = W = 1 that is luck."] : missed(write, read))),

      step(() => "The same with R = 2", () => race({ r: 2, w: 1 }, 14), (write, read) => {
        if (!has(read.found, write)) return missed(write, read);
        const repair = wasBehind && has(held(reader), write) ? `${reader} was behind, and got it by *read repair*. ` : "";
        return [`The read asked ${and(quorum(read))}, and found ${found(read)}`, `${repair}It was luck: the write waited for ${and(quorum(write))} only.`];
      }),

      step(() => "The same with W = 2", () => race({ r: 2, w: 2 }, 16), (write, read) => {
        if (!has(read.found, write)) return missed(write, read);
        const both = quorum(write).filter((id) => quorum(read).includes(id));
        const { n, r, w } = cluster.config;
        return both.length && r + w > n
          ? [`The read found ${found(read)}: ${and(both)} took part in both`, `${waited(write, read)} With *R + W > N*, quorums of owners overlap.`]
          : [`The read found ${found(read)}`, waited(write, read)];
      }),
    ],
  };
}
