// @ts-check
// The Trees tab: draws the Merkle trees of two replicas side by side, and highlights the hashes that differ.
import { colour, h, initials, lesson, onColour, s, token } from "./draw.js";
import { and } from "./requests.js";

/** Compares the chosen `pair` of replicas, or else the first pair that differs. @param {HTMLElement} root */
export function drawTrees(root, { cluster, key, pair, choose, compare }) {
  const hidden = cluster.primaries(key).filter((id) => cluster.isUnseen(id));
  const primaries = cluster.primaries(key).filter((id) => !hidden.includes(id));
  const pairs = primaries.flatMap((a, i) => primaries.slice(i + 1).map((b) => [a, b]));
  if (!pairs.length) {
    root.replaceChildren(h("p", { class: "empty" }, hidden.length
      ? `The dashboard cannot reach ${and(hidden)}, so it has no two trees to compare.`
      : "With N = 1 there is no other replica to compare with."));
    return;
  }
  const differs = ([a, b]) => cluster.compare(key, a, b).differs;
  const [a, b] = pairs.find((one) => one.join() === pair?.join()) ?? pairs.find(differs) ?? pairs[0];
  const holds = (id) => cluster.holdings(key)[id].own.map(({ name }) => name).join(", ");
  const isDifferent = differs([a, b]);
  const areConnected = cluster.reaches(a, b);
  const { levels, keys, keyCount, exchange } = cluster.trees(key, a, b);
  const hashCount = levels.flat().length + keys.length;
  const all = levels.length && keyCount > 1 ? `${keyCount.toLocaleString("en")} keys` : "";
  const isSingleDifference = all && [...levels, keys].every((row) => row.filter(differ).length === 1);
  const isSame = all && !differ(levels[0][0]);
  root.replaceChildren(
    h("div", { class: "row" },
      h("div", { class: "segments", role: "group", "aria-label": "Which two to compare" }, pairs.map((one) => h("button", { type: "button", "aria-pressed": String(one[0] === a && one[1] === b), onclick: () => choose(one) },
        token(one[0]), differs(one) ? "≠" : "=", token(one[1])))),
      cluster.isDemo && h("button", { type: "button", id: "compare", onclick: compare }, "Compare now")),
    h("p", { class: "finding" }, isDifferent
      ? [`${isSingleDifference ? `One of ${all} differs` : `${a} has ${holds(a) || "nothing"} of ${key}, ${b} has ${holds(b) || "nothing"}`}. `,
        !areConnected ? "They cannot reach each other now." : hashCount ? `${hashCount} hashes are enough to find it.` : lesson("The next comparison of their Merkle trees will find it.")]
      : [`Both have ${isSame ? `the same ${all}` : `${holds(a) || "nothing"} of ${key}`}. `, exchange ? describeExchange(exchange) : lesson("Comparing the two root hashes is enough to know that.")]),
    drawTreePair({ a, b, key, keys, levels: levels.length ? levels : [[{ path: "", a: "", b: isDifferent ? " " : "" }]], label: (id, name) => (name !== key ? name : holds(id) ? `${key} ${holds(id)}` : `no ${key}`) }, Math.min(root.clientWidth, 800)));
}

function describeExchange({ a, b, at, hashesCompared, keysDiffering, copied }) {
  const keys = keysDiffering === 1 ? "the one key" : `the ${keysDiffering} keys`;
  const did = copied ? `${a} copied ${keys} of this partition from ${b}` : `${a} and ${b} compared ${hashesCompared} hashes, and repaired ${keys} that differed`;
  return `At ${new Date(at).toLocaleTimeString("en-GB")}, ${did}.`;
}

const CELLS = 16; // the number of children of a tree node, and so of cells in a row
const differ = (node) => node.a !== node.b; // `a` and `b` are a tree node's hashes on the two replicas

/** Returns the leaf to highlight (the first that differs, or else the selected key), and one row of its neighbours. */
function leaves(keys, key) {
  const end = keys.find(differ) ?? keys.find(({ path }) => path === key);
  const from = Math.max(0, Math.min(keys.indexOf(end) - CELLS / 2, keys.length - CELLS));
  return { end, shown: keys.slice(from, from + CELLS) };
}

/**
 * Draws both trees, one row per level, along the path from the root to one key. In each row, `above` is the x of the
 * parent, and `way` is the index of the child on that path, or -1. The class "lit" highlights a hash that differs.
 */
function drawTreePair({ a, b, key, keys, levels, label }, width) {
  const gap = 36;
  const side = (width - gap) / 2;
  const { end, shown } = leaves(keys, key);
  const rows = shown.length ? [...levels, shown] : levels;
  const y = rows.map((_, depth) => 18 + depth * (innerHeight < 800 ? 34 : 42));
  const isDifferent = differ(levels[0][0]);
  const bottom = y.at(-1) + 36;
  const drawTree = (id, left, which) => {
    let above = left + side / 2;
    const parts = rows.flatMap((row, depth) => {
      const lit = (node) => (differ(node) ? "lit" : "");
      if (!depth) return [s("rect", { class: `hash ${lit(row[0])}`, x: above - 34, y: y[0] - 13, width: 68, height: 26, rx: 6 }), s("text", { class: `hex ${lit(row[0])}`, x: above, y: y[0] + 4.5, "text-anchor": "middle" }, row[0][which].trim().slice(0, 4) || "root")];
      // A row with few keys gets wider cells, which have room for the hashes.
      const cell = row === shown ? Math.min(76, side / row.length) : side / CELLS;
      const start = Math.min(Math.max(above - (row.length * cell) / 2, left), left + side - row.length * cell);
      const way = row === shown ? row.indexOf(end) : row.findIndex(differ);
      const middle = start + (way + 0.5) * cell;
      const branch = (name, x) => s("path", { class: `branch ${name}`, d: `M${above} ${y[depth - 1] + 12}L${x} ${y[depth] - 11}` });
      const drawn = [row.length > 1 && branch("", start), row.length > 1 && branch("", start + row.length * cell), way >= 0 && (differ(row[way]) || row === shown) && branch(lit(row[way]), middle),
        ...row.map((node, i) => s("rect", { class: `hash ${lit(node)}`, x: start + i * cell + 1.2, y: y[depth] - 10, width: cell - 2.4, height: 20, rx: 3 }, s("title", {}, `${node.path}: ${node[which] || "not there"}`))),
        ...(cell < 50 ? [] : row.map((node, i) => s("text", { class: `hex ${lit(node)}`, x: start + (i + 0.5) * cell, y: y[depth] + 4.5, "text-anchor": "middle" }, node[which].slice(0, 4) || "–")))];
      if (way >= 0) above = middle;
      return drawn.filter(Boolean);
    });
    const name = end?.path ?? (isDifferent ? key : "");
    return [...parts,
      name && s("path", { class: `branch ${isDifferent ? "lit" : ""}`, d: `M${above} ${y.at(-1) + 12}V${bottom - 14}` }),
      name && s("text", { class: "leaf", x: Math.min(Math.max(above, left + 60), left + side - 60), y: bottom + 2, "text-anchor": "middle" }, label(id, name)),
      s("circle", { cx: left + 11, cy: y[0], r: 11, fill: colour(id) }), s("text", { x: left + 11, y: y[0] + 4.5, "text-anchor": "middle", style: `fill:${onColour(id)};font-weight:700` }, initials(id))].filter(Boolean);
  };
  const signs = rows.map((row, depth) => s("text", { class: isDifferent ? "sign lit" : "sign", x: width / 2, y: y[depth] + 6, "text-anchor": "middle" }, row.some(differ) ? "≠" : "="));
  return s("svg", { class: "trees", width, height: bottom + 12, role: "img", "aria-label": `The trees of ${a} and ${b} are ${isDifferent ? "different" : "equal"}` }, ...drawTree(a, 0, "a"), ...drawTree(b, side + gap, "b"), ...signs);
}
