// @ts-check
// The story of consistent hashing (§4.2): what one more node would move, with and without the ring.

/** @param {any} ui @returns {import("./guide.js").Tour} */
export function whyRingTour(ui) {
  const { cluster } = ui;
  /** The owner that each partition would have with one more node. */
  let next = [];
  let newcomer = "";
  const moving = () => next.flatMap((to, partition) => (to === cluster.owners[partition] ? [] : [{ from: cluster.owners[partition], to }]));
  const share = () => `${moving().length} of ${cluster.partitions} partitions (${Math.round((100 * moving().length) / cluster.partitions)} %)`;
  const betweenOld = () => moving().filter(({ to }) => to !== newcomer).length;
  const first = () => cluster.ids[0];
  let shown = new AbortController();

  /** What the ring shows is only a thought: it ends as soon as the reader does anything else. */
  function imagine(owners, node = "") {
    shown.abort();
    shown = new AbortController();
    ui.ring.preview(owners);
    ui.ring.about(node);
    if (owners || node) for (const on of ["click", "change"]) document.addEventListener(on, () => imagine(undefined), { capture: true, signal: shown.signal });
  }

  /** A partition's number is the beginning of the hash of its keys. */
  async function byRemainder() {
    newcomer = cluster.members.next;
    const nodes = [...cluster.ids, newcomer];
    next = cluster.owners.map((_, partition) => nodes[partition % nodes.length]);
    imagine(next);
  }

  async function byRing() {
    const plan = await cluster.plan();
    [newcomer, next] = [plan.node, plan.owners];
    imagine(next);
  }

  return {
    id: "ring",
    name: "Why a ring",
    title: "Which node keeps a key? Why not hash mod the number of nodes?",
    text: "It spreads keys evenly. The trouble begins when one more node joins.",
    lacks: () => (cluster.members.next ? "" : "Needs room for one more node."),
    undo: async () => imagine(undefined),
    steps: [
      {
        button: () => `Try hash mod ${cluster.ids.length + 1}`,
        run: byRemainder,
        title: () => `Hash mod ${cluster.ids.length + 1} would move ${share()}`,
        text: () => `They stand out on the ring. ${betweenOld()} of them would only go from one old node to another.`,
      },
      {
        button: () => "Try the ring",
        run: byRing,
        title: () => `The ring would move ${share()}`,
        text: () => `${betweenOld() ? `${moving().length - betweenOld()} of them go` : "All of them go"} to ${newcomer}. The other keys keep their first owner: *consistent hashing*.`,
      },
      {
        button: () => `Show the share of ${first()}`,
        run: async () => imagine(undefined, first()),
        title: () => `${first()} stands at ${cluster.nodes.get(first()).partitions} places on the ring`,
        text: () => `Each is a *virtual node*. That is why ${newcomer} can take a little from ${new Set(moving().map(({ from }) => from)).size} nodes, not half from one neighbour.`,
      },
    ],
  };
}
