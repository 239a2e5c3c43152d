// @ts-check
// Two regions (§4.6): the map behind the nodes, the button that cuts them apart, and their story.
import { h, s } from "./draw.js";
import { and, millis } from "./requests.js";
import { createSteps, list, names, who } from "./steps.js";

/** Clockwise from the top, so that eu lies in the east. */
const ZONES = ["eu", "us"];
const PLACES = { eu: "Europe", us: "America" };

/** Returns nothing if the dashboard runs without --regions. @param {any} page */
export async function createRegions({ cluster, attempt, say }) {
  const layout = async () => (await fetch("api/regions")).json();
  const { zones, roundTripMillis } = await layout();
  // The dashboard may be started again, with or without the flag.
  cluster.on(async ({ type }) => { if (type === "reload" && (await layout()).roundTripMillis !== roundTripMillis) location.reload(); });
  if (!roundTripMillis) return undefined;

  const nodesIn = (zone) => cluster.ids.filter((id) => zones[id] === zone);
  const crossings = () => nodesIn("eu").length * nodesIn("us").length;
  const isApart = () => crossings() > 0 && cluster.isSplit(nodesIn("eu"));
  const cut = (isCut) => attempt(async () => {
    await cluster.cut(nodesIn("eu"), nodesIn("us"), isCut);
    if (isApart()) say("The regions are disconnected", `${and(nodesIn("eu"))} in Europe cannot reach ${and(nodesIn("us"))} in America.`);
    else say("The regions are joined", "Each sends the other the writes that it has missed.");
  });
  const button = h("button", { type: "button", id: "ocean", onclick: () => cut(!isApart()) });
  document.head.append(h("link", { rel: "stylesheet", href: "regions.css" }));
  document.getElementById("ring")?.append(button);

  return {
    roundTripMillis, nodesIn, isApart, cut,
    zoneOf: (id) => zones[id],
    /** What the top of the page says instead of counting cut links. */
    cutWords: () => isApart() && cluster.cuts.size === crossings() && "The regions are disconnected",
    /** A node's place in the circle, from 0 to 1: each region has a half. */
    turn: (id) => (ZONES.indexOf(zones[id]) + (nodesIn(zones[id]).indexOf(id) + 0.5) / nodesIn(zones[id]).length) / 2,
    /** Updates the button, and returns the map. */
    draw({ x, y, radius }) {
      const text = isApart() ? "Join regions" : "Cut regions";
      if (button.textContent !== text) button.textContent = text;
      button.disabled = !crossings();
      const isSmall = radius < 200;
      const [reach, shore] = [radius - 25, isSmall ? 7 : 24];
      const half = Math.sqrt(reach ** 2 - shore ** 2);
      const land = (zone, side) => s("g", { class: "region", "data-zone": zone },
        s("path", { d: `M${x + side * shore} ${y - half}A${reach} ${reach} 0 0 ${side > 0 ? 1 : 0} ${x + side * shore} ${y + half}Z` }),
        s("text", { x: x + side * reach * 0.7, y: y - reach * 0.47, "text-anchor": "middle" }, zone));
      const between = isApart()
        ? s("path", { class: "rift", d: `M${x} ${y - half}V${y + half}` })
        : !isSmall && s("text", { class: "distance", x, y: y + half - 8, "text-anchor": "middle" }, `${roundTripMillis} ms`);
      return s("g", { class: isSmall ? "small" : "" }, land("eu", 1), land("us", -1), between);
    },
  };
}

/** @param {any} ui what the page offers @returns {import("./guide.js").Tour} */
export function regionsTour(ui) {
  const { cluster, regions } = ui;
  const { heads, isCurrent, merge, put, step } = createSteps(ui);
  /** The version that both people have read. */
  let after = [];
  const entry = (zone) => regions.nodesIn(zone).find((id) => cluster.isUp(id)) ?? regions.nodesIn(zone)[0];
  const behind = () => cluster.primaries(ui.key).filter((id) => !isCurrent(id));
  /** Waits until every owner has every write, and its sender knows that. */
  const spread = () => ui.until(() => !behind().length && !Object.keys(cluster.waitingFor()).length && !cluster.isDelivering, 20);
  const press = async (isCut) => { await ui.point("ocean"); await regions.cut(isCut); };
  const took = ({ micros }) => (micros ? ` after ${millis(micros)}` : "");
  const waited = ({ acks, micros }) => {
    const zones = new Set(acks.filter((ack) => ack.micros <= micros).map(({ id }) => regions.zoneOf(id)));
    return zones.size === 1 ? `The write waited only for nodes in ${PLACES[[...zones][0]]}. ` : "";
  };
  return {
    id: "regions",
    name: "Two regions",
    key: "cart_42",
    tab: "versions",
    title: "One cart, two shoppers, and an ocean between them.",
    text: "Ada shops in Europe (eu), Ben in America (us). Neither should have to wait for the other side.",
    lacks() {
      if (!regions) return "Needs two regions: start the dashboard with *--regions*.";
      return ZONES.some((zone) => regions.nodesIn(zone).length < 2) ? "Needs at least 2 nodes in each region." : "";
    },
    steps: [
      step(() => "Ada adds a book", async () => {
        const write = await put(list("book"), { via: entry("eu") });
        after = [write.version?.name];
        if (write.ok) await spread();
      }, (write) => [`Ada has her answer${took(write)}`, `${waited(write)}A trip to the other region and back takes ${regions.roundTripMillis} ms.`]),

      step(() => "Disconnect the regions", () => press(true), () => (regions.isApart()
        ? ["No message crosses the ocean", `A write needs W = ${cluster.config.w} nodes. Which side may go on selling?`]
        : ["The regions are still connected", "The log says why."])),

      step(() => "Ada adds a lamp", () => put(list("book", "lamp"), { after, via: entry("eu") }), (write) =>
        [`Europe goes on: Ada has her answer${took(write)}`, `${waited(write)}Ben has not seen the lamp.`]),

      step(() => "Ben adds a pen", () => put(list("book", "pen"), { after, via: entry("us") }), (write) =>
        [`America goes on too: Ben has his answer${took(write)}`, `${waited(write)}Neither region is the leader.`]),

      step(() => "Join the regions", async () => { await press(false); await spread(); }, () => (behind().length
        ? [`${who(behind(), "lacks", "lack")} a write`, "It has not been handed over yet."]
        : [`Both regions hold ${names(heads()) || "the same"}`, `Each has sent what the other had missed.${heads().length > 1 ? " The store keeps the carts as *siblings*." : ""}`])),

      step(() => "Merge the carts", merge, (write) => (["book", "lamp", "pen"].every((thing) => write.version?.value.includes(thing))
        ? ["One cart, with the book, the lamp and the pen", "Both regions took writes while they were apart, and none was lost."]
        : ["The carts are merged", "The result has the items of the versions that were left."]), "panel"),
    ],
  };
}
