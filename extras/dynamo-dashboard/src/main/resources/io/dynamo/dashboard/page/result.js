// @ts-check
// The top of an operator's Versions tab: what the application gets when it reads the key.
import { h } from "./draw.js";
import { drawValues } from "./values.js";

/** @typedef {{values: string[], merged: boolean, problem?: string, validMillis?: number}} Result see ResultApi.java */

/** @param {Result} result */
function heading({ values, problem }) {
  if (problem) return "A read fails";
  return values.length > 1 ? `A read returns ${values.length} concurrent values` : values.length ? "A read returns" : "A read finds nothing";
}

/** @param {Result | undefined} result */
export const drawResult = (result) => h("div", { id: "result" },
  h("h3", {}, result ? heading(result) : "Reading…"),
  h("p", {}, result?.problem ?? drawValues((result?.values ?? []).map((value) => ({ value })))));
