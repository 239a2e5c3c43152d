// @ts-check
// Draws the cluster's event log, newest first: with filters in the Log tab, or without them (`plain`) beside it.
import { h, whenReleased } from "./draw.js";

const KINDS = { REQUEST: "Requests", NODE: "Nodes", REPAIR: "Repairs", GOSSIP: "Gossip" };
const time = (at) => new Date(at).toLocaleTimeString("en-GB");
/** The filters. `paused` holds the events as they were when the user paused the log, or null while it is live. */
const state = { kind: "All", text: "", paused: null };

/** Draws the newest 100 lines that match the filters. @param {HTMLElement} root */
export function drawLog(root, { cluster, replayLogLine, plain = false }) {
  const draw = () => drawLog(root, { cluster, replayLogLine, plain });
  // The controls are created only once, because the user may be typing in them.
  if (!root.querySelector(".log")) root.replaceChildren(plain ? h("h2", {}, "What happened so far") : controls(cluster, draw), h("ol", { class: "log" }));
  for (const button of root.querySelectorAll(".row button")) button.setAttribute("aria-pressed", String(button.textContent === state.kind || (button.textContent === "Pause" && !!state.paused)));
  const isWanted = ({ kind, text }) => (state.kind === "All" || KINDS[kind] === state.kind) && text.toLowerCase().includes(state.text.toLowerCase());
  const events = (plain ? cluster.events : (state.paused ?? cluster.events).filter(isWanted)).slice(0, 100);
  const list = root.querySelector(".log");
  whenReleased(list, () => {
    const focused = list.querySelector(":focus")?.id;
    list.replaceChildren(...(events.length ? events.map((event) => drawLine(event, replayLogLine)) : [h("li", { class: "muted" }, cluster.events.length ? "No line matches." : "Nothing yet.")]));
    if (focused) document.getElementById(focused)?.focus({ preventScroll: true });
  });
}

/** Draws one line of the log. A line with a trace is a button that replays its request. */
function drawLine(line, replayLogLine) {
  const replay = () => h("button", { type: "button", class: "recall", id: `line-${line.id}`, title: "Replay this request", onclick: () => replayLogLine(line) }, line.text);
  return h("li", {}, h("time", {}, time(line.at)), line.traceId ? replay() : line.text);
}

function controls(cluster, draw) {
  const kinds = ["All", ...Object.values(KINDS)];
  return h("div", { class: "row" },
    h("div", { class: "segments", role: "group", "aria-label": "Show" }, kinds.map((kind) => h("button", { type: "button", onclick: () => { state.kind = kind; draw(); } }, kind))),
    h("input", { type: "search", placeholder: "Search", "aria-label": "Search the log", value: state.text, oninput: (event) => { state.text = event.target.value; draw(); } }),
    h("button", { type: "button", onclick: () => { state.paused = state.paused ? null : [...cluster.events]; draw(); } }, "Pause"));
}
