// @ts-check
// News that travels by gossip alone (§4.8.1): one node changes R, and tells no other.
import { doublings, seconds, told } from "./gossip.js";
import { and } from "./requests.js";

const WAIT_MAX = 15; // seconds

/** The next value of R: a change that moves no data. */
const nextR = ({ config }) => (config.r % config.n) + 1;
const firstUp = (cluster) => cluster.ids.find((id) => cluster.isUp(id)) ?? "";

/** @param {any} page */
export function createRumours({ cluster, ring, attempt, say, until }) {
  let isRunning = false;

  /** Makes a change, and shows on the ring who learns of it. Returns the news when all running nodes know it, or time is up. */
  async function follow(change) {
    const old = Math.max(0, ...cluster.members.told.map(({ at }) => at));
    const knowing = new Set();
    const allKnow = () => {
      const fresh = cluster.members.told.filter(({ node, at }) => at > old && !knowing.has(node));
      for (const { node } of fresh) { knowing.add(node); ring.disc(node)?.classList.add("knows"); }
      ring.whisper(fresh.map(({ by, node }) => ({ from: by, to: node, isNews: true })));
      // The dashboard may see that a node knows before it hears who told it. Only the first node has no teller.
      const hasTellers = cluster.members.told.filter(({ by }) => !by).length <= 1;
      return hasTellers && cluster.ids.every((id) => knowing.has(id) || !cluster.isUp(id));
    };
    isRunning = true;
    try {
      await change();
      await until(allKnow, WAIT_MAX);
      return told(cluster);
    } finally {
      isRunning = false;
      setTimeout(() => { for (const id of knowing) ring.disc(id)?.classList.remove("knows"); }, 700);
    }
  }

  async function start() {
    const [node, r] = [firstUp(cluster), nextR(cluster)];
    const news = await follow(async () => {
      await cluster.change("POST", "gossip", { node, r });
      say(`${node} has changed R to ${r}, and announced it to no one`, "Each second, each node exchanges its state with a random other node.");
    });
    say(reach(news), growth(news));
    return news;
  }

  async function announce() {
    const news = await follow(() => cluster.configure({ r: nextR(cluster) }));
    say(reach(news), growth(news));
    return news;
  }

  return {
    start,
    announce,
    get isRunning() { return isRunning; },
    /** The button that starts a rumour, if this cluster can have one. */
    offer: () => cluster.config.n > 1 && firstUp(cluster) && {
      text: `Tell only ${firstUp(cluster)}: R = ${nextR(cluster)}`,
      isOff: isRunning || cluster.members.phase !== "stable",
      run: () => isRunning || attempt(start),
    },
  };
}

function reach({ knows, of }) {
  return `${knows.length < of.length ? `${knows.length} of` : "All"} ${of.length} nodes heard the news within ${seconds(doublings(knows).at(-1)?.after ?? 0)}`;
}

function growth({ knows }) {
  const steps = doublings(knows).slice(1).map(({ after, count }, i) => `${count} ${i ? "" : "knew "}after ${seconds(after)}`);
  return steps.length ? `${steps.join(", ")}.` : "No other node has heard it.";
}

/** @param {any} ui @returns {import("./guide.js").Tour} */
export function rumourTour(ui) {
  const { cluster, rumours } = ui;
  const [first, last] = [() => cluster.ids[0], () => cluster.ids.at(-1)];
  /** @type {import("./gossip.js").News} */
  let news;
  const toldBy = (id) => news.knows.filter(({ by }) => by === id).map((one) => one.id);
  const source = () => news.knows.find(({ id }) => id === last())?.by;
  const tell = async () => { await ui.point("rumour"); news = await rumours.start(); };
  return {
    id: "rumour",
    name: "A rumour",
    tab: "gossip",
    title: "One node has news. How do all the others learn it?",
    text: "No server is in charge of telling them. The news here is a new value of R.",
    lacks: () => (cluster.ids.length > 2 ? "" : "Needs three nodes."),
    steps: [
      {
        button: () => `Let ${first()} tell everyone`,
        subject: "panel",
        run: async () => { news = await rumours.announce(); },
        title: () => `${first()} itself told ${toldBy(first()).length} of the ${news.of.length - 1} others`,
        text: () => "That is quick, but one node sends every message, and needs a link to all the others.",
      },
      {
        button: () => `Tell only ${first()}`,
        subject: "panel",
        run: tell,
        title: () => reach(news),
        text: () => `${growth(news)} A node that knows passes it on: *gossip*.`,
      },
      {
        button: () => `Cut ${first()}–${last()}, tell ${first()}`,
        subject: "panel",
        run: async () => { await cluster.cut(first(), last(), true); await tell(); },
        title: () => (source() ? `${last()} heard it from ${source()}` : `${last()} has not heard it yet`),
        text: () => `${first()} told ${and(toldBy(first())) || "no one"}. Gossip needs no particular link: any chain of nodes will do.`,
      },
    ],
  };
}
