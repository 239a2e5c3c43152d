// @ts-check
// The form above the ring, which puts, gets and deletes a key. A request uses what the form showed when it was pressed.
import { h } from "./draw.js";
import { reconcile } from "./merge.js";
import { once } from "./once.js";
import { and } from "./requests.js";

/** @typedef {import("./cluster.js").Version} Version */

const EXAMPLES = ["laptop", "mouse", "phone", "screen", "cable", "lamp"].map((item) => JSON.stringify({ item }));

const $ = (/** @type {string} */ id) => /** @type {HTMLInputElement} */ (document.getElementById(id));
const dotsOf = (/** @type {Version[]} */ versions) => versions.map(({ dot }) => dot);

/**
 * Whether a put can replace just this version: the page knows its context, or it is the only current one.
 * @param {Version} version @param {Version[]} heads
 */
export const canReplace = (version, heads) => !!version.context || (heads.length === 1 && heads[0] === version);

/**
 * @param {object} parts see main.js
 * @param {any} parts.cluster
 * @param {{key: string, via: string, chosen: string[], opening: Promise<unknown>}} parts.page
 * @param {(run: () => Promise<any>) => Promise<any>} parts.attempt
 * @param {(key: string) => Promise<unknown>} parts.pickKey
 * @param {() => void} parts.render
 */
export function createConsole({ cluster, page, attempt, pickKey, render }) {
  $("value").value ||= EXAMPLES[0];

  /**
   * Sends a request for the open key, even if the user opens another key before it is sent.
   * @param {unknown[]} identity tells the request from others for the same key
   * @param {(key: string, replaced: string[], via: string) => Promise<any>} send
   * @param {(done: any) => string[] | undefined} nextReplaced returns the dots that the next put replaces, if they change
   */
  function request(identity, send, nextReplaced) {
    const { key, via, opening } = page;
    return once([...identity, key, via], () => attempt(async () => {
      await opening; // the versions to replace are known only once the key is open
      const done = await send(key, key === page.key ? page.chosen : dotsOf(cluster.latest(key)), via);
      if (done.ok && key === page.key) page.chosen = nextReplaced(done) ?? page.chosen;
      render();
      return done;
    }));
  }

  /** Writes a value, by default the typed one. An example is followed by the next example. @param {string} [given] */
  async function put(given) {
    const typed = $("value").value;
    const value = given ?? typed;
    const done = await request(["put", value], (key, replaced, via) => cluster.put(key, value, replaced, via),
      ({ key, version }) => dotsOf(version ? [version] : cluster.heads(key)));
    const suggestion = EXAMPLES.includes(typed) ? EXAMPLES[(EXAMPLES.indexOf(typed) + 1) % EXAMPLES.length] : typed;
    if (done.ok && $("value").value === typed) $("value").value = given ?? suggestion;
    return done;
  }

  const get = () => request(["get"], (key, _, via) => cluster.get(key, via), ({ seen }) => dotsOf(seen));
  const erase = () => request(["delete"], (key, replaced, via) => cluster.delete(key, replaced, via), ({ version }) => version && [version.dot]);

  /** Writes one value that replaces the siblings from which it was made. @param {string} value @param {Version[]} siblings */
  function merge(value = reconcile(cluster.heads(page.key)), siblings = cluster.latest(page.key)) {
    page.chosen = dotsOf(siblings);
    return put(value);
  }

  /** Opens the key in the field, exactly as typed. A text field cannot show the line breaks of the open key. */
  function openTypedKey() {
    if ($("key").value && $("key").value !== page.key.replace(/[\r\n]/g, "")) pickKey($("key").value);
  }

  /** Returns a handler that runs an action on the key in the field, or asks for a key. @param {() => unknown} action */
  const onTypedKey = (action) => (/** @type {Event} */ event) => {
    event.preventDefault();
    if (!$("key").reportValidity()) return;
    openTypedKey();
    action();
  };

  function listen() {
    $("console").onsubmit = onTypedKey(cluster.isDemo ? put : get);
    $("get").onclick = onTypedKey(get);
    $("delete").onclick = onTypedKey(erase);
    $("key").onchange = openTypedKey;
    $("after").onchange = () => { page.chosen = $("after").value.split(",").filter(Boolean); render(); };
    // On a narrow screen, the result of a request is below the ring.
    $("console").onclick = ({ target }) => { if (target instanceof Element && target.closest("button") && $("key").value) $("said").scrollIntoView({ block: "nearest" }); };
  }

  /** Draws the list of what the next put can replace. */
  function renderReplaces() {
    const /** @type {Version[]} */ history = cluster.versions.get(page.key) ?? [];
    const /** @type {Version[]} */ heads = cluster.latest(page.key);
    const chosen = history.filter(({ dot }) => page.chosen.includes(dot));
    const option = (/** @type {Version[]} */ versions, text = and(versions.map(({ name }) => name))) => ({ value: dotsOf(versions).join(), text });
    const offered = [...(heads.length > 1 ? [option(heads, heads.length === 2 ? "both" : "all")] : []),
      ...history.filter((version) => canReplace(version, heads)).reverse().map((version) => option([version])), option([], "nothing")];
    const selected = offered.find(({ value }) => value === option(chosen).value) ?? option(chosen);
    $("after-box").hidden = !history.length;
    $("after").replaceChildren(...[...new Set([...offered, selected])].map((one) => h("option", { value: one.value, selected: one === selected }, one.text)));
  }

  return { put, get, merge, listen, renderReplaces };
}
