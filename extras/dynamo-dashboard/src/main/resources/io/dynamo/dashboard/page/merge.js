// @ts-check
// The form that reconciles siblings into one value, with three strategies. It shows the result before writing it.
import { h, lesson } from "./draw.js";
import { compareNumbers, format, isNumber, parse } from "./json-text.js";
import { and } from "./requests.js";

const distinct = (values) => [...new Map(values.map((value) => [format(value), value])).values()];

/** Lists each item as often as the list that has it most often. */
function union(lists) {
  const items = new Map();
  for (const list of lists) {
    const counts = new Map();
    for (const item of list) {
      const text = format(item);
      counts.set(text, (counts.get(text) ?? 0) + 1);
      items.set(`${counts.get(text)} ${text}`, item);
    }
  }
  return [...items.values()];
}

/** Merges objects field by field, and numbers to their maximum. Other differing values become a list of all items. */
function join(all) {
  const values = distinct(all);
  if (values.length === 1) return values[0];
  if (values.every(isNumber)) return values.sort(compareNumbers).at(-1);
  if (!values.every((value) => value instanceof Map)) return union(values.map((value) => [value].flat()));
  const field = (name) => join(values.filter((value) => value.has(name)).map((value) => value.get(name)));
  return new Map([...new Set(values.flatMap((value) => [...value.keys()]))].map((name) => [name, field(name)]));
}

const lastOf = (siblings) => siblings.reduce((a, b) => (b.at >= a.at ? b : a));

const STRATEGIES = {
  edit: {
    name: "Edit by hand",
    value: (siblings) => `[${siblings.map(({ value }) => value).join(",")}]`,
    words: () => lesson("Lists all siblings, so that you can decide what stays."),
  },
  last: {
    name: "Last-write-wins",
    value: (siblings) => lastOf(siblings).value,
    words(siblings) {
      const lost = siblings.filter((version) => version !== lastOf(siblings)).map(({ name }) => name);
      return `${lastOf(siblings).name} has the latest timestamp. ${and(lost)} ${lost.length === 1 ? "is" : "are"} dropped.`;
    },
  },
  merge: {
    name: "Merge",
    value: (siblings) => format(join(siblings.map(({ value }) => parse(value)))),
    words: () => lesson("Combines all items. If two numbers differ, it keeps the larger."),
  },
};

/** Returns the siblings' reconciled value. @param {"edit" | "last" | "merge"} strategy */
export const reconcile = (siblings, strategy = "merge") => (siblings.length ? STRATEGIES[strategy].value(siblings) : "null");

/** The user's strategy and text, which survive a redraw. `of` identifies the siblings that they apply to. */
let draft = { of: "", strategy: "", text: "" };

/**
 * Builds the form, or explains why no write can replace the siblings now.
 * @param {(value: string) => void} put writes the reconciled value
 * @param {string[]} unreadable the names of the versions that the writer's node cannot read
 */
export function mergeForm(siblings, put, unreadable) {
  if (unreadable.length) {
    return h("p", { class: "verdict", id: "cannot-merge" }, `The node that takes your requests cannot read ${and(unreadable)} now. `,
      lesson("A write replaces only the versions that its writer has read, so heal the cluster before you resolve the conflict."));
  }
  const of = siblings.map(({ dot, at }) => `${dot} ${at}`).join();
  const result = h("input", { id: "merged", "aria-label": "The result", spellcheck: "false", oninput: () => { draft.text = result.value; } });
  const words = h("span", { id: "strategy-words" });
  const buttons = Object.entries(STRATEGIES).map(([strategy, { name }]) => h("button", { type: "button", id: `strategy-${strategy}`, onclick: () => choose(strategy) }, name));

  function choose(strategy, text = reconcile(siblings, strategy)) {
    draft = { of, strategy, text };
    for (const button of buttons) button.setAttribute("aria-pressed", String(button.id === `strategy-${strategy}`));
    words.replaceChildren(STRATEGIES[strategy].words(siblings));
    Object.assign(result, { value: text, readOnly: strategy !== "edit" });
  }

  if (draft.of === of) choose(draft.strategy, draft.text); else choose("merge");
  return h("form", { class: "merging", autocomplete: "off", onsubmit: (event) => { event.preventDefault(); put(draft.text); } },
    h("div", { class: "row" }, h("div", { class: "segments", role: "group", "aria-label": "How to reconcile" }, buttons), words),
    h("div", { class: "row" }, result, h("button", { type: "submit", id: "merge" }, "Put the result")));
}
