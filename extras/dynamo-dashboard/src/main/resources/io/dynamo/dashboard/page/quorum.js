// @ts-check
// The Quorum tab: shows what each choice of R and W guarantees, and what the background writes have measured with it.
import { h, lesson } from "./draw.js";

const ms = (micros) => (micros / 1000).toFixed(micros < 10_000 ? 1 : 0);
const takes = ({ median, p99 }) => `median ${ms(median)} ms, p99 ${ms(p99)} ms`;
const percent = (share) => (share && share < 0.001 ? "<0.1" : (share * 100).toFixed(share && share < 0.1 ? 1 : 0));
const missed = ({ stale, reads }) => `${stale.toLocaleString("en")} of ${reads.toLocaleString("en")}`;

/**
 * Describes a choice of N, R and W: `label` for the table, `short` and `also` for the header, `long` for the tab.
 * @param {boolean} isSure whether a read is guaranteed to see the last write in the cluster's current state
 * @param {boolean} canMeasure whether the page offers background writes
 * @returns {{label: string, short: string, also: string, long: (string | Node)[]}}
 */
export function consequence({ n, r, w }, workload, isSure, canMeasure = false) {
  const measured = workload.measured.find((one) => one.n === n && one.r === r && one.w === w && one.reads);
  return {
    // Do not claim "always" if stale reads were measured during an earlier fault.
    label: isSure ? (measured?.stale ? "up to date now" : "up to date") : measured?.stale ? `${percent(measured.stale / measured.reads)} % were stale` : r + w > n ? "quorums overlap" : "may be stale",
    short: isSure ? (measured?.stale ? "Reads now see the last write." : "Reads always see the last write.") : "Reads may be stale, because R + W ≤ N.",
    also: measured && workload.running ? `${missed(measured)} reads were stale. Median latency: ${ms(measured.readMicros.median)} ms.` : "",
    long: [
      r + w > n ? `R + W = ${r + w} is greater than N = ${n}${isSure ? ", so every read quorum includes a replica that has the last write." : ", so the quorums overlap."}`
        : `R + W = ${r + w} is not greater than N = ${n}, so the quorums need not overlap, and reads may be stale.`,
      ...(measured ? [`Measured right after a write, ${missed(measured)} reads were stale. Read latency: ${takes(measured.readMicros)}. Write latency: ${takes(measured.writeMicros)}.`]
        : canMeasure ? [lesson("To measure a setting, choose it and turn on background writes.")] : []),
    ],
  };
}

/**
 * Draws a table with one button per combination of R (rows) and W (columns). The colours show only whether
 * R + W > N; the text below them names a current fault that suspends this guarantee.
 * @param {HTMLElement} root
 */
export function drawQuorum(root, { cluster, configure, outlook }) {
  const { n, r, w } = cluster.config;
  const words = h("div", { class: "finding" });
  const about = (config) => consequence(config, cluster.workload, outlook(config).isSure, cluster.isDemo);
  const say = (config) => {
    const [rule, ...measured] = about(config).long.map((text) => h("p", {}, text));
    const { isSure, reads } = outlook(config);
    words.replaceChildren(rule, config.r + config.w > n && !isSure ? h("p", { class: "fault" }, reads) : "", ...measured);
  };
  const sizes = Array.from({ length: n }, (_, i) => i + 1);
  const cell = (cr, cw) => {
    const config = { n, r: cr, w: cw };
    const { label } = about(config);
    const here = cr === r && cw === w;
    const look = () => say(config);
    return h("td", {}, h("button", { type: "button", class: `setting ${cr + cw > n ? "overlap" : ""}`, disabled: !cluster.isDemo, "aria-pressed": String(here), "aria-label": `R ${cr}, W ${cw}: ${label}`, onclick: () => configure({ r: cr, w: cw }), onpointerenter: look, onfocus: look, onpointerleave: () => say(cluster.config) }, label));
  };
  root.replaceChildren(
    h("table", { class: "settings" },
      h("thead", {}, h("tr", {}, h("td", {}, ""), sizes.map((cw) => h("th", { scope: "col" }, `W ${cw}`)))),
      h("tbody", {}, sizes.map((cr) => h("tr", {}, h("th", { scope: "row" }, `R ${cr}`), sizes.map((cw) => cell(cr, cw)))))),
    words);
  say(cluster.config);
}
