// @ts-check
// Plays the tours of tours.js, one step at a time. Moving forward runs the next steps. To go back or to another tour,
// the guide resets the cluster to a known state, and runs all steps up to the requested one.
import * as address from "./address.js";
import { h, hurry, isStill, lesson, sentences, terms } from "./draw.js";

/**
 * @typedef {object} Step
 * @property {() => string} button returns the label of the button that runs the step
 * @property {() => Promise<unknown>} run
 * @property {() => any[]} caption returns a title and sentences after the replay. Tests check plain strings against
 *   the cluster, so general explanations are wrapped in `lesson`. A newly defined term stands between *stars*.
 * @property {string} [subject] the id of the element that the caption talks about, if it is not the ring
 *
 * @typedef {object} Tour
 * @property {string} id its name in the URL
 * @property {string} name
 * @property {string} title the opening question; it is shown before the reset, so it must hold in any cluster state
 * @property {string} text
 * @property {(string | Node)[]} [links] a last sentence, with links
 * @property {string} [idea] what it teaches, for the table of contents
 * @property {string} [key] the key that it opens; if that has been written, another one in the same partition
 * @property {string} [tab] the tab that it opens
 * @property {() => string} [obstacle] why this cluster cannot play it, or "" if it can
 * @property {() => Promise<unknown>} [undo] runs before the next tour, and reverts what healing the cluster does not
 * @property {() => Promise<unknown>} [begin] starts the tour's background activity
 * @property {Step[]} steps
 */

const $ = (/** @type {string} */ id) => /** @type {any} */ (document.getElementById(id));
const WAIT_MAX = 60; // seconds to wait for partitions to move and for nodes to reconnect

/** @param {any} ui see `ui` in main.js @param {Tour[]} tours */
export function createGuide(ui, tours) {
  const { cluster } = ui;
  /** Defined only on the static site, which plays recordings; see tools/playback.js. */
  const { playback } = /** @type {any} */ (window);
  /** @type {{tour: Tour, step: number, caption?: any[]}} the current position, with the last step's caption */
  let position = { tour: tours[0], step: 0 };
  /** @type {{tour: Tour, step: number, isClicked: boolean} | null} the requested position, or null if idle */
  let goal = null;
  /** @type {Tour | undefined} the last tour that has changed the cluster */
  let played;
  let busyLabel = "";
  /** @type {string | undefined} the key of this run of the tour */
  let key;
  let shown = []; // the inputs of the caption that was drawn last
  /** Returns why a tour cannot be played, or "". On the static site, other tours have their own recordings. */
  const obstacle = (tour) => (playback && tour.id !== playback.story ? "" : tour.obstacle?.() ?? "");

  /** Resets the cluster: no faults or background writes, the initial size, the default quorums, and an unused key. */
  async function prepare(tour) {
    const settled = () => ui.until(() => !cluster.members.change && cluster.members.phase === "stable" && !cluster.hasWrongBelief(), WAIT_MAX);
    ui.via("");
    if (cluster.workload.running) await cluster.setWorkload(false, false);
    await cluster.heal();
    await settled();
    await played?.undo?.();
    played = tour;
    for (let missing = cluster.members.initial - cluster.ids.length; missing > 0 && cluster.members.next; missing--) await ui.add();
    const n = Math.min(ui.regions ? 6 : 3, cluster.ids.length);
    await cluster.configure({ n, r: Math.min(2, n), w: Math.min(2, n) });
    await settled();
    for (const id of cluster.ids.slice(cluster.members.initial)) await ui.remove(id);
    await ui.endReplays();
    if (obstacle(tour)) return;
    // A key without a history, so that the vector clocks are the same each time.
    key = tour.key && await cluster.unusedKey(tour.key);
    await ui.open(key ?? ui.key);
    if (tour.tab) ui.tab(tour.tab);
    await tour.begin?.();
  }

  async function play(step) {
    const showKey = () => key && key !== ui.key && ui.open(key);
    await showKey();
    if (position.tour.tab && step.subject === "panel") ui.tab(position.tour.tab);
    reveal(step.subject ?? "ring");
    await step.run();
    await ui.awaitReplays();
    await showKey();
    await ui.refresh();
    await playback?.endOfStep();
    return step.caption();
  }

  function choose(tour) {
    position = { tour, step: 0 };
    ui.hidePreview();
    if (tour === tours[0]) scrollTo(0, 0); // on a phone, the welcome text is at the top of the page
  }

  /** Runs the steps up to `wanted`, and animates only the last. It stops between two steps if the goal changes. */
  async function advanceTo(wanted) {
    const { tour, step } = wanted;
    // Steps cannot be undone, so anything but moving forward within a started tour begins with a reset.
    if (tour !== position.tour || step <= position.step || !position.step) {
      choose(tour);
      showBusyLabel(step === 1 ? tour.steps[0].button() : "Preparing…");
      await prepare(tour);
      if (obstacle(tour)) return;
    }
    while (goal === wanted && position.step < step) {
      // Nodes may have left since the story began.
      if (obstacle(tour) && !cluster.members.change) { position = { tour, step: 0 }; return; }
      hurry(position.step < step - 1 || !!playback?.isSeeking);
      showBusyLabel(tour.steps[position.step].button());
      position = { tour, step: position.step + 1, caption: await play(tour.steps[position.step]) };
    }
  }

  /** Makes the running step end soon. It may be waiting for a node that the user has killed. */
  function abandon() {
    ui.isAbandoned = true;
    if (cluster.isBroken) ui.attempt(() => cluster.heal());
  }

  /**
   * Moves to a step of a tour. If a move is already running, this only replaces its goal, which its loop then pursues.
   * @param {Tour} tour @param {number} step @param {boolean} push true for a click, which enters the browser history
   */
  async function go(tour, step, push = true) {
    if (push && playback && (tour !== position.tour || step !== position.step + 1)) { playback.jump(tour.id, step); return; }
    if (push) address.set({ story: position.tour.id, step: position.step });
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
        // Opening a link to the start of a tour changes nothing in the cluster.
        if (wanted.step || wanted.isClicked || wanted.tour === position.tour) await ui.attempt(() => advanceTo(wanted));
        else choose(wanted.tour);
      }
    } finally {
      goal = null;
      hurry(false);
      address.set({ story: position.tour.id, step: position.step });
      showBusyLabel("");
    }
  }

  async function followAddress() {
    const tour = tours.find(({ id }) => id === address.get("story"));
    const step = !tour || obstacle(tour) ? 0 : Math.min(Math.max(0, parseInt(address.get("step")) || 0), tour.steps.length);
    const now = goal ?? position;
    // Start the welcome screen's background writes, however the user has reached it.
    if (!playback && !cluster.workload.running) tour?.begin?.();
    if (!tour || (tour === now.tour && (!address.get("step") || step === now.step))) return;
    const tab = address.get("tab");
    await go(tour, step, false);
    if (document.getElementById(`tab-${tab}`)) ui.tab(tab);
  }

  /** Returns the next tour that this cluster can play. */
  const nextTour = () => tours.slice(tours.indexOf(position.tour) + 1).find((tour) => !obstacle(tour));
  /** Returns the next step, or undefined if the tour has ended or cannot be played. */
  const nextStep = () => (!position.step && obstacle(position.tour) ? undefined : position.tour.steps[position.step]);

  function showBusyLabel(label) {
    busyLabel = label;
    render();
  }

  function render() {
    const { tour, step } = position;
    $("tour").value = (goal ?? position).tour.id;
    $("caption").setAttribute("aria-busy", String(!!goal));
    renderCaption();
    for (const button of contents.querySelectorAll("button")) button.ariaCurrent = String(button.value === tour.id);
    $("dots").replaceChildren(...tour.steps.map((_, i) =>
      h("li", { class: i < step ? "done" : "", "aria-current": i === step ? "step" : undefined }, h("span", { class: "visually-hidden" }, `Step ${i + 1}`))));
    $("next").textContent = busyLabel || nextStep()?.button() || (tour === tours[0] ? "Start the tour" : nextTour() ? `Next: ${nextTour()?.name.replace(/^\d+\. /, "")}` : "Start again");
    // Use aria-disabled, because a button with the disabled attribute would lose the focus.
    for (const [id, isOff] of [["next", goal], ["back", goal || !step]]) $(id).setAttribute("aria-disabled", String(!!isOff));
  }

  /** Screen readers announce the caption, so it is replaced only when it changes. */
  function renderCaption() {
    const { tour, step, caption } = position;
    const obstacleText = step ? "" : obstacle(tour);
    const state = [tour, caption, obstacleText, tour.title];
    if (state.every((part, i) => part === shown[i])) return;
    shown = state;
    const [title, ...text] = caption ?? [lesson(tour.title), obstacleText || lesson(tour.text), tour.links && h("span", { class: "lesson" }, tour.links)];
    $("caption").replaceChildren(h("h2", {}, title), h("p", {}, sentences(text.map((part) => (part && typeof part === "string" ? terms(part) : part)))));
  }

  const contents = h("ol", { class: "contents lesson" }, tours.filter(({ idea }) => idea).map((tour) =>
    h("li", {}, h("button", { type: "button", class: "chapter", value: tour.id, onclick: () => go(tour, 0) }, h("b", {}, tour.name), " ", h("span", {}, tour.idea)))));
  const press = (id, run) => { $(id).onclick = () => { if ($(id).getAttribute("aria-disabled") !== "true") run(); }; };
  press("next", () => (nextStep() ? go(position.tour, position.step + 1) : go(nextTour() ?? tours[0], 0)));
  press("back", () => go(position.tour, position.step - 1));
  press("reset", () => go(position.tour, 0));
  $("tour").append(...tours.map(({ id, name }) => h("option", { value: id }, name)));
  $("tour").onchange = () => go(tours[$("tour").selectedIndex], 0);
  // Remove the step from the URL after a user action, so that a reload does not replay the tour and undo that action.
  for (const on of ["click", "change"]) {
    document.addEventListener(on, ({ target, isTrusted }) => {
      if (isTrusted && /** @type {Element} */ (target).closest(".stage, .tunables, #panel button")) address.set({ step: "" });
    }, { capture: true });
  }

  /** @param {string} tab the tab that the URL named when the page was opened, or "" */
  function start(tab) {
    const usual = tours.find(({ id }) => id === address.get("story"))?.tab;
    if (!tab && usual) ui.tab(usual);
    address.onChange(followAddress);
    followAddress();
  }

  return { contents, render, start };
}

/** Scrolls a step's subject into view on narrow screens, where the columns are stacked. */
function reveal(id) {
  if (matchMedia("(max-width: 999px)").matches) $(id).scrollIntoView({ block: "start", behavior: isStill() ? "instant" : "smooth" });
}
