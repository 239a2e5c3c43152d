// @ts-check
// Sends the changes of N, R and W one at a time. Each counts from the setting that was last asked for.

/** @typedef {{n: number, r: number, w: number}} Setting */

const NAMES = /** @type {const} */ (["n", "r", "w"]);

export class SettingChanges {
  /** @type {(change: Partial<Setting>) => Promise<unknown>} */
  #send;
  /** @type {Setting | undefined} */
  #asked;
  /** @type {{change: Partial<Setting>, done: Promise<unknown>} | undefined} the presses since the last request */
  #unsent;
  /** @type {Promise<unknown> | undefined} the last request, while it is queued or running */
  #last;

  /** @param {(change: Partial<Setting>) => Promise<unknown>} send */
  constructor(send) { this.#send = send; }

  /**
   * Returns the setting that was last asked for while it is pending, and otherwise the current one.
   * @param {Setting} current
   * @param {boolean} isMoving whether partitions are moving, for which a change of N may wait after its response
   */
  wanted(current, isMoving) {
    if (!this.#last && (!isMoving || this.#asked?.n === current.n)) this.#asked = undefined;
    return this.#asked ?? current;
  }

  /**
   * Asks for a change. If it fails, so do those that were counted from it.
   * @param {Setting} from see `wanted`
   * @param {Partial<Setting>} change
   */
  ask(from, change) {
    const { n, r, w } = { ...from, ...change };
    const asked = (this.#asked = { n, r: Math.min(r, n), w: Math.min(w, n) });
    this.#unsent ??= this.#enqueue(from);
    for (const name of NAMES) if (name in change || asked[name] !== from[name]) this.#unsent.change[name] = asked[name];
    return this.#unsent.done;
  }

  /** @param {Setting} from what stays pending if this request fails, such as an N that waits for a node */
  #enqueue(from) {
    /** @type {Partial<Setting>} */
    const change = {};
    const afterFailure = this.#last ? undefined : from;
    const done = Promise.resolve(this.#last)
      .finally(() => { this.#unsent = undefined; })
      .then(() => this.#send(change))
      .catch((failure) => { this.#asked = afterFailure; throw failure; })
      .finally(() => { if (this.#last === done) this.#last = undefined; });
    this.#last = done;
    return { change, done };
  }
}
