// @ts-check
// What the page shows, as named values in the fragment of its address (#story=ring&step=2), so that reload, Back and a shared link work.

const values = () => new URLSearchParams(location.hash.slice(1));

/** The value of a name, or "" if the address has none. @param {string} name */
export const get = (name) => values().get(name) ?? "";

/**
 * Changes some values and keeps the others; an empty value removes its name.
 * @param {Record<string, string | number>} changes
 * @param {{push?: boolean}} [options] with `push`, Back returns to the address as it was before
 */
export function set(changes, { push = false } = {}) {
  const next = values();
  for (const [name, value] of Object.entries(changes)) {
    if (value === "") next.delete(name);
    else next.set(name, String(value));
  }
  if (String(next) !== String(values())) history[push ? "pushState" : "replaceState"](null, "", `#${next}`);
}

/** Calls the listener when a person changes the address: by Back, Forward, a link or typing. `set` never calls it. @param {() => void} listener */
export const onChange = (listener) => addEventListener("hashchange", listener);
