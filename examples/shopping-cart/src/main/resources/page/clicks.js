// @ts-check
// Keeps a double click from repeating an action, or from hitting a button that has moved under the pointer.

const DOUBLE_CLICK_MILLIS = 500;
const DOUBLE_CLICK_PIXELS = 12;

/** Drops the further clicks of a double click, and those of a key that is held down. Each click on a product counts. */
export function ignoreRepeatedClicks() {
  /** @type {{ x: number, y: number, millis: number, label: string | null } | undefined} */
  let last;
  document.addEventListener("click", (event) => {
    const button = event.target instanceof Element && event.target.closest("button");
    if (!button || event.detail === 0) return; // the keyboard's clicks have no count
    const click = { x: event.clientX, y: event.clientY, millis: Date.now(), label: button.ariaLabel };
    // A touch screen may not count taps, so also check whether the last click has moved another button into its place.
    const hasMovedIn = last && click.label !== last.label && Math.abs(click.millis - last.millis) < DOUBLE_CLICK_MILLIS
      && Math.hypot(click.x - last.x, click.y - last.y) < DOUBLE_CLICK_PIXELS;
    if (hasMovedIn || (event.detail > 1 && !button.closest(".products"))) {
      event.preventDefault();
      event.stopPropagation();
    } else {
      last = click;
    }
  }, { capture: true });
  document.addEventListener("keydown", (event) => {
    if (event.repeat && event.key === "Enter") event.preventDefault();
  });
}
