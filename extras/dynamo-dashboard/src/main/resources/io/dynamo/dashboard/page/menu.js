// @ts-check
// The popover menu of a node: describes the node, and offers actions on it and on its links.
import { h, token } from "./draw.js";

/** The faults that the menu offers for a single link, by label. */
const FAULTS = { "100 ms latency": { delayMillis: 100 }, "20 % packet loss": { lossPercent: 20 }, "cut in one direction": { cut: true, oneWay: true }, "no fault": {} };

/** Returns the state that the menu's buttons depend on, as a string that can be compared. */
const menuState = (cluster, id) => JSON.stringify([cluster.isUp(id), cluster.isPaused(id), cluster.slowDisks.includes(id),
  cluster.faults.filter(({ from, to }) => from === id || to === id), cluster.members.change, cluster.config.n]);

function describeNode(cluster, id) {
  const { partitions, hints, diskDelayMillis: slow } = cluster.nodes.get(id);
  const kept = Object.values(hints).reduce((a, b) => a + b, 0);
  return [`Has ${partitions} virtual nodes, out of ${cluster.partitions} partitions.`, cluster.isUnseen(id) && `The dashboard cannot reach it: ${cluster.nodes.get(id).unseen}.`,
    kept && `Holds ${kept} ${kept === 1 ? "hint" : "hints"} for other nodes.`, slow && `Its disk needs ${slow} ms more for each write.`].filter(Boolean).join(" ");
}

/** Updates an open menu. It closes after a membership change, because its buttons may name a node that has left. */
export function updateMenu(cluster, reopen) {
  const menu = /** @type {any} */ (document.getElementById("menu"));
  const { node, members, situation: shown } = menu.dataset;
  if (!menu.matches(":popover-open")) return;
  if (members !== cluster.ids.join()) menu.hidePopover();
  else if (shown !== menuState(cluster, node)) reopen(node);
  else menu.querySelector("p").textContent = describeNode(cluster, node);
}

/** Opens or redraws a node's menu. `page` has the actions of main.js. @param {string} id @param {any} page */
export function openMenu(id, page) {
  const { cluster, ring, via, kill, revive, cut, split, attempt, enter, done, members } = page;
  const menu = /** @type {any} */ (document.getElementById("menu"));
  const slow = cluster.slowDisks.includes(id);
  const others = cluster.ids.filter((other) => other !== id);
  const isCut = others.some((other) => cluster.cuts.has(cluster.link(id, other)));
  const hasLinkFault = cluster.faults.some(({ from, to }) => from === id || to === id);
  /** Cuts or restores a link, and redraws the menu unless the user has closed it meanwhile. */
  const toggle = async (other) => {
    await cut(id, other);
    if (!menu.matches(":popover-open")) return;
    openMenu(id, page);
    menu.querySelectorAll(".wires button")[others.indexOf(other)].focus();
  };
  const act = (run) => async () => { menu.hidePopover(); await attempt(run); done(); };
  const network = (change) => cluster.change("POST", "network", { from: id, ...change });
  const controls = () => [
    h("div", { class: "wires", role: "group", "aria-label": `Links of ${id}` }, h("span", {}, "Links"), others.map((other) => {
      const works = !cluster.cuts.has(cluster.link(id, other));
      return h("button", { type: "button", "aria-pressed": String(works), "aria-label": `Link to ${other}`, title: works ? `Cut the link to ${other}` : `Restore the link to ${other}`, onclick: () => toggle(other) }, token(other, works ? "" : "off"));
    })),
    h("button", { type: "button", onclick: act(() => (cluster.isUp(id) ? kill(id) : revive(id))) }, cluster.isUp(id) ? "Kill" : cluster.isPaused(id) ? "Resume" : "Restart"),
    cluster.isPaused(id) && h("button", { type: "button", onclick: act(() => kill(id)) }, "Kill"),
    cluster.isUp(id) && h("button", { type: "button", onclick: act(() => cluster.change("POST", `nodes/${id}/pause`)) }, "Pause"),
    h("button", { type: "button", onclick: act(() => cluster.change("POST", `nodes/${id}/disk`, { delayMillis: slow ? 0 : 100 })) }, slow ? "Restore its disk" : "Slow its disk by 100 ms"),
    h("select", { "aria-label": `Change a link of ${id}`, onchange: (event) => { const [to, fault] = event.target.value.split(": "); act(() => network({ to, ...FAULTS[fault] }))(); } }, h("option", {}, "Change one link"),
      others.map((other) => h("optgroup", { label: `Link to ${other}` }, Object.keys(FAULTS).map((fault) => h("option", {}, `${other}: ${fault}`))))),
    hasLinkFault && h("button", { type: "button", onclick: act(() => network({ to: others })) }, "Restore its links"),
    !isCut && h("button", { type: "button", onclick: act(() => split([id])) }, "Isolate it"),
    !hasLinkFault && h("button", { type: "button", onclick: act(() => network({ to: others, delayMillis: 100 })) }, "Slow its links by 100 ms"),
    !cluster.isLeaving(id) && h("button", { type: "button", onclick: act(() => enter(via === id ? "" : id)) }, via === id ? "Send requests to any node" : "Send my requests here"),
    members.previews(h("button", { type: "button", disabled: !!cluster.members.change || cluster.ids.length <= cluster.config.n, onclick: act(() => members.remove(id)) }, "Remove from the cluster"), id),
  ].filter(Boolean);
  Object.assign(menu.dataset, { node: id, members: cluster.ids.join(), situation: menuState(cluster, id) });
  menu.replaceChildren(
    h("h3", {}, token(id), cluster.isUp(id) ? " is up" : cluster.isPaused(id) ? " is paused" : " is down"),
    h("p", {}, describeNode(cluster, id)),
    ...(cluster.isDemo ? controls() : []));
  const box = ring.disc(id).getBoundingClientRect();
  if (!menu.matches(":popover-open")) menu.showPopover();
  menu.querySelector("button")?.focus({ preventScroll: true });
  menu.style.left = `${Math.max(12, Math.min(box.right + 10, innerWidth - menu.offsetWidth - 12))}px`;
  menu.style.top = `${Math.max(12, Math.min(box.top - 8, innerHeight - menu.offsetHeight - 12))}px`;
}
