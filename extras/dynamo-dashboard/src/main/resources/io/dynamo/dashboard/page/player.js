// @ts-check
// The one clock of a replay. A person can pause it, slow it down, and move it back and forth.
import { h, isStill } from "./draw.js";

const SLOWER = 4; // times

/**
 * @typedef {object} Film
 * @property {number} millis how long it plays at the usual speed
 * @property {(part: number) => void} draw shows one moment, from 0 to 1; moments come in any order
 * @property {() => void} end shows the present again
 */

/** @param {HTMLElement} root @param {() => void} again starts the last replay anew */
export function createPlayer(root, again) {
  /** @type {Film | null} */
  let film = null;
  let part = 1;
  let speed = 1;
  let isPaused = false;
  let isAskedFor = false;
  let frame = 0;

  const button = h("button", { type: "button", id: "again", onclick: () => (!film ? restart() : isPaused ? resume() : pause()) });
  const slider = h("input", { type: "range", id: "moment", min: 0, max: 1, step: "any", "aria-label": "Moment of the replay", oninput: () => seek(slider.valueAsNumber) });
  const slower = h("button", { type: "button", id: "slower", onclick: () => { speed = speed < 1 ? 1 : 1 / SLOWER; render(); } }, "Slower");
  root.append(button, slider, slower);

  /** Plays a film in place of the current one. Resolves at its end. @param {Film} next */
  function play(next) {
    stop();
    return new Promise((resolve) => {
      film = { ...next, end() { next.end(); resolve(undefined); } };
      part = 0;
      if (!isAskedFor && (isStill() || document.hidden)) stop();
      else resume();
    });
  }

  /** A replay that a person asks for also plays where motion is reduced. */
  function restart() {
    isAskedFor = true;
    try { again(); } finally { isAskedFor = false; }
  }

  function resume() {
    isPaused = false;
    let before = performance.now();
    const step = () => {
      const now = performance.now();
      show(part + ((now - before) * speed) / (film?.millis ?? 1));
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
    part = to;
    film?.draw(part);
    render();
  }

  function stop() {
    const ended = film;
    film = null;
    part = 1;
    pause();
    ended?.end();
  }

  function render() {
    button.title = !film ? "Watch again" : isPaused ? "Continue the replay" : "Pause the replay";
    button.setAttribute("aria-label", button.title);
    button.classList.toggle("playing", !!film && !isPaused);
    slider.value = String(part);
    slider.setAttribute("aria-valuetext", `${Math.round(part * 100)} %`);
    slower.setAttribute("aria-pressed", String(speed < 1));
  }

  // Nothing waits for a paused picture: a click that does more than look ends it.
  addEventListener("click", (event) => {
    const target = /** @type {Element} */ (event.target);
    if (!isPaused || !target.closest(".top, .story, .stage, #panel") || target.closest(".packet")) return;
    if (target.closest("[aria-disabled=true]")) event.stopPropagation(); // or the end of the replay would enable it in time for this click
    stop();
  }, { capture: true });

  render();
  return { play, pause, stop, get isPaused() { return isPaused; } };
}
