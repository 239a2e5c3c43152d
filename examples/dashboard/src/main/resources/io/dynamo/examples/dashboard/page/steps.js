// @ts-check
// What the steps of the stories have in common: requests whose answers are kept for the caption, and questions about the open key.
import { lesson } from "./draw.js";
import { and } from "./requests.js";

export const SEE_LOG = "The log shows the reason.";
export const list = (...items) => JSON.stringify(items);
export const names = (versions) => and(versions.map(({ name }) => name));
/** The subject with its verb: "A stores", "A and B store". */
export const who = (ids, one, many) => `${and(ids) || "No node"} ${ids.length > 1 ? many : one}`;

/** @param {any} ui what the page offers */
export function createSteps(ui) {
  const { cluster } = ui;
  /** The answers to the requests of the current step. */
  let answers = [];
  /** The key of the current step. The reader may open another one meanwhile, which the story must not write. */
  let key = "";

  async function send(button, via, request) {
    await ui.idle();
    ui.via(via);
    await ui.point(button);
    while (ui.key !== key) await ui.open(key);
    const answer = await request();
    ui.via("");
    answers.push(answer);
    return answer;
  }

  /** Presses the button of a way to reconcile siblings. It shows its result, and writes nothing. */
  async function choose(strategy) {
    await ui.point(`strategy-${strategy}`);
    document.getElementById(`strategy-${strategy}`)?.click();
    document.getElementById("merged")?.scrollIntoView({ block: "nearest" });
  }

  const heads = () => cluster.heads(ui.key);
  const held = (id) => cluster.holdings(ui.key)[id]?.own ?? [];
  const isCurrent = (id) => heads().every((head) => held(id).some(({ dot }) => dot === head.dot));

  /** The primary replicas that run, and hold all the newest versions. */
  const holders = () => cluster.primaries(ui.key).filter((id) => cluster.isUp(id) && held(id).length && isCurrent(id));

  return {
    heads,
    held,
    isCurrent,
    /** The node at this place of the key's preference list. */
    at: (i) => cluster.listOf(ui.key)[i],
    holders,
    where: () => and(holders()) || "no running replica",
    /** Which fallback nodes got a write for which replicas, by its trace. A hint also names replicas that were only slow; they do not count. */
    hints(write) {
      const pairs = (write?.messages ?? []).filter(({ hint, lost }) => hint && !lost)
        .flatMap(({ to, hint }) => hint.split(", ").filter((id) => !cluster.reaches(to, id)).map((id) => [to, id]));
      const inOrder = (side) => cluster.listOf(ui.key).filter((id) => pairs.some((pair) => pair[side] === id));
      return { holders: inOrder(0), targets: inOrder(1) };
    },
    /** Writes a value that replaces the named versions, or else all. */
    put(value, { after = cluster.latest(key).map(({ name }) => name), via = "" } = {}) {
      return send("put", via, () => { ui.type(value, after); return ui.put(value); });
    },
    get: (via) => send("get", via, ui.get),
    choose,
    async merge() { await choose("merge"); await send("merge", "", () => ui.merge()); },

    /**
     * A step whose caption is shown only if all its requests succeeded and have a trace.
     * @param {() => string} button
     * @param {() => Promise<unknown>} run
     * @param {(...answers: any[]) => any[]} tell the caption, from the answers to the step's requests
     * @param {string} [subject]
     * @returns {import("./guide.js").Step}
     */
    step(button, run, tell, subject) {
      const caption = () => {
        const refusal = answers.find(({ ok }) => !ok);
        if (refusal) return ["A request was rejected", refusal.problem];
        return answers.every(({ acks }) => acks.length) ? tell(...answers) : ["The trace of a request is missing", lesson("The nodes reported it too late. Go back one step to try again.")];
      };
      return { button, subject, run() { answers = []; key = ui.key; return run(); }, caption };
    },
  };
}
