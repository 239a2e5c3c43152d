// Records the stories from real nodes, assembles the static site, and checks that it shows the same captions:
//   node examples/dashboard/tools/site.mjs DIRECTORY [STORY...]
// Needs target/dashboard.jar and Chromium. With REPOSITORY_URL, the tour links to documents there instead of to copies.
import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { openPage, pause } from "./browser.mjs";

const STORIES = ["start", "ring", "stale", "failure", "versions", "split", "repair", "detection", "rumour", "join", "regions", "summary"];
/** A story takes another course if the nodes are slow. Such a recording must not be published. */
const LESSONS = {
  stale: ["This is a stale read", "called read repair", "always share a replica"],
  failure: ["sloppy quorum", "This is hinted handoff"],
  versions: ["are concurrent", "would lose the pen", "has the pen and the mug"],
  split: ["Each side believes", "eventual consistency", "the lamp and the pen"],
  repair: ["has a hint of", "but stale", "followed the differing hashes"],
  detection: ["cannot tell a crashed node", "can reach each other again"],
  rumour: ["All 5 nodes learned", "learned of the change from"],
  join: ["has joined", "has left"],
  regions: ["Both regions have v2 and v3", "the book, the lamp and the pen"],
};
const [site, ...chosen] = process.argv.slice(2);
const stories = chosen.length ? chosen : STORIES;
const here = (path) => fileURLToPath(new URL(path, import.meta.url));
const caption = (page) => page.evaluate("document.getElementById('caption').innerText");
const click = (page, id) => page.evaluate(`document.getElementById("${id}").click()`);
const arrive = (page, step) => page.until(`document.querySelectorAll("#dots .done").length === ${step} && !!document.querySelector("#caption[aria-busy=false]")`);

/** Plays the open story to its end, and returns its captions. */
async function play(page, afterEachStep = async () => {}) {
  const captions = [];
  for (let steps = await page.evaluate("document.querySelectorAll('#dots li').length"); captions.length < steps;) {
    await click(page, "next");
    await arrive(page, captions.length + 1);
    captions.push(await caption(page));
    await afterEachStep();
  }
  return captions;
}

/** Runs a task on a new dashboard, so that no story depends on another. It is warmed up, so that its latencies are typical. */
async function withDashboard(options, task) {
  const java = spawn("java", ["-XX:TieredStopAtLevel=1", "-jar", here("../target/dashboard.jar"), "--port", "0", ...options], { stdio: ["ignore", "pipe", "inherit"] });
  try {
    let url;
    for await (const line of createInterface(java.stdout)) if ((url = /http:\S+/.exec(line)?.[0].replace("localhost", "127.0.0.1"))) break;
    java.stdout.resume();
    const api = async (method, path, body) => (await fetch(`${url}api/${path}`, { method, body: body && JSON.stringify(body) })).json();
    equal((await api("GET", "cluster")).storage, "rocksdb");
    for (let round = 0; round < 20; round++) {
      const { context, siblings } = await api("GET", "data/cart_102");
      await api("PUT", "data/cart_102", { value: siblings[0].value, context });
    }
    return await task(url, api);
  } finally {
    java.kill();
  }
}

/** The first screen is a loop in which a node is killed and restarted during background writes. */
async function breakANode(api) {
  for (const action of ["kill", "revive"]) { await pause(5000); await api("POST", `nodes/B/${action}`); }
  await pause(6000);
}

const record = (story) => withDashboard(story === "regions" ? ["--regions"] : [], async (url, api) => {
  if (story === "start") await api("POST", "workload", {});
  const page = await openPage(`${url}#story=${story}`, { isStill: true, script: readFileSync(here("recorder.js"), "utf8") });
  try {
    deepEqual(await page.evaluate("[...document.getElementById('tour').options].map(({ value }) => value)"), STORIES);
    // The tab Trees is the only one that asks the server.
    const showTrees = async () => {
      const tab = await page.evaluate("document.querySelector('[role=tab][aria-selected=true]').id");
      await click(page, "tab-trees");
      await page.until("!!document.querySelector('.whole-ring b')");
      await pause(200);
      await click(page, tab);
    };
    await showTrees();
    if (story === "start") await breakANode(api);
    const captions = await play(page, showTrees);
    doesNotMatch(captions.join("\n"), /trace of a request is missing|was rejected\n|log shows the reason|undefined/);
    for (const lesson of LESSONS[story] ?? []) ok(captions.join().includes(lesson), `the story ${story} did not get to "${lesson}": ${captions.join("\n")}`);
    writeFileSync(join(site, "recordings", `${story}.json`), JSON.stringify(await page.evaluate("playback.finish()")));
    if (story === "start") {
      await api("DELETE", "workload");
      const counts = "document.getElementById('counts').textContent";
      await page.until(`/ 0 unchecked/.test(${counts})`);
      match(await page.evaluate(counts), /^[\d,]+ accepted, 0 unchecked, 0 lost$/);
    }
    return captions;
  } finally {
    await page.close();
  }
});

function assemble() {
  const repository = process.env.REPOSITORY_URL ?? "";
  const filter = (file) => !/(overview\.\w+|openapi\.json)$/.test(file);
  cpSync(here("../../../extras/dynamo-dashboard/src/main/resources/io/dynamo/dashboard/page"), site, { recursive: true, filter });
  cpSync(here("../target/classes/io/dynamo/examples/dashboard/page"), site, { recursive: true, filter });
  for (const file of ["playback.js", "playback.css"]) cpSync(here(file), join(site, file));
  const added = `<link rel="stylesheet" href="playback.css">\n  <script src="playback.js" data-stories="${stories.join(" ")}" data-repository="${repository}"></script>\n  `;
  writeFileSync(join(site, "index.html"), readFileSync(join(site, "index.html"), "utf8").replace(/(?=<script type="module")/, added));
  mkdirSync(join(site, "recordings"), { recursive: true });
}

/** Plays a story from the static files, below a base path, and goes back one step. Returns how long that took. */
async function check(origin, story, captions) {
  const page = await openPage(`${origin}/any/base/#story=${story}`, { isStill: true });
  try {
    deepEqual(await play(page), captions);
    doesNotMatch(await page.evaluate("document.getElementById('said').innerText"), /This is a recording/);
    if (captions.length < 2) return "";
    const start = Date.now();
    await click(page, "back");
    await arrive(page, captions.length - 1);
    const millis = Date.now() - start;
    equal(await caption(page), captions.at(-2));
    return `; one step back took ${millis} ms`;
  } finally {
    await page.close();
  }
}

const TYPES = { ".js": "text/javascript", ".css": "text/css", ".html": "text/html" };
const server = createServer(({ url }, response) => {
  const file = url.replace("/any/base/", "") || "index.html";
  readFile(join(site, file)).then((bytes) => response.setHeader("Content-Type", TYPES[extname(file)] ?? "text/plain").end(bytes), () => response.writeHead(404).end());
}).listen(0, "127.0.0.1").unref();
await once(server, "listening");

assemble();
for (const story of stories) {
  const captions = await record(story);
  console.log(`${story}: ${captions.length} captions are the same as live${await check(`http://127.0.0.1:${server.address().port}`, story, captions)}`);
}
