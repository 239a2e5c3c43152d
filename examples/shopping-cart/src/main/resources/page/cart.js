// Sends the shoppers' requests, and follows the cart through each shopper's node.
import { createStory } from "./story.js";
import { byId, createView, logRequest } from "./view.js";

const POLL_MILLIS = 1000;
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
  // A shopper's status is that of the stream: "connecting", "current" or "stale".
  shoppers: [query.get("node") ?? "a", "c"].map((node, i) => ({ number: i + 1, node, cart: null, events: null, status: "connecting", problem: "" })),
};

async function call(method, path, body) {
  const json = body && JSON.stringify(body);
  // The custom header shows the service that the request comes from its own page, also behind a reverse proxy.
  const headers = { "Content-Type": "application/json", "X-Requested-With": "fetch" };
  const response = await fetch(path, { method, body: json, headers }).catch(() => null);
  if (method !== "GET") logRequest(`${method.padEnd(6)} ${path} ${json ?? ""}`, response);
  if (!response) throw new Error("The service does not answer.");
  const text = await response.text();
  const answer = text && JSON.parse(text);
  if (response.ok) return answer;
  throw new Error(response.status === 503 && path.startsWith("/carts/") ? OUTCOMES[answer.outcome] : answer.error, { cause: response.status });
}

const cartPath = (shopper, rest = "") => `/carts/${encodeURIComponent(state.cartId)}${rest}?node=${shopper.node}`;

// Only the streams update the carts on the page, because the response to a write may arrive after a newer event.
const shop = {
  add: (shopper, sku) => call("POST", cartPath(shopper, "/items"), { sku, quantity: 1 }),
  remove: (shopper, sku) => call("DELETE", cartPath(shopper, `/items/${encodeURIComponent(sku)}`)),
  control: (path) => call("POST", path).then(refresh),
  connect(shopper, node) {
    unfollow(shopper);
    Object.assign(shopper, { node, cart: null, problem: "" });
    follow(shopper);
  },
  open(cartId = "cart-" + Math.random().toString(36).slice(2, 8)) {
    state.cartId = byId("cart-id").value = cartId;
    query.set("cart", cartId);
    history.replaceState(null, "", `?${query}`);
    for (const shopper of state.shoppers) shop.connect(shopper, shopper.node);
    // EventSource hides error responses, so a read finds out whether the id is valid. The shoppers' status shows outages.
    return call("GET", `/carts/${encodeURIComponent(cartId)}`).catch((error) => { if (error.cause < 503) throw error; });
  },
};

function follow(shopper) {
  if (!state.cartId || shopper.events || document.hidden || !state.cluster.nodes.some(({ id, serving }) => id === shopper.node && serving)) return;
  const show = (change) => { Object.assign(shopper, change); render(); };
  shopper.events = new EventSource(`/events${cartPath(shopper)}`);
  shopper.events.onmessage = ({ data }) => show({ cart: JSON.parse(data), status: "current" });
  shopper.events.addEventListener("status", ({ data }) => shopper.cart && show({ status: data }));
  // EventSource gives up after a 503, so the next poll reconnects instead.
  shopper.events.onerror = () => { unfollow(shopper); render(); };
}

function unfollow(shopper) {
  shopper.events?.close();
  Object.assign(shopper, { events: null, status: "connecting" });
}

let lastRefresh = Promise.resolve();

/** Fetches the state of the nodes, and reopens streams that have ended. Calls take turns, so that the newest response wins. */
function refresh() {
  return lastRefresh = lastRefresh.then(async () => {
    // A browser has six connections per host. If the streams of several windows have taken them all, release ours.
    const release = setTimeout(() => state.shoppers.forEach(unfollow), POLL_MILLIS);
    const cluster = await call("GET", "/nodes").catch(() => null);
    clearTimeout(release);
    state.isOffline = !cluster;
    if (cluster) {
      state.cluster = cluster;
      for (const shopper of state.shoppers) {
        if (!cluster.nodes.some(({ id }) => id === shopper.node)) shopper.node = cluster.nodes[0].id;
        follow(shopper);
      }
    }
    render();
  });
}

/** Runs an action of the visitor, and shows its failure beside the owner: a shopper, or the state for the whole page. */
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
document.addEventListener("visibilitychange", () => state.shoppers.forEach(document.hidden ? unfollow : follow));
await refresh();
attempt(state, () => shop.open(query.get("cart") || "alice"));
while (true) {
  if (!document.hidden) await refresh();
  await new Promise((resolve) => setTimeout(resolve, POLL_MILLIS));
}
