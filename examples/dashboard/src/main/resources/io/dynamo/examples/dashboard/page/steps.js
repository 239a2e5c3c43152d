// @ts-check
// What the steps of the stories have in common: requests whose answers are kept for the caption, and questions about the open key.
import { and } from "./requests.js";

export const item = (name) => JSON.stringify({ item: name });
export const list = (...items) => JSON.stringify(items);
export const names = (versions) => and(versions.map(({ name }) => name));
/** The subject with its verb: "A keeps", "A and B keep". */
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

  /** The owners that run, and hold all the newest versions. */
  const holders = () => cluster.primaries(ui.key).filter((id) => cluster.isUp(id) && held(id).length && isCurrent(id));

  return {
    heads,
    held,
    isCurrent,
    /** The node at this place of the key's preference list. */
    at: (i) => cluster.listOf(ui.key)[i],
    holders,
    where: () => and(holders()) || "no running owner",
    /** Which fallback keeps a write for which owner, by its trace. A hint also names owners that were only slow; they do not count. */
    kept: (write) => write?.messages?.filter(({ hint, lost }) => hint && !lost)
      .map(({ to, hint }) => ({ holder: to, target: and(hint.split(", ").filter((id) => !cluster.reaches(to, id))) })).find(({ target }) => target),
    /** Writes a value that replaces the named versions, or else all. */
    put(value, { after = cluster.latest(key).map(({ name }) => name), via = "" } = {}) {
      return send("put", via, () => { ui.type(value, after); return ui.put(value); });
    },
    get: (via) => send("get", via, ui.get),
    choose,
    async merge() { await choose("merge"); await send("merge", "", () => ui.merge()); },

    /**
     * A step whose caption is told only if none of its requests was refused.
     * @param {() => string} button
     * @param {() => Promise<unknown>} run
     * @param {(...answers: any[]) => string[]} tell title and text, from the answers to the step's requests
     * @param {string} [subject]
     * @returns {import("./guide.js").Step}
     */
    step(button, run, tell, subject) {
      const caption = () => {
        const refusal = answers.find(({ ok }) => !ok);
        return refusal ? ["A request was refused", refusal.problem] : tell(...answers);
      };
      return { button, subject, run() { answers = []; key = ui.key; return run(); }, title: () => caption()[0], text: () => caption()[1] };
    },
  };
}
