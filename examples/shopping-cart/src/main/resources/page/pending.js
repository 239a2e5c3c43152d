// @ts-check
// Keeps the quantities that a shopper has asked for, until the cart shows them.

/** How long the cart's event may follow the last response. After that, someone else has changed the quantity. */
const EVENT_MILLIS = 2000;

/** @typedef {{quantity: number, requests: number, timer?: ReturnType<typeof setTimeout>}} Line */

export class PendingItems {
  /** @type {Map<string, Line>} */
  #lines = new Map();
  #redraw;

  /** @param {() => void} redraw */
  constructor(redraw) { this.#redraw = redraw; }

  /**
   * Counts one more of an item while its request runs.
   * @param {string} sku
   * @param {number} shown its quantity in the cart
   * @param {Promise<unknown>} request
   */
  async add(sku, shown, request) {
    const line = this.#lines.get(sku) ?? { quantity: 0, requests: 0 };
    this.#lines.set(sku, line);
    clearTimeout(line.timer);
    line.quantity = Math.max(line.quantity, shown) + 1;
    line.requests++;
    try {
      await request;
    } catch (error) {
      line.quantity--;
      throw error;
    } finally {
      if (--line.requests === 0) line.timer = setTimeout(() => { this.#forget(sku); this.#redraw(); }, EVENT_MILLIS);
    }
  }

  /** @param {string} sku */
  #forget(sku) {
    clearTimeout(this.#lines.get(sku)?.timer);
    this.#lines.delete(sku);
  }

  /**
   * Returns the quantities that the cart has not reached yet.
   * @param {Record<string, number>} items the quantities in the cart
   */
  beyond(items) {
    const pending = new Map();
    for (const [sku, { quantity, requests }] of this.#lines) {
      if (quantity > (items[sku] ?? 0)) pending.set(sku, quantity);
      else if (!requests) this.#forget(sku);
    }
    return pending;
  }
}
