// @ts-check
// Translates the demo's HTTP requests into one Java program for a LocalCluster. A context token is valid only in the
// cluster that issued it, so the program takes each context from one of its own reads or writes.
import { fromPath } from "./cluster.js";
import { stringify } from "./json-text.js";

/** @typedef {import("./cluster.js").Version} Version */
/** @typedef {{method: string, path: string, body?: any, answer: Promise<any>}} Call */
/**
 * @typedef {object} Line
 * @property {string} code empty if only the dashboard has this action
 * @property {string} [variable] holds the result, if a later line needs it
 * @property {string} [skipped] why the line is commented out
 */

/** The id of the node that the program's `node` and `store` belong to. */
export const HOME = "A";
export const STORE = 'store("data", Codec.utf8(), Reconciler.siblings())';
const JOIN = ".toCompletableFuture().join()";

/** A string constant has at most 65,535 bytes, and a character takes up to three. */
const LITERAL = /[^]{1,20000}/g;

/** @param {string} text */
function literal(text) {
  const parts = (text.match(LITERAL) ?? [""]).map((part) => JSON.stringify(part));
  return parts.length === 1 ? parts[0] : `String.join("", ${parts.join(", ")})`;
}


const idOf = (/** @type {string} */ node) => literal(node.toLowerCase());
const quorum = (/** @type {{n: number, r: number, w: number}} */ { n, r, w }) => `new StoreQuorum("data", ${n}, ${Math.min(r, n)}, ${Math.min(w, n)})`;

/** @param {Line} line */
export const sourceOf = ({ code, variable, skipped }) => code && (skipped ? `// ${skipped}: ${code}` : variable ? `var ${variable} = ${code}` : code);

/** @param {any} cluster */
export function createProgram(cluster) {
  /** @type {Set<string>} the nodes that the program has killed; the demo's random faults and pauses are not in it */
  const killed = new Set();
  /** @type {Map<string, Line>} the line that wrote a version, by key and version name */
  const writers = new Map();
  let variables = 0;
  /** A restarted node is a new object, so `node` and `store` stay closed. */
  let isHomeClosed = !cluster.ids.includes(HOME);

  /** Returns an expression for this node, or for any running one. @param {string} [id] */
  const node = (id) => (id && !killed.has(id) ? `cluster.node(${idOf(id)})` : isHomeClosed ? "cluster.nodes().get(0)" : "node");

  /** Returns an expression for a context that replaces the same versions as the token. @param {string} store @param {string} key @param {string} token */
  function context(store, key, token) {
    const /** @type {Version | undefined} */ version = cluster.versions.get(key)?.find((/** @type {Version} */ one) => one.context === token);
    if (!version || cluster.latest(key).every((/** @type {Version} */ head) => head === version)) return `${store}.get(${literal(key)}).context()`;
    const writer = writers.get(`${key} ${version.name}`);
    if (!writer) return `Context.none() /* no line wrote ${version.name} */`;
    writer.variable ??= `write${++variables}`;
    return `${writer.variable}.context()`;
  }

  /** @param {string} method @param {string} key @param {any} given the parameters and the body */
  function request(method, key, given) {
    const store = node(given.node) === "node" ? "store" : `${node(given.node)}.${STORE}`;
    const seen = given.context && context(store, key, given.context);
    if (method === "GET") return `${store}.get(${literal(key)}).siblings();`;
    if (method === "PUT") return `${store}.put(${literal(key)}, ${literal(stringify(given.value))}, ${seen || "Context.none()"});`;
    return `${store}.delete(${literal(key)}, ${seen});`;
  }

  /** @param {string} id */
  function kill(id) {
    if (killed.has(id)) return "";
    killed.add(id);
    isHomeClosed ||= id === HOME;
    return `cluster.kill(${idOf(id)});`;
  }

  const restart = (/** @type {string} */ id) => (killed.delete(id) ? `cluster.restart(${idOf(id)});` : "");

  /** @param {string} id @returns {Line} */
  function remove(id) {
    killed.delete(id);
    isHomeClosed ||= id === HOME;
    return { code: `cluster.remove(${idOf(id)});`, skipped: killed.size ? "This call blocks until the killed nodes are back" : undefined };
  }

  /** The server completes the settings, so the line is final only with its answer. @param {Call} call @returns {Line} */
  function configure({ body, answer }) {
    const change = `${node()}.admin().change`;
    const line = { code: `${change}(${quorum({ ...cluster.config, ...body })});` };
    answer.then((now) => {
      const wanted = quorum({ ...now, ...body });
      // A change that waits for a killed node would block the program.
      line.code = `${change}(${wanted})${wanted === quorum(now) ? JOIN : ""};`;
    }, () => {});
    return line;
  }

  /** @param {Call} call @returns {Line} */
  function translate(call) {
    const { method, path, body, answer } = call;
    const [route, query] = path.split("?");
    const [subject, name, verb] = route.split("/").map(fromPath);
    if (subject === "data") {
      const line = { code: request(method, name, { ...Object.fromEntries(new URLSearchParams(query)), ...body }) };
      answer.then(({ version }) => version && writers.set(`${name} ${version}`, line), () => {});
      return line;
    }
    if (route === "nodes") return { code: "cluster.add();" };
    if (subject === "nodes") return method === "DELETE" ? remove(name) : { code: verb === "kill" ? kill(name) : verb === "revive" ? restart(name) : "" };
    if (route === "heal") return { code: [...killed].map(restart).join(" ") };
    if (route === "cluster/config") return configure(call);
    if (route === "gossip") {
      return { code: `io.dynamo.core.admin.StagingInspector.of(${node(body.node)}).changeByGossip(${quorum({ ...cluster.config, r: body.r })})${JOIN}; // for this demo; not in the API` };
    }
    const primary = route === "merkle/compare" && cluster.primaries(body.key).find((/** @type {string} */ id) => cluster.isUp(id));
    return { code: primary ? `NodeInspector.of(${node(primary)}).compareNow(${cluster.partitionOf(body.key)})${JOIN};` : "" };
  }

  return {
    /** @type {string[]} the nodes with which the program starts */
    nodes: cluster.ids,
    /** Appends a line. It changes when the call is answered, and when a later line needs its result. @param {Call} call */
    append(call) {
      const line = translate(call);
      call.answer.catch(({ problem }) => { if (problem?.status !== 404) line.skipped = "This call failed"; });
      return line;
    },
  };
}
