// Measures how smooth the page of a running dashboard is, and whether its memory stays flat, while people work with it:
//   node examples/dashboard/tools/measure.mjs http://localhost:8001 MINUTES KEYS
// Needs Node and chromium. Writes the keys first. Then the page writes in the background; in each minute it puts some values, kills
// a node and revives it. Prints a line each minute. Tasks are measured by their processor time, so that other load on the machine
// does not matter; one that takes less than 16 ms delays no frame.
import { openPage, pause } from "./browser.mjs";

const [url = "http://localhost:8001", minutes = "10", keys = "10000"] = process.argv.slice(2);

const write = (number) => fetch(`${url}/api/data/key_${number}`, { method: "PUT", body: JSON.stringify({ value: number }) }).then((answer) => answer.text());
for (let first = 0; first < keys; first += 20) await Promise.all(Array.from({ length: 20 }, (_, i) => write(first + i)));

const page = await openPage(`${url}/#story=failure`);
const click = (selector) => page.evaluate(`document.querySelector("${selector}")?.click()`);

/** Returns the milliseconds of each task of the page's main thread while something runs, longest last. */
async function tasksOf(run) {
  let events = [];
  page.on("Tracing.dataCollected", ({ value }) => { events = events.concat(value); });
  const isOver = new Promise((done) => page.on("Tracing.tracingComplete", done));
  await page.send("Tracing.start", { transferMode: "ReportEvents", traceConfig: { includedCategories: ["toplevel", "disabled-by-default-devtools.timeline"] } });
  await run();
  await page.send("Tracing.end");
  await isOver;
  const { processId } = events.find(({ name }) => name === "TracingStartedInBrowser").args.data.frames[0];
  const { tid } = events.find(({ name, pid, args }) => name === "thread_name" && pid === processId && args.name === "CrRendererMain");
  return events.filter((event) => event.name === "RunTask" && event.pid === processId && event.tid === tid).map(({ tdur = 0 }) => tdur / 1000).sort((a, b) => a - b);
}

async function work() {
  await click("#put");
  await pause(10_000);
  await click("[aria-label='Kill B']");
  await pause(5_000);
  await click("#put");
  await pause(5_000);
}

async function report(minute, tasks) {
  await page.send("HeapProfiler.collectGarbage");
  const [{ usedSize }, { nodes }] = await Promise.all([page.send("Runtime.getHeapUsage"), page.send("Memory.getDOMCounters")]);
  const p99 = tasks[Math.floor(tasks.length * 0.99)];
  console.log([minute, (usedSize / 1e6).toFixed(1), nodes, tasks.length, p99.toFixed(1), tasks.at(-1).toFixed(1), tasks.filter((millis) => millis >= 16).length].join("\t"));
}

console.log("minute\theap MB\telements\ttasks\tp99 ms\tlongest ms\tfrom 16 ms");
await click("#writing");
for (let minute = 1; minute <= minutes; minute++) {
  const tasks = await tasksOf(work);
  await click("[aria-label='Revive B']");
  await pause(40_000);
  await report(minute, tasks);
}
console.log(await page.evaluate("document.getElementById('counts').textContent"));
await click("#writing");
await page.close();
