// @ts-check
// The popover that describes one message of a replay: its purpose, the versions that it carried, and its timing.
// `sent` is the message as it was traced. It is missing for messages of the user ("you") and of background transfers.
import { h, token } from "./draw.js";
import { millis } from "./requests.js";
import { drawValue } from "./values.js";
import { drawClock } from "./versions.js";

/** Returns the sender and the receiver as text. */
export const route = ({ from, to }) => `${from === "you" ? "You" : from} to ${to}`;

/** Returns a sentence that explains the purpose of a message. */
export function purpose({ kind }, { from, to, what, sent, hint, key, text, lost }) {
  if (from === "you") return `Your ${kind} request.`;
  if (to === "you") return what === "refused" ? "The request has failed." : kind === "get" ? "The result of the read." : "The write has succeeded.";
  if (what === "compare") return `They compared their Merkle trees: ${text} differed.`;
  if (kind === "copy") return `${from} sends the whole partition, ${text}, which ${to} lacked.`;
  if (kind === "handoff") return what === "ack" ? `${from} has stored ${key}, so ${to} can drop its hint.` : `${from} delivers its hint of ${key} to ${to}.`;
  if (sent?.what === "forward") return `${from} forwards the request to its coordinator, ${to}.`;
  if (sent?.what === "repair") return `Read repair: ${to} had returned stale data.`;
  if (what === "read") return `${from} asks for the versions that ${to} holds.`;
  if (what === "write") return hint ? `${to} is asked to store this as a hint for ${hint}.` : `${to} is asked to store this.`;
  if (what === "answer") return lost ? `${from} has responded.` : sent.versions.length ? `${from} responds with these versions.` : `${from} has no version of this key.`;
  return what === "ack" ? `${from} acknowledges the write.` : `${from} rejects the request.`;
}

function timing({ sent, lost, isLate, times }) {
  if (!sent) return "";
  const fate = isLate ? "The coordinator was no longer waiting for it." : lost ? "It was lost, or too slow." : sent.took ? `It took ${millis(sent.took)}.` : "";
  return `Sent after ${millis(sent.at)}. ${fate}${times > 1 ? ` This happened ${times} times.` : ""}`;
}

/** Returns the versions in a message. A message from or to the user carries those of the request or its result. */
export function carried(cluster, story, { from, to, sent }) {
  if (from === "you" || sent?.what === "forward") return story.version ? [story.version] : [];
  return to === "you" ? story.found ?? [] : cluster.versionsOf(story.key, sent?.versions ?? []);
}

/** Opens the popover of a message next to the element that was clicked. @param {Element} anchor */
export function openMessage(cluster, story, message, anchor) {
  const card = /** @type {HTMLElement} */ (document.getElementById("message"));
  const who = (id) => (id === "you" ? "You" : token(id));
  const versions = carried(cluster, story, message);
  const unknown = (message.sent?.versions.length ?? 0) - versions.length;
  card.replaceChildren(
    h("h3", { "aria-label": route(message) }, who(message.from), " → ", who(message.to)),
    h("p", { class: "purpose" }, purpose(story, message)),
    ...versions.map((version) => h("div", { class: "carried" }, h("span", { class: "chip" }, version.name),
      h("div", {}, h("div", {}, version.deleted ? "a tombstone" : drawValue(version)), drawClock(version, cluster.versions.get(story.key) ?? [version])))),
    h("p", {}, unknown > 0 && `The page does not know ${unknown} of its versions. `, timing(message)));
  card.togglePopover(true);
  const box = anchor.getBoundingClientRect();
  const { top, bottom } = anchor.closest(".trace-box")?.getBoundingClientRect() ?? box; // do not cover the diagram
  const isBelow = bottom + card.offsetHeight + 20 < innerHeight;
  card.style.left = `${Math.max(12, Math.min(box.left + (box.width - card.offsetWidth) / 2, innerWidth - card.offsetWidth - 12))}px`;
  card.style.top = `${Math.max(12, isBelow ? bottom + 4 : top - card.offsetHeight - 8)}px`;
}

export const closeMessage = () => document.getElementById("message")?.togglePopover(false);
