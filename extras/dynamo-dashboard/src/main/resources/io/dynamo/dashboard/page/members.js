// @ts-check
// Adds and removes nodes, and previews on the ring which partitions would move.
import { lesson, token } from "./draw.js";
import { and } from "./requests.js";

/** Describes the running membership change, or returns "". It names the members that block the change: those that
 * are isolated, and those that are down and not leaving. */
export function changeWords(cluster) {
  const { ids, members: { change } } = cluster;
  const isCutOff = (id) => ids.some((other) => cluster.cuts.has(cluster.link(id, other))) && !ids.some((other) => other !== id && cluster.reaches(id, other));
  const awaited = ids.filter((id) => (cluster.isUp(id) ? isCutOff(id) : !cluster.isLeaving(id)));
  return change && awaited.length ? `${change}, and waits for ${and(awaited)}` : change;
}

/** @param {HTMLButtonElement} button the one that adds a node @param {any} page */
export function createMembers(button, { cluster, ring, attempt, say, until }) {
  /** Incremented whenever the preview changes, so that a plan that arrives late is not shown. */
  let previewNumber = 0;
  let planned = Promise.resolve(undefined); // the latest request for a plan, which is a dry run of a change

  /** Shows on the ring what would move if node `id` were removed or, without an id, if a node were added. */
  async function preview(id = "") {
    const ownNumber = ++previewNumber;
    planned = planned.then(() => (cluster.members.change ? undefined : cluster.plan(id).catch(() => undefined)));
    const plan = await planned;
    if (ownNumber === previewNumber) ring.preview(plan?.owners);
    return plan;
  }

  function hide() {
    previewNumber++;
    ring.preview(undefined);
  }

  /** Makes a button show its preview while it is hovered or focused. */
  function previews(element, id = "") {
    for (const on of ["pointerenter", "focus"]) element.addEventListener(on, () => preview(id));
    for (const on of ["pointerleave", "blur"]) element.addEventListener(on, hide);
    return element;
  }

  const count = ({ moves }) => `${moves.reduce((sum, { partitions }) => sum + partitions, 0)} of ${cluster.partitions} partitions`;

  /** Requests a membership change, and waits for its end. The other two arguments return the headlines to show. */
  const runChange = (requestChange, startHeadline, endHeadline) => attempt(async () => {
    previewNumber++;
    await planned; // let a pending plan finish, because the server rejects it once the change has begun
    const plan = await requestChange();
    ring.preview(plan.owners);
    say(...startHeadline(plan));
    await until(() => !cluster.members.change, Infinity);
    hide();
    ring.sync();
    say(...endHeadline(plan));
    return plan;
  });

  const add = () => runChange(() => cluster.add(),
    (plan) => [changeWords(cluster) || `${plan.node} is joining`, `It takes ${count(plan)} from ${and([...new Set(plan.moves.map(({ from }) => from))])}.`],
    (plan) => (cluster.ids.includes(plan.node) ? [`${plan.node} has joined`, `It has taken ${count(plan)}.`] : [`${plan.node} could not join`, lesson("The log shows the reason.")]));

  const remove = (id) => runChange(() => cluster.remove(id),
    (plan) => [changeWords(cluster) || `${id} is leaving`, `Its ${count(plan)} move to ${and([...new Set(plan.moves.map(({ to }) => to))])}.`],
    ({ down }) => (cluster.ids.includes(id) ? [`${id} could not leave`, lesson("The log shows the reason.")]
      : [`${id} has left`, down ? "It was down, so nothing was copied from it: a write that no other node had is lost." : "Its partitions were copied to the other nodes first."]));

  function render() {
    const { change, next } = cluster.members;
    button.hidden = !cluster.isDemo || !next;
    button.disabled = !!change;
    if (button.dataset.next !== next) button.replaceChildren("Add ", token(next));
    button.dataset.next = next;
  }

  previews(button).onclick = add;
  return { add, remove, preview, previews, hide, render };
}
