// @ts-check
// The two-region mode (§4.6): the map behind the nodes, the button that disconnects the regions, and their tour.
import { h, lesson, s } from "./draw.js";
import { and, millis } from "./requests.js";
import { SEE_LOG, createSteps, list, names, who } from "./steps.js";

/** The zones in clockwise order from the top, so that eu is drawn on the right (east). */
const ZONES = ["eu", "us"];
const PLACES = { eu: "Europe", us: "America" };

/** Sets up the two-region mode, or returns undefined if the dashboard runs without --regions. @param {any} page */
export async function createRegions({ cluster, attempt, say }) {
  const layout = async () => (await fetch("api/regions")).json();
  const { zones, roundTripMillis } = await layout();
  // The dashboard may have been restarted with or without --regions, which needs a fresh page.
  cluster.on(async ({ type }) => { if (type === "reload" && (await layout()).roundTripMillis !== roundTripMillis) location.reload(); });
  if (!roundTripMillis) return undefined;

  const nodesIn = (zone) => cluster.ids.filter((id) => zones[id] === zone);
  const crossLinkCount = () => nodesIn("eu").length * nodesIn("us").length;
  const isApart = () => crossLinkCount() > 0 && cluster.isSplit(nodesIn("eu"));
  const cut = (isCut) => attempt(async () => {
    await cluster.cut(nodesIn("eu"), nodesIn("us"), isCut);
    if (isApart()) say("The regions are disconnected", `${and(nodesIn("eu"))} in Europe cannot reach ${and(nodesIn("us"))} in America.`);
    else say("The regions are connected", lesson("Each delivers the writes that the other has missed."));
  });
  const button = h("button", { type: "button", id: "ocean", onclick: () => cut(!isApart()) });
  document.head.append(h("link", { rel: "stylesheet", href: "regions.css" }));
  document.getElementById("ring")?.append(button);

  return {
    roundTripMillis, nodesIn, isApart, cut,
    zoneOf: (id) => zones[id],
    /** Returns the header's text if only the links between the regions are cut, and otherwise false. */
    cutWords: () => isApart() && cluster.cuts.size === crossLinkCount() && "The regions are disconnected",
    /** Returns a node's position on the circle, from 0 to 1. Each region occupies one half. */
    turn: (id) => (ZONES.indexOf(zones[id]) + (nodesIn(zones[id]).indexOf(id) + 0.5) / nodesIn(zones[id]).length) / 2,
    /** Updates the button, and returns the map: two half discs of radius `reach`, each `shore` from the middle. */
    draw({ x, y, radius }) {
      const text = isApart() ? "Reconnect" : "Disconnect";
      if (button.textContent !== text) button.textContent = text;
      button.disabled = !crossLinkCount();
      const isSmall = radius < 200;
      const [reach, shore] = [radius - 25, isSmall ? 7 : 24];
      const half = Math.sqrt(reach ** 2 - shore ** 2);
      const land = (zone, side) => s("g", { class: "region", "data-zone": zone },
        s("path", { d: `M${x + side * shore} ${y - half}A${reach} ${reach} 0 0 ${side > 0 ? 1 : 0} ${x + side * shore} ${y + half}Z` }),
        s("text", { x: x + side * reach * 0.7, y: y - reach * 0.47, "text-anchor": "middle" }, zone));
      const between = isApart()
        ? s("path", { class: "rift", d: `M${x} ${y - half}V${y + half}` })
        : !isSmall && s("text", { class: "distance", x, y: y + half - 8, "text-anchor": "middle" }, `${roundTripMillis} ms`);
      return s("g", {}, land("eu", 1), land("us", -1), between);
    },
  };
}

/** @param {any} ui see `ui` in main.js @returns {import("./guide.js").Tour} */
export function regionsTour(ui) {
  const { cluster, regions } = ui;
  const { heads, isCurrent, merge, put, step } = createSteps(ui);
  /** The name of the version that both shoppers have read, which their writes replace. */
  let after = [];
  const entry = (zone) => regions.nodesIn(zone).find((id) => cluster.isUp(id)) ?? regions.nodesIn(zone)[0];
  const staleReplicas = () => cluster.primaries(ui.key).filter((id) => !isCurrent(id));
  /** Waits until every replica has every write, and no handoff is pending. */
  const awaitConvergence = () => ui.until(() => !staleReplicas().length && !Object.keys(cluster.waitingFor()).length && !cluster.isDelivering, 20);
  const press = async (isCut) => { await ui.highlightButton("ocean"); await regions.cut(isCut); };
  const took = ({ micros }) => (micros ? ` after ${millis(micros)}` : "");
  const describeQuorum = ({ acks, micros }) => {
    const zones = new Set(acks.filter((ack) => ack.micros <= micros).map(({ id }) => regions.zoneOf(id)));
    return zones.size === 1 ? `The write waited only for nodes in ${PLACES[[...zones][0]]}.` : "";
  };
  return {
    id: "regions",
    name: "Two regions",
    idea: "No write waits for the other continent.",
    key: "cart_42",
    tab: "versions",
    title: "Can two continents share a cart without waiting for each other?",
    text: "Ada shops in Europe (eu), and Ben in America (us). Each *region* stores three of the N = 6 replicas, so it can form the quorums R = W = 2 on its own. In return, reads may be stale.",
    obstacle: () => (ZONES.some((zone) => regions.nodesIn(zone).length < 2) ? "This story needs at least 2 nodes in each region." : ""),
    steps: [
      step(() => "Ada adds a book", async () => {
        const write = await put(list("book"), { via: entry("eu") });
        after = [write.version?.name];
        if (write.ok) await awaitConvergence();
      }, (write) => [`Ada’s write succeeded${took(write)}`, describeQuorum(write), `A round trip to the other region takes ${regions.roundTripMillis} ms.`,
        lesson("The distant replicas receive the write too, but the coordinator needs only the first W acknowledgements.")]),

      step(() => "Disconnect the regions", () => press(true), () => (regions.isApart()
        ? ["The regions are disconnected", `The next write needs W = ${cluster.config.w} acknowledgements.`, lesson("This is a network partition with half of the nodes on each side. Which side may keep selling?")]
        : ["The regions are still connected", lesson(SEE_LOG)])),

      step(() => "Ada adds a lamp", () => put(list("book", "lamp"), { after, via: entry("eu") }), (write) =>
        [`Europe is available: Ada’s write succeeded${took(write)}`, describeQuorum(write), lesson("The replicas in America cannot receive it yet, so Ben’s reads are stale.")]),

      step(() => "Ben adds a pen", () => put(list("book", "pen"), { after, via: entry("us") }), (write) =>
        [`America is available too: Ben’s write succeeded${took(write)}`, describeQuorum(write), lesson("Neither region depends on the other. The two writes are concurrent.")]),

      step(() => "Reconnect the regions", async () => { await press(false); await awaitConvergence(); }, () => (staleReplicas().length
        ? [`${who(staleReplicas(), "lacks", "lack")} a write`, "It has not been delivered yet."]
        : [`Both regions have ${names(heads()) || "the same versions"}`,
          lesson("Each region has delivered the writes that the other had missed, and the replicas have converged. Concurrent carts are kept as siblings.")])),

      step(() => "Merge the carts", merge, (write) => (["book", "lamp", "pen"].every((thing) => write.version?.value.includes(thing))
        ? ["The cart has the book, the lamp and the pen", lesson("Both regions accepted writes while they were apart, and none of them was lost. The same mechanisms work for one data centre and for several.")]
        : ["The carts are merged", lesson("The result has the items of the siblings that were left.")]), "panel"),
    ],
  };
}
