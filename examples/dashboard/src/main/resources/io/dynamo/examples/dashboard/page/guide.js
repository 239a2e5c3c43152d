// @ts-check
// Plays the stories. There is one way to reach a step: bring the cluster into a known state, and run the steps that lead there.
import * as address from "./address.js";
import { h, hurry, isStill, lesson, sentences, terms } from "./draw.js";

/**
 * @typedef {object} Step
 * @property {() => string} button what the step will do
 * @property {() => Promise<unknown>} run
 * @property {() => any[]} caption a title and its sentences; asked once, after the replay. Strings are claims about the cluster, which tests
 *   check; explanations are `lesson`s. A term that is being defined stands between *stars*.
 * @property {string} [subject] the id of the element that the caption talks about, if it is not the ring
 *
 * @typedef {object} Tour
 * @property {string} id its name in the address
 * @property {string} name
 * @property {string} title the problem; it is shown before the cluster is prepared, so it makes no claim about the cluster
 * @property {string} text
 * @property {(string | Node)[]} [links] a last sentence, with links
 * @property {string} [idea] what it teaches, for the table of contents
 * @property {string} [key] the key that it opens; if that has been written, another one in the same partition
 * @property {string} [tab] the tab that it opens
 * @property {() => string} [lacks] why this cluster cannot play it, if it cannot
 * @property {() => Promise<unknown>} [undo] takes back what healing does not, before this or another story starts
 * @property {() => Promise<unknown>} [begin] starts what runs in the background while it is shown
 * @property {Step[]} steps
 */

const $ = (/** @type {string} */ id) => /** @type {any} */ (document.getElementById(id));
const WAIT_MAX = 60; // seconds, for partitions that move and nodes that find each other

/** @param {any} ui what the page offers @param {Tour[]} tours */
export function createGuide(ui, tours) {
  const { cluster } = ui;
  /** Only the static site has it; see tools/playback.js. */
  const { playback } = /** @type {any} */ (window);
  /** @type {{tour: Tour, step: number, caption?: any[]}} where the reader is, with the caption of the last step */
  let at = { tour: tours[0], step: 0 };
  /** @type {{tour: Tour, step: number, isClicked: boolean} | null} where the reader wants to be, until that is reached */
  let goal = null;
  /** @type {Tour | undefined} the last story that has changed the cluster */
  let played;
  let doing = "";
  /** @type {string | undefined} the key of this run of the story */
  let key;
  let shown = [];
  /** Each recording has a cluster of its own. */
  const lacks = (tour) => (playback && tour.id !== playback.story ? "" : tour.lacks?.() ?? "");

  /** Everything works, nothing else writes, N, R and W are those of the paper (N = 3 in each region), there are as many nodes as at first, and the story's key is new. */
  async function prepare(tour) {
    const settled = () => ui.until(() => !cluster.members.change && cluster.members.phase === "stable" && !cluster.isAnyoneWrong(), WAIT_MAX);
    ui.via("");
    if (cluster.workload.running) await cluster.work(false, false);
    await cluster.heal();
    await settled();
    await played?.undo?.();
    played = tour;
    for (let missing = cluster.members.initial - cluster.ids.length; missing > 0 && cluster.members.next; missing--) await ui.add();
    const n = Math.min(ui.regions ? 6 : 3, cluster.ids.length);
    await cluster.configure({ n, r: Math.min(2, n), w: Math.min(2, n) });
    await settled();
    for (const id of cluster.ids.slice(cluster.members.initial)) await ui.remove(id);
    await ui.calm();
    if (lacks(tour)) return;
    // A key without a history, so that the vector clocks are the same each time.
    key = tour.key && await cluster.unused(tour.key);
    await ui.open(key ?? ui.key);
    if (tour.tab) ui.tab(tour.tab);
    await tour.begin?.();
  }

  async function play(step) {
    const showKey = () => key && key !== ui.key && ui.open(key);
    await showKey();
    if (at.tour.tab && step.subject === "panel") ui.tab(at.tour.tab);
    reveal(step.subject ?? "ring");
    await step.run();
    await ui.idle();
    await showKey();
    await ui.refresh();
    await playback?.endOfStep();
    return step.caption();
  }

  function choose(tour) {
    at = { tour, step: 0 };
    ui.hidePreview();
  }

  /** Only the last step is played in slow motion. A newer goal takes over between two steps. */
  async function approach(wanted) {
    const { tour, step } = wanted;
    if (tour !== at.tour || step <= at.step || !at.step) {
      choose(tour);
      show(step === 1 ? tour.steps[0].button() : "Preparing…");
      await prepare(tour);
      if (lacks(tour)) return;
    }
    while (goal === wanted && at.step < step) {
      // Nodes may have left since the story began.
      if (lacks(tour) && !cluster.members.change) { at = { tour, step: 0 }; return; }
      hurry(at.step < step - 1 || !!playback?.isSeeking);
      show(tour.steps[at.step].button());
      at = { tour, step: at.step + 1, caption: await play(tour.steps[at.step]) };
    }
  }

  /** Lets the step that is under way end soon: it may be waiting for a node that the reader has killed. */
  function abandon() {
    ui.isAbandoned = true;
    if (cluster.isBroken) ui.attempt(() => cluster.heal());
  }

  /** @param {Tour} tour @param {number} step @param {boolean} push whether Back returns to the place before */
  async function go(tour, step, push = true) {
    if (push && playback && (tour !== at.tour || step !== at.step + 1)) { playback.jump(tour.id, step); return; }
    if (push) address.set({ story: at.tour.id, step: at.step });
    address.set({ story: tour.id, step }, { push });
    const isUnderWay = !!goal;
    if (goal && (tour !== goal.tour || step <= goal.step)) abandon();
    goal = { tour, step, isClicked: push };
    hurry(isUnderWay || !!playback?.isSeeking);
    ui.ring.stop(); // a replay may be paused
    if (isUnderWay) return;
    try {
      for (let wanted; wanted !== goal;) {
        wanted = goal;
        ui.isAbandoned = false;
        // A link to the beginning of a story changes nothing in the cluster.
        if (wanted.step || wanted.isClicked || wanted.tour === at.tour) await ui.attempt(() => approach(wanted));
        else choose(wanted.tour);
      }
    } finally {
      goal = null;
      hurry(false);
      address.set({ story: at.tour.id, step: at.step });
      show("");
    }
  }

  async function follow() {
    const tour = tours.find(({ id }) => id === address.get("story"));
    const step = !tour || lacks(tour) ? 0 : Math.min(Math.max(0, parseInt(address.get("step")) || 0), tour.steps.length);
    const now = goal ?? at;
    // However the reader gets to the first screen, it is alive.
    if (!playback && !cluster.workload.running) tour?.begin?.();
    if (!tour || (tour === now.tour && (!address.get("step") || step === now.step))) return;
    const tab = address.get("tab");
    await go(tour, step, false);
    if (document.getElementById(`tab-${tab}`)) ui.tab(tab);
  }

  /** The next story that this cluster can play. */
  const following = () => tours.slice(tours.indexOf(at.tour) + 1).find((tour) => !lacks(tour));
  /** A story that cannot be played says why, and has no next step. */
  const coming = () => (!at.step && lacks(at.tour) ? undefined : at.tour.steps[at.step]);

  function show(what) {
    doing = what;
    render();
  }

  function render() {
    const { tour, step } = at;
    $("tour").value = (goal ?? at).tour.id;
    $("caption").setAttribute("aria-busy", String(!!goal));
    renderCaption();
    for (const button of contents.querySelectorAll("button")) button.ariaCurrent = String(button.value === tour.id);
    $("dots").replaceChildren(...tour.steps.map((_, i) =>
      h("li", { class: i < step ? "done" : "", "aria-current": i === step ? "step" : undefined }, h("span", { class: "visually-hidden" }, `Step ${i + 1}`))));
    $("next").textContent = doing || coming()?.button() || (tour === tours[0] ? "Start the tour" : following() ? `Next: ${following()?.name.replace(/^\d+\. /, "")}` : "Start again");
    // Truly disabled, a button would lose the focus.
    for (const [id, isOff] of [["next", goal], ["back", goal || !step]]) $(id).setAttribute("aria-disabled", String(!!isOff));
  }

  /** Screen readers announce the caption, so it is replaced only when it changes. */
  function renderCaption() {
    const { tour, step, caption } = at;
    const lack = step ? "" : lacks(tour);
    const state = [tour, caption, lack, tour.title];
    if (state.every((part, i) => part === shown[i])) return;
    shown = state;
    const [title, ...text] = caption ?? [lesson(tour.title), lack || lesson(tour.text), tour.links && h("span", { class: "lesson" }, tour.links)];
    $("caption").replaceChildren(h("h2", {}, title), h("p", {}, sentences(text.map((part) => (part && typeof part === "string" ? terms(part) : part)))));
  }

  const contents = h("ol", { class: "contents lesson" }, tours.filter(({ idea }) => idea).map((tour) =>
    h("li", {}, h("button", { type: "button", class: "chapter", value: tour.id, onclick: () => go(tour, 0) }, h("b", {}, tour.name), " ", h("span", {}, tour.idea)))));
  const press = (id, run) => { $(id).onclick = () => { if ($(id).getAttribute("aria-disabled") !== "true") run(); }; };
  press("next", () => (coming() ? go(at.tour, at.step + 1) : go(following() ?? tours[0], 0)));
  press("back", () => go(at.tour, at.step - 1));
  press("reset", () => go(at.tour, 0));
  $("tour").append(...tours.map(({ id, name }) => h("option", { value: id }, name)));
  $("tour").onchange = () => go(tours[$("tour").selectedIndex], 0);
  // Once the reader has acted, a reload must not undo that by playing the story again.
  for (const on of ["click", "change"]) {
    document.addEventListener(on, ({ target, isTrusted }) => {
      if (isTrusted && /** @type {Element} */ (target).closest(".stage, .tunables, #panel button")) address.set({ step: "" });
    }, { capture: true });
  }

  /** @param {string} tab the one that the address named when the page was opened, if any */
  function start(tab) {
    const usual = tours.find(({ id }) => id === address.get("story"))?.tab;
    if (!tab && usual) ui.tab(usual);
    address.onChange(follow);
    follow();
  }

  return { contents, render, start };
}

/** Where the columns stand below each other, the subject of a step may be out of sight. */
function reveal(id) {
  if (matchMedia("(max-width: 999px)").matches) $(id).scrollIntoView({ block: "start", behavior: isStill() ? "instant" : "smooth" });
}
