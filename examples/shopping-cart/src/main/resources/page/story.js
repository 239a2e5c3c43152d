// The guided story of the cart page. Each step sends real requests, and ends when the page shows what its text says.

const WAIT_MILLIS = 30_000;
const INTRODUCTION = {
  title: "A cart that survives a network partition",
  text: "Four nodes serve this cart. Follow the story in six steps, or add items, split the network and stop nodes yourself.",
};

export function createStory(state, shop) {
  const [one, two] = state.shoppers;
  const bothSee = (test) => state.shoppers.every(({ cart }) => cart && test(cart));
  const steps = [
    {
      button: "Start the story",
      title: "Both shoppers see one cart",
      text: "Shopper 1 put a lamp into a new cart through node a. Shopper 2 sees it through node c.",
      actions: [reset, () => until(isConnected), () => shop.open(), () => shop.add(one, "lamp")],
      isShown: () => bothSee(({ items }) => items.lamp),
    },
    {
      button: "Split the network",
      title: "The network is split",
      text: "Nodes a and b cannot reach c and d. Two nodes are enough for a quorum, so both sides still accept changes.",
      actions: [() => shop.control("/network/split")],
      isShown: () => state.cluster.isolated.length,
    },
    {
      button: "Swap the lamp for a pen",
      title: "Shopper 1 removed the lamp and added a pen",
      text: "Only nodes a and b know about it. Shopper 2 still sees the lamp.",
      actions: [() => shop.remove(one, "lamp"), () => shop.add(one, "pen")],
      isShown: () => one.cart?.items.pen,
    },
    {
      button: "Shopper 2 adds a book",
      title: "Shopper 2 added a book",
      text: "Each side now has its own version of the cart, and neither version contains all the changes.",
      actions: [() => shop.add(two, "book")],
      isShown: () => two.cart?.items.book,
    },
    {
      button: "Heal the network",
      title: "Two siblings merge into one cart",
      text: "The store keeps both versions as siblings, and every read merges them. The pen and the book are there, and the lamp stays removed.",
      actions: [() => shop.control("/network/heal")],
      isShown: () => bothSee(({ items, siblings }) => items.pen && items.book && siblings.length === 2),
    },
    {
      button: "Shopper 1 adds coffee",
      title: "The next write replaced the siblings",
      text: "The cart has one version again. Now try it yourself: split the network, and stop a node on one side.",
      actions: [() => shop.add(one, "coffee")],
      isShown: () => bothSee(({ siblings }) => siblings.length === 1),
    },
  ];

  async function reset() {
    shop.connect(one, "a");
    shop.connect(two, "c");
    await shop.control("/network/heal");
    await Promise.all(state.cluster.nodes.filter(({ running }) => !running).map(({ id }) => shop.control(`/nodes/${id}/start`)));
  }

  const isConnected = () => state.cluster.nodes.every(({ serving, others }) => serving && others.every(({ reachable }) => reachable));

  async function until(condition) {
    for (let waited = 0; !isAbandoned && !condition(); waited += document.hidden ? 0 : 50) {
      if (waited > WAIT_MILLIS) throw new Error("This step did not finish in time. Start the story again.");
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }

  let done = 0; // the number of completed steps
  let isBusy = false;
  let isAbandoned = false;

  /** Returns to the introduction. After a failure or a visitor's own action, the steps' texts would be wrong. */
  function abandon() {
    done = 0;
    isAbandoned = true;
  }

  async function next() {
    if (isBusy) return;
    isBusy = true;
    isAbandoned = false;
    done %= steps.length;
    const { actions, isShown } = steps[done];
    try {
      for (const action of [...actions, () => until(isShown), () => done++]) if (!isAbandoned) await action();
    } catch (error) {
      abandon();
      throw error;
    } finally {
      isBusy = false;
    }
  }

  const current = () => ({
    ...(steps[done - 1] ?? INTRODUCTION),
    button: isBusy ? "Waiting for the nodes…" : steps[done]?.button ?? "Start again",
    progress: steps.map((_, i) => i < done),
  });
  return { next, abandon, current };
}
