// @ts-check
// Draws stored values. Wherever a value may be cut off, a button opens a popover that shows all of it.
import { h } from "./draw.js";

const INLINE_MAX = 300; // the characters of a value that fit into a paragraph
const INLINE_LINES_MAX = 4;
const GRAPH_MAX = 12; // the characters of a value that always fit into the version graph

/** @typedef {{name?: string, value?: string, absence?: "DELETED" | "EXPIRED" | "REPLACED" | "OVERRULED" | "HIDDEN"}} Shown */

const ABSENCES = { DELETED: "deleted", EXPIRED: "expired", REPLACED: "no longer stored", OVERRULED: "lost to a later write", HIDDEN: "not in the result" };

/** Describes a value that has no text to show. @param {Shown} shown */
const placeholder = ({ value, absence }) => h("i", {}, absence ? ABSENCES[absence] : value === undefined ? "loading" : "empty");

export const closeWholeValue = () => document.getElementById("whole-value")?.remove();

/** @param {Shown} shown @param {HTMLElement} opener */
function openWholeValue({ name, value = "" }, opener) {
  closeWholeValue();
  const text = h("pre", { tabindex: 0 }, value);
  const status = h("span", { class: "muted", role: "status" });
  async function copy() {
    try {
      await navigator.clipboard.writeText(value);
      status.textContent = "Copied";
    } catch {
      // Browsers offer the clipboard only over HTTPS and on localhost.
      getSelection()?.selectAllChildren(text);
      status.textContent = "Selected: copy it with your browser";
    }
  }
  const title = name ? `The value of ${name}` : "The value";
  const close = () => { closeWholeValue(); opener.focus(); };
  const card = h("div", { id: "whole-value", popover: true, role: "dialog", "aria-label": title, ontoggle: () => card.matches(":popover-open") || card.remove() },
    h("h3", {}, title), text,
    h("div", { class: "row" }, status, h("button", { type: "button", autofocus: true, onclick: copy }, "Copy"), h("button", { type: "button", onclick: close }, "Close")));
  document.body.append(card);
  card.showPopover();
}

/** @param {Shown} shown @param {string} className @param {unknown} label */
function wholeValueButton(shown, className, label) {
  const button = h("button", { type: "button", class: `${className} opens-value`, title: "Show the whole value", onclick: () => openWholeValue(shown, button) }, label);
  return button;
}

/** Draws a value within a paragraph. @param {Shown} shown */
export function drawValue(shown) {
  const { value } = shown;
  if (!value) return placeholder(shown);
  const start = value.slice(0, INLINE_MAX).split("\n", INLINE_LINES_MAX).join("\n");
  if (start === value) return h("code", { class: "stored" }, value);
  return [h("code", { class: "stored" }, `${start}…`), " ", wholeValueButton(shown, "", "Show all")];
}

/** Draws a value below its version in the graph. @param {Shown} shown */
export function drawGraphValue(shown) {
  const { value } = shown;
  if (!value) return h("span", { class: "value" }, placeholder(shown));
  const parts = value.slice(0, INLINE_MAX).split(/(?<=,)/).map((part) => [part, h("wbr", {})]);
  return value.length <= GRAPH_MAX ? h("span", { class: "value stored" }, parts) : wholeValueButton(shown, "value", h("span", {}, parts));
}

/** Draws the values that a read has returned. @param {Shown[]} values */
export const drawValues = (values) => values.map((shown) => h("span", { class: "found" },
  shown.name && h("span", { class: `chip ${values.length > 1 ? "sibling" : ""}` }, shown.name), " ", drawValue(shown), " "));
