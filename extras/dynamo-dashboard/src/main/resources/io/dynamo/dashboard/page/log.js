// @ts-check
// What happened, newest first.
import { h } from "./draw.js";

const KINDS = { REQUEST: "Requests", NODE: "Nodes", REPAIR: "Repairs", GOSSIP: "Gossip" };
const time = (at) => new Date(at).toLocaleTimeString("en-GB");
const state = { kind: "All", text: "", paused: null };

/** @param {HTMLElement} root */
export function drawLog(root, { cluster, plain = false }) {
  const draw = () => drawLog(root, { cluster, plain });
  // The controls stay, as a person may be typing.
  if (!root.querySelector(".log")) root.replaceChildren(plain ? h("h2", {}, "What happened so far") : controls(cluster, draw), h("ol", { class: "log" }));
  for (const button of root.querySelectorAll("button")) button.setAttribute("aria-pressed", String(button.textContent === state.kind || (button.textContent === "Pause" && !!state.paused)));
  const events = (state.paused ?? cluster.events).filter(({ kind, text }) => (state.kind === "All" || KINDS[kind] === state.kind) && text.toLowerCase().includes(state.text.toLowerCase())).slice(0, plain ? 6 : 100);
  root.querySelector(".log").replaceChildren(...(events.length ? events.map(({ at, text }) => h("li", {}, h("time", {}, `${time(at)}`), text)) : [h("li", { class: "muted" }, "Nothing yet.")]));
}

function controls(cluster, draw) {
  const kinds = ["All", ...Object.values(KINDS)];
  return h("div", { class: "row" },
    h("div", { class: "segments", role: "group", "aria-label": "Show" }, kinds.map((kind) => h("button", { type: "button", onclick: () => { state.kind = kind; draw(); } }, kind))),
    h("input", { type: "search", placeholder: "Search", "aria-label": "Search the log", value: state.text, oninput: (event) => { state.text = event.target.value; draw(); } }),
    h("button", { type: "button", onclick: () => { state.paused = state.paused ? null : [...cluster.events]; draw(); } }, "Pause"));
}
