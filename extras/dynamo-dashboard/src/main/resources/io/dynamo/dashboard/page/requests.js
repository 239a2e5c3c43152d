// @ts-check
// Builds "stories". A story is a request or a data transfer, prepared for replay by ring.js and trace.js: its messages
// on a stretched time axis, its outcome at each node, and a summary for the headline. The node id "you" is the user.
// A trace has measured times, in microseconds. A story has "story times", in arbitrary units that suit an animation.

/** @typedef {{at: number, took: number, from: string, to: string, what: string, hint?: string, lost?: boolean, isLate?: boolean, times?: number, key?: string, text?: string, sent?: any}} Message */

export const millis = (micros) => `${(micros / 1000).toFixed(micros < 10_000 ? 1 : 0)} ms`;
export const and = (words) => (words.length > 1 ? `${words.slice(0, -1).join(", ")} and ${words.at(-1)}` : words[0] ?? "");

const USER_FLIGHT = 900; // the story time of a message between the user and a node
const FLIGHT_MIN = 450; // the minimum story time of a message between two nodes

/** Keeps only the first of the lost messages of one kind between two nodes, with their number in `times`. */
function withoutRetries(messages) {
  const alike = (a) => (a.lost ? messages.filter((b) => b.lost && b.from === a.from && b.to === a.to && b.what === a.what) : [a]);
  return messages.filter((message) => alike(message)[0] === message).map((message) => ({ ...message, times: alike(message).length }));
}

/** Returns the heading of a failed request. A write may have been stored, unless its `outcome` rules that out. */
const failure = (kind, outcome) => (kind === "get" || outcome === "NOT_APPLIED" ? "Rejected" : "Outcome unknown");

/**
 * Makes measured times causal: a message takes at least 1 µs, and starts after those that its sender had received.
 * `at` and `until` are the adjusted start and end, `ended` is the measured end, and `sent` is the original message.
 */
function inOrder(messages) {
  const placed = [];
  for (const message of messages) {
    const received = placed.filter(({ to, ended }) => to === message.from && ended <= message.at);
    const at = Math.max(message.at, ...received.map(({ until }) => until));
    placed.push({ ...message, sent: message, at, until: at + Math.max(1, message.took), ended: message.at + message.took });
  }
  return placed;
}

/**
 * Returns a function from measured time to story time. Latencies range from microseconds to seconds, so gaps
 * are scaled logarithmically, which keeps the order of events. Texts always show the measured times.
 */
function stretch(messages, quorumAt) {
  const points = [...new Set([...(quorumAt ? [quorumAt] : []), ...messages.flatMap(({ at, until }) => [at, until])])].sort((a, b) => a - b);
  const drawn = new Map();
  let now = 0;
  points.forEach((time, i) => {
    if (i) now += 40 + 150 * Math.log2(1 + (time - points[i - 1]) / 80);
    const landing = messages.filter(({ from, to, until, lost }) => until === time && from !== to && !lost);
    now = Math.max(now, ...landing.map(({ at }) => drawn.get(at) + FLIGHT_MIN));
    drawn.set(time, now);
  });
  return (time) => drawn.get(time) ?? 0;
}

/** Converts a request's trace into a story. */
export function storyOf(trace, config) {
  const kind = trace.operation;
  const isRead = kind === "get";
  const isResponse = (what) => what === "ack" || what === "answer" || what === "refused";
  const all = trace.messages ?? [];
  const placed = inOrder(withoutRetries(all));
  const acked = placed.filter(({ to, what, lost }) => !lost && (what === "ack" || what === "answer") && to === trace.coordinator);
  // If `inOrder` has delayed a response that belongs to the quorum, delay the moment of the quorum as well.
  const quorumTime = trace.quorumAt && Math.max(trace.quorumAt, ...acked.filter(({ ended }) => ended <= trace.quorumAt).map(({ until }) => until));
  const scale = stretch(placed, quorumTime);
  const start = USER_FLIGHT;
  /** @type {Message[]} */
  const messages = placed.filter(({ from, to }) => from !== to).map(({ at, until, ended, took, from, to, what, hintFor, lost, times, sent }) => ({
    sent, // the original message, with its measured times
    at: start + scale(at), took: Math.max(FLIGHT_MIN, scale(until) - scale(at)), from, to, lost, times,
    isLate: lost && isResponse(what) && ended - took >= trace.doneAt, // sent after the request had ended
    what: what === "forward" ? (isRead ? "read" : "write") : what === "repair" ? "write" : what, hint: hintFor.length && !isResponse(what) ? hintFor.join(", ") : undefined }));
  const quorumAt = quorumTime ? start + scale(quorumTime) : 0;
  const acks = acked.map(({ until, ended, from }) => ({ id: from, at: start + scale(until), micros: ended }));
  const entry = trace.entry || trace.coordinator;
  if (entry) messages.unshift({ at: 0, took: USER_FLIGHT, from: "you", to: entry, what: isRead ? "read" : "write" });
  const ok = trace.ok !== false && !trace.problem;
  if (entry) messages.push({ at: Math.max(quorumAt, start) + 30, took: USER_FLIGHT, from: entry, to: "you", what: ok ? "done" : "refused" });
  return { id: trace.id, kind, key: trace.key, ok, failure: failure(kind), problem: trace.problem ?? "", entry, coordinator: trace.coordinator, list: trace.preferenceList, messages, acks, start, quorumAt,
    config: { ...config, n: trace.n || config.n, [isRead ? "r" : "w"]: trace.required || config[isRead ? "r" : "w"] },
    micros: trace.quorumAt, endAt: Math.max(quorumAt + USER_FLIGHT, ...messages.map(({ at, took }) => at + took)), outcome: outcomes(trace, all) };
}

/** Returns a short text for each node that says how the request ended there. */
function outcomes(trace, messages) {
  const outcome = {};
  const isRead = trace.operation === "get";
  for (const { at, took, from, to, what, hintFor, lost } of messages) {
    if (what === "forward") outcome[from] = "forwarded it";
    if ((what === "write" || what === "read") && lost) outcome[to] ??= "no response";
    if (what === "write" && !lost) outcome[to] ??= from === to ? "waiting for its disk" : "no response yet";
    if (what === "refused") outcome[from] = "rejected it";
    if (what === "ack") outcome[from] = hintFor.length ? `hint for ${hintFor.join(", ")}` : `stored after ${millis(at + took)}`;
    if (what === "answer" && isRead) outcome[from] ??= lost ? "responded too late" : `responded after ${millis(at + took)}`;
  }
  // A hint also names primaries that got no request because they were known to be unresponsive.
  for (const target of messages.flatMap(({ hintFor }) => hintFor)) outcome[target] ??= "unreachable";
  for (const { to, what } of messages) if (what === "repair") outcome[to] = "stale, repaired";
  return outcome;
}

/** Adds the versions and the summary to a story, from the response to its request. */
export function withResponse(story, answer, problem, versions, latest) {
  const byName = (name) => versions.find((version) => version.name === name);
  if (problem) {
    const heading = problem.status >= 400 && problem.status < 500 ? "Rejected" : failure(story.kind, problem.outcome);
    return { ...story, ok: false, failure: heading, problem: problem.detail, summary: { title: problem.status === 503 ? heading : problem.title, text: problem.detail } };
  }
  if (story.kind === "get") {
    const found = answer.siblings.map(({ version }) => byName(version)).filter(Boolean);
    // A read returns no tombstones or expired versions. Assume that it saw them, unless it returned a version that has been replaced.
    const isOld = found.some((version) => !latest.includes(version));
    const seen = [...found, ...latest.filter(({ absence }) => absence && !isOld)];
    const missed = latest.filter((version) => !seen.includes(version));
    return { ...story, found, seen, context: answer.context, summary: { title: readTitle(answer.siblings.length, found, seen, missed), ...readWords(story, answer) } };
  }
  return { ...story, version: byName(answer.version), summary: writeWords(story, answer) };
}

const names = (versions) => and(versions.map(({ name }) => name));
/** Completes "the key …", given current versions that have no value. */
export const whyNoValue = (versions) => (versions.some(({ absence }) => absence === "EXPIRED") ? "has expired" : "is deleted");
const distinct = (words) => [...new Set(words)];

/** Returns the nodes that had responded when the request succeeded. They can be more than R or W. */
export const quorum = ({ acks, micros }) => distinct(acks.filter((ack) => ack.micros <= micros).map(({ id }) => id));

function readWords(story, { siblings, repaired }) {
  const values = siblings.map(({ version, text }) => ({ name: version, value: text }));
  const answered = quorum(story);
  const others = answered.filter((id) => !story.list.slice(0, story.config.n).includes(id));
  const role = others.length === 1 ? "a fallback node" : "fallback nodes";
  const who = !others.length ? "" : others.length === answered.length ? `, as ${role}` : `, ${and(others)} as ${role}`;
  const text = [answered.length && `${and(answered)} responded${who}.`, repaired.length && `Read repair updates ${and(repaired)}.`];
  return { text: text.filter(Boolean).join(" "), values };
}

/** `count` siblings were returned, of which the page knows those in `found`. `seen` also has tombstones. */
function readTitle(count, found, seen, missed) {
  if (found.length < count) return `The read found ${count === 1 ? "one value" : `${count} values`}`;
  if (missed.length) return `The read found ${names(found) || "nothing"}, and missed ${names(missed)}`;
  if (!count) return `The read found nothing${seen.length ? `: the key ${whyNoValue(seen)}` : ""}`;
  return `The read found ${names(found)}${count > 1 ? ", which are concurrent" : ""}`;
}

function writeWords(story, { version, replicas }) {
  const inPreferenceOrder = (ids) => distinct(ids).sort((a, b) => story.list.indexOf(a) - story.list.indexOf(b));
  const done = replicas.filter(({ ok, late }) => ok || late);
  const stored = inPreferenceOrder(done.filter(({ hintFor }) => !hintFor).map(({ node }) => node));
  const hints = done.filter(({ hintFor }) => hintFor);
  const holders = inPreferenceOrder(hints.map(({ node }) => node));
  const targets = inPreferenceOrder(hints.flatMap(({ hintFor }) => hintFor.split(", "))).filter((id) => !stored.includes(id));
  const what = story.kind === "delete" ? `The tombstone ${version ?? ""}`.trim() : version ?? "The write";
  const where = stored.length ? `is stored on ${and(stored)}` : holders.length ? "has reached no primary replica" : "is stored";
  const kept = targets.length ? `; ${and(holders)} ${holders.length === 1 ? "has a hint" : "have hints"} for ${and(targets)}` : "";
  const acknowledgers = quorum(story);
  return { title: `${what} ${where}${kept}`, text: acknowledgers.length ? `It succeeded after ${millis(story.micros)}, once ${and(acknowledgers)} had acknowledged it.` : "Enough nodes have acknowledged it." };
}

/** Returns the story of delivered hints. */
export function handoffStory(deliveries) {
  const messages = deliveries.slice(0, 12).flatMap(({ from, to, key }, i) => [
    { at: i * 90, took: 600, from, to, what: "write", hint: to, key }, { at: i * 90 + 660, took: 300, from: to, to: from, what: "ack", key }]);
  const keys = distinct(deliveries.map(({ key }) => key));
  return { kind: "handoff", ok: true, messages, count: keys.length, endAt: Math.max(...messages.map(({ at, took }) => at + took)), keys };
}

/** Returns the story of an anti-entropy repair between two replicas, or of a new replica that copied a partition. */
export function repairStory({ a, b, keysDiffering, partition, copied }) {
  const text = keysDiffering === 1 ? "1 key" : `${keysDiffering} keys`;
  if (copied) {
    const messages = [{ at: 0, took: 600, from: b, to: a, what: "write", text }];
    return { kind: "copy", ok: true, messages, count: keysDiffering, endAt: 600, partition, outcome: { [a]: `copied ${text}`, [b]: "sent the partition" } };
  }
  const messages = [{ at: 0, took: 600, from: a, to: b, what: "compare", text }];
  return { kind: "repair", ok: true, messages, count: keysDiffering, endAt: 600, partition, outcome: { [a]: "in sync again", [b]: "in sync again" } };
}
