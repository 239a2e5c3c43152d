// @ts-check
// Stories that do what a person could do with the same buttons. What they say comes from what the nodes have answered.
import { and } from "./requests.js";
import { rumourTour } from "./rumour.js";
import { whyRingTour } from "./why-ring.js";

/** @param {any} ui what the page offers @returns {import("./guide.js").Tour[]} */
export function createTours(ui) {
  const { cluster } = ui;
  const at = (i) => cluster.listOf(ui.key)[i];
  const lastOwner = () => at(cluster.config.n - 1);
  const fallback = () => at(cluster.config.n);
  const lacksFallback = () => (cluster.ids.length > cluster.config.n ? "" : `Needs more than ${cluster.config.n} nodes: here each node keeps every key.`);
  const item = (...items) => JSON.stringify(items.length > 1 ? { items } : { item: items[0] });
  const isOld = (id) => cluster.holdings(ui.key)[id].old;
  const holders = () => cluster.primaries(ui.key).filter((id) => cluster.holdings(ui.key)[id].own.length);
  const owners = () => and(holders());
  const newest = () => cluster.heads(ui.key).map(({ name }) => name);
  const last = () => cluster.ids.at(-1);
  const ORDINALS = ["", "first", "second", "third", "fourth", "fifth", "sixth", "seventh", "eighth", "ninth", "tenth"];
  const ordinal = ORDINALS[cluster.ids.length + 1] ?? "new";
  const newNode = `${ordinal === "eighth" ? "An" : "A"} ${ordinal} node joins`;
  const count = (n) => ["no", "one", "two", "three", "four", "five", "six", "seven"][n] ?? String(n);
  const capital = (text) => text[0].toUpperCase() + text.slice(1);
  /** A fallback can answer in place of an owner, as long as there are enough nodes. */
  const goesOn = () => {
    const { n, r, w } = cluster.config;
    const up = cluster.ids.filter((id) => cluster.isUp(id)).length;
    const lacking = [r > up && `R = ${r}`, w > up && `W = ${w}`].filter(Boolean);
    return lacking.length ? `Too few nodes are left for ${and(lacking)}.` : `Reads and writes go on: ${count(Math.max(r, w))} of ${count(n)} are enough.`;
  };
  const copiesLeft = (n) => `${capital(count(n))} ${n === 1 ? "copy is" : "copies are"} left.`;
  let before = [];
  let holder = "";
  let joined = "";
  let moving = 0;
  let haveNoticed = false;
  let neighbours = 0;

  /** The writes of the present step, as they were answered. */
  let writes = [];
  const put = (value, after) => async () => { ui.type(value, after); await ui.point("put"); writes.push(await ui.put(value)); };
  const merge = async () => { await ui.point("merge"); writes.push(await ui.merge()); };
  /** The version that the last write made. */
  const made = () => writes.at(-1)?.version?.name ?? "It";
  /** What the last write did to older versions, by its parents. */
  const follows = (how) => {
    const parents = cluster.versionsOf(ui.key, writes.at(-1)?.version?.parents ?? []);
    return parents.length ? `${made()} ${how} ${and(parents.map(({ name }) => name))}` : `${made()} is stored`;
  };
  /** Which node keeps a write for which owner, by its trace. */
  const kept = (write = writes.at(-1)) => write?.messages?.filter(({ hint, lost }) => hint && !lost).map(({ to, hint }) => ({ holder: to, target: hint }))[0];
  /** A step that writes: its words hold only if every write was taken. */
  const write = (button, run, title, text) => {
    const refusal = () => writes.find(({ ok }) => !ok);
    return { button, run: async () => { writes = []; await run(); }, title: () => (refusal() ? "A write was refused" : title()), text: () => refusal()?.problem ?? text() };
  };

  return [
    {
      id: "failure",
      name: "A node fails",
      key: "cart_42",
      tab: "versions",
      title: "Machines fail. A write must not be lost with one.",
      text: "Write one, kill a node, write again, and watch nothing get lost.",
      steps: [
        write(() => "Put cart_42", async () => { await put(item("laptop"))(); }, () => `${owners()} keep cart_42`, () => `${capital(count(cluster.config.w))} of them had it when the answer came, the rest a little later. Now break one.`),
        { button: () => `Kill ${at(0)}`, run: () => ui.kill(at(0)), title: () => (cluster.isUp(at(0)) ? `${at(0)} still runs` : `${at(0)} is down. ${copiesLeft(cluster.primaries(ui.key).filter((id) => cluster.isUp(id)).length)}`), text: goesOn },
        write(() => "Put again", put(item("mouse")), () => (kept() ? `${kept().holder} stands in for ${kept().target}` : `${newest().join(" and ")} is stored`), () => (kept() ? `It is the next node clockwise. Its note “for ${kept().target}” is the hint: it names the owner of the write.` : "Enough nodes have it.")),
        { button: () => `Revive ${at(0)}`, run: () => ui.revive(at(0)), title: () => (isOld(at(0)) ? `${at(0)} is back, and still gets what it missed` : `${at(0)} has missed nothing`), text: () => (isOld(at(0)) ? "The others hand it over as soon as they reach it." : kept() ? "The write was handed over as soon as it could be reached, and the hint was forgotten." : "It has what the other owners have.") },
      ],
    },
    {
      id: "versions",
      name: "Two versions",
      key: "essay",
      tab: "versions",
      title: "Two people change the same thing at the same time.",
      text: "Figure 3 of the paper: who wins? Nobody. Both versions are kept, and then merged.",
      steps: [
        write(() => "Write twice", async () => { await put(item("photo"))(); await ui.idle(); await put(item("photo", "title"))(); before = [made()]; }, () => follows("replaces"), () => `Its writer had read the older version, so ${made()} is newer. No clock on the wall was asked.`),
        write(() => "First person writes", async () => { ui.via(at(1)); await put(item("photo", "title", "frame"), before)(); }, () => follows("continues from"), () => `It went through ${at(1)}. The second person still looks at ${before[0]}.`),
        write(() => "Second person writes", async () => { ui.via(at(2)); await put(item("photo", "title", "filter"), before)(); ui.via(""); }, () => `${follows("continues from")} as well`, () => (newest().length > 1 ? `${and(newest())} have not seen each other. The store does not guess who is right: it keeps both.` : `Only ${newest()} is left: its writer had seen the others.`)),
        write(() => "Merge both", merge, () => follows("replaces"), () => `The application merged the values.${newest().length > 1 ? "" : " From here on there is one version again."}`),
      ],
    },
    {
      id: "split",
      name: "A split cart",
      key: "cart_7",
      tab: "versions",
      title: "The network breaks in two, and both halves go on selling.",
      text: "Two shoppers add to the same cart, one on each side.",
      lacks: lacksFallback,
      steps: [
        write(() => "Put the cart", async () => { await put(item("book"))(); before = [made()]; }, () => `The cart is on ${owners()}`, () => "Next, the links between two halves of the cluster are cut."),
        { button: () => "Split the network", run: async () => { const side = [at(0), fallback()]; await ui.split(side); haveNoticed = await ui.believes(side, (state) => state !== "up"); }, title: () => `${and([at(0), fallback()])} cannot reach the others`, text: () => `No node is down. ${haveNoticed ? "Each half believes that the other one is." : "Not all of them have noticed yet."}` },
        write(() => "Add on both sides", async () => { ui.via(at(0)); await put(item("book", "lamp"), before)(); await ui.idle(); ui.via(at(1)); await put(item("book", "pen"), before)(); ui.via(""); }, () => "Both writes succeed", () => `Each half found enough nodes${writes.every((one) => kept(one)) ? ", with stand-ins. What belongs to the other side waits there" : ""}.`),
        { button: () => "Heal the network", run: () => ui.heal(), title: () => "The halves tell each other", text: () => (ui.differs() ? "Some owners still get what they missed." : newest().length > 1 ? "Every owner holds both versions now. Neither write was lost." : "The owners have the same versions again.") },
        write(() => "Merge the carts", merge, () => (["lamp", "pen"].every((thing) => cluster.heads(ui.key)[0]?.value.includes(thing)) ? "One cart, with the lamp and the pen" : "One cart again"), () => "This is why Amazon built it: an add to the cart must never be refused, and never be lost."),
      ],
    },
    {
      id: "repair",
      name: "A returning node",
      key: "order_9",
      tab: "trees",
      title: "What if the fallback fails as well?",
      text: "Then no node remembers that a write was missed. Hash trees find it all the same.",
      lacks: lacksFallback,
      steps: [
        write(() => "Put, then kill an owner", async () => { neighbours = await ui.fill(); await put(item("lamp"))(); await ui.idle(); await ui.kill(lastOwner()); }, () => `${lastOwner()} is down`, () => `It holds ${and(cluster.holdings(ui.key)[lastOwner()].own.map(({ name }) => name)) || "no version"}${neighbours ? `, and ${neighbours.toLocaleString("en")} other orders of the same partition` : ""}.`),
        write(() => "Put again", async () => { await put(item("lamp", "bulb"))(); await ui.idle(); holder = kept()?.holder ?? fallback(); }, () => (kept() ? `${holder} keeps ${made()} for ${kept().target}` : `${made()} is stored`), () => (kept() ? `If ${holder} lives until ${kept().target} is back, all is well. It does not.` : `No node keeps it for ${lastOwner()}.`)),
        { button: () => `Kill ${holder || fallback()} as well`, run: () => ui.kill(holder || fallback()), title: () => (cluster.waitingFor()[lastOwner()] ? `${holder} is down` : "The hint is out of reach"), text: () => `Nothing is lost: ${and(holders().filter((id) => !isOld(id)))} have the new version. ${cluster.waitingFor()[lastOwner()] ? `One of them still knows what ${lastOwner()} has missed.` : `But no node is left to tell ${lastOwner()}.`}` },
        { button: () => `Revive ${lastOwner()}`, run: () => ui.revive(lastOwner()), title: () => (isOld(lastOwner()) ? `${lastOwner()} is back, with an old version` : `${lastOwner()} is back, and was told already`), text: () => "The owners compare one hash for all keys of a partition. If it differs, they go down the tree to the one key." },
        { button: () => "Compare the trees", run: () => ui.compare(), title: () => (ui.differs() ? "They have not compared yet" : "All copies are the same again"), text: () => "Nodes do this by themselves, all the time. It is called anti-entropy." },
      ],
    },
    {
      id: "detection",
      name: "Who is up?",
      tab: "gossip",
      title: "No node is in charge of knowing who is up.",
      text: "Each one finds out for itself, and they may disagree.",
      steps: [
        { button: () => `Cut ${last()} off`, run: async () => { await ui.split([last()]); haveNoticed = await ui.believes([last()], (state) => state !== "up"); }, title: () => (haveNoticed ? `The others believe that ${last()} is down` : "Not all of them have noticed yet"), text: () => (haveNoticed ? `${last()} believes the same of them. Both are wrong: only the links are cut.` : `The links of ${last()} are cut.`) },
        { button: () => "Mend the links", run: async () => { await ui.heal(); haveNoticed = await ui.believes([last()], (state) => state === "up"); }, title: () => (haveNoticed ? "They have found each other again" : "Not all of them have noticed yet"), text: () => "No one has to tell them. Each asks again by itself, at longer and longer intervals." },
      ],
    },
    rumourTour(ui),
    whyRingTour(ui),
    {
      id: "join",
      name: newNode,
      key: "cart_42",
      tab: "gossip",
      title: `${newNode}. How much has to move?`,
      text: "Only its share. That is what consistent hashing is for.",
      undo: async () => { if (cluster.ids.includes(joined) && cluster.ids.length > cluster.config.n) await ui.remove(joined); },
      steps: [
        { button: () => "Show what would move", run: async () => { moving = (await ui.preview())?.moves.reduce((sum, { partitions }) => sum + partitions, 0) ?? 0; }, title: () => `${moving} of ${cluster.partitions} partitions would move`, text: () => "They come from all nodes alike. Everything else stays where it is." },
        { button: () => `Add ${cluster.members.next}`, run: async () => { joined = (await ui.add())?.node ?? ""; }, title: () => (cluster.ids.includes(joined) ? `${joined} has joined` : "No node has joined"), text: () => (cluster.ids.includes(joined) ? "It copied its partitions before it began to answer for them. Until then the old owners did." : "The log says why.") },
        write(() => `Put through ${joined}`, async () => { ui.via(joined); await put(item("lamp"))(); ui.via(""); }, () => `${joined} works like any other node`, () => `It knows the way to the owners of ${ui.key}: ${owners()}.`),
        { button: () => `Remove ${joined}`, run: () => ui.remove(joined), title: () => (cluster.ids.includes(joined) ? `${joined} is still there` : `${joined} has left`), text: () => (cluster.ids.includes(joined) ? "The log says why." : "It handed its partitions over before it stopped, so nothing was lost.") },
      ],
    },
  ];
}
