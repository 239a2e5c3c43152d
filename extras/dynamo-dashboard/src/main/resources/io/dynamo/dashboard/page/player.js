// @ts-check
// The controls and the clock of a replay. The user can pause it, slow it down, and seek in it.
import { h, isStill } from "./draw.js";

const SLOWER = 4; // the factor by which the Slower button slows a replay

/**
 * @typedef {object} Film an animation that the player can play
 * @property {number} millis its duration at normal speed
 * @property {(part: number) => void} draw draws the frame at a position from 0 to 1; calls may come in any order
 * @property {() => void} end restores the live view of the cluster
 */

/** @param {HTMLElement} root @param {() => void} again restarts the last replay */
export function createPlayer(root, again) {
  /** @type {Film | null} the film that is playing or paused, or null if there is none */
  let film = null;
  let progress = 1;
  let speed = 1;
  let isPaused = false;
  let isUserRequested = false;
  let frame = 0; // the id of the pending animation frame

  const button = h("button", { type: "button", id: "again", onclick: () => (!film ? restart() : isPaused ? resume() : pause()) });
  const slider = h("input", { type: "range", id: "moment", min: 0, max: 1, step: "any", "aria-label": "Moment of the replay", oninput: () => seek(slider.valueAsNumber) });
  const slower = h("button", { type: "button", id: "slower", onclick: () => { speed = speed < 1 ? 1 : 1 / SLOWER; render(); } }, "Slower");
  root.append(button, slider, slower);

  /** Plays a film in place of the current one. Resolves at its end. @param {Film} next */
  function play(next) {
    stop();
    return new Promise((resolve) => {
      film = { ...next, end() { next.end(); resolve(undefined); } };
      progress = 0;
      if (!isUserRequested && (isStill() || document.hidden)) stop();
      else resume();
    });
  }

  /** Restarts the last replay at the user's request, which overrides the preference for reduced motion. */
  function restart() {
    isUserRequested = true;
    try { again(); } finally { isUserRequested = false; }
  }

  function resume() {
    isPaused = false;
    let before = performance.now();
    const step = () => {
      const now = performance.now();
      show(progress + ((now - before) * speed) / (film?.millis ?? 1));
      before = now;
      if (film) frame = requestAnimationFrame(step);
    };
    step();
  }

  function pause() {
    cancelAnimationFrame(frame);
    isPaused = !!film;
    render();
  }

  function seek(to) {
    if (!film) restart();
    pause();
    show(to);
  }

  function show(to) {
    if (to >= 1) { stop(); return; }
    progress = to;
    film?.draw(progress);
    render();
  }

  function stop() {
    const ended = film;
    film = null;
    progress = 1;
    pause();
    ended?.end();
  }

  function render() {
    button.title = !film ? "Watch again" : isPaused ? "Continue the replay" : "Pause the replay";
    button.setAttribute("aria-label", button.title);
    button.classList.toggle("playing", !!film && !isPaused);
    slider.value = String(progress);
    slider.setAttribute("aria-valuetext", `${Math.round(progress * 100)} %`);
    slower.setAttribute("aria-pressed", String(speed < 1));
  }

  // A click on the page's controls ends a paused replay, so that actions never wait for it.
  addEventListener("click", (event) => {
    const target = /** @type {Element} */ (event.target);
    if (!isPaused || !target.closest(".top, .story, .stage, #panel") || target.closest(".packet")) return;
    if (target.closest("[aria-disabled=true]")) event.stopPropagation(); // ending the replay would enable the button for this click
    stop();
  }, { capture: true });

  render();
  return { play, pause, stop, get isPaused() { return isPaused; } };
}
