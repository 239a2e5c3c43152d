// @ts-check
// N, R and W: what a setting gives and costs, before and after it is chosen.
import { h } from "./draw.js";

let forecasts = [];

/** Takes what the server expects of settings, by the latencies that the nodes have measured. Without any it is false. */
export function learn(latest) {
  if (!latest.length) return false;
  forecasts = latest;
  return true;
}

const isOf = ({ n, r, w }) => (known) => known.n === n && known.r === r && known.w === w;
const expected = (config) => forecasts.find(isOf(config));
const ms = (micros) => (micros / 1000).toFixed(micros < 10_000 ? 1 : 0);
const takes = ({ median, p99 }) => `${ms(median)} ms, one in a hundred more than ${ms(p99)} ms`;
const percent = (share) => (share < 0.001 ? "<0.1 %" : `${(share * 100).toFixed(share < 0.1 ? 1 : 0)} %`);

/** What the workload has found of a setting; undefined for any other than the present one. */
const found = (config, workload) => (workload?.measured.reads && isOf(config)(workload.measured) ? workload.measured : undefined);
const missed = ({ stale, reads }) => `${stale.toLocaleString("en")} of ${reads.toLocaleString("en")}`;

/**
 * @param {boolean} isSure whether, as the cluster is now, a read must find the last write
 * @returns {{label: string, short: string, also: string, long: string[]}}
 */
export function consequence({ n, r, w }, workload, isSure) {
  const overlap = r + w > n;
  const forecast = expected({ n, r, w });
  const measured = found({ n, r, w }, workload);
  const share = forecast && !overlap ? percent(forecast.stale) : "";
  const may = (need) => (n === need ? `needs all ${n} owners` : `works with ${n - need} of ${n} owners down`);
  return {
    // "Always" must not stand beside old reads that were measured during a fault.
    label: isSure ? (measured?.stale ? "new now" : "always new") : share ? `${share} old` : "can be old",
    short: isSure ? (measured?.stale ? "Now a read finds the last write." : "A read always finds the last write.") : share ? `Expect ${share} of next reads to be old.` : "A read can miss the last write.",
    also: measured ? `${missed(measured)} reads old, ${ms(measured.readMicros.median)} ms each.` : n - Math.max(r, w) > 0 ? `Works with ${n - Math.max(r, w)} of ${n} owners down.` : n === 1 ? "There is one copy only." : `Needs all ${n} owners, or stand-ins.`,
    long: [
      overlap ? `R + W = ${r + w} is more than N = ${n}${isSure ? ": whichever nodes answer a read now, one of them has the last write." : ", but a read can miss the last write until all owners have it and answer."}`
        : `R + W = ${r + w} is not more than N = ${n}: a read can miss the last write.${share ? ` Right after it, ${share} do.` : ""}`,
      `A read ${may(r)}; a write ${may(w)}, and with more as long as others stand in.`,
      measured ? `Measured: of the reads right after a write, ${missed(measured)} were old. A read took ${takes(measured.readMicros)}; a write ${takes(measured.writeMicros)}.` : "",
      forecast ? `Expected, by how long messages take: a read takes ${takes(forecast.readMicros)}; a write ${takes(forecast.writeMicros)}.` : "Keep writing in the background for a moment: then the table says how many reads would be old.",
    ],
  };
}

/** @param {HTMLElement} root */
export function drawQuorum(root, { cluster, configure, isSure }) {
  const { n, r, w } = cluster.config;
  const words = h("div", { class: "finding" });
  const about = (config) => consequence(config, cluster.workload, isSure(config));
  const say = (config) => words.replaceChildren(...about(config).long.filter(Boolean).map((text) => h("p", {}, text)));
  const sizes = Array.from({ length: n }, (_, i) => i + 1);
  const cell = (cr, cw) => {
    const config = { n, r: cr, w: cw };
    const { label } = about(config);
    const here = cr === r && cw === w;
    const look = () => say(config);
    return h("td", {}, h("button", { type: "button", class: `setting ${isSure(config) ? "fresh" : ""}`, disabled: !cluster.can.write, "aria-pressed": String(here), "aria-label": `R ${cr}, W ${cw}: ${label}`, onclick: () => configure({ r: cr, w: cw }), onpointerenter: look, onfocus: look, onpointerleave: () => say(cluster.config) }, label));
  };
  root.replaceChildren(
    h("table", { class: "settings" },
      h("thead", {}, h("tr", {}, h("td", {}, ""), sizes.map((cw) => h("th", { scope: "col" }, `W ${cw}`)))),
      h("tbody", {}, sizes.map((cr) => h("tr", {}, h("th", { scope: "row" }, `R ${cr}`), sizes.map((cw) => cell(cr, cw)))))),
    words);
  say(cluster.config);
}
