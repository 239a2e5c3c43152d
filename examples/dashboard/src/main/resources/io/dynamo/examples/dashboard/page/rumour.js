// @ts-check
// The gossip demonstration and its tour (§4.8.1). A "rumour" is a change of R that one node makes without a
// broadcast, so that it spreads by gossip alone.
import { lesson } from "./draw.js";
import { doublings, seconds, clusterChangeNews } from "./gossip.js";
import { and } from "./requests.js";

const WAIT_MAX = 15; // seconds

/** Returns another value for R. Changing R is a cluster change that moves no data. */
const nextR = ({ config }) => (config.r % config.n) + 1;
const firstUp = (cluster) => cluster.ids.find((id) => cluster.isUp(id)) ?? "";

/** Returns the actions that change R: `start` by gossip alone, `announce` by broadcast. @param {any} page */
export function createRumours({ cluster, ring, attempt, say, until }) {
  let isRunning = false;

  /** Makes a change and animates its spread. Returns who learned of it when, once all know it or after WAIT_MAX. */
  async function trackChange(change) {
    const old = Math.max(0, ...cluster.members.told.map(({ at }) => at));
    const knowing = new Set();
    const allKnow = () => {
      const fresh = cluster.members.told.filter(({ node, at }) => at > old && !knowing.has(node));
      for (const { node } of fresh) { knowing.add(node); ring.disc(node)?.classList.add("knows"); }
      ring.whisper(fresh.map(({ by, node }) => ({ from: by, to: node, isNews: true })));
      // A node's sender (`by`) may be reported late. Wait until only the node that made the change has none.
      const areSendersKnown = cluster.members.told.filter(({ by }) => !by).length <= 1;
      return areSendersKnown && cluster.ids.every((id) => knowing.has(id) || !cluster.isUp(id));
    };
    isRunning = true;
    try {
      await change();
      await until(allKnow, WAIT_MAX);
      return clusterChangeNews(cluster);
    } finally {
      isRunning = false;
      setTimeout(() => { for (const id of knowing) ring.disc(id)?.classList.remove("knows"); }, 700);
    }
  }

  async function start() {
    const [node, r] = [firstUp(cluster), nextR(cluster)];
    const news = await trackChange(async () => {
      await cluster.change("POST", "gossip", { node, r });
      say(`${node} has changed R to ${r}, without a broadcast`, lesson("Every second, each node exchanges its state with a random other node."));
    });
    say(describeReach(news), describeGrowth(news));
    return news;
  }

  async function announce() {
    const news = await trackChange(() => cluster.configure({ r: nextR(cluster) }));
    say(describeReach(news), describeGrowth(news));
    return news;
  }

  return {
    start,
    announce,
    get isRunning() { return isRunning; },
    /** Describes the button that starts a rumour, or returns a falsy value if this cluster cannot have one. */
    offer: () => cluster.config.n > 1 && firstUp(cluster) && {
      text: "Spread a change by gossip",
      isOff: isRunning || cluster.members.phase !== "stable",
      run: () => isRunning || attempt(start),
    },
  };
}

function describeReach({ knows, of }) {
  return `${knows.length < of.length ? `${knows.length} of` : "All"} ${of.length} nodes learned of the change within ${seconds(doublings(knows).at(-1)?.after ?? 0)}`;
}

function describeGrowth({ knows }) {
  const steps = doublings(knows).slice(1).map(({ after, count }, i) => `${count} ${i ? "" : "nodes knew "}after ${seconds(after)}`);
  return steps.length ? `${steps.join(", ")}.` : "No other node has learned of it.";
}

/** @param {any} ui @returns {import("./guide.js").Tour} */
export function rumourTour(ui) {
  const { cluster, rumours } = ui;
  const [first, last] = [() => cluster.ids[0], () => cluster.ids.at(-1)];
  /** @type {import("./gossip.js").News} */
  let news;
  const toldBy = (id) => news.knows.filter(({ by }) => by === id).map((one) => one.id);
  const source = () => news.knows.find(({ id }) => id === last())?.by;
  const spreadByGossip = async () => { await ui.highlightButton("rumour"); news = await rumours.start(); };
  return {
    id: "rumour",
    name: "Gossip",
    idea: "Changes spread without a central server.",
    tab: "gossip",
    title: "One node learns of a change. How do all the others find out?",
    text: "Every node must eventually learn about new members and, in this library, new settings, but there is no configuration server to ask. In this story, the change is a new value of R.",
    obstacle: () => (cluster.ids.length > 2 ? "" : "This story needs at least 3 nodes."),
    steps: [
      {
        button: () => `Broadcast from ${first()}`,
        subject: "panel",
        run: async () => { news = await rumours.announce(); },
        caption: () => [`${first()} notified ${toldBy(first()).length} of the ${news.of.length - 1} others directly`,
          lesson("A *broadcast* is quick, but one node has to send every message. Without retries, a node that is unreachable at that moment misses the change.")],
      },
      {
        button: () => "Use gossip instead",
        subject: "panel",
        run: spreadByGossip,
        caption: () => [describeReach(news), describeGrowth(news),
          lesson("This is *gossip*: every second, each node exchanges its state with one random other node. In a large cluster, the number of nodes that know roughly doubles in each round.")],
      },
      {
        button: () => `Cut the link ${first()}–${last()}, and repeat`,
        subject: "panel",
        run: async () => { await cluster.cut(first(), last(), true); await spreadByGossip(); },
        caption: () => [source() ? `${last()} learned of the change from ${source()}` : `${last()} has not learned of the change yet`,
          `${first()} passed it to ${and(toldBy(first())) || "no other node"}.`, lesson("Gossip does not depend on any particular link or node, because any chain of nodes can carry the change.")],
      },
    ],
  };
}
