// @ts-check
// The scripts that the example adds to the page of a store.
export { createGuide } from "./guide.js";
export { createRegions } from "./regions.js";
export { createRumours } from "./rumour.js";
export { createTours } from "./tours.js";
