// @ts-check
// The entry point of the example's additions to the page of a store. main.js imports it only in the example.
export { createGuide } from "./guide.js";
export { createRegions } from "./regions.js";
export { createRumours } from "./rumour.js";
export { createTours } from "./tours.js";
