// The entry point of the cart page: sends the shoppers' requests, and subscribes to the cart at each shopper's node.
import { ignoreRepeatedClicks } from "./clicks.js";
import { PendingItems } from "./pending.js";
import { createStory } from "./story.js";
import { byId, createView, logRequest } from "./view.js";

const POLL_MILLIS = 1000;
/** The rule of CartRoutes. The service cannot report a name that a URL does not carry, such as "..". */
const NAME = /^[\p{L}\p{N}][\p{L}\p{M}\p{N} ._-]{0,63}$/u;
const OUTCOMES = {
  NOT_APPLIED: "The node could not save this change. Nothing was written.",
  UNKNOWN: "Too few nodes confirmed this change. It may still appear in the cart.",
};

const query = new URLSearchParams(location.search);
const state = {
  cartId: "",
  cluster: { hasControls: false, isolated: [], nodes: [] },
  isOffline: false,
  problem: "",
  // `events` is a shopper's event stream, or null. `status` is its state: "connecting", "current", "incomplete" or "stale".
  shoppers: [query.get("node") ?? "a", "c"].map((node, i) => ({ number: i + 1, node, cart: null, pending: new PendingItems(() => render()), events: null, status: "connecting", problem: "" })),
};

async function call(method, path, body) {
  const json = body && JSON.stringify(body);
  // The custom header shows the service that the request comes from its own page, also behind a reverse proxy.
  const headers = { "Content-Type": "application/json", "X-Requested-With": "fetch" };
  const response = await fetch(path, { method, body: json, headers }).catch(() => null);
  if (method !== "GET") logRequest(`${method.padEnd(6)} ${path} ${json ?? ""}`, response);
  // A response can break off, and the error page of a proxy is not JSON.
  const answer = await response?.json().catch(() => null);
  if (response?.ok) return answer;
  if (!answer) throw new Error(`The service does not answer.${method === "GET" ? "" : " The change may still have been made."}`);
  throw new Error(response.status === 503 && path.startsWith("/carts/") ? OUTCOMES[answer.outcome] : answer.error);
}

const cartPath = (shopper, rest = "") => `/carts/${encodeURIComponent(state.cartId)}${rest}?node=${shopper.node}`;

/** Changes the open cart, unless the field shows another one. */
async function change(method, path, body) {
  const typed = byId("cart-id").value;
  if (typed !== state.cartId) throw new Error(`Nothing was changed: the open cart is "${state.cartId}", not "${typed}". Press Open first.`);
  await call(method, path, body);
}

// Only the streams update the carts on the page, because the response to a write may arrive after a newer event.
const shop = {
  add: (shopper, sku) => shopper.pending.add(sku, shopper.cart?.items[sku] ?? 0, change("POST", cartPath(shopper, "/items"), { sku, quantity: 1 })),
  remove: (shopper, sku) => change("DELETE", cartPath(shopper, `/items/${encodeURIComponent(sku)}`)),
  control: (path) => call("POST", path).then(refresh),
  connect(shopper, node) {
    unsubscribe(shopper);
    Object.assign(shopper, { node, cart: null, pending: new PendingItems(render), problem: "" });
    subscribe(shopper);
  },
  open(cartId = "cart-" + Math.random().toString(36).slice(2, 8)) {
    if (!NAME.test(cartId)) throw new Error(`id must be a letter or digit, followed by at most 63 letters, digits, spaces, dots, hyphens or underscores, not "${cartId}"`);
    state.cartId = byId("cart-id").value = cartId;
    query.set("cart", cartId);
    history.replaceState(null, "", `?${query}`);
    for (const shopper of state.shoppers) shop.connect(shopper, shopper.node);
  },
};

function subscribe(shopper) {
  if (!state.cartId || shopper.events || document.hidden || !state.cluster.nodes.some(({ id, serving }) => id === shopper.node && serving)) return;
  const show = (news) => { Object.assign(shopper, news); render(); };
  shopper.events = new EventSource(`/events${cartPath(shopper)}`);
  shopper.events.onmessage = ({ data }) => show({ cart: JSON.parse(data) });
  shopper.events.addEventListener("status", ({ data }) => shopper.cart && show({ status: data }));
  // EventSource gives up after a 503, so the next poll reconnects instead.
  shopper.events.onerror = () => { unsubscribe(shopper); render(); };
}

function unsubscribe(shopper) {
  shopper.events?.close();
  Object.assign(shopper, { events: null, status: "connecting" });
}

let lastRefresh = Promise.resolve();

/** Fetches the nodes' state, and reopens closed streams. Calls run sequentially, so that the newest response wins. */
function refresh() {
  return lastRefresh = lastRefresh.then(async () => {
    // A browser opens at most six connections per host, and the streams of several windows can take them all.
    // If this request stalls, close this window's streams to free a connection.
    const release = setTimeout(() => state.shoppers.forEach(unsubscribe), POLL_MILLIS);
    const cluster = await call("GET", "/nodes").catch(() => null);
    clearTimeout(release);
    state.isOffline = !cluster;
    if (cluster) {
      state.cluster = cluster;
      for (const shopper of state.shoppers) {
        if (!cluster.nodes.some(({ id }) => id === shopper.node)) shopper.node = cluster.nodes[0].id;
        subscribe(shopper);
      }
    }
    render();
  });
}

/** Runs a user action, and stores its error in `owner.problem`. The owner is a shopper, or the page's state. */
async function attempt(owner, action) {
  owner.problem = "";
  try {
    const pending = action();
    render();
    await pending;
  } catch (error) {
    owner.problem = error.message;
  }
  render();
}

const story = createStory(state, shop);
const render = createView(state, shop, story, attempt);
ignoreRepeatedClicks();
document.addEventListener("visibilitychange", () => state.shoppers.forEach(document.hidden ? unsubscribe : subscribe));
await refresh();
attempt(state, () => shop.open(query.get("cart") || "alice"));
if (!state.cartId) shop.open("alice");
while (true) {
  if (!document.hidden) await refresh();
  await new Promise((resolve) => setTimeout(resolve, POLL_MILLIS));
}
