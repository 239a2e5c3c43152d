// @ts-check
// The page of one store: handles the user's actions and the cluster's events, and renders the selected key and tab.
// A "story" is a request or a data transfer that the page replays in slow motion (see requests.js).
import { TOKEN_REFUSED, dropTokenFromAddress } from "./access.js";
import { Cluster, Refused, and } from "./cluster.js";
import { createRing } from "./ring.js";
import { createTrace } from "./trace.js";
import { drawVersions } from "./versions.js";
import { closeWholeValue, drawValues } from "./values.js";
import { canReplace, createConsole } from "./console.js";
import { ignoreRepeatedPresses, once } from "./once.js";
import { outlook, waitingWords } from "./outlook.js";
import { drawTrees } from "./trees.js";
import { drawHints } from "./hints.js";
import { drawGossip } from "./gossip.js";
import { wholeRing } from "./whole-ring.js";
import { drawQuorum } from "./quorum.js";
import { drawLog } from "./log.js";
import { openMenu, updateMenu } from "./menu.js";
import { createPlayer } from "./player.js";
import { closeMessage, openMessage } from "./message.js";
import { storyFromLog } from "./earlier.js";
import { drawCode, recordAction } from "./code.js";
import * as address from "./address.js";
import { changeWords, createMembers } from "./members.js";
import { h, isStill, lesson, sentences, whenReleased } from "./draw.js";
import { millis } from "./requests.js";

const $ = (/** @type {string} */ id) => /** @type {any} */ (document.getElementById(id));
let TABS = { versions: "Versions", hints: "Hints", trees: "Trees", gossip: "Gossip", quorum: "Quorum", log: "Log", code: "Code" };
/** The paper's term and section for each tab. */
const TERMS = { versions: "Vector clocks, §4.4", hints: "Hinted handoff, §4.6", trees: "Merkle trees, §4.7", gossip: "Gossip, §4.8", quorum: "N, R and W, §4.5", log: "" };
const OFFLINE_SECONDS = 5; // the page shows that it is offline after this long without a message from the server
const RESTARTING = "Restarting nodes…";
const KEYS_MAX = 200; // the number of keys that the key field suggests
const QUIET_MILLIS = 5000; // other clients' requests are replayed again once they have paused for this long

const tall = matchMedia("(min-height: 940px) and (min-width: 1000px)");
const cluster = new Cluster();
// The page's state. `chosen`: the ids (dots) of the versions that the next put replaces. `via`: the node that gets
// requests, or "" for any. `history`: the inputs of the last drawn version graph. `pair`: the nodes in the Trees tab.
// `pendingStory`: another client's request whose result is shown without a replay. `shownStory`: the story in the
// headline, if any. `lastRepair`: the latest story in which anti-entropy repaired the partition of the open key.
const page = { key: "cart_42", chosen: /** @type {string[]} */ ([]), tab: "versions", panel: "", history: [], gossipRounds: 0, pair: null, via: "", playing: Promise.resolve(), opening: /** @type {Promise<any>} */ (Promise.resolve()), lastForeignRequestAt: 0, foreignReplays: 0, pendingStory: null, shownStory: null, lastRepair: null, shownPrimaries: "" };
let player, ring, trace, guide, members;

// --- user actions

/** Runs a user action. If the server rejects it, the error is shown and returned instead of thrown. */
async function attempt(run) {
  try {
    return await run();
  } catch (e) {
    if (!(e instanceof Refused)) throw e;
    say(e.problem.title ?? "Not now", e.message);
    render();
    return { ok: false, problem: e.message };
  }
}

function openKey(key) {
  $("key").value = key;
  return loadKey(key);
}

/** Shows a key, but leaves the key field alone, in which the user may be typing. */
const loadKey = (key) => (page.opening = attempt(async () => {
  ring.stop();
  address.set({ key });
  if (key !== page.key) page.chosen = [];
  page.key = key;
  page.isUnplaced = false;
  await cluster.open(key).catch((e) => { page.isUnplaced = e.problem?.status === 503; throw e; });
  if (page.key !== key) return;
  page.pair = null;
  page.chosen = cluster.latest(key).map(({ dot }) => dot);
  ring.select(key);
  sayPrimaries();
  render();
}));

/** Shows the key's primaries in the headline. `render` updates it if they change while it is still shown. */
function sayPrimaries() {
  const isOne = cluster.config.n === 1;
  const verb = !cluster.isDemo ? `${isOne ? "is" : "are"} responsible for` : !cluster.keys.has(page.key) ? "will store" : isOne ? "stores" : "store";
  say(`${and(cluster.primaries(page.key))} ${verb} ${page.key}`,
    lesson(cluster.showsValues ? "The key is hashed to a point on the ring. The first N nodes of its preference list store it."
      : "Type a key to see its versions. This dashboard is not allowed to list the keys of this store, and shows only the sizes of values."));
  page.shownPrimaries = cluster.primaries(page.key).join();
}

function showLegend() {
  trace.forget();
  closeMessage();
  const sign = (look, text) => h("li", {}, h("span", { class: "sample" }, look), text);
  $("trace").replaceChildren(h("ul", { class: "legend" },
    sign(h("span", { class: "chip" }, "v1"), "a replica: the version that a node stores"),
    sign(h("span", { class: "chip hint" }, "v1 for A"), "a hint: a write that a node holds for an unreachable replica"),
    sign(h("span", { class: "chip old" }, "v1"), "a stale replica, which has missed a write"),
    !cluster.isDemo && sign(h("span", { class: "chip unseen" }, "not seen"), "a node that the dashboard cannot reach, so its data is unknown"),
    cluster.isDemo && sign([h("span", { class: "moving write" }), h("span", { class: "moving" })], "a background write, and a gossip message"),
    sign(h("span", { class: "stripes" }), `the ring: ${cluster.partitions} partitions, coloured by node; each dot is a key`)));
}

const form = createConsole({ cluster, page, attempt, pickKey: (key) => pickKey(key), render });

const kill = (id) => attempt(async () => {
  await cluster.kill(id);
  if (!cluster.isUp(id)) say(`${id} is down`, describeLoss(id));
  refresh();
  render();
});

const revive = (id) => attempt(async () => {
  const started = performance.now();
  const { hintsDelivered } = await cluster.revive(id);
  const isShown = hintsDelivered && (await cluster.awaitHandoff(started));
  if (!isShown && cluster.isUp(id)) say(`${id} is back`, hintsDelivered ? `${hintsDelivered === 1 ? "A hint was" : `${hintsDelivered} hints were`} delivered to it.` : explainNoHint(id));
  refresh();
  render();
});

const power = (id) => (cluster.isUp(id) ? kill(id) : revive(id));

/** Explains why no hint was delivered to a restarted node. */
function explainNoHint(id) {
  const away = cluster.hints().filter(({ target, holder }) => target === id && !cluster.reaches(holder, id)).map(({ holder }) => holder);
  if (away.length) return `A hint for it is on ${and([...new Set(away)])}, which cannot be reached.`;
  return cluster.waitingFor()[id] ? "Its missed writes have not been delivered yet." : "No hint was waiting for it.";
}

function describeLoss(id) {
  const { hint } = cluster.holdings(page.key)[id];
  if (hint) return `It held a hint of ${page.key} for ${and(hint.for)}.`;
  if (!cluster.primaries(page.key).includes(id)) return `It is not a primary replica of ${page.key}.`;
  return cluster.config.n === 1 ? `It was the only replica of ${page.key}.` : `It was one of the ${cluster.config.n} replicas of ${page.key}.`;
}

/** Compares the Merkle trees now. A background comparison may be faster, so any repair in the meantime counts. */
const compare = () => once(["compare", page.key], () => attempt(async () => {
  const { key } = page;
  const didDiffer = differs();
  const earlier = page.playingStory === page.lastRepair ? null : page.lastRepair;
  const repair = () => page.lastRepair !== earlier && page.lastRepair;
  say("The replicas are comparing their Merkle trees", lesson("They first wait a few seconds for writes in flight."));
  const { keysRepaired } = await cluster.exchange(key);
  // The events of a repair may arrive after the response.
  if (keysRepaired || didDiffer) await until(() => repair() && !differs(), keysRepaired ? 3 : 1);
  if (key !== page.key) return { keysRepaired };
  if (repair()) {
    if (!page.shownStory) replay(repair());
  } else if (differs()) say(keysRepaired ? "The replicas still differ" : "Nothing was repaired", !keysRepaired && "The replicas still differ.", lesson("They can compare their trees only while they can reach each other."));
  else say(keysRepaired || didDiffer ? "The replicas agree again" : "Nothing was left to repair", "The replicas have the same versions.");
  render();
  return { keysRepaired: keysRepaired || (repair()?.count ?? 0) };
}));

/** Redraws the ring. While a replay is running or expected, the nodes show their old versions until it updates them. */
const refresh = () => (page.playingStory || cluster.ownRequestCount || cluster.isDelivering ? ring.draw() : ring.sync());

const configure = (change) => attempt(async () => {
  let isSlow = false;
  const timer = setTimeout(() => { isSlow = true; say("The new setting is not in effect yet", lesson("The nodes must agree on it, after finishing any earlier change.")); }, 1000);
  const done = cluster.configure(change).finally(() => clearTimeout(timer));
  render();
  await done;
  if (isSlow && Object.entries(cluster.wanted).every(([name, value]) => cluster.config[name] === value)) say("The new setting is in effect");
  ring.sync();
  render();
});
const cut = (a, b) => cluster.isDemo && attempt(async () => {
  await cluster.cut(a, b);
  say(`The link between ${a} and ${b} ${cluster.cuts.has(cluster.link(a, b)) ? "is cut" : "works again"}`);
  ring.sync();
  render();
});
const split = (side) => attempt(async () => {
  await cluster.split(side);
  // Meanwhile a node may have joined, or a link been restored.
  if (cluster.isSplit(side)) say("The network is partitioned", `${and(side)} cannot reach the others.`);
  else say("The network is not partitioned", "Some link between the two sides still works.");
  ring.sync();
  render();
});
const work = (isOn, chaos) => attempt(async () => { await cluster.setWorkload(isOn, chaos); render(); });
const heal = () => attempt(async () => {
  const started = performance.now();
  const waited = Object.keys(cluster.waitingFor()).length;
  if (cluster.ids.some((id) => !cluster.isUp(id))) say(RESTARTING);
  await cluster.heal();
  if (waited) await cluster.awaitHandoff(started);
  const isWaiting = Object.keys(cluster.waitingFor()).length > 0;
  // Healing takes a while, and something else may have broken meanwhile.
  if (!page.playingStory && !cluster.isBroken) say("Everything works again", isWaiting ? "Missed writes are being delivered." : waited ? "Missed writes were delivered." : "No missed write is waiting.");
  else if ($("said").firstChild.textContent === RESTARTING) sayPrimaries();
  refresh();
  render();
});

// --- cluster events

function handleClusterEvent(event) {
  if (event.type === "trace" && event.trace.key === page.key) replay(event.trace);
  if (event.type === "foreign" && event.trace.key === page.key) handleForeignRequest(event.trace);
  if (event.type === "movement" && event.movement.partition === cluster.partitionOf(page.key)) page.lastRepair = event.movement;
  if (event.type === "movement" && concernsOpenKey(event.movement) && !player.isPaused) replay(event.movement);
  if (event.type === "gossip" && (page.tab === "gossip" || cluster.workload.running)) animateGossip();
  if (event.type === "written" && cluster.workload.running) ring.flow(cluster.written);
  if (event.type === "action") { recordAction(event.call, cluster).then(scheduleRender); scheduleRender(); }
  if (event.type === "change") scheduleRender();
  if (event.type === "withdrawn" && event.key === page.key) withdrawValues();
  if (event.type === "reload") closeWholeValue();
  if (event.type === "reload") loadKey(page.key);
}

/** Removes the values that a read or a popover still shows, after they were deleted or have expired. */
function withdrawValues() {
  closeWholeValue();
  closeMessage();
  $("message").replaceChildren();
  $("live").textContent = "";
  if (page.lastStory?.summary?.values?.splice(0).length) sayPrimaries();
}

/** Replays the first two of a burst of other clients' requests. For the others, only the result is shown. */
function handleForeignRequest(story) {
  const now = performance.now();
  if (now - page.lastForeignRequestAt > QUIET_MILLIS) page.foreignReplays = 0;
  page.lastForeignRequestAt = now;
  if (page.playingStory) return;
  if (page.foreignReplays++ < 2) replay(withSummary(story)); else page.pendingStory = story;
}

/** Whether a "movement" (a handoff, repair or partition copy) involves the selected key. */
const concernsOpenKey = ({ keys, partition }) => keys?.includes(page.key) || partition === cluster.partitionOf(page.key);

/** Summarizes another client's request from its trace alone, because the page does not see the response. */
function withSummary(story) {
  const responders = story.acks.map(({ id }) => id);
  return { ...story, summary: story.ok ? { title: `${and([...new Set(responders)])} ${story.kind === "get" ? "responded" : "stored it"}`, text: `This was another client’s ${story.kind}.` } : { title: story.failure, text: story.problem } };
}

/** Renders after a short delay, so that a burst of events causes only one redraw. */
function scheduleRender() {
  if (page.isRenderScheduled) return;
  page.isRenderScheduled = true;
  setTimeout(() => {
    page.isRenderScheduled = false;
    if (page.pendingStory && !page.playingStory) headline(...selectStory(withSummary(page.pendingStory)));
    page.pendingStory = null;
    refresh();
    if (!document.hidden) render();
  }, 120);
}

/** Shows a story in the sequence diagram, and returns the arguments of `headline` that describe its result. */
function selectStory(story) {
  page.lastStory = page.shownStory = story;
  closeMessage();
  trace.show({ ok: true, list: cluster.ids, outcome: {}, ...story });
  return story.summary ? [story.summary.title, story.summary.text, story.summary.values] : movementWords(story);
}

function replay(story) {
  const [title, text, values] = selectStory(story);
  headline(story.summary ? `${story.kind === "get" ? "Get" : story.kind === "put" ? "Put" : "Delete"} ${story.key}` : title, story.micros ? `This is slow motion: the request took ${millis(story.micros)}.` : lesson("This is slow motion."));
  document.body.classList.add("replaying");
  page.playingStory = story;
  page.playing = ring.play(story, { millis: story.summary ? 2600 : 1500, frame: trace.frame }).then(() => {
    if (page.playingStory !== story) return;
    page.playingStory = null;
    document.body.classList.remove("replaying");
    headline(title, text, values);
    $("live").textContent = `${title}. ${$("said").querySelector("p").textContent}`;
    render();
  });
}

/** Replays the request of a line in the log, on the ring of its key. */
const replayLogLine = (line) => attempt(async () => {
  const found = await cluster.trace(line.traceId);
  if (found.key !== page.key) await pickKey(found.key);
  $("said").scrollIntoView({ block: "nearest" });
  replay(storyFromLog(cluster, found, line));
});

function inspect(story, message, anchor) {
  player.pause();
  openMessage(cluster, story, message, anchor);
}

function movementWords({ kind, messages, count }) {
  const first = messages[0];
  const writes = count === 1 ? "a write" : `${count} writes`;
  const names = (end) => [...new Set(messages.filter(({ hint }) => hint).map((message) => message[end]))].sort();
  if (kind === "copy") return [`${first.to} copied ${first.text} from ${first.from}`, "It did not have the partition, so it copied all of it without comparing Merkle trees."];
  return kind === "handoff"
    ? [`${and(names("from"))} delivered ${writes} to ${and(names("to"))}`, lesson("Hinted handoff delivers missed writes once their replica can be reached again.")]
    : [`${first.from} and ${first.to} found ${first.text} that differed, and repaired ${count === 1 ? "it" : "them"}`, lesson("Anti-entropy compares Merkle trees to find the keys that differ.")];
}

/** Shows a headline that has no replay. It also ends the current replay, and shows the legend in its place. */
function say(title, ...text) {
  page.playingStory = page.shownStory = null;
  document.body.classList.remove("replaying");
  ring.stop();
  showLegend();
  headline(title, sentences(text));
}

function headline(title, text, values = []) {
  page.shownPrimaries = "";
  $("said").replaceChildren(h("h2", {}, title), h("p", {}, drawValues(values), text));
}

// --- drawing

function render() {
  if (page.via && (!cluster.ids.includes(page.via) || cluster.isLeaving(page.via))) ui.via("");
  updateMenu(cluster, showMenu);
  if (page.shownPrimaries && page.shownPrimaries !== cluster.primaries(page.key).join()) sayPrimaries();
  renderHealth();
  renderTunables();
  renderWorkload();
  members.render();
  renderTabs();
  // A long version history is expensive to draw, so it is redrawn only when its inputs change.
  const history = [page.key, cluster.versions.get(page.key), cluster.details.get(page.key), cluster.reading.result, unreadable().join(), page.chosen, $("panel").clientWidth];
  const isNew = history.some((part, i) => part !== page.history[i]);
  page.history = history;
  if (isNew) form.renderReplaces();
  if (isNew || page.tab !== "versions" || page.panel !== page.tab) renderPanel();
  $("so-far").hidden = page.tab === "log";
  if (tall.matches && page.tab !== "log") drawLog($("so-far"), { cluster, replayLogLine, plain: true });
  guide?.render();
  const keys = cluster.keys.size > KEYS_MAX ? cluster.spots : [...cluster.keys.keys()];
  if ($("keys").children.length !== Math.min(KEYS_MAX, keys.length)) $("keys").replaceChildren(...keys.slice(-KEYS_MAX).map((key) => h("option", { value: key })));
}

/** Returns the names of the current versions that the next request cannot read, and so cannot replace. */
const unreadable = () => cluster.outOfReach(page.key, cluster.latest(page.key), page.via).map(({ name }) => name);

function renderHealth() {
  if (cluster.isLoggedOut) return showOutage(TOKEN_REFUSED);
  const unresponsive = cluster.unseen.filter((id) => cluster.isUp(id));
  const paused = cluster.ids.filter((id) => cluster.isPaused(id));
  const down = cluster.ids.filter((id) => !cluster.isUp(id) && !paused.includes(id));
  const waits = waitingWords(cluster);
  const slow = cluster.faults.filter(({ cut }) => !cut).length;
  const cuts = cluster.cuts.size;
  const disks = cluster.slowDisks;
  const copies = [...cluster.nodes.values()].reduce((sum, { recovering }) => sum + recovering, 0);
  const change = changeWords(cluster);
  const parts = [change && `${change}${copies ? `, ${copies} ${copies === 1 ? "replica" : "replicas"} to check` : ""}`, down.length ? `${and(down)} ${down.length === 1 ? "is" : "are"} down` : "", paused.length ? `${and(paused)} ${paused.length === 1 ? "is" : "are"} paused` : "", cuts ? ui.regions?.cutWords() || `${cuts} ${cuts === 1 ? "link is" : "links are"} cut` : "", slow ? "Some links are slow or lossy" : "", disks.length ? `${and(disks)} ${disks.length === 1 ? "has a slow disk" : "have slow disks"}` : "", unresponsive.length ? `The dashboard cannot reach ${and(unresponsive)}` : "", waits].filter(Boolean);
  $("health").textContent = cluster.unseen.length === cluster.ids.length ? "The dashboard cannot reach any node" : parts.length ? parts.join(". ") : cluster.ids.length === 1 ? "The node is up" : `All ${cluster.ids.length} nodes are up`;
  $("health").className = `health ${down.length || paused.length || cuts ? "bad" : parts.length ? "some" : ""}`;
  $("heal").hidden = !cluster.isDemo || !cluster.isBroken;
}

function showOutage(text) {
  $("health").textContent = text;
  $("health").className = "health bad";
}

/** Draws N, R and W as they were last asked for. Hovering over a + or − previews what that setting would guarantee. */
function renderTunables() {
  const { wanted } = cluster;
  const { n } = wanted;
  const limit = { n: Math.min(ui.regions ? 6 : 5, cluster.ids.length), r: n, w: n };
  const names = { n: "replicas of each key", r: "responses a read waits for", w: "acknowledgements a write waits for" };
  if (!$("tunables").children.length) {
    $("tunables").append(...["n", "r", "w"].map((name) => {
      const step = (by) => {
        const button = h("button", { type: "button", "aria-label": `${by > 0 ? "More" : "Fewer"} ${names[name]}`, "data-by": by,
          onclick: () => configure({ [name]: cluster.wanted[name] + by }) }, by > 0 ? "+" : "−");
        const look = () => { if (!button.disabled) renderConsequence({ ...cluster.wanted, [name]: cluster.wanted[name] + by }, true); };
        const endPreview = () => renderConsequence(cluster.config);
        for (const [on, run] of /** @type {[string, () => void][]} */ ([["pointerenter", look], ["focus", look], ["pointerleave", endPreview], ["blur", endPreview]])) button.addEventListener(on, run);
        return button;
      };
      return h("div", { class: "tunable", title: names[name], "data-name": name }, h("b", {}, name.toUpperCase()), h("span", { class: "word" }, { n: "replicas", r: "to read", w: "to write" }[name]), step(-1), h("output", {}), step(1));
    }));
  }
  for (const item of $("tunables").children) {
    const name = item.dataset.name;
    const isPending = wanted[name] !== cluster.config[name];
    Object.assign(item.querySelector("output"), { textContent: wanted[name], className: isPending ? "pending" : "", title: isPending ? `Pending: ${name.toUpperCase()} is still ${cluster.config[name]}` : "" });
    // While a node joins or leaves, N cannot change.
    const isFixed = !cluster.isDemo || (name === "n" && !!cluster.members.change && wanted === cluster.config);
    item.querySelector("[data-by='-1']").disabled = isFixed || wanted[name] <= 1;
    item.querySelector("[data-by='1']").disabled = isFixed || wanted[name] >= limit[name];
  }
  renderConsequence(cluster.config);
}

function renderConsequence(config, preview = false) {
  const fitting = { n: config.n, r: Math.min(config.r, config.n), w: Math.min(config.w, config.n) };
  const { isSure, reads, also } = outlook(cluster, page.key, fitting);
  $("consequence").className = `consequence ${isSure ? "" : "some"} ${preview ? "preview" : ""}`;
  $("consequence").replaceChildren(h("span", {}, reads), " ", h("span", {}, also));
}

function renderWorkload() {
  const { running, chaos, acknowledged, refused, found, lost } = cluster.workload;
  const count = (value) => value.toLocaleString("en");
  $("writing").checked = running;
  $("chaos").checked = chaos;
  const unchecked = Math.max(0, acknowledged - found - lost);
  // The server cannot check for lost writes while a fault is active.
  const checked = found || lost ? `${count(unchecked)} unchecked, ${count(lost)} lost` : "checked after healing";
  $("counts").textContent = acknowledged || refused ? `${count(acknowledged)} accepted${refused ? `, ${count(refused)} rejected` : ""}, ${checked}` : "";
  $("score").hidden = !running;
  if (!running) return;
  const isUnknown = cluster.isBroken && !lost;
  $("score").replaceChildren(h("span", {}, h("b", {}, count(acknowledged)), " writes accepted"), " ", h("span", {}, h("b", {}, isUnknown ? "?" : count(lost)), isUnknown ? " lost: not checked yet" : " lost"));
}

/** Whether the primary replicas of the key hold different versions of it. */
const differs = () => cluster.primaries(page.key).filter((id) => !cluster.isUnseen(id)).some((id, _, all) => cluster.compare(page.key, all[0], id).differs);

function renderTabs() {
  const news = { versions: cluster.heads(page.key).length > 1, hints: cluster.hints().length > 0, trees: differs(), gossip: cluster.hasWrongBelief() };
  if (!$("tabs").children.length) {
    $("tabs").append(...Object.entries(TABS).map(([name, text]) => h("button", { type: "button", role: "tab", id: `tab-${name}`, "aria-controls": "panel", onclick: () => pickTab(name), onkeydown: onTabKeyDown }, text)));
  }
  for (const tab of $("tabs").children) {
    const name = tab.id.slice(4);
    tab.setAttribute("aria-selected", String(name === page.tab));
    tab.tabIndex = name === page.tab ? 0 : -1;
    tab.classList.toggle("news", !!news[name]);
  }
  $("term").textContent = TERMS[page.tab] ?? "";
  $("panel").setAttribute("aria-labelledby", `tab-${page.tab}`);
}

// The user's choices enter the browser history; the keys and tabs that a tour opens do not.
const pickTab = (tab) => { address.set({ tab }, { push: true }); showTab(tab); };
const pickKey = (key) => { address.set({ key }, { push: true }); return openKey(key); };

function showTab(name) {
  address.set({ tab: name });
  page.tab = name;
  page.gossipRounds = 0;
  render();
  compareAll();
}

function onTabKeyDown(event) {
  const by = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
  if (!by) return;
  const names = Object.keys(TABS);
  showTab(names[(names.indexOf(page.tab) + by + names.length) % names.length]);
  $(`tab-${page.tab}`).focus();
}

const renderPanel = () => whenReleased($("panel"), drawPanel);

function drawPanel() {
  const panel = $("panel");
  page.panel = page.tab;
  const focused = [...panel.querySelectorAll("button, input")].indexOf(document.activeElement);
  const common = { cluster, key: page.key };
  const siblings = cluster.latest(page.key);
  // The press on a control of the panel may itself open another key, by taking the focus from the key field.
  const ifStillOpen = (action) => (argument) => common.key === page.key && action(argument);
  if (page.tab === "versions") drawVersions(panel, { ...common, chosen: page.chosen, unreadable: unreadable(), choose: ifStillOpen((dots) => { page.chosen = dots; render(); }), merge: ifStillOpen((value) => form.merge(value, siblings)), canReplace });
  if (page.tab === "tour" && panel.firstChild !== guide.contents) panel.replaceChildren(guide.contents);
  if (page.tab === "hints") drawHints(panel, common);
  if (page.tab === "trees") drawTrees(panel, { ...common, pair: page.pair, choose: (pair) => { page.pair = pair; render(); }, compare: ifStillOpen(compare) });
  if (page.tab === "trees") panel.prepend(wholeRing(cluster));
  if (page.tab === "gossip") drawGossip(panel, { ...common, rumour: ui.rumours?.offer() });
  if (page.tab === "quorum") drawQuorum(panel, { cluster, configure, outlook: (config) => outlook(cluster, page.key, config) });
  if (page.tab === "log") drawLog(panel, { cluster, replayLogLine });
  if (page.tab === "code") drawCode(panel, common);
  if (focused >= 0) panel.querySelectorAll("button, input")[focused]?.focus({ preventScroll: true });
}

/** Animates gossip that carries a change. In a tab's first four rounds and during background writes, all is shown. */
function animateGossip() {
  if (ui.rumours?.isRunning) return;
  const showsAll = page.gossipRounds++ < 4 || cluster.workload.running;
  ring.whisper(cluster.talks.filter(({ changed }) => changed || showsAll).map(({ from, to, changed }) => ({ from, to, isNews: changed })));
}

/** Compares the Merkle trees of the whole ring, but only while the Trees tab is open. */
async function compareAll() {
  if (page.isComparing) return;
  page.isComparing = true;
  const found = page.tab === "trees" ? await cluster.compareAll().catch((e) => { if (e.problem?.status === 403) say(e.problem.title, e.message); return undefined; }) : undefined;
  page.isComparing = false;
  if (JSON.stringify(found) === JSON.stringify(cluster.wholeRing)) return;
  cluster.wholeRing = found;
  scheduleRender();
}

/** Runs every second: updates the displayed ages, and disables the page while the server is unresponsive. */
function tick() {
  const isUnresponsive = cluster.isLoggedOut || cluster.secondsSinceLastMessage >= OFFLINE_SECONDS;
  if (isUnresponsive && !cluster.isLoggedOut) showOutage(`No response from the dashboard for ${cluster.secondsSinceLastMessage} s. Retrying.`);
  if (isUnresponsive !== document.body.classList.contains("offline")) {
    document.body.classList.toggle("offline", isUnresponsive);
    for (const part of document.querySelectorAll("main, .story, .tunables")) /** @type {HTMLElement} */ (part).inert = isUnresponsive;
    if (!isUnresponsive) render();
  }
  // A key that was opened while no node was running has no preference list yet.
  if (page.isUnplaced && cluster.ids.some((id) => cluster.isUp(id) && !cluster.isLeaving(id))) loadKey(page.key);
  if (!isUnresponsive && !document.hidden) compareAll();
  if (!isUnresponsive && !document.hidden && (page.tab === "hints" || page.tab === "gossip")) renderPanel();
}

// --- the menu of a node

const showMenu = (id) => openMenu(id, { cluster, ring, via: page.via, kill, revive, cut, split, attempt, members, enter: (node) => { page.via = node; ring.enter(node); }, done: () => { ring.sync(); render(); } });

// --- `ui`: the operations with which the example's tours drive the page

/** Waits up to `seconds` for a condition, and returns whether it holds. */
const until = async (check, seconds) => {
  for (let tries = 0; tries < seconds * 10 && !check(); tries++) await new Promise((done) => setTimeout(done, 100));
  return check();
};
const pause = (millis) => new Promise((resolve) => setTimeout(resolve, isStill() ? 0 : millis));
const ui = {
  cluster,
  get ring() { return ring; },
  regions: /** @type {any} */ (undefined),
  rumours: /** @type {any} */ (undefined),
  get key() { return page.key; },
  open: openKey,
  tab: showTab,
  type(value, after) {
    $("value").value = value;
    if (after) page.chosen = (cluster.versions.get(page.key) ?? []).filter(({ name }) => after.includes(name)).map(({ dot }) => dot);
    render();
  },
  via(id) { page.via = id; ring.enter(id); },
  put: form.put,
  get: form.get,
  configure,
  work,
  slow: (id, from, delayMillis) => attempt(() => cluster.change("POST", "network", { from, to: id, delayMillis })),
  merge: form.merge,
  attempt,
  /** Whether the user has left the running step of a tour. If so, `until` returns at once. */
  isAbandoned: false,
  async until(check, seconds) { await until(() => check() || ui.isAbandoned, seconds); return check(); },
  /** Waits for the end of the replays; one may follow another. */
  async awaitReplays() { for (let playing; playing !== page.playing;) await (playing = page.playing); },
  /** Highlights the button that a user would press. */
  async highlightButton(target) {
    const button = typeof target === "string" ? $(target) : target;
    if (!button) return;
    button.classList.add("pressed");
    await pause(260);
    button.classList.remove("pressed");
  },
  async kill(id) { await ui.highlightButton(ring.power(id)); await kill(id); },
  async revive(id) { await ui.highlightButton(ring.power(id)); await revive(id); },
  async heal() { await ui.highlightButton("heal"); await heal(); },
  split,
  async endReplays() { await until(() => !cluster.isDelivering, 1); ring.stop(); await ui.awaitReplays(); ring.sync(); },
  /** Brings the page up to date, so that it matches the tour's next caption. */
  async refresh() { await compareAll(); render(); },
  hidePreview: () => members.hide(),
  preview: () => members.preview(),
  async add() { await ui.highlightButton("add"); return members.add(); },
  async remove(id) { await ui.highlightButton(ring.disc(id)); return members.remove(id); },
  /** Writes more keys into the key's partition, so that its Merkle trees have something to compare. */
  async fill() {
    say(`Writing more keys beside ${page.key}`, lesson("They are in the same partition, and so in the same Merkle tree."));
    await attempt(() => cluster.fill(page.key));
  },
  differs,
  async compare() { await ui.highlightButton("compare"); return (await compare()).keysRepaired; },
  /** Waits until `check` accepts how the nodes in `side` and the others see each other, such as "up", or for 20 s. */
  awaitBeliefs(side, check) {
    const thinks = (id, other) => check(cluster.nodes.get(id)?.beliefs[other]?.state);
    return ui.until(() => cluster.ids.every((id) => side.includes(id) || side.every((other) => thinks(id, other) && thinks(other, id))), 20);
  },
};

// --- start

/** Shows the key and the tab that the URL names. `usualKey` is the default key. */
async function followAddress(usualKey) {
  const [key, tab] = [address.get("key") || usualKey, Object.hasOwn(TABS, address.get("tab")) ? address.get("tab") : "versions"];
  if (key !== page.key || !cluster.places.has(key)) await openKey(key);
  showTab(tab);
}

/** Shows the store's name. In a real cluster, each store has its own page at stores/NAME/. */
function showStore() {
  const store = location.pathname.split("/").at(-2);
  document.title = `${store} · Dynamo`;
  $("place").replaceChildren(h("a", { href: "../../" }, "Cluster"), " / ", h("b", {}, store));
  $("place").hidden = false;
}

async function start() {
  const [isFirstVisit, tab] = [!location.hash, address.get("tab")];
  try {
    await cluster.connect();
  } catch (e) {
    showOutage(e.message);
    if (!cluster.isLoggedOut) setTimeout(start, 2000);
    return;
  }
  // Only the example serves the tours.
  const stories = cluster.isDemo && await import("./stories.js");
  if (stories) ui.regions = await stories.createRegions({ cluster, attempt, say });
  player = createPlayer($("player"), () => replay(page.lastStory));
  ring = createRing($("ring"), cluster, { pick: pickKey, open: showMenu, power, cut, inspect }, player, ui.regions);
  trace = createTrace($("trace"), inspect);
  members = createMembers($("add"), { cluster, ring, attempt, say, until });
  if (stories) {
    ui.rumours = stories.createRumours({ cluster, ring, attempt, say, until });
    guide = stories.createGuide(ui, stories.createTours(ui));
    TABS = { tour: "Tour", ...TABS };
    if (isFirstVisit) address.set({ story: "start" });
  }
  cluster.on(handleClusterEvent);
  tall.onchange = render;
  ignoreRepeatedPresses();
  form.listen();
  $("heal").onclick = heal;
  $("writing").onchange = () => work($("writing").checked, false);
  $("chaos").onchange = () => work(true, $("chaos").checked);
  document.body.classList.toggle("read-only", !cluster.isDemo);
  document.querySelector(".story").hidden = !cluster.isDemo;
  const usualKey = cluster.isDemo ? page.key : cluster.keys.keys().next().value ?? "any-key";
  if (!cluster.isDemo) showStore();
  // A key that was typed while the page was loading overrides the key of the URL and of a tour.
  if ($("key").value) address.set({ key: $("key").value, step: "" });
  await followAddress(usualKey);
  address.onChange(() => followAddress(usualKey));
  setInterval(tick, 1000);
  guide?.start(tab);
  document.body.dataset.ready = "";
}

dropTokenFromAddress().then(start);
