// @ts-check
// The page: one key, one cluster, and what just happened.
import { Cluster, Refused, and } from "./cluster.js";
import { createRing } from "./ring.js";
import { createTrace } from "./trace.js";
import { drawValues, drawVersions } from "./versions.js";
import { reconcile } from "./merge.js";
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
import { earlier } from "./earlier.js";
import { drawCode, note } from "./code.js";
import * as address from "./address.js";
import { changeWords, createMembers } from "./members.js";
import { h, isStill, lesson, sentences, whenReleased } from "./draw.js";
import { millis } from "./requests.js";

const $ = (/** @type {string} */ id) => /** @type {any} */ (document.getElementById(id));
const EXAMPLES = ["laptop", "mouse", "phone", "screen", "cable", "lamp"];
let TABS = { versions: "Versions", hints: "Hints", trees: "Trees", gossip: "Gossip", quorum: "Quorum", log: "Log", code: "Code" };
/** What the paper calls it. */
const TERMS = { versions: "Vector clocks, §4.4", hints: "Hinted handoff, §4.6", trees: "Merkle trees, §4.7", gossip: "Gossip, §4.8", quorum: "N, R and W, §4.5", log: "" };
const SILENCE = 5; // seconds without a word from the server, after which the page says so
const RESTARTING = "Restarting nodes…";
const KEYS_MAX = 200; // that are offered while a person types
const PAUSE = 5000; // milliseconds without a request of others, after which the next one is replayed

const tall = matchMedia("(min-height: 940px) and (min-width: 1000px)");
const cluster = new Cluster();
const page = { key: "cart_42", chosen: /** @type {string[]} */ ([]), tab: "versions", panel: "", history: [], rounds: 0, pair: null, via: "", example: 0, playing: Promise.resolve(), opening: /** @type {Promise<any>} */ (Promise.resolve()), heard: 0, replays: 0, result: null, ownersSaid: "" };
let player, ring, trace, guide, members;

// --- what a person can do

/** Runs what a person asked for; a refusal is said and returned, not thrown. */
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

const openKey = (key) => (page.opening = attempt(async () => {
  ring.stop();
  address.set({ key });
  page.key = key;
  $("key").value = key;
  page.isUnplaced = false;
  await cluster.open(key).catch((e) => { page.isUnplaced = e.problem?.status === 503; throw e; });
  if (page.key !== key) return;
  page.pair = null;
  page.chosen = cluster.latest(key).map(({ dot }) => dot);
  ring.select(key);
  sayOwners();
  render();
}));

/** Said again if the owners change before anything else is said. */
function sayOwners() {
  say(`${and(cluster.primaries(page.key))} ${!cluster.keys.has(page.key) ? "will store" : cluster.config.n === 1 ? "stores" : "store"} ${page.key}`,
    lesson(cluster.showsValues ? "The key is hashed to a point on the ring. The first N nodes of its preference list store it."
      : "Type a key to see its versions. This dashboard is not allowed to list the keys of this store, and shows only the sizes of values."));
  page.ownersSaid = cluster.primaries(page.key).join();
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

/** Without a value, it takes the one that is typed, and then suggests another. */
const put = (given) => attempt(async () => {
  const value = given ?? $("value").value;
  await page.opening; // only then is it known what the put replaces
  const done = await cluster.put(page.key, value, page.chosen, page.via);
  if (!done.ok) return done;
  page.chosen = done.version ? [done.version.dot] : cluster.heads(page.key).map(({ dot }) => dot);
  page.example++;
  $("value").value = given ?? JSON.stringify({ item: EXAMPLES[page.example % EXAMPLES.length] });
  render();
  return done;
});

const get = () => attempt(async () => {
  const done = await cluster.get(page.key, page.via);
  if (done.ok) page.chosen = done.seen.map(({ dot }) => dot);
  render();
  return done;
});

const erase = () => attempt(async () => {
  await page.opening;
  const done = await cluster.delete(page.key, page.chosen, page.via);
  if (done.version) page.chosen = [done.version.dot];
  render();
  return done;
});

/** Puts one value in the place of all siblings. */
function merge(value = reconcile(cluster.heads(page.key))) {
  page.chosen = cluster.latest(page.key).map(({ dot }) => dot);
  return put(value);
}

const kill = (id) => attempt(async () => {
  await cluster.kill(id);
  if (!cluster.isUp(id)) say(`${id} is down`, lost(id));
  refresh();
  render();
});

const revive = (id) => attempt(async () => {
  const started = performance.now();
  const { hintsDelivered } = await cluster.revive(id);
  const isShown = hintsDelivered && (await cluster.handedOver(started));
  if (!isShown && cluster.isUp(id)) say(`${id} is back`, hintsDelivered ? `${hintsDelivered === 1 ? "A hint was" : `${hintsDelivered} hints were`} delivered to it.` : missed(id));
  refresh();
  render();
});

const power = (id) => (cluster.isUp(id) ? kill(id) : revive(id));

/** Why no hint was delivered. */
function missed(id) {
  const away = cluster.hints().filter(({ target, holder }) => target === id && !cluster.reaches(holder, id)).map(({ holder }) => holder);
  if (away.length) return `A hint for it is on ${and([...new Set(away)])}, which cannot be reached.`;
  return cluster.waitingFor()[id] ? "Its missed writes have not been delivered yet." : "No hint was waiting for it.";
}

function lost(id) {
  const { hint } = cluster.holdings(page.key)[id];
  if (hint) return `It held a hint of ${page.key} for ${and(hint.for)}.`;
  if (!cluster.primaries(page.key).includes(id)) return `It is not a primary replica of ${page.key}.`;
  return cluster.config.n === 1 ? `It was the only replica of ${page.key}.` : `It was one of the ${cluster.config.n} replicas of ${page.key}.`;
}

const compare = () => attempt(async () => {
  if ($("compare")) $("compare").disabled = true;
  say("The replicas are comparing their Merkle trees", lesson("They first wait a few seconds for writes in flight."));
  const { keysRepaired } = await cluster.exchange(page.key);
  if (keysRepaired) await until(() => !differs(), 3);
  else say("Nothing was repaired", ...(differs() ? ["The replicas still differ.", lesson("They can compare their trees only while they can reach each other.")] : ["The replicas have the same versions."]));
  render();
  return { keysRepaired };
});

/** What is in a picture that plays, or is about to, must not be seen before. */
const refresh = () => (page.isPlaying || cluster.busy || cluster.isDelivering ? ring.draw() : ring.sync());

const configure = (change) => attempt(async () => {
  let isSlow = false;
  const timer = setTimeout(() => { isSlow = true; say("The new setting is not in effect yet", lesson("The nodes must agree on it, after finishing any earlier change.")); }, 1000);
  await cluster.configure(change).finally(() => clearTimeout(timer));
  if (isSlow && Object.entries(change).every(([name, value]) => cluster.config[name] === value)) say("The new setting is in effect");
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
const work = (isOn, chaos) => attempt(async () => { await cluster.work(isOn, chaos); render(); });
const heal = () => attempt(async () => {
  const started = performance.now();
  const waited = Object.keys(cluster.waitingFor()).length;
  if (cluster.ids.some((id) => !cluster.isUp(id))) say(RESTARTING);
  await cluster.heal();
  if (waited) await cluster.handedOver(started);
  const isWaiting = Object.keys(cluster.waitingFor()).length > 0;
  // Healing takes a while, and something else may have broken meanwhile.
  if (!page.isPlaying && !cluster.isBroken) say("Everything works again", isWaiting ? "Missed writes are being delivered." : waited ? "Missed writes were delivered." : "No missed write is waiting.");
  else if ($("said").firstChild.textContent === RESTARTING) sayOwners();
  refresh();
  render();
});

// --- what the cluster says

function listen(event) {
  if (event.type === "trace") replay(event.trace);
  if (event.type === "foreign" && event.trace.key === page.key) watch(event.trace);
  if (event.type === "movement" && concerns(event.movement) && !player.isPaused) replay(event.movement);
  if (event.type === "gossip" && (page.tab === "gossip" || cluster.workload.running)) whisper();
  if (event.type === "written" && cluster.workload.running) ring.flow(cluster.written);
  if (event.type === "action") { note(event.call, cluster); schedule(); }
  if (event.type === "change") schedule();
  if (event.type === "reload") openKey(page.key);
}

/** Other clients may use the key all the time: after two replays only the results are shown, until there is a pause. */
function watch(story) {
  const now = performance.now();
  if (now - page.heard > PAUSE) page.replays = 0;
  page.heard = now;
  if (page.isPlaying) return;
  if (page.replays++ < 2) replay(words(story)); else page.result = story;
}

const concerns = ({ keys, partition }) => keys?.includes(page.key) || partition === cluster.partitionOf(page.key);

/** Requests of others have no answer here: the trace alone has to say it. */
function words(story) {
  const did = story.acks.map(({ id }) => id);
  return { ...story, summary: story.ok ? { title: `${and([...new Set(did)])} ${story.kind === "get" ? "responded" : "stored it"}`, text: `This was another client’s ${story.kind}.` } : { title: "Rejected", text: story.problem } };
}

/** Many events within a moment are one drawing. */
function schedule() {
  if (page.drawing) return;
  page.drawing = true;
  setTimeout(() => {
    page.drawing = false;
    if (page.result && !page.isPlaying) headline(...take(words(page.result)));
    page.result = null;
    refresh();
    if (!document.hidden) render();
  }, 120);
}

/** Makes a story the one that is shown. Returns how it ended, in words. */
function take(story) {
  page.last = story;
  closeMessage();
  trace.show({ ok: true, list: cluster.ids, outcome: {}, ...story });
  return story.summary ? [story.summary.title, story.summary.text, story.summary.values] : movementWords(story);
}

function replay(story) {
  const [title, text, values] = take(story);
  headline(story.summary ? `${story.kind === "get" ? "Get" : story.kind === "put" ? "Put" : "Delete"} ${story.key}` : title, story.micros ? `This is slow motion: the request took ${millis(story.micros)}.` : lesson("This is slow motion."));
  document.body.classList.add("replaying");
  page.isPlaying = story;
  page.playing = ring.play(story, { millis: story.summary ? 2600 : 1500, frame: trace.frame }).then(() => {
    if (page.isPlaying !== story) return;
    page.isPlaying = null;
    document.body.classList.remove("replaying");
    headline(title, text, values);
    $("live").textContent = `${title}. ${$("said").querySelector("p").textContent}`;
    render();
  });
}

/** Replays the request of a line in the log, on the ring of its key. */
const recall = (line) => attempt(async () => {
  const found = await cluster.trace(line.traceId);
  if (found.key !== page.key) await pickKey(found.key);
  $("said").scrollIntoView({ block: "nearest" });
  replay(earlier(cluster, found, line));
});

function inspect(story, message, anchor) {
  player.pause();
  openMessage(cluster, story, message, anchor);
}

function movementWords({ kind, messages, count }) {
  const first = messages[0];
  const what = count === 1 ? "a write" : `${count} writes`;
  const names = (end) => [...new Set(messages.filter(({ hint }) => hint).map((message) => message[end]))].sort();
  if (kind === "copy") return [`${first.to} copied ${first.text} from ${first.from}`, "It did not have the partition, so it copied all of it without comparing Merkle trees."];
  return kind === "handoff"
    ? [`${and(names("from"))} delivered ${what} to ${and(names("to"))}`, lesson("Hinted handoff delivers missed writes once their replica can be reached again.")]
    : [`${first.from} and ${first.to} found ${first.text} that differed, and repaired ${count === 1 ? "it" : "them"}`, lesson("Anti-entropy compares Merkle trees to find the keys that differ.")];
}

/** Says something that has no picture. The last picture belongs to the last headline, so it goes, even while it plays. */
function say(title, ...text) {
  page.isPlaying = null;
  document.body.classList.remove("replaying");
  ring.stop();
  showLegend();
  headline(title, sentences(text));
}

function headline(title, text, values = []) {
  page.ownersSaid = "";
  $("said").replaceChildren(h("h2", {}, title), h("p", {}, drawValues(values), text));
}

// --- drawing

function render() {
  if (page.via && (!cluster.ids.includes(page.via) || cluster.isLeaving(page.via))) ui.via("");
  updateMenu(cluster, showMenu);
  if (page.ownersSaid && page.ownersSaid !== cluster.primaries(page.key).join()) sayOwners();
  renderHealth();
  renderTunables();
  renderWorkload();
  members.render();
  renderTabs();
  // A history can be long, and other things change all the time.
  const history = [page.key, cluster.versions.get(page.key), cluster.details.get(page.key), page.chosen, $("panel").clientWidth];
  const isNew = history.some((part, i) => part !== page.history[i]);
  page.history = history;
  if (isNew) renderAfter();
  if (isNew || page.tab !== "versions" || page.panel !== page.tab) renderPanel();
  $("so-far").hidden = page.tab === "log";
  if (tall.matches && page.tab !== "log") drawLog($("so-far"), { cluster, recall, plain: true });
  guide?.render();
  const keys = cluster.keys.size > KEYS_MAX ? cluster.spots : [...cluster.keys.keys()];
  if ($("keys").children.length !== Math.min(KEYS_MAX, keys.length)) $("keys").replaceChildren(...keys.slice(-KEYS_MAX).map((key) => h("option", { value: key })));
}

function renderHealth() {
  const silent = cluster.unseen.filter((id) => cluster.isUp(id));
  const paused = cluster.ids.filter((id) => cluster.isPaused(id));
  const down = cluster.ids.filter((id) => !cluster.isUp(id) && !paused.includes(id));
  const waits = waitingWords(cluster);
  const slow = cluster.faults.filter(({ cut }) => !cut).length;
  const cuts = cluster.cuts.size;
  const disks = cluster.slowDisks;
  const copies = [...cluster.nodes.values()].reduce((sum, { recovering }) => sum + recovering, 0);
  const change = changeWords(cluster);
  const parts = [change && `${change}${copies ? `, ${copies} ${copies === 1 ? "replica" : "replicas"} to check` : ""}`, down.length ? `${and(down)} ${down.length === 1 ? "is" : "are"} down` : "", paused.length ? `${and(paused)} ${paused.length === 1 ? "is" : "are"} paused` : "", cuts ? ui.regions?.cutWords() || `${cuts} ${cuts === 1 ? "link is" : "links are"} cut` : "", slow ? "Some links are slow or lossy" : "", disks.length ? `${and(disks)} ${disks.length === 1 ? "has a slow disk" : "have slow disks"}` : "", silent.length ? `The dashboard cannot reach ${and(silent)}` : "", waits].filter(Boolean);
  $("health").textContent = cluster.unseen.length === cluster.ids.length ? "The dashboard cannot reach any node" : parts.length ? parts.join(". ") : `All ${cluster.ids.length} nodes are up`;
  $("health").className = `health ${down.length || paused.length || cuts ? "bad" : parts.length ? "some" : ""}`;
  $("heal").hidden = !cluster.isDemo || !cluster.isBroken;
}

function renderTunables() {
  const { n, r, w } = cluster.config;
  const limit = { n: Math.min(ui.regions ? 6 : 5, cluster.ids.length), r: n, w: n };
  const names = { n: "replicas of each key", r: "responses a read waits for", w: "acknowledgements a write waits for" };
  if (!$("tunables").children.length) {
    $("tunables").append(...["n", "r", "w"].map((name) => {
      const step = (by) => {
        const button = h("button", { type: "button", "aria-label": `${by > 0 ? "More" : "Fewer"} ${names[name]}`, "data-by": by,
          onclick: () => configure({ [name]: cluster.config[name] + by }) }, by > 0 ? "+" : "−");
        const look = () => { if (!button.disabled) renderConsequence({ ...cluster.config, [name]: cluster.config[name] + by }, true); };
        const back = () => renderConsequence(cluster.config);
        for (const [on, run] of /** @type {[string, () => void][]} */ ([["pointerenter", look], ["focus", look], ["pointerleave", back], ["blur", back]])) button.addEventListener(on, run);
        return button;
      };
      return h("div", { class: "tunable", title: names[name], "data-name": name }, h("b", {}, name.toUpperCase()), h("span", { class: "word" }, { n: "replicas", r: "to read", w: "to write" }[name]), step(-1), h("output", {}), step(1));
    }));
  }
  for (const item of $("tunables").children) {
    const name = item.dataset.name;
    item.querySelector("output").textContent = cluster.config[name];
    const isFixed = !cluster.isDemo || (name === "n" && !!cluster.members.change);
    item.querySelector("[data-by='-1']").disabled = isFixed || cluster.config[name] <= 1;
    item.querySelector("[data-by='1']").disabled = isFixed || cluster.config[name] >= limit[name];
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
  // Nothing can be searched for while something is broken.
  const checked = found || lost ? `${count(found)} found, ${count(lost)} lost` : "checked after healing";
  $("counts").replaceChildren(acknowledged || refused ? `${count(acknowledged)} accepted${refused ? `, ${count(refused)} rejected` : ""}, ${checked}` : lesson("Write in the background"));
  $("score").hidden = !running;
  if (!running) return;
  const isUnknown = cluster.isBroken && !lost;
  $("score").replaceChildren(h("span", {}, h("b", {}, count(acknowledged)), " writes accepted"), " ", h("span", {}, h("b", {}, isUnknown ? "?" : count(lost)), isUnknown ? " lost: not checked yet" : " lost"));
}

/** A put can replace a version whose context is known here, or all that are there. */
const canFollow = (version, heads) => !!version.context || (heads.length === 1 && heads[0] === version);

function renderAfter() {
  const history = cluster.versions.get(page.key) ?? [];
  const heads = cluster.latest(page.key);
  const options = [...(heads.length > 1 ? [{ dots: heads.map(({ dot }) => dot), text: heads.length === 2 ? "both" : "all" }] : []), ...[...history].reverse().filter((version) => canFollow(version, heads)).map(({ dot, name }) => ({ dots: [dot], text: name })), { dots: [], text: "nothing" }];
  $("after-box").hidden = !history.length;
  $("after").replaceChildren(...options.map(({ dots, text }) => h("option", { value: dots.join(), selected: dots.join() === page.chosen.join() }, text)));
}

/** Whether the primary replicas of the key hold different versions of it. */
const differs = () => cluster.primaries(page.key).filter((id) => !cluster.isUnseen(id)).some((id, _, all) => cluster.compare(page.key, all[0], id).differs);

function renderTabs() {
  const news = { versions: cluster.heads(page.key).length > 1, hints: cluster.hints().length > 0, trees: differs(), gossip: cluster.isAnyoneWrong() };
  if (!$("tabs").children.length) {
    $("tabs").append(...Object.entries(TABS).map(([name, text]) => h("button", { type: "button", role: "tab", id: `tab-${name}`, "aria-controls": "panel", onclick: () => pickTab(name), onkeydown: arrows }, text)));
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

// Back undoes what a person picks, but not each thing that a story opens.
const pickTab = (tab) => { address.set({ tab }, { push: true }); showTab(tab); };
const pickKey = (key) => { address.set({ key }, { push: true }); return openKey(key); };

function showTab(name) {
  address.set({ tab: name });
  page.tab = name;
  page.rounds = 0;
  render();
  compareAll();
}

function arrows(event) {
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
  if (page.tab === "versions") drawVersions(panel, { ...common, chosen: page.chosen, choose: (dots) => { page.chosen = dots; render(); }, merge, canFollow });
  if (page.tab === "tour" && panel.firstChild !== guide.contents) panel.replaceChildren(guide.contents);
  if (page.tab === "hints") drawHints(panel, common);
  if (page.tab === "trees") drawTrees(panel, { ...common, pair: page.pair, choose: (pair) => { page.pair = pair; render(); }, compare });
  if (page.tab === "trees") panel.prepend(wholeRing(cluster));
  if (page.tab === "gossip") drawGossip(panel, { ...common, rumour: ui.rumours?.offer() });
  if (page.tab === "quorum") drawQuorum(panel, { cluster, configure, isSure: (config) => outlook(cluster, page.key, config).isSure });
  if (page.tab === "log") drawLog(panel, { cluster, recall });
  if (page.tab === "code") drawCode(panel, common);
  if (focused >= 0) panel.querySelectorAll("button, input")[focused]?.focus({ preventScroll: true });
}

/** Which nodes talk: a few rounds to show the idea, then only news. */
function whisper() {
  if (ui.rumours?.isRunning) return;
  const isIdea = page.rounds++ < 4 || cluster.workload.running;
  ring.whisper(cluster.talks.filter(({ changed }) => changed || isIdea).map(({ from, to, changed }) => ({ from, to, isNews: changed })));
}

/** The whole ring is compared only while a person looks at the trees. */
async function compareAll() {
  if (page.isComparing) return;
  page.isComparing = true;
  const found = page.tab === "trees" ? await cluster.compareAll().catch((e) => { if (e.problem?.status === 403) say(e.problem.title, e.message); return undefined; }) : undefined;
  page.isComparing = false;
  if (JSON.stringify(found) === JSON.stringify(cluster.wholeRing)) return;
  cluster.wholeRing = found;
  schedule();
}

/** Ages grow, and silence is told, also when nothing happens. */
function tick() {
  const isSilent = cluster.silence >= SILENCE;
  if (isSilent) {
    $("health").textContent = `No response from the cluster for ${cluster.silence} s. Retrying.`;
    $("health").className = "health bad";
  }
  if (isSilent !== document.body.classList.contains("offline")) {
    document.body.classList.toggle("offline", isSilent);
    for (const part of document.querySelectorAll("main, .story, .tunables")) /** @type {HTMLElement} */ (part).inert = isSilent;
    if (!isSilent) render();
  }
  // A key that was opened while no node ran has no owners yet.
  if (page.isUnplaced && cluster.ids.some((id) => cluster.isUp(id) && !cluster.isLeaving(id))) openKey(page.key);
  if (!isSilent && !document.hidden) compareAll();
  if (!isSilent && !document.hidden && (page.tab === "hints" || page.tab === "gossip")) renderPanel();
}

// --- one node, closely

const showMenu = (id) => openMenu(id, { cluster, ring, via: page.via, kill, revive, cut, split, attempt, members, enter: (node) => { page.via = node; ring.enter(node); }, done: () => { ring.sync(); render(); } });

// --- stories

/** Waits for a condition. Returns whether it holds. */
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
  put: (value) => put(value),
  get,
  configure,
  work,
  slow: (id, from, delayMillis) => attempt(() => cluster.change("POST", "network", { from, to: id, delayMillis })),
  merge,
  attempt,
  /** Whether the reader has left the step that is under way. Then it waits for nothing. */
  isAbandoned: false,
  async until(check, seconds) { await until(() => check() || ui.isAbandoned, seconds); return check(); },
  /** Waits for the end of the replays; one may follow another. */
  async idle() { for (let playing; playing !== page.playing;) await (playing = page.playing); },
  /** Shows which button a person would press. */
  async point(target) {
    const button = typeof target === "string" ? $(target) : target;
    if (!button) return;
    button.classList.add("pressed");
    await pause(260);
    button.classList.remove("pressed");
  },
  async kill(id) { await ui.point(ring.power(id)); await kill(id); },
  async revive(id) { await ui.point(ring.power(id)); await revive(id); },
  async heal() { await ui.point("heal"); await heal(); },
  split,
  async calm() { await until(() => !cluster.isDelivering, 1); ring.stop(); await ui.idle(); ring.sync(); },
  /** Draws the state that a caption is about to describe. */
  async refresh() { await compareAll(); render(); },
  hidePreview: () => members.hide(),
  preview: () => members.preview(),
  async add() { await ui.point("add"); return members.add(); },
  async remove(id) { await ui.point(ring.disc(id)); return members.remove(id); },
  /** Gives the Merkle trees of the key something to compare. */
  async fill() {
    say(`Writing more keys beside ${page.key}`, lesson("They are in the same partition, and so in the same Merkle tree."));
    await attempt(() => cluster.fill(page.key));
  },
  differs,
  async compare() { await ui.point("compare"); return (await compare()).keysRepaired; },
  /** Waits until these nodes and the others have found out about each other. Returns whether they have. */
  believes(side, check) {
    const thinks = (id, other) => check(cluster.nodes.get(id)?.beliefs[other]?.state);
    return ui.until(() => cluster.ids.every((id) => side.includes(id) || side.every((other) => thinks(id, other) && thinks(other, id))), 20);
  },
};

// --- start

/** Shows the key and the tab that the address names. */
async function followAddress(usualKey) {
  const [key, tab] = [address.get("key") || usualKey, Object.hasOwn(TABS, address.get("tab")) ? address.get("tab") : "versions"];
  if (key !== page.key || !cluster.places.has(key)) await openKey(key);
  showTab(tab);
}

/** In a real cluster the page is one of several, at stores/NAME/. */
function showStore() {
  const store = location.pathname.split("/").at(-2);
  document.title = `${store} · Dynamo`;
  $("place").replaceChildren(h("a", { href: "../../" }, "Cluster"), " / ", h("b", {}, store));
  $("place").hidden = false;
  $("key").maxLength = 1024;
}

async function start() {
  const [isFirstVisit, tab] = [!location.hash, address.get("tab")];
  $("value").value ||= JSON.stringify({ item: EXAMPLES[0] });
  try {
    await cluster.connect();
  } catch (e) {
    $("health").textContent = e.message;
    $("health").className = "health bad";
    setTimeout(start, 2000);
    return;
  }
  // Only the example serves the stories.
  const stories = cluster.isDemo && await import("./stories.js");
  if (stories) ui.regions = await stories.createRegions({ cluster, attempt, say });
  player = createPlayer($("player"), () => replay(page.last));
  ring = createRing($("ring"), cluster, { pick: pickKey, open: showMenu, power, cut, inspect }, player, ui.regions);
  trace = createTrace($("trace"), inspect);
  members = createMembers($("add"), { cluster, ring, attempt, say, until });
  if (stories) {
    ui.rumours = stories.createRumours({ cluster, ring, attempt, say, until });
    guide = stories.createGuide(ui, stories.createTours(ui));
    TABS = { tour: "Tour", ...TABS };
    if (isFirstVisit) address.set({ story: "start" });
  }
  cluster.on(listen);
  tall.onchange = render;
  $("console").onsubmit = async (event) => { event.preventDefault(); if ($("key").value !== page.key) await pickKey($("key").value); await (cluster.isDemo ? put() : get()); };
  $("key").onchange = (event) => { if (event.target.value.trim()) pickKey(event.target.value.trim()); };
  $("after").onchange = (event) => { page.chosen = event.target.value.split(",").filter(Boolean); render(); };
  $("get").onclick = get;
  $("delete").onclick = erase;
  $("heal").onclick = heal;
  $("writing").onchange = () => work($("writing").checked, false);
  $("chaos").onchange = () => work(true, $("chaos").checked);
  document.body.classList.toggle("read-only", !cluster.isDemo);
  document.querySelector(".story").hidden = !cluster.isDemo;
  const usualKey = cluster.isDemo ? page.key : cluster.keys.keys().next().value ?? "any-key";
  if (!cluster.isDemo) showStore();
  // A key that was typed while the page was loading wins over the address, and over a story that would open its own.
  if ($("key").value.trim()) address.set({ key: $("key").value.trim(), step: "" });
  await followAddress(usualKey);
  address.onChange(() => followAddress(usualKey));
  setInterval(tick, 1000);
  guide?.start(tab);
  document.body.dataset.ready = "";
}

start();
