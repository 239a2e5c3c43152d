// @ts-check
// N, R and W: what a setting promises, and what the background writes have measured with it.
import { h } from "./draw.js";

const ms = (micros) => (micros / 1000).toFixed(micros < 10_000 ? 1 : 0);
const takes = ({ median, p99 }) => `${ms(median)} ms, one in a hundred more than ${ms(p99)} ms`;
const percent = (share) => (share && share < 0.001 ? "<0.1" : (share * 100).toFixed(share && share < 0.1 ? 1 : 0));
const missed = ({ stale, reads }) => `${stale.toLocaleString("en")} of ${reads.toLocaleString("en")}`;

/**
 * @param {boolean} isSure whether, as the cluster is now, a read must find the last write
 * @returns {{label: string, short: string, also: string, long: string[]}}
 */
export function consequence({ n, r, w }, workload, isSure) {
  const measured = workload.measured.find((one) => one.n === n && one.r === r && one.w === w && one.reads);
  return {
    // "Always" must not stand beside old reads that were measured during a fault.
    label: isSure ? (measured?.stale ? "new now" : "always new") : measured?.stale ? `${percent(measured.stale / measured.reads)} % were old` : r + w > n ? "new once healed" : "can be old",
    short: isSure ? (measured?.stale ? "Now a read finds the last write." : "A read always finds the last write.") : "A read can miss the last write.",
    also: measured ? `${missed(measured)} reads old, ${ms(measured.readMicros.median)} ms each.` : "",
    long: [
      r + w > n ? `R + W = ${r + w} is more than N = ${n}${isSure ? ": whichever nodes answer a read now, one of them has the last write." : ", but a read can miss the last write until all owners have it and answer."}`
        : `R + W = ${r + w} is not more than N = ${n}: a read can miss the last write.`,
      measured ? `Measured: of the reads right after a write, ${missed(measured)} were old. A read took ${takes(measured.readMicros)}; a write ${takes(measured.writeMicros)}.`
        : "To measure a setting, choose it and keep writing in the background.",
    ],
  };
}

/** @param {HTMLElement} root */
export function drawQuorum(root, { cluster, configure, isSure }) {
  const { n, r, w } = cluster.config;
  const words = h("div", { class: "finding" });
  const about = (config) => consequence(config, cluster.workload, isSure(config));
  const say = (config) => words.replaceChildren(...about(config).long.map((text) => h("p", {}, text)));
  const sizes = Array.from({ length: n }, (_, i) => i + 1);
  const cell = (cr, cw) => {
    const config = { n, r: cr, w: cw };
    const { label } = about(config);
    const here = cr === r && cw === w;
    const look = () => say(config);
    return h("td", {}, h("button", { type: "button", class: `setting ${isSure(config) ? "fresh" : ""}`, disabled: !cluster.isDemo, "aria-pressed": String(here), "aria-label": `R ${cr}, W ${cw}: ${label}`, onclick: () => configure({ r: cr, w: cw }), onpointerenter: look, onfocus: look, onpointerleave: () => say(cluster.config) }, label));
  };
  root.replaceChildren(
    h("table", { class: "settings" },
      h("thead", {}, h("tr", {}, h("td", {}, ""), sizes.map((cw) => h("th", { scope: "col" }, `W ${cw}`)))),
      h("tbody", {}, sizes.map((cr) => h("tr", {}, h("th", { scope: "row" }, `R ${cr}`), sizes.map((cw) => cell(cr, cw)))))),
    words);
  say(cluster.config);
}
