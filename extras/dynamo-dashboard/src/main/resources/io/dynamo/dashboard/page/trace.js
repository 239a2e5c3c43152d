// @ts-check
// Draws a story (a request or data transfer prepared for replay; see requests.js) as a sequence diagram.
// Each participant has one row ("you" is the user), and time runs to the right.
import { colour, initials, onColour, s } from "./draw.js";
import { purpose, route } from "./message.js";
import { millis, quorum } from "./requests.js";

const TOP = 22; // the height of the caption above the rows, in pixels
const PLAYER = 28; // the height of the controls below the picture
const UNRESPONSIVE = ["no response", "unreachable"];
const textMeasurer = /** @type {CanvasRenderingContext2D} */ (document.createElement("canvas").getContext("2d"));

/** @param {HTMLElement} root @param {(story: any, message: any, anchor: Element) => void} inspect */
export function createTrace(root, inspect) {
  let story = null;
  let clip = null; // the rectangle that hides what has not been replayed yet
  let head = null; // the vertical line at the current time of the replay
  let scale = (_) => 0; // maps a time of the story to x
  let right = 0; // the x at which the time axis ends
  let now = Infinity;

  function show(next) {
    story = next;
    const width = root.clientWidth;
    const rows = rowsOf(story);
    const ROW = Math.max(22, Math.min(innerHeight >= 940 ? 36 : 29, (parseFloat(getComputedStyle(root.parentElement).minHeight) - PLAYER - 6 - TOP - 4) / rows.length));
    const height = TOP + rows.length * ROW + 4;
    const left = 46;
    textMeasurer.font = `600 13px ${getComputedStyle(root).fontFamily}`;
    const widest = Math.max(...rows.map((id) => textMeasurer.measureText(outcomeText(id)).width));
    right = width - Math.max(width < 480 ? 0 : 170, widest + 16);
    root.parentElement.style.setProperty("--axis", `${right - left}px`);
    scale = (t) => left + (Math.min(t, story.endAt) / story.endAt) * (right - left);
    const y = (id) => TOP + rows.indexOf(id) * ROW + ROW / 2;
    clip = s("rect", { x: 0, y: 0, width, height });
    head = s("line", { class: "head", y1: TOP, y2: height - 4, visibility: "hidden" });
    const lanes = rows.map((id) => s("g", { class: id === "you" ? "" : `lane ${UNRESPONSIVE.includes(story.outcome?.[id]) ? "down" : ""}` },
      s("line", { class: "lane-line", x1: left - 8, x2: right, y1: y(id), y2: y(id) }),
      id === "you" ? s("text", { x: 0, y: y(id) + 4.5 }, "You") : [s("circle", { cx: 12, cy: y(id), r: 10.5, style: `--c:${colour(id)}` }), s("text", { class: "letter", x: 12, y: y(id) + 4.5, "text-anchor": "middle", style: `--on:${onColour(id)}` }, initials(id))]));
    const arrows = story.messages.map((message) => asButton(message, arrow(message, scale, y)));
    const marker = story.quorumAt && story.ok ? quorumMarker(story, scale(story.quorumAt), height, left, right) : [];
    const words = rows.map((id) => s("text", { class: `outcome ${/hint for/.test(outcomeText(id)) ? "hint" : ""}`, x: right + 14, y: y(id) + 4.5 }, outcomeText(id)));
    const svg = s("svg", { width, height, role: "group", "aria-label": rows.map((id) => `${id}: ${outcomeText(id)}`).join("; ") },
      s("defs", {}, s("clipPath", { id: "until" }, clip)), s("text", { class: "subject", x: 0, y: 12 }, subject(story)), ...lanes, s("g", { "clip-path": "url(#until)" }, ...marker, ...arrows), head, ...words);
    root.replaceChildren(svg);
    frame(now);
  }

  /** Makes an arrow a button that shows what its message carried. */
  function asButton(message, drawing) {
    const open = (event) => inspect(story, message, event.currentTarget);
    const press = (event) => { if (event.key === "Enter" || event.key === " ") { event.preventDefault(); open(event); } };
    return s("g", { class: "sent", role: "button", tabindex: 0, "aria-label": `${route(message)}: ${purpose(story, message)}`, onclick: open, onkeydown: press }, drawing);
  }

  function outcomeText(id) {
    if (id === "you") return story.kind === "handoff" || story.kind === "repair" ? "" : !story.ok ? story.failure.toLowerCase() : story.micros ? `response after ${millis(story.micros)}` : "succeeded";
    const text = story.outcome?.[id] ?? "";
    return id === story.coordinator ? text.replace(/^stored/, "coordinates, stored").replace(/ after.*/, "") : text;
  }

  /** Reveals the diagram up to time `t` of the story. Infinity reveals all of it. */
  function frame(t) {
    now = t;
    if (!clip) return;
    const over = t >= story.endAt;
    clip.setAttribute("width", over ? "4000" : scale(t));
    head.setAttribute("visibility", over ? "hidden" : "visible");
    head.setAttribute("x1", scale(t));
    head.setAttribute("x2", scale(t));
  }

  new ResizeObserver(() => { if (story) show(story); }).observe(root);
  /** Stops redrawing the diagram, so that the element can show other content. */
  const forget = () => { story = null; clip = null; };
  return { show, frame, forget };
}

const subject = ({ kind, key, version }) => ({ put: `Put ${version?.name ?? key}`, get: "Get", delete: "Delete", copy: "Rebalancing", handoff: "Hinted handoff", repair: "Anti-entropy" })[kind];

function rowsOf({ messages, outcome = {}, list = [] }) {
  const part = new Set([...messages.flatMap(({ from, to }) => [from, to]), ...Object.keys(outcome)]);
  const nodes = [...part].filter((id) => id !== "you").sort((a, b) => list.indexOf(a) - list.indexOf(b));
  return part.has("you") ? ["you", ...nodes] : nodes;
}

function arrow(message, scale, y) {
  const { at, took, from, to, what, hint, lost, isLate, times } = message;
  // Both nodes send their hashes, so a comparison has an arrow in each direction.
  if (what === "compare") return [[from, to], [to, from]].map(([a, b]) => arrow({ ...message, from: a, to: b, what: "tell" }, scale, y));
  const end = lost ? 0.82 : 1; // the arrow of a lost message stops short of its receiver
  const [x1, y1] = [scale(at), y(from)];
  const [x2, y2] = [x1 + (scale(at + took) - x1) * end, y1 + (y(to) - y1) * end];
  const angle = Math.atan2(y2 - y1, x2 - x1);
  const tip = [0.45, -0.45].map((by) => `${x2 - 7 * Math.cos(angle + by)} ${y2 - 7 * Math.sin(angle + by)}`);
  const isResponse = what === "ack" || what === "answer" || what === "done" || what === "refused";
  return s("g", { class: `arrow ${isResponse ? "back" : ""} ${hint ? "hint" : ""} ${lost ? "lost" : ""}` },
    s("polyline", { class: "hit", points: [x1, y1, x2, y2].join() }), s("line", { x1, y1, x2, y2 }),
    times > 1 && s("text", { x: x2 + 8, y: y2 + 4 }, `${times} times`),
    isLate ? null : lost ? s("path", { d: `M${x2 - 4} ${y2 - 4}l8 8m0-8l-8 8` }) : s("path", { d: `M${tip[0]}L${x2} ${y2}L${tip[1]}` }));
}

function quorumMarker(story, x, height, left, right) {
  const [verb, name, need] = story.kind === "get" ? ["responded", "R", story.config.r] : ["acknowledged", "W", story.config.w];
  const text = `${Math.max(need, quorum(story).length)} ${verb} (${name} = ${need})`;
  const half = text.length * 3.3;
  return [
    s("rect", { class: "late", x, y: TOP, width: Math.max(0, right - x), height: height - TOP - 4 }),
    s("line", { class: "quorum-line", x1: x, x2: x, y1: TOP - 4, y2: height - 4 }),
    s("text", { class: "quorum-text", x: Math.max(Math.min(x, right - half + 20), left + half + 20), y: 12, "text-anchor": "middle" }, text),
  ];
}
