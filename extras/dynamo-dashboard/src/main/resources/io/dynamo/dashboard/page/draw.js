// @ts-check
// Helpers that create HTML (`h`) and SVG (`s`) elements and shapes. Strings become text nodes, never markup.
// Angles and ring positions are in "turns": from 0 to 1, clockwise from the top.

const SVG = "http://www.w3.org/2000/svg";

const fill = (element, attributes, children) => {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === undefined || value === null || value === false) continue;
    if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
    else if (name === "style") element.style.cssText = value; // the Content Security Policy forbids the attribute
    else element.setAttribute(name, value === true ? "" : String(value));
  }
  element.append(...children.flat(Infinity).filter((child) => child !== null && child !== undefined && child !== false));
  return element;
};

export const h = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);
export const s = (tag, attributes = {}, ...children) => fill(document.createElementNS(SVG, tag), attributes, children);

/** Turns each term between *stars* into a <dfn> element. */
export const terms = (text) => text.split("*").map((part, i) => (i % 2 ? h("dfn", {}, part) : part));
/** Marks text as a general explanation, true in every state. Tests check all other text against the cluster. */
export const lesson = (text) => h("span", { class: "lesson" }, terms(text));
/** Puts spaces between sentences, and leaves out the empty ones. */
export const sentences = (all) => all.filter(Boolean).map((sentence, i) => [i ? " " : "", sentence]);

/** Picks one of eight colours from the last character of a node's id. */
const hue = (id) => "abcdefgh"[(id.codePointAt(id.length === 1 ? 0 : id.length - 1) + 7) % 8];
export const colour = (id) => `var(--node-${hue(id)})`;
export const onColour = (id) => `var(--on-${hue(id)})`;
/** Abbreviates an id to fit into a node's disc: "dynamo-12.shop.svc" becomes "d12". */
export const initials = (id) => (id.length <= 2 ? id : id[0] + /(\d{1,2}|.)(?=\.\D|$)/.exec(id.slice(1))?.[0]);
/** Returns a small disc with a node's colour and initials. `extra` is an additional CSS class. */
export const token = (id, extra = "") => h("span", { class: `token ${extra}`, title: id !== initials(id) && id, style: `--c:${colour(id)};--on:${onColour(id)}` }, initials(id));

export const polar = (x, y, radius, turn) => [x + radius * Math.sin(turn * 2 * Math.PI), y - radius * Math.cos(turn * 2 * Math.PI)];
const at = (x, y, radius, turn) => polar(x, y, radius, turn).map((value) => value.toFixed(2)).join(" ");

/** Returns the SVG path of a ring segment. */
export const slice = (x, y, inner, outer, from, to) =>
  `M${at(x, y, outer, from)}A${outer} ${outer} 0 ${to - from > 0.5 ? 1 : 0} 1 ${at(x, y, outer, to)}L${at(x, y, inner, to)}A${inner} ${inner} 0 ${to - from > 0.5 ? 1 : 0} 0 ${at(x, y, inner, from)}Z`;
/** Returns the SVG path of a ring segment with a tip that points clockwise. */
export const chevron = (x, y, inner, outer, from, to, tip, isFirst) =>
  `M${at(x, y, outer, from)}A${outer} ${outer} 0 0 1 ${at(x, y, outer, to)}L${at(x, y, (inner + outer) / 2, to + tip)}L${at(x, y, inner, to)}A${inner} ${inner} 0 0 0 ${at(x, y, inner, from)}${isFirst ? "" : `L${at(x, y, (inner + outer) / 2, from + tip)}`}Z`;
export const curve = (x, y, radius, from, to) => `M${at(x, y, radius, from)}A${radius} ${radius} 0 ${to - from > 0.5 ? 1 : 0} 1 ${at(x, y, radius, to)}`;

const waiting = new WeakMap(); // for each element, the timer of its postponed redraw

/** Postpones `draw` while the mouse is pressed in the element, because replacing a button would lose its click. */
export function whenReleased(element, draw) {
  clearTimeout(waiting.get(element));
  if (element.matches(":active")) waiting.set(element, setTimeout(() => whenReleased(element, draw), 50));
  else draw();
}

let isHurried = false;
/** Turns animations off or on again. A tour skips them while it fast-forwards to a step. */
export const hurry = (isOn) => { isHurried = isOn; };
export const isStill = () => isHurried || matchMedia("(prefers-reduced-motion: reduce)").matches;
