// @ts-check
// Makes an action that must not repeat apply once, however its control is pressed.

const DOUBLE_TAP = { millis: 350, pixels: 24 };
/** Each press of + and − counts. Buttons that open a popover are exempt too: the second press closes it, and the click must open it again. */
const CONTROLS = "button:not([data-by], .disc, .opens-value), label:has([type=checkbox]), .link, .dot";

/**
 * Ignores the second click of a double click, and the repetitions of a held Enter key. By then the first action may
 * have finished, and the control under the pointer may mean something else: Kill has become Restart.
 */
export function ignoreRepeatedPresses() {
  /** @type {MouseEvent | undefined} */
  let lastTap;
  /** Not every browser counts taps in `detail`. @param {MouseEvent} click */
  function isSecondTap(click) {
    if (!(click instanceof PointerEvent) || click.pointerType !== "touch" || !(click.target instanceof Element) || click.target.closest("label")) return false;
    const earlier = lastTap;
    lastTap = click;
    return !!earlier && click.timeStamp - earlier.timeStamp < DOUBLE_TAP.millis && Math.hypot(click.x - earlier.x, click.y - earlier.y) < DOUBLE_TAP.pixels;
  }
  /** @param {Event} event */
  function ignore(event) {
    event.preventDefault();
    event.stopImmediatePropagation();
  }
  addEventListener("click", (click) => {
    if ((isSecondTap(click) || click.detail > 1) && click.target instanceof Element && click.target.closest(CONTROLS)) ignore(click);
  }, { capture: true });
  addEventListener("keydown", (press) => { if (press.repeat && press.key === "Enter") ignore(press); }, { capture: true });
}

/** @type {Map<string, Promise<any>>} */
const running = new Map();

/**
 * Runs an action, unless an equal one is still running. In that case it returns the result of the running one.
 * @template T
 * @param {unknown[]} identity the action's name and arguments
 * @param {() => Promise<T>} run
 * @returns {Promise<T>}
 */
export function once(identity, run) {
  const id = JSON.stringify(identity);
  const result = running.get(id) ?? run().finally(() => running.delete(id));
  running.set(id, result);
  return result;
}
