// @ts-check
// The tour about consistent hashing (§4.2): where a key is stored, and what a new node moves with and without a ring.
import { lesson } from "./draw.js";
import { who } from "./steps.js";

/** @param {any} ui @returns {import("./guide.js").Tour} */
export function whyRingTour(ui) {
  const { cluster } = ui;
  /** The owner that each partition would have with one more node. */
  let next = [];
  let newcomer = "";
  const moving = () => next.flatMap((to, partition) => (to === cluster.owners[partition] ? [] : [{ from: cluster.owners[partition], to }]));
  const share = () => `${moving().length} of ${cluster.partitions} partitions (${Math.round((100 * moving().length) / cluster.partitions)} %)`;
  const movesBetweenOldNodes = () => moving().filter(({ to }) => to !== newcomer).length;
  const first = () => cluster.ids[0];
  let previewListeners = new AbortController();

  /** Previews other owners, or highlights one node's partitions, until the user's next click or input. */
  function showPreview(owners, node = "") {
    previewListeners.abort();
    previewListeners = new AbortController();
    ui.ring.preview(owners);
    ui.ring.highlightNode(node);
    if (owners || node) for (const on of ["click", "change"]) document.addEventListener(on, () => showPreview(undefined), { capture: true, signal: previewListeners.signal });
  }

  /** Previews the placement "hash mod number of nodes", using the partition number in place of the hash. */
  async function byRemainder() {
    newcomer = cluster.members.next;
    const nodes = [...cluster.ids, newcomer];
    next = cluster.owners.map((_, partition) => nodes[partition % nodes.length]);
    showPreview(next);
  }

  async function byRing() {
    const plan = await cluster.plan();
    [newcomer, next] = [plan.node, plan.owners];
    showPreview(next);
  }

  return {
    id: "ring",
    name: "Consistent hashing",
    idea: "A ring assigns each key to N replicas.",
    key: "cart_42",
    tab: "tour",
    title: "Where does a key live?",
    text: "The cluster has no central directory. Every node must be able to calculate which nodes store a key, and adding a node should move as little data as possible.",
    obstacle: () => (cluster.members.next ? "" : "No more nodes can be added."),
    undo: async () => showPreview(undefined),
    steps: [
      {
        button: () => "Hash the key",
        run: async () => {},
        caption: () => [`${who(cluster.primaries(ui.key), "is", "are")} responsible for ${ui.key}`,
          lesson("Dynamo hashes the key to a point on a ring, which is divided into equal *partitions*, each assigned to a node. "
            + `The next N = ${cluster.config.n} different nodes clockwise each store a copy of the key, called a *replica*. The clockwise order of all nodes is the key’s *preference list*.`)],
      },
      {
        button: () => "Add a node without the ring",
        run: byRemainder,
        caption: () => [`Hash mod ${cluster.ids.length + 1} would move ${share()}`,
          lesson("A simpler scheme divides the hash by the number of nodes, and uses the remainder. But when a node joins, almost every remainder changes, as the highlighted partitions show."),
          `${movesBetweenOldNodes()} of them would move needlessly from one existing node to another.`],
      },
      {
        button: () => "Add a node to the ring",
        run: byRing,
        caption: () => [`The ring would move ${share()}`, `${movesBetweenOldNodes() ? moving().length - movesBetweenOldNodes() : "All"} of them go to the new node, ${newcomer}.`,
          lesson("It takes over a few partitions from each node, and all others stay where they are. This is *consistent hashing*.")],
      },
      {
        button: () => `Show the share of ${first()}`,
        run: async () => showPreview(undefined, first()),
        caption: () => [`Node ${first()} has ${cluster.nodes.get(first()).partitions} virtual nodes`,
          lesson("A node appears at many positions on the ring, which are called *virtual nodes*; here, each of them is one partition."),
          `That is why ${newcomer} can take a little load from ${new Set(moving().map(({ from }) => from)).size} nodes.`, lesson("With one position per node, it could relieve only one neighbour.")],
      },
    ],
  };
}
