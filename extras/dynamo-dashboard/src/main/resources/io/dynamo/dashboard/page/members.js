// @ts-check
// Nodes join and leave, after a look at what will move.
import { lesson, token } from "./draw.js";
import { and } from "./requests.js";

/** The change of members that is under way, in words; empty if there is none. It needs every member but a dead one that is removed. */
export function changeWords(cluster) {
  const { ids, members: { change } } = cluster;
  const isCutOff = (id) => ids.some((other) => cluster.cuts.has(cluster.link(id, other))) && !ids.some((other) => other !== id && cluster.reaches(id, other));
  const awaited = ids.filter((id) => (cluster.isUp(id) ? isCutOff(id) : !cluster.isLeaving(id)));
  return change && awaited.length ? `${change}, and waits for ${and(awaited)}` : change;
}

/** @param {HTMLButtonElement} button the one that adds a node @param {any} page */
export function createMembers(button, { cluster, ring, attempt, say, until }) {
  let looks = 0;
  let planned = Promise.resolve(undefined);

  /** Shows on the ring what would move if a node were removed, or else if the next one were added. */
  async function preview(id = "") {
    const look = ++looks;
    planned = planned.then(() => (cluster.members.change ? undefined : cluster.plan(id).catch(() => undefined)));
    const plan = await planned;
    if (look === looks) ring.preview(plan?.owners);
    return plan;
  }

  function hide() {
    looks++;
    ring.preview(undefined);
  }

  /** Lets a button show what it would do while a person points at it. */
  function previews(element, id = "") {
    for (const on of ["pointerenter", "focus"]) element.addEventListener(on, () => preview(id));
    for (const on of ["pointerleave", "blur"]) element.addEventListener(on, hide);
    return element;
  }

  const count = ({ moves }) => `${moves.reduce((sum, { partitions }) => sum + partitions, 0)} of ${cluster.partitions} partitions`;

  /** Follows a change to its end. */
  const follow = (ask, begun, ended) => attempt(async () => {
    looks++;
    await planned; // once the change has begun, a plan is refused
    const plan = await ask();
    ring.preview(plan.owners);
    say(...begun(plan));
    await until(() => !cluster.members.change, Infinity);
    hide();
    ring.sync();
    say(...ended(plan));
    return plan;
  });

  const add = () => follow(() => cluster.add(),
    (plan) => [changeWords(cluster) || `${plan.node} is joining`, `It takes ${count(plan)} from ${and([...new Set(plan.moves.map(({ from }) => from))])}.`],
    (plan) => (cluster.ids.includes(plan.node) ? [`${plan.node} has joined`, `It has taken ${count(plan)}.`] : [`${plan.node} could not join`, lesson("The log shows the reason.")]));

  const remove = (id) => follow(() => cluster.remove(id),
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
