// @ts-check
// Helpers for the steps of the tours: they send requests, keep the responses for the caption, and query the open key.
import { lesson } from "./draw.js";
import { and } from "./requests.js";

export const SEE_LOG = "The log shows the reason.";
export const list = (...items) => JSON.stringify(items);
export const names = (versions) => and(versions.map(({ name }) => name));
/** Returns the nodes with the matching verb form: "A stores", "A and B store". */
export const who = (ids, one, many) => `${and(ids) || "No node"} ${ids.length > 1 ? many : one}`;

/** @param {any} ui see `ui` in main.js */
export function createSteps(ui) {
  const { cluster } = ui;
  /** The responses to the requests of the current step. */
  let answers = [];
  /** The key of the current step. The user may open another key meanwhile, which the tour must not write. */
  let key = "";

  /** Highlights the `button`, and sends a request through node `via` ("" for any). Keeps the response. */
  async function send(button, via, request) {
    await ui.awaitReplays();
    ui.via(via);
    await ui.highlightButton(button);
    while (ui.key !== key) await ui.open(key);
    const answer = await request();
    ui.via("");
    answers.push(answer);
    return answer;
  }

  /** Selects a strategy in the merge form, which shows its result without writing it. */
  async function choose(strategy) {
    await ui.highlightButton(`strategy-${strategy}`);
    document.getElementById(`strategy-${strategy}`)?.click();
    document.getElementById("merged")?.scrollIntoView({ block: "nearest" });
  }

  const heads = () => cluster.heads(ui.key);
  const held = (id) => cluster.holdings(ui.key)[id]?.own ?? [];
  const isCurrent = (id) => heads().every((head) => held(id).some(({ dot }) => dot === head.dot));

  /** Returns the running primaries that hold all current versions. */
  const holders = () => cluster.primaries(ui.key).filter((id) => cluster.isUp(id) && held(id).length && isCurrent(id));

  return {
    heads,
    held,
    isCurrent,
    /** Returns the node at this index of the key's preference list. */
    at: (i) => cluster.preferenceListOf(ui.key)[i],
    holders,
    where: () => and(holders()) || "no running replica",
    /** Returns the nodes that store a write as a hint, and the unreachable replicas that those hints are for. */
    hints(write) {
      const pairs = (write?.messages ?? []).filter(({ hint, lost }) => hint && !lost)
        .flatMap(({ to, hint }) => hint.split(", ").filter((id) => !cluster.reaches(to, id)).map((id) => [to, id]));
      const inOrder = (side) => cluster.preferenceListOf(ui.key).filter((id) => pairs.some((pair) => pair[side] === id));
      return { holders: inOrder(0), targets: inOrder(1) };
    },
    /** Writes a value that replaces the versions named in `after`, by default all current versions. */
    put(value, { after = cluster.latest(key).map(({ name }) => name), via = "" } = {}) {
      return send("put", via, () => { ui.type(value, after); return ui.put(value); });
    },
    get: (via) => send("get", via, ui.get),
    choose,
    async merge() { await choose("merge"); await send("merge", "", () => ui.merge()); },

    /**
     * Creates a step. Its caption reports an error instead if one of its requests failed or has no trace.
     * @param {() => string} button returns the label of the button that runs the step
     * @param {() => Promise<unknown>} run
     * @param {(...answers: any[]) => any[]} buildCaption builds the caption from the responses to the step's requests
     * @param {string} [subject] the id of the element that the caption describes; by default the ring
     * @returns {import("./guide.js").Step}
     */
    step(button, run, buildCaption, subject) {
      const caption = () => {
        const refusal = answers.find(({ ok }) => !ok);
        if (refusal) return [refusal.failure === "Outcome unknown" ? "The outcome of a write is unknown" : "A request was rejected", refusal.problem];
        return answers.every(({ acks }) => acks.length) ? buildCaption(...answers) : ["The trace of a request is missing", lesson("The nodes reported it too late. Go back one step to try again.")];
      };
      return { button, subject, run() { answers = []; key = ui.key; return run(); }, caption };
    },
  };
}
