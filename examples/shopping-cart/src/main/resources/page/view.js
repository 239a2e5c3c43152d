// Draws the cart page from its state, and connects its controls to the shop's actions.

const PRODUCTS = ["laptop", "coffee", "book", "lamp", "plant", "pen"];
const REQUESTS_MAX = 50;

export const byId = (id) => document.getElementById(id);

function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children.filter(Boolean));
  return made;
}

const span = (className, ...children) => element("span", { className }, ...children);
const dot = (isUp) => span(isUp ? "health" : "health down");

function icon(sku) {
  const svg = document.querySelector("h1 .icon").cloneNode(true);
  svg.firstChild.setAttribute("href", `#i-${PRODUCTS.includes(sku) ? sku : "other"}`);
  return svg;
}

/** Replaces only the children that differ, so that an update does not swallow a click or drop the keyboard focus. */
function updateChildren(parent, ...children) {
  const hadFocus = parent.contains(document.activeElement);
  children.map((child) => (child instanceof Node ? child : new Text(child))).forEach((child, i) => {
    const old = parent.childNodes[i];
    const wasFocused = old === document.activeElement;
    if (!old) parent.append(child);
    else if (old.cloneNode().isEqualNode(child.cloneNode())) updateChildren(old, ...child.childNodes);
    else old.replaceWith(child);
    if (wasFocused) child.focus?.();
  });
  while (parent.childNodes.length > children.length) parent.lastChild.remove();
  if (hadFocus && !parent.contains(document.activeElement)) parent.focus();
}

const placeholder = (text) => [element("li", { className: "empty" }, text)];

/** Lists the items of a cart, with the `pending` quantities that were asked for. Only a live cart is known to be empty. */
function itemRows(cart, isLive, button, pending = new Map()) {
  const lines = new Map([...Object.entries(cart?.items ?? {}), ...pending]);
  const rows = [...lines].sort(([a], [b]) => (a < b ? -1 : 1)).map(([sku, quantity]) => {
    const name = sku.endsWith(" ") ? `"${sku}"` : sku;
    const row = element("li", {}, icon(sku), span("sku", name), span("amount", pending.has(sku) && span("pending", "pending "), `× ${quantity}`), button?.(sku));
    row.dataset.sku = sku; // so that a row is never reused for another item, which would inherit its focus
    return row;
  });
  return rows.length ? rows : placeholder(!cart ? "unknown" : isLive ? "empty" : "no items found");
}

export function logRequest(request, response) {
  byId("requests").prepend(element("li", { className: response?.ok ? "" : "bad" }, `${request} → ${response?.status ?? "no answer"}`));
  byId("requests").children[REQUESTS_MAX]?.remove();
}

/** Connects the controls, and returns the function that redraws the page. */
export function createView(state, shop, story, attempt) {
  const nodeOf = (id) => state.cluster.nodes.find((node) => node.id === id);
  const isIsolated = (id) => state.cluster.isolated.includes(id);
  /** Returns an event handler that runs an action, and shows its error at `owner`: a shopper, or the whole page. */
  const handler = (owner, action) => (event) => {
    event.preventDefault();
    // If this button does what the guided story would do next, continue the story. Any other action ends it.
    if (event.currentTarget.ariaLabel === story.current().button) return attempt(state, story.next);
    story.abandon();
    return attempt(owner, action);
  };
  const button = (ariaLabel, owner, action, ...children) => element("button", { ariaLabel, onclick: handler(owner, action) }, ...children);

  /** Explains why a shopper gets no updates of the cart. The text is empty if they arrive. */
  function outage({ node, status }) {
    if (state.isOffline) return "The service does not answer";
    if (nodeOf(node)?.running === false) return `Node ${node} is stopped`;
    if (nodeOf(node)?.serving === false) return `No quorum: node ${node} reaches too few nodes`;
    return { connecting: `Waiting for node ${node}…`, stale: `Node ${node} cannot read the cart` }[status] ?? "";
  }

  /** Explains why a shopper's cart may be out of date. The text is empty if the cart is live. */
  function warning(shopper) {
    if (outage(shopper)) return outage(shopper);
    // A node takes a moment to notice what the controls have done.
    const isCutOff = (id) => nodeOf(id)?.running === false || isIsolated(id) !== isIsolated(shopper.node);
    const missing = nodeOf(shopper.node).others.filter(({ id, reachable }) => !reachable || isCutOff(id)).map(({ id }) => id);
    if (missing.length) return `May be out of date: ${missing.sort().join(", ")} unreachable`;
    return shopper.status === "current" ? "" : "May be out of date: nodes not in sync";
  }

  const isLive = (shopper) => !warning(shopper);

  function renderStory() {
    const { title, text, button, progress } = story.current();
    updateChildren(byId("story-title"), title);
    updateChildren(byId("story-text"), text);
    updateChildren(byId("story-next"), button);
    updateChildren(byId("story-dots"), ...progress.map((isDone) => element("li", { className: isDone ? "done" : "" })));
  }

  /** Draws a node. If another process runs it, `node` is undefined, and its state comes from the others' reports. */
  function member(id) {
    const node = nodeOf(id);
    const reports = state.cluster.nodes.flatMap(({ others }) => others.filter((other) => other.id === id));
    const waiting = reports.reduce((sum, { waitingWrites }) => sum + waitingWrites, 0);
    const status = state.isOffline ? "unknown"
      : !node ? (reports[0].reachable ? "up" : "unreachable")
      : !node.running ? "stopped" : node.serving ? "up" : "no quorum";
    const verb = node?.running ? "Stop" : "Start";
    return element("li", { id: `node-${id}` }, dot(status === "up"),
      span("member-words", element("strong", {}, `Node ${id}`), span("member-state", status),
        waiting && span("waiting", `${waiting} ${waiting === 1 ? "write" : "writes"} pending`)),
      state.cluster.hasControls && button(`${verb} node ${id}`, state, () => shop.control(`/nodes/${id}/${verb.toLowerCase()}`), verb));
  }

  function renderCluster() {
    const { nodes, isolated, hasControls } = state.cluster;
    const ids = [...new Set(nodes.flatMap((node) => [node, ...node.others]).map(({ id }) => id))].sort();
    const side = (ids) => element("ul", { className: "members" }, ...ids.map(member));
    const verb = isolated.length ? "Heal" : "Split";
    const link = span("link", button(`${verb} the network`, state, () => shop.control(`/network/${verb.toLowerCase()}`), verb));
    byId("cluster").classList.toggle("partitioned", isolated.length > 0);
    updateChildren(byId("cluster"), ...(hasControls ? [side(ids.slice(0, 2)), link, side(ids.slice(2))] : [side(ids)]));
  }

  function renderShopper(shopper) {
    const find = (selector) => byId(`shopper-${shopper.number}`).querySelector(selector);
    updateChildren(find("h2"), span("who", shopper.number), `Shopper ${shopper.number}`);
    updateChildren(find(".nodes"), ...state.cluster.nodes.map(({ id, serving }) => Object.assign(
      button(`Use node ${id}`, shopper, () => shop.connect(shopper, id), dot(serving && !state.isOffline), id), { ariaPressed: id === shopper.node })));
    find(".status").classList.toggle("old", !isLive(shopper));
    updateChildren(find(".status"), warning(shopper) || `Live from node ${shopper.node}`);
    const pending = shopper.pending.beyond(shopper.cart?.items ?? {});
    // A removal could overtake the additions that are on their way.
    const remove = (sku) => Object.assign(button(`Remove ${sku}`, shopper, () => shop.remove(shopper, sku), "Remove"), { disabled: pending.has(sku) });
    updateChildren(find(".items"), ...itemRows(shopper.cart, isLive(shopper), remove, pending));
    updateChildren(find(".products"), ...PRODUCTS.map((sku) => button(`Add ${sku}`, shopper, () => shop.add(shopper, sku), icon(sku), sku)));
    updateChildren(find(".problem"), shopper.problem);
  }

  /** Draws what is stored: one cart per side of a split network, or else the siblings or the only version. */
  function renderStore() {
    const [one, two] = state.shoppers;
    const isApart = isIsolated(one.node) !== isIsolated(two.node);
    const reader = state.shoppers.find(isLive) ?? state.shoppers.find((shopper) => !outage(shopper));
    const isComplete = reader !== undefined && isLive(reader);
    const siblings = reader?.cart.siblings ?? [];
    const isMerged = !isApart && siblings.length > 1;
    const card = (title, cart) => element("li", {}, element("h3", {}, title), element("ul", { className: "items" }, ...itemRows(cart, isComplete)));
    const [none, single] = isComplete ? ["Nothing is stored", "The only version"] : ["No version found", "One version, but there may be others"];
    const cards = isApart ? state.shoppers.map((shopper) => card(`On the side of node ${shopper.node}`, outage(shopper) ? null : shopper.cart))
      : isMerged ? siblings.map((sibling, i) => card(`Sibling ${i + 1}`, sibling))
      : [card(siblings.length ? single : reader ? none : "No answer", reader?.cart)];
    byId("store").classList.toggle("siblings", isMerged);
    updateChildren(byId("versions"), ...cards);
    const count = [isComplete ? "no version" : "unknown", "1 version"][siblings.length] ?? `${siblings.length} siblings`;
    updateChildren(byId("version-count"), isApart ? "2 sides" : count);
    byId("merge-lines").setAttribute("d", isApart ? "" : isMerged ? "M40 0C40 18 100 8 100 28M160 0C160 18 100 8 100 28" : "M100 0V28");
    updateChildren(byId("merge-text"), isApart ? "the network is split" : isMerged ? "merged on every read" : "nothing to merge");
    updateChildren(byId("merged-title"), reader && !isApart ? `The cart, as node ${reader.node} reads it` : "The cart");
    updateChildren(byId("merged-items"), ...(isApart ? placeholder("The two sides merge when the network heals.") : itemRows(reader?.cart, isComplete)));
  }

  for (const { number } of state.shoppers) byId(`shopper-${number}`).append(byId("shopper-template").content.cloneNode(true));
  byId("cart-form").onsubmit = handler(state, () => shop.open(byId("cart-id").value));
  byId("new-cart").onclick = handler(state, () => shop.open());
  byId("story-next").onclick = () => attempt(state, story.next);
  return () => {
    byId("story").hidden = !state.cluster.hasControls;
    updateChildren(byId("problem"), state.problem);
    renderStory();
    renderCluster();
    state.shoppers.forEach(renderShopper);
    renderStore();
  };
}
