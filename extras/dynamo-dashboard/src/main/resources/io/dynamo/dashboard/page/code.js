// @ts-check
// The Code tab: shows each user action as Java and as curl, both generated from the HTTP request that was sent.
import { fromPath } from "./cluster.js";
import { h, lesson } from "./draw.js";

const KEPT_MAX = 20;

/** @typedef {{method: string, path: string, body?: any}} Call */

/** @type {{java: string, curl: string}[]} newest first */
let actions = [];

const javaString = (text) => JSON.stringify(text); // also a Java literal
const node = (id) => javaString(id.length === 1 ? id.toLowerCase() : id);
const shellQuote = (text) => (/^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/** Returns the equivalent Java call, or "" if only the dashboard has this action. @param {Call} call */
function java({ method, path, body }, cluster) {
  const [route, query] = path.split("?");
  const [subject, name, verb] = route.split("/").map(fromPath);
  const given = { ...Object.fromEntries(new URLSearchParams(query)), ...body };
  if (subject === "data") {
    const store = given.node ? `cluster.node(${node(given.node)}).store("data", Codec.utf8(), Reconciler.siblings())` : "store";
    const context = given.context ? `Context.fromToken(${javaString(given.context)})` : "Context.none()";
    const key = javaString(name);
    if (method === "GET") return `${store}.get(${key}).siblings();`;
    if (method === "PUT") return `${store}.put(${key}, ${javaString(JSON.stringify(given.value))}, ${context});`;
    return `${store}.delete(${key}, ${given.context ? context : `${store}.get(${key}).context()`});`;
  }
  if (subject === "nodes") {
    if (!name) return "cluster.add();";
    const call = { kill: "kill", revive: "restart" }[verb] ?? (method === "DELETE" && "remove");
    return call ? `cluster.${call}(${node(name)});` : "";
  }
  if (route === "cluster/config") {
    const { n, r, w } = { ...cluster.config, ...body };
    return `node.admin().change(new StoreQuorum("data", ${n}, ${Math.min(r, n)}, ${Math.min(w, n)}));`;
  }
  if (route === "gossip") {
    const { n, w } = cluster.config;
    return `io.dynamo.core.admin.StagingInspector.of(cluster.node(${node(body.node)})).changeByGossip(new StoreQuorum("data", ${n}, ${body.r}, ${w})); // for this demo; not in the API`;
  }
  const primary = cluster.primaries(body?.key).find((id) => cluster.isUp(id));
  return route === "merkle/compare" && body?.key && primary ? `NodeInspector.of(cluster.node(${node(primary)})).compareNow(${cluster.partitionOf(body.key)});` : "";
}

/** @param {Call} call */
function curl({ method, path, body }) {
  const url = new URL(`api/${path}`, location.href).href;
  return ["curl", ...(method === "GET" ? [] : ["-X", method]), url, ...(body ? ["-d", JSON.stringify(body)] : [])].map(shellQuote).join(" ");
}

/** Adds an action to the list. @param {Call} call @param {import("./cluster.js").Cluster} cluster */
export function recordAction(call, cluster) {
  // The Java lines fit only the example's cluster, and resuming a paused node has no Java equivalent.
  const hasJava = cluster.isDemo && !cluster.ids.some((id) => cluster.isPaused(id) && call.path === `nodes/${id}/revive`);
  actions = [{ java: hasJava ? java(call, cluster) : "", curl: curl(call) }, ...actions].slice(0, KEPT_MAX);
}

/** Wraps each long context token in a span that shows only its start. Copying the line still copies all of it. */
const shortened = (text) => text.split(/(?<=fromToken\("|"context":"|context=)([\w-]+)/).map((part, i) => (i % 2 ? h("span", { class: "opaque" }, part) : part));

let drawn; // the value of `actions` that was drawn last

/** @param {HTMLElement} root */
export function drawCode(root, { cluster }) {
  if (drawn === actions && root.querySelector(".code")) return; // keep the user's text selection
  drawn = actions;
  const line = (language, text) => text && h("div", {}, h("span", { class: "muted" }, language), h("code", {}, shortened(text)));
  const code = (text) => h("code", {}, text);
  root.replaceChildren(h("div", { class: "code" },
    actions.length ? h("ol", {}, actions.map((action) => h("li", {}, line("Java", action.java), line("curl", action.curl))))
      : h("p", { class: "empty" }, lesson("Each of your actions appears here as equivalent code.")),
    cluster.isDemo && h("p", { class: "finding lesson" }, code("cluster"), " is a ", code("LocalCluster"), ", ", code("node"), " one of its nodes, and ", code("store"), " is ",
      code('node.store("data", Codec.utf8(), Reconciler.siblings())'), ". Actions without a line of Java exist only in the dashboard.")));
}
