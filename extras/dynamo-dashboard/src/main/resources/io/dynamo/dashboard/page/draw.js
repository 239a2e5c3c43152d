// @ts-check
// Small helpers to make elements. Text is always text, never HTML.

const SVG = "http://www.w3.org/2000/svg";

const fill = (element, attributes, children) => {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === undefined || value === null || value === false) continue;
    if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
    else if (name === "style") element.style.cssText = value; // as an attribute the policy of the page would refuse it
    else element.setAttribute(name, value === true ? "" : String(value));
  }
  element.append(...children.flat(Infinity).filter((child) => child !== null && child !== undefined && child !== false));
  return element;
};

export const h = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);
export const s = (tag, attributes = {}, ...children) => fill(document.createElementNS(SVG, tag), attributes, children);

/** Text in which the terms that are being defined stand between *stars*. */
export const terms = (text) => text.split("*").map((part, i) => (i % 2 ? h("dfn", {}, part) : part));
/** Text that explains or advises, and is true in every state of the cluster. Tests check all other text against the nodes. */
export const lesson = (text) => h("span", { class: "lesson" }, terms(text));
/** Puts spaces between sentences, and leaves out the empty ones. */
export const sentences = (all) => all.filter(Boolean).map((sentence, i) => [i ? " " : "", sentence]);

/** A node's colour, by its place in the alphabet; the letter always stands beside it. */
const hue = (id) => "abcdefgh"[(id.codePointAt(id.length === 1 ? 0 : id.length - 1) + 7) % 8];
export const colour = (id) => `var(--node-${hue(id)})`;
export const onColour = (id) => `var(--on-${hue(id)})`;
/** A name that fits into a disc: "dynamo-12.shop.svc" becomes "d12". */
export const initials = (id) => (id.length <= 2 ? id : id[0] + /(\d{1,2}|.)(?=\.\D|$)/.exec(id.slice(1))?.[0]);
export const token = (id, extra = "") => h("span", { class: `token ${extra}`, title: id !== initials(id) && id, style: `--c:${colour(id)};--on:${onColour(id)}` }, initials(id));

export const polar = (x, y, radius, turn) => [x + radius * Math.sin(turn * 2 * Math.PI), y - radius * Math.cos(turn * 2 * Math.PI)];
const at = (x, y, radius, turn) => polar(x, y, radius, turn).map((value) => value.toFixed(2)).join(" ");

/** A piece of a ring. */
export const slice = (x, y, inner, outer, from, to) =>
  `M${at(x, y, outer, from)}A${outer} ${outer} 0 ${to - from > 0.5 ? 1 : 0} 1 ${at(x, y, outer, to)}L${at(x, y, inner, to)}A${inner} ${inner} 0 ${to - from > 0.5 ? 1 : 0} 0 ${at(x, y, inner, from)}Z`;
/** The same, pointing clockwise. */
export const chevron = (x, y, inner, outer, from, to, tip, isFirst) =>
  `M${at(x, y, outer, from)}A${outer} ${outer} 0 0 1 ${at(x, y, outer, to)}L${at(x, y, (inner + outer) / 2, to + tip)}L${at(x, y, inner, to)}A${inner} ${inner} 0 0 0 ${at(x, y, inner, from)}${isFirst ? "" : `L${at(x, y, (inner + outer) / 2, from + tip)}`}Z`;
export const curve = (x, y, radius, from, to) => `M${at(x, y, radius, from)}A${radius} ${radius} 0 ${to - from > 0.5 ? 1 : 0} 1 ${at(x, y, radius, to)}`;

const waiting = new WeakMap();

/** Draws at once, or as soon as nothing in the element is pressed: a button that is replaced under the pointer gets no click. */
export function whenReleased(element, draw) {
  clearTimeout(waiting.get(element));
  if (element.matches(":active")) waiting.set(element, setTimeout(() => whenReleased(element, draw), 50));
  else draw();
}

let isHurried = false;
/** While a story catches up, nothing is played in slow motion. */
export const hurry = (isOn) => { isHurried = isOn; };
export const isStill = () => isHurried || matchMedia("(prefers-reduced-motion: reduce)").matches;
