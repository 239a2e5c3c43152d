// Drives Debian's chromium through its debugging pipe. Needs nothing but Node.
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const WAIT_MAX = 90_000; // milliseconds

export const pause = (millis) => new Promise((done) => setTimeout(done, millis));

/** Makes the clock of a page slow, so that a busy machine has the time to take a picture of each movement. */
const slowly = (factor) => `{
  const [now, frame, timeout] = [performance.now.bind(performance), requestAnimationFrame, setTimeout];
  performance.now = () => now() / ${factor};
  window.requestAnimationFrame = (run) => frame((at) => run(at / ${factor}));
  window.setTimeout = (run, millis = 0, ...rest) => timeout(run, millis * ${factor}, ...rest);
}`;

/** Opens one page; `send` speaks the DevTools protocol with it, and `on` hears its events. A `script` runs before the page's own. */
export async function openPage(url, { width = 1280, height = 800, dark = false, isStill = false, slower = 1, script = "" } = {}) {
  const profile = mkdtempSync(join(tmpdir(), "dashboard-"));
  const flags = ["--headless=new", "--no-sandbox", "--disable-gpu", "--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run"];
  const chromium = spawn("chromium", [...flags, "--remote-debugging-pipe", `--user-data-dir=${profile}`, "about:blank"], { stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"] });
  const [input, output] = [chromium.stdio[3], chromium.stdio[4]];
  const waiting = new Map();
  const listeners = new Map();
  let number = 0;
  let rest = "";
  output.setEncoding("utf8").on("data", (chunk) => {
    const messages = (rest + chunk).split("\0");
    rest = messages.pop();
    for (const { id, result, error, method, params } of messages.map((text) => JSON.parse(text))) {
      listeners.get(method)?.(params);
      const { resolve, reject } = waiting.get(id) ?? {};
      waiting.delete(id);
      if (error) reject?.(new Error(error.message));
      else resolve?.(result);
    }
  });
  const ask = (method, params, sessionId) => new Promise((resolve, reject) => {
    waiting.set(++number, { resolve, reject });
    input.write(`${JSON.stringify({ id: number, method, params, sessionId })}\0`);
  });
  const { targetId } = await ask("Target.createTarget", { url: "about:blank" });
  const { sessionId } = await ask("Target.attachToTarget", { targetId, flatten: true });
  const send = (method, params = {}) => ask(method, params, sessionId);
  const evaluate = async (expression) => {
    const { result, exceptionDetails } = await send("Runtime.evaluate", { expression, awaitPromise: true, returnByValue: true });
    if (exceptionDetails) throw new Error(exceptionDetails.exception?.description ?? exceptionDetails.text);
    return result.value;
  };
  async function until(expression) {
    // While the page reloads, there is nothing to evaluate.
    for (const end = Date.now() + WAIT_MAX * slower; !(await evaluate(expression).catch(() => false)); await pause(25)) {
      if (Date.now() > end) throw new Error(`the page has not reached this state: ${expression}`);
    }
  }
  await send("Emulation.setDeviceMetricsOverride", { width, height, deviceScaleFactor: 1, mobile: false });
  await send("Emulation.setScrollbarsHidden", { hidden: true });
  await send("Emulation.setEmulatedMedia", { features: [{ name: "prefers-color-scheme", value: dark ? "dark" : "light" }, { name: "prefers-reduced-motion", value: isStill ? "reduce" : "" }] });
  await send("Page.enable");
  await send("Page.addScriptToEvaluateOnNewDocument", { source: `${slower > 1 ? slowly(slower) : ""}\n${script}` });
  await send("Page.navigate", { url });
  await until("document.body?.dataset.ready === ''");
  return {
    send, evaluate, until,
    on: (method, listener) => listeners.set(method, listener),
    screenshot: async () => Buffer.from((await send("Page.captureScreenshot", { format: "png" })).data, "base64"),
    close: async () => {
      const ended = new Promise((done) => chromium.once("exit", done));
      ask("Browser.close").catch(() => {});
      await ended;
      rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}
