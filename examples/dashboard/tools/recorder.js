// Runs in the live page before its own code, and records what playback.js needs: requests with their responses, events, and the end of each step.
(() => {
  const entries = [];
  const add = (entry) => entries.push({ at: Date.now(), ...entry }) - 1;
  const realFetch = fetch;

  window.fetch = async (url, options = {}) => {
    const { method = "GET" } = options;
    const isAction = method !== "GET" || url.startsWith("api/data/");
    const index = add({ [isAction ? "action" : "query"]: `${method} ${url}` });
    const response = await realFetch(url, options);
    // The log so far has only the warm-up.
    Object.assign(entries[index], { status: response.status, body: url.startsWith("api/events") ? { events: [] } : await response.clone().json() });
    if (isAction) add({ replyTo: index });
    return response;
  };
  window.EventSource = class extends EventSource {
    constructor(url) {
      super(url);
      this.addEventListener("events", ({ data }) => add({ events: JSON.parse(data) }));
    }
  };
  window.playback = {
    story: new URLSearchParams(location.hash.slice(1)).get("story"),
    endOfStep() { add({ isEnd: true }); },
    /** Returns the recording. Queries that have no response yet only keep their place in it. */
    finish: () => [...entries, { at: Date.now() }].map((entry) => (entry.query && !entry.status ? { at: entry.at } : entry)),
  };
})();
