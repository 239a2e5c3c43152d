// @ts-check
// Handles values as JSON text. JSON.parse would round large numbers, drop trailing zeros and reorder numeric names.

/** @typedef {string | any[] | Map<string, any>} Tree parsed JSON, in which each string, number and literal keeps its text */

/** Returns the text itself if it is JSON, and otherwise a JSON string that contains it. @param {string} text */
export function asJson(text) {
  try {
    JSON.parse(text);
    return text;
  } catch {
    return JSON.stringify(text);
  }
}

/** A value in the body of a request, which `stringify` includes verbatim. */
export class JsonText {
  /** @param {string} text */
  constructor(text) { this.text = asJson(text).trim(); }
}

/** Like JSON.stringify, for a `JsonText`, an object whose members may be one, or any other value. @param {unknown} value @returns {string} */
export function stringify(value) {
  if (value instanceof JsonText) return value.text;
  if (value === null || typeof value !== "object" || Array.isArray(value)) return JSON.stringify(value);
  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  return `{${members.map(([name, member]) => `${JSON.stringify(name)}:${stringify(member)}`).join(",")}}`;
}

/** @param {string} text @returns {Tree} */
export function parse(text) {
  const tokens = asJson(text).match(/"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]|[^\s"[\]{},:]+/g) ?? [];
  let position = 0;
  /** @returns {Tree} */
  function next() {
    const token = tokens[position++];
    if (token !== "[" && token !== "{") return token;
    const items = [];
    const members = new Map();
    while (tokens[position] !== "]" && tokens[position] !== "}") {
      if (token === "[") items.push(next());
      else members.set(JSON.parse(tokens[position++]), next());
    }
    position++;
    return token === "[" ? items : members;
  }
  return next();
}

/** @param {Tree} tree @returns {string} */
export function format(tree) {
  if (typeof tree === "string") return tree;
  if (Array.isArray(tree)) return `[${tree.map(format).join(",")}]`;
  return `{${[...tree].map(([name, member]) => `${JSON.stringify(name)}:${format(member)}`).join(",")}}`;
}

/** @param {Tree} tree */
export const isNumber = (tree) => typeof tree === "string" && /^-?\d/.test(tree);

/** Splits a number into its sign, its significant digits, and the power of ten just above it. @param {string} number */
function decimal(number) {
  const [mantissa, exponent = "0"] = number.replace("-", "").split(/e/i);
  const [whole, fraction = ""] = mantissa.split(".");
  const digits = (whole + fraction).replace(/^0+/, "");
  return { sign: !digits ? 0 : number.startsWith("-") ? -1 : 1, digits: digits.replace(/0+$/, ""), power: digits.length - fraction.length + Number(exponent) };
}

/** Compares two JSON numbers exactly. @param {string} one @param {string} other */
export function compareNumbers(one, other) {
  const [a, b] = [decimal(one), decimal(other)];
  return a.sign - b.sign || a.sign * (a.power - b.power || Number(a.digits > b.digits) - Number(a.digits < b.digits));
}
