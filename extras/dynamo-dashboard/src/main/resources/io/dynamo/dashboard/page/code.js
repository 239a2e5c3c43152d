// @ts-check
// The Code tab: shows each user action as Java and as curl, both generated from the HTTP request that was sent.
import { h, lesson } from "./draw.js";
import { HOME, STORE, createProgram, sourceOf } from "./java.js";
import { stringify } from "./json-text.js";
import { and } from "./requests.js";

const KEPT_MAX = 500;

/** @typedef {import("./java.js").Call} Call */

/** @type {{java?: import("./java.js").Line, curl: string}[]} oldest first */
let actions = [];
/** @type {ReturnType<typeof createProgram> | undefined} */
let program;
let isTruncated = false;

const shellQuote = (text) => (/^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/** @param {Call} call */
function curl({ method, path, body }) {
  const url = new URL(`api/${path}`, location.href).href;
  return ["curl", ...(method === "GET" ? [] : ["-X", method]), url, ...(body ? ["-d", stringify(body)] : [])].map(shellQuote).join(" ");
}

/** Adds an action to the list, and returns when its line is final. @param {Call} call @param {import("./cluster.js").Cluster} cluster */
export async function recordAction(call, cluster) {
  // The Java lines fit only the example's cluster.
  if (cluster.isDemo) program ??= createProgram(cluster);
  isTruncated ||= actions.length === KEPT_MAX;
  actions = [...actions, { java: program?.append(call), curl: curl(call) }].slice(-KEPT_MAX);
  await Promise.allSettled([call.answer]);
  actions = [...actions];
}

/** Wraps each long context token in a span that shows only its start. Copying the line still copies all of it. */
const shortened = (text) => text.split(/(?<="context":"|context=)([\w-]+)/).map((part, i) => (i % 2 ? h("span", { class: "opaque" }, part) : part));

let drawn; // the value of `actions` that was drawn last

/** @param {HTMLElement} root */
export function drawCode(root, { cluster }) {
  if (drawn === actions && root.querySelector(".code")) return; // keep the user's text selection
  const isAtEnd = !root.querySelector(".code") || root.scrollTop + root.clientHeight >= root.scrollHeight - 1;
  drawn = actions;
  const line = (language, text) => text && h("div", {}, h("span", { class: "muted" }, language), h("code", {}, shortened(text)));
  const code = (text) => h("code", {}, text);
  root.replaceChildren(h("div", { class: "code" },
    isTruncated && h("p", { class: "finding lesson" }, `These are the last ${KEPT_MAX} actions. Their lines may depend on earlier ones.`),
    actions.length ? h("ol", {}, actions.map((action) => h("li", {}, line("Java", action.java && sourceOf(action.java)), line("curl", action.curl))))
      : h("p", { class: "empty" }, lesson("Each of your actions appears here as equivalent code.")),
    cluster.isDemo && h("p", { class: "finding lesson" }, "Run the Java lines in this order. ", code("cluster"), " is a ", code("LocalCluster"), ` of ${and(program?.nodes ?? cluster.ids)} with `,
      code("quorum.pr = 0"), ", ", code("node"), " is ", code(`cluster.node("${HOME.toLowerCase()}")`), ", and ", code("store"), " is ", code(`node.${STORE}`),
      ". Actions without a line of Java exist only in the dashboard.")));
  if (isAtEnd) root.scrollTop = root.scrollHeight;
}
