// @ts-check
// Stories that do what a person could do with the same buttons. What they say comes from what the nodes have answered.
import { reconcile } from "./merge.js";
import { regionsTour } from "./regions.js";
import { and } from "./requests.js";
import { rumourTour } from "./rumour.js";
import { staleRead } from "./stale.js";
import { createSteps, item, list, names, who } from "./steps.js";
import { whyRingTour } from "./why-ring.js";

/** @typedef {import("./guide.js").Tour} Tour */

/** @param {any} ui what the page offers @returns {Tour[]} */
export function createTours(ui) {
  const others = [failure, twoVersions, ...[splitCart, staleRead, returningNode].map(inOneRegion), detection, rumourTour, whyRingTour, join];
  return (ui.regions ? [regionsTour, ...others] : [...others, regionsTour]).map((create) => create(ui));
}

/** Marks a story that is written for three owners and their fallbacks. In two regions, all six nodes are owners. */
const inOneRegion = (create) => (ui) =>
  (ui.regions ? { ...create(ui), lacks: () => "Needs N = 3 in one region: start the dashboard without *--regions*." } : create(ui));

const needs = (cluster, count) => () => (cluster.ids.length < count ? `Needs at least ${count} nodes.` : "");
const nameOf = (write) => write.version?.name ?? "The write";

/** What a write did to older versions, by its parents. */
function follows({ cluster, key }, write, how) {
  const parents = cluster.versionsOf(key, write.version?.parents ?? []);
  return parents.length ? `${nameOf(write)} ${how} ${names(parents)}` : `${nameOf(write)} is stored`;
}

/** @returns {Tour} */
function failure(ui) {
  const { cluster } = ui;
  const { at, holders, isCurrent, kept, put, step, where } = createSteps(ui);
  let victim = "";
  let hint;
  return {
    id: "failure",
    name: "A node fails",
    key: "cart_42",
    tab: "versions",
    title: "Machines fail. No write may be lost with them.",
    text: "Write a key, kill a node, write again, and see where the copies go.",
    lacks: needs(cluster, 3),
    steps: [
      step(() => "Put cart_42", async () => { victim = at(0); await put(item("laptop")); }, (write) => [`${who(holders(), "keeps", "keep")} cart_42`,
        `A key’s owners lead its *preference list*. ${write.coordinator}, the *coordinator*, answered when ${write.config.w} had the write.`]),

      step(() => `Kill ${victim}`, () => ui.kill(victim), () => {
        const { w } = cluster.config;
        const up = cluster.ids.filter((id) => cluster.isUp(id)).length;
        const copies = holders().length ? `${who(holders(), "still has", "still have")} a copy` : "No other owner has a copy";
        return [cluster.isUp(victim) ? `${victim} still runs` : `${victim} is down. ${copies}`,
          w > up ? `Too few nodes are left for W = ${w}.` : `A write waits for W = ${w}. Which nodes will take the next one?`];
      }),

      step(() => "Put again", async () => { hint = kept(await put(item("mouse"))); }, (write) => (hint
        ? [`${hint.holder} stands in for ${hint.target}`, `A *sloppy quorum*: a node further along the ring takes the write. Its note “for ${hint.target}” is the *hint*.`]
        : [`${nameOf(write)} is stored on ${where()}`, "No node stands in for another."])),

      step(() => `Revive ${victim}`, async () => { await ui.revive(victim); await ui.until(() => isCurrent(victim), 3); }, () => {
        if (!cluster.isUp(victim)) return [`${victim} is not back`, "The log says why."];
        if (!isCurrent(victim)) return [`${victim} is back, and lacks the last write`, "No node has handed it over yet."];
        const isHandedOver = hint?.target === victim && !cluster.holdings(ui.key)[hint.holder]?.hint;
        return [`${victim} has missed nothing`,
          isHandedOver ? `*Hinted handoff*: ${hint.holder} handed the write over when it reached ${victim} again, and dropped the hint.` : "It has the newest version."];
      }),
    ],
  };
}

/** @returns {Tour} */
function twoVersions(ui) {
  const { at, choose, heads, merge, put, step } = createSteps(ui);
  /** The version that both people have read. */
  let after = [];
  /** What last-write-wins would drop. */
  let dropped = [];
  const additions = (value = "") => ["frame", "filter"].filter((thing) => value.includes(thing)).map((thing) => `the ${thing}`);
  return {
    id: "versions",
    name: "Two versions",
    key: "essay",
    tab: "versions",
    title: "Two people change the same thing at the same time. Who wins?",
    text: "This is Figure 3 of the paper.",
    lacks: needs(ui.cluster, 3),
    steps: [
      step(() => "Write twice", async () => {
        await put(list("photo"));
        const { version } = await put(list("photo", "title"));
        after = version ? [version.name] : [];
      }, (_, write) =>
        [follows(ui, write, "replaces"), "Its *vector clock* records what its writer had read. No wall clock is involved."], "panel"),

      step(() => "First person writes", () => put(list("photo", "title", "frame"), { after, via: at(1) }), (write) =>
        [follows(ui, write, "continues from"),
          `It adds a frame, through ${write.coordinator}.${after.length ? ` The second person still looks at ${after}.` : ""}`], "panel"),

      step(() => "Second person writes", () => put(list("photo", "title", "filter"), { after, via: at(2) }), (write) =>
        [`${follows(ui, write, "continues from")} as well`,
          heads().length > 1 ? `It adds a filter. ${names(heads())} have not seen each other, so the store keeps them as *siblings*.` : heads().length ? `Only ${names(heads())} is left.` : "The key is deleted."], "panel"),

      step(() => "Try last write wins", async () => {
        await choose("last");
        const left = additions(reconcile(heads(), "last"));
        dropped = additions(heads().map(({ value }) => value).join()).filter((thing) => !left.includes(thing));
      }, () => (dropped.length
        ? [`Last write wins would lose ${and(dropped)}`, "It keeps the sibling with the latest timestamp. The other writer was told “stored” as well."]
        : ["Last write wins would lose neither addition", "Reset starts the story again."]), "panel"),

      step(() => "Merge instead", merge, (write) => [follows(ui, write, "replaces"),
        `The merge keeps ${and(additions(write.version?.value)) || "what they had"}. The application decides: *semantic reconciliation*.`], "panel"),
    ],
  };
}

/** @returns {Tour} */
function splitCart(ui) {
  const { cluster } = ui;
  const { at, heads, isCurrent, kept, merge, put, step, where } = createSteps(ui);
  let after = [];
  let side = [];
  let other = "";
  let haveNoticed = false;
  const behind = () => cluster.primaries(ui.key).filter((id) => !isCurrent(id));
  return {
    id: "split",
    name: "A split cart",
    key: "cart_7",
    tab: "versions",
    title: "A network partition splits the cluster, and both halves keep selling.",
    text: "Two shoppers add to the same cart, one on each side.",
    lacks: needs(cluster, 4),
    steps: [
      step(() => "Put the cart", async () => { [side, other] = [[at(0), at(3)], at(1)]; after = [nameOf(await put(list("book")))]; }, () =>
        [`The cart is on ${where()}`, "Next, the links between two halves of the cluster are cut."]),

      step(() => "Split the network", async () => { await ui.split(side); haveNoticed = await ui.believes(side, (state) => state !== "up"); }, () =>
        (!cluster.isSplit(side)
          ? ["The network is not split", "The log says why."]
          : [`${and(side)} cannot reach the others`, haveNoticed ? "Each half believes that the other one is down." : "Some nodes still believe that the other half is up."])),

      step(() => "Add on both sides", async () => {
        await put(list("book", "lamp"), { after, via: side[0] });
        await put(list("book", "pen"), { after, via: other });
      }, (...writes) => {
        const fallbacks = [...new Set(writes.flatMap((write) => kept(write)?.holder ?? []))];
        return ["Both writes succeed", fallbacks.length ? `${who(fallbacks, "stands", "stand")} in for owners that are out of reach: a *sloppy quorum*.` : "No node stands in for another."];
      }),

      step(() => "Heal the network", async () => { await ui.heal(); await ui.until(() => !behind().length, 3); }, () => (behind().length
        ? [`${who(behind(), "lacks", "lack")} a write`, "It has not been handed over yet."]
        : ["The halves have told each other", `Every owner holds ${names(heads()) || "the same"} now.`])),

      step(() => "Merge the carts", merge, (write) => (["lamp", "pen"].every((thing) => write.version?.value.includes(thing))
        ? ["One cart, with the lamp and the pen", "This is why Amazon built it: an add to the cart must never be refused, and never be lost."]
        : [follows(ui, write, "replaces"), "It has the items of the versions that were merged."]), "panel"),
    ],
  };
}

/** @returns {Tour} */
function returningNode(ui) {
  const { cluster } = ui;
  const { at, held, holders, isCurrent, kept, put, step, where } = createSteps(ui);
  let owner = "";
  let fallback = "";
  let repaired = 0;
  const holds = () => `It holds ${names(held(owner)) || "no version"}`;
  return {
    id: "repair",
    name: "A returning node",
    key: "order_9",
    tab: "trees",
    title: "What if the node that keeps a hint fails as well?",
    text: "Then no node remembers that a write was missed. How do you find one old key among a thousand?",
    lacks: needs(cluster, 4),
    steps: [
      // The last owner never starts a comparison of this partition, so the hold outlasts its restart.
      step(() => "Put, then kill an owner", async () => {
        [owner, fallback] = [at(2), at(3)];
        await cluster.hold(ui.key);
        await ui.fill();
        await put(list("lamp"));
        await ui.idle();
        await ui.kill(owner);
      }, () => [`${owner} ${cluster.isUp(owner) ? "still runs" : "is down"}`, `${holds()} of ${ui.key}, among the other orders of the same partition.`]),

      step(() => "Put again", async () => { fallback = kept(await put(list("lamp", "bulb")))?.holder ?? fallback; }, (write) => (kept(write)
        ? [`${fallback} keeps ${nameOf(write)} for ${kept(write).target}`, `If ${fallback} lives until it can hand the write over, all is well. It will not.`]
        : [`${nameOf(write)} is stored on ${where()}`, `No node keeps it for ${owner}.`])),

      step(() => `Kill ${fallback} as well`, () => ui.kill(fallback), () => [`${fallback} ${cluster.isUp(fallback) ? "still runs" : "is down"}`,
        `${who(holders(), "has", "have")} the new version. ${cluster.waitingFor()[owner] ? "A" : "No"} running node keeps a write for ${owner}.`]),

      step(() => `Revive ${owner}`, async () => { await ui.revive(owner); await ui.until(() => cluster.compared?.levels.length, 2); }, () => {
        if (!cluster.isUp(owner)) return [`${owner} is not back`, "The log says why."];
        return isCurrent(owner)
          ? [`${owner} is back, and up to date`, `${holds()}.`]
          : [`${owner} is back, with an old version`, `${holds()}. The owners’ *Merkle trees* differ; the story has asked them not to compare yet.`];
      }, "panel"),

      step(() => "Compare the trees", async () => { repaired = await ui.compare(); }, () => (ui.differs()
        ? ["The copies still differ", "Owners can compare only while they reach each other."]
        : ["All copies are the same again", `${repaired ? "They followed the hashes that differ down to the key." : "Nothing was left to repair."} `
          + "Nodes do this all the time: *anti-entropy*."]), "panel"),
    ],
  };
}

/** @returns {Tour} */
function detection(ui) {
  const { cluster } = ui;
  const { step } = createSteps(ui);
  let lonely = "";
  let haveNoticed = false;
  const notice = async (check) => { haveNoticed = await ui.believes([lonely], check); };
  const TABLE = "The table shows what each node believes.";
  return {
    id: "detection",
    name: "Who is up?",
    tab: "gossip",
    title: "No node is in charge of knowing who is up.",
    text: "Each one finds out for itself, and they may disagree.",
    lacks: needs(cluster, 2),
    steps: [
      step(() => `Cut ${cluster.ids.at(-1)} off`, async () => { lonely = cluster.ids.at(-1); await ui.split([lonely]); await notice((state) => state !== "up"); }, () =>
        (haveNoticed ? [`The others believe that ${lonely} is down`, `${lonely} believes the same of them. A *failure detector* cannot tell a dead node from a cut link.`] : [`Not all links of ${lonely} seem dead`, TABLE]), "panel"),

      step(() => "Restore the links", async () => { await ui.heal(); await notice((state) => state === "up"); }, () =>
        (haveNoticed ? ["They have found each other again", "No one had to tell them. Each asks again by itself, at longer and longer intervals."] : [`Not all links of ${lonely} seem to work`, TABLE]), "panel"),
    ],
  };
}

/** @returns {Tour} */
function join(ui) {
  const { cluster } = ui;
  const { put, step, where } = createSteps(ui);
  let plan;
  let joined = "";
  const isMember = () => cluster.ids.includes(joined);
  return {
    id: "join",
    name: "A node joins",
    key: "cart_42",
    tab: "gossip",
    title: "The cluster needs one more node. How much has to move?",
    text: "Only its share. That is what *consistent hashing* is for.",
    lacks: () => (cluster.members.next ? "" : "No more nodes can be added."),
    steps: [
      step(() => "Show what would move", async () => { plan = await ui.preview(); }, () => (plan
        ? [`${plan.moves.reduce((sum, { partitions }) => sum + partitions, 0)} of ${cluster.partitions} partitions would move`,
          `They come from ${and([...new Set(plan.moves.map(({ from }) => from))])}: each node has many places on the ring, its *virtual nodes*.`]
        : ["No node can join now", "The members change one at a time."])),

      step(() => `Add ${cluster.members.next}`, async () => { joined = (await ui.add())?.node ?? ""; }, () => (isMember()
        ? [`${joined} has joined`, "It copied its partitions before it began to answer for them. Until then the old owners did."]
        : ["No node has joined", "The log says why."])),

      step(() => `Put through ${joined || "any node"}`, () => put(item("lamp"), { via: joined }), (write) =>
        [`${write.entry} works like any other node`, `Every node knows the way to a key’s owners. The write is on ${where()}.`]),

      step(() => `Remove ${joined || "it"}`, async () => { if (isMember()) await ui.remove(joined); }, () => (isMember()
        ? [`${joined} is still there`, "The log says why."]
        : [joined ? `${joined} has left` : "No node had joined", `Its partitions belong to ${and(cluster.ids)}.`])),
    ],
  };
}
