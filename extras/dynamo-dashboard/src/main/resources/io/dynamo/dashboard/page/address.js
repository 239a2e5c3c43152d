// @ts-check
// Keeps the page's state in the URL fragment (#story=ring&step=2), so that reload, Back and shared links work.

const values = () => new URLSearchParams(location.hash.slice(1));

/** Returns the value of a parameter in the fragment, or "" if it is not set. @param {string} name */
export const get = (name) => values().get(name) ?? "";

/**
 * Sets some parameters and keeps the others. An empty value removes the parameter.
 * @param {Record<string, string | number>} changes
 * @param {{push?: boolean}} [options] `push` adds an entry to the browser history, so that Back undoes the change
 */
export function set(changes, { push = false } = {}) {
  const next = values();
  for (const [name, value] of Object.entries(changes)) {
    if (value === "") next.delete(name);
    else next.set(name, String(value));
  }
  if (String(next) !== String(values())) history[push ? "pushState" : "replaceState"](null, "", `#${next}`);
}

/** Calls the listener when the user changes the URL, but not when `set` does. @param {() => void} listener */
export const onChange = (listener) => addEventListener("hashchange", listener);
