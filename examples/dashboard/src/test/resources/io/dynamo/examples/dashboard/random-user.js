// Runs in the page before its own code, for RandomUserIT: finds the controls, and records what the server answers.
(() => {
  const CONTROLS = "button, select, input, summary, a[href^='#'], [role=button], circle.dot, .link .hit";
  const send = window.fetch.bind(window);
  const user = (window.user = { send, answers: [], calls: [], received: [], pending: new Set(), removedWhileDown: 0 });

  function record(answer) {
    user.answers.push(answer);
    user.received.push({ answer, at: performance.now() });
  }

  window.EventSource = class extends EventSource {
    constructor(url) {
      super(url);
      this.addEventListener("events", ({ data }) => JSON.parse(data).forEach((event) => record(event.data)));
    }
  };

  window.fetch = async (url, request = {}) => {
    const call = { url, body: request.body && JSON.parse(request.body), since: performance.now() };
    user.calls.push(call);
    user.pending.add(call);
    try {
      const response = await send(url, request);
      const body = await response.clone().json().catch(() => ({}));
      record(body);
      if (request.method === "DELETE" && body.down) user.removedWhileDown++;
      return response;
    } finally {
      user.pending.delete(call);
    }
  };

  user.isIdle = () => !user.pending.size && document.querySelector("#caption").ariaBusy !== "true";
  /** Waits until a condition holds, or the time is up. Returns whether it holds. */
  user.until = async (check, millis) => {
    for (const end = performance.now() + millis; !(await check());) {
      if (performance.now() > end) return false;
      await new Promise((done) => setTimeout(done, 30));
    }
    return true;
  };
  user.overdue = (millis) => [...user.pending].filter(({ since }) => performance.now() - since > millis).map(({ url }) => `no answer: ${url}`);

  /** Controls of one kind do the same to different things, so that fifty keys on the ring count as much as one button. */
  const kind = (control) => control.id.replace(/-\d+$/, "") || `${control.parentElement.closest("[id]")?.id} ${control.classList[0] ?? words(control) ?? control.tagName}`;
  const words = (control) => (control.tagName === "SELECT" ? undefined : control.textContent.replace(/\b[A-Z]\b|v?\d+/g, "").trim().slice(0, 20));
  const isOffered = (control) => !control.disabled && control.getAttribute("aria-disabled") !== "true" && control.checkVisibility({ visibilityProperty: true });

  /** Returns the controls that a person could use now, by kind. An open menu or dialogue hides all others. */
  function controls() {
    const root = document.querySelector("dialog[open], :popover-open") ?? document;
    return Map.groupBy([...root.querySelectorAll(CONTROLS)].filter(isOffered), kind);
  }

  user.kinds = () => [...controls().keys()].sort();

  /** Scrolls to one control of a kind, chosen by a number below 1. Returns where it is; null if it is gone or covered. */
  user.find = (name, share) => {
    const all = controls().get(name) ?? [];
    const control = (user.control = all[Math.floor(share * all.length)]);
    if (!control) return null;
    control.scrollIntoView({ block: "nearest", inline: "nearest", behavior: "instant" });
    const box = control.getBoundingClientRect();
    const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
    const label = (control.getAttribute("aria-label") ?? control.textContent).slice(0, 40);
    return control.contains(document.elementFromPoint(x, y)) ? { x, y, label, type: control.tagName === "INPUT" ? control.type : control.tagName.toLowerCase() } : null;
  };

  /** Chooses an option of the list that was found last, as a headless browser does not open lists. */
  user.choose = (share) => {
    const options = [...user.control.options].filter((option) => !option.disabled && !option.selected);
    const option = options[Math.floor(share * options.length)];
    if (!option) return "";
    option.selected = true;
    user.control.dispatchEvent(new Event("change", { bubbles: true }));
    return option.text;
  };
})();
