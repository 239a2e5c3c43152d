// Records the story about conflicts from the page of a running dashboard as an animated WebP, for the README:
//   node examples/dashboard/tools/record.mjs http://localhost:8001 docs/dashboard.webp
// Needs Node, chromium and img2webp (the Debian packages nodejs, chromium and webp), and some minutes.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openPage, pause } from "./browser.mjs";

const [url = "http://localhost:8001", file = "dashboard.webp"] = process.argv.slice(2);
const STORY = "versions";
const SLOWER = 5;
const READ_MILLIS = 2200; // how long each caption stands
const folder = mkdtempSync(join(tmpdir(), "recording-"));
const page = await openPage(`${url}/#story=${STORY}`, { width: 1280, height: 720, slower: SLOWER });

const frames = [];
let isOver = false;
/** Takes pictures as fast as the browser gives them; one that is like the last only makes that longer. */
async function record() {
  while (!isOver) {
    const at = Date.now();
    const png = await page.screenshot();
    if (!frames.length || !png.equals(frames.at(-1).png)) frames.push({ at, png });
    await pause(Math.max(0, 80 * SLOWER - (Date.now() - at)));
  }
  frames.push({ at: Date.now() });
}

await page.evaluate("document.getElementById('reset').click()");
await page.until("document.getElementById('caption').ariaBusy === 'false'");
const recording = record();
await pause(READ_MILLIS * SLOWER);
const steps = await page.evaluate("document.querySelectorAll('#dots li').length");
for (let step = 1; step <= steps; step++) {
  await page.evaluate("document.getElementById('next').click()");
  await page.until(`document.querySelectorAll("#dots .done").length === ${step}`);
  await pause(READ_MILLIS * SLOWER);
}
isOver = true;
await recording;
await page.close();

const options = frames.slice(0, -1).flatMap(({ at, png }, i) => {
  const name = join(folder, `${i}.png`);
  writeFileSync(name, png);
  return ["-d", String(Math.round((frames[i + 1].at - at) / SLOWER)), name];
});
execFileSync("img2webp", ["-loop", "0", "-mixed", "-q", "60", "-m", "4", ...options, "-o", file], { stdio: ["ignore", "ignore", "inherit"] });
rmSync(folder, { recursive: true });
console.log(`${file}: ${frames.length - 1} pictures, ${Math.round((frames.at(-1).at - frames[0].at) / 1000 / SLOWER)} s`);
