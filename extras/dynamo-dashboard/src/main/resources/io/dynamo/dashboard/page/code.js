// @ts-check
// What the page has asked for, as Java and as curl. Both are made from the request that was really sent.
import { fromPath } from "./cluster.js";
import { h, lesson } from "./draw.js";

const KEPT_MAX = 20;

/** @typedef {{method: string, path: string, body?: any}} Call */

/** @type {{java: string, curl: string}[]} newest first */
let actions = [];

const string = (text) => JSON.stringify(text); // also a Java literal
const node = (id) => string(id.length === 1 ? id.toLowerCase() : id);
const word = (text) => (/^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/** The library's call, or "" for what only the dashboard does, such as faults of links and disks. @param {Call} call */
function java({ method, path, body }, cluster) {
  const [route, query] = path.split("?");
  const [subject, name, verb] = route.split("/").map(fromPath);
  const given = { ...Object.fromEntries(new URLSearchParams(query)), ...body };
  if (subject === "data") {
    const store = given.node ? `cluster.node(${node(given.node)}).store("data", Codec.utf8(), Reconciler.siblings())` : "store";
    const context = given.context ? `Context.fromToken(${string(given.context)})` : "Context.none()";
    const key = string(name);
    if (method === "GET") return `${store}.get(${key}).siblings();`;
    if (method === "PUT") return `${store}.put(${key}, ${string(JSON.stringify(given.value))}, ${context});`;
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
  const owner = cluster.primaries(body?.key).find((id) => cluster.isUp(id));
  return route === "merkle/compare" && body?.key && owner ? `NodeInspector.of(cluster.node(${node(owner)})).compareNow(${cluster.partitionOf(body.key)});` : "";
}

/** @param {Call} call */
function curl({ method, path, body }) {
  const url = new URL(`api/${path}`, location.href).href;
  return ["curl", ...(method === "GET" ? [] : ["-X", method]), url, ...(body ? ["-d", JSON.stringify(body)] : [])].map(word).join(" ");
}

/** Adds an action to the list. @param {Call} call @param {import("./cluster.js").Cluster} cluster */
export function note(call, cluster) {
  // An application has its own store and nodes. A paused node is resumed, not started.
  const hasJava = cluster.isDemo && !cluster.ids.some((id) => cluster.isPaused(id) && call.path === `nodes/${id}/revive`);
  actions = [{ java: hasJava ? java(call, cluster) : "", curl: curl(call) }, ...actions].slice(0, KEPT_MAX);
}

/** A context is long and opaque. Only its start is shown, but all of it is copied. */
const shortened = (text) => text.split(/(?<=fromToken\("|"context":"|context=)([\w-]+)/).map((part, i) => (i % 2 ? h("span", { class: "opaque" }, part) : part));

let drawn;

/** @param {HTMLElement} root */
export function drawCode(root, { cluster }) {
  if (drawn === actions && root.querySelector(".code")) return; // a person may be selecting text
  drawn = actions;
  const line = (language, text) => text && h("div", {}, h("span", { class: "muted" }, language), h("code", {}, shortened(text)));
  const code = (text) => h("code", {}, text);
  root.replaceChildren(h("div", { class: "code" },
    actions.length ? h("ol", {}, actions.map((action) => h("li", {}, line("Java", action.java), line("curl", action.curl))))
      : h("p", { class: "empty" }, lesson("Each of your actions appears here as equivalent code.")),
    cluster.isDemo && h("p", { class: "finding lesson" }, code("cluster"), " is a ", code("LocalCluster"), ", ", code("node"), " one of its nodes, and ", code("store"), " is ",
      code('node.store("data", Codec.utf8(), Reconciler.siblings())'), ". Actions without a line of Java exist only in the dashboard.")));
}
