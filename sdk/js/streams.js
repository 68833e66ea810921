/** Joins the pieces of streamed messages. */

/** Open streams that a device follows, at most. The oldest one is forgotten, so that the page sees only its end. */
const FOLLOWED = 1000;

/** Joins pieces. Pure. */
export class Pieces {
  /** @type {Map<string, {m: any, seq: number, text: string}>} */
  #open = new Map();

  clear() {
    this.#open.clear();
  }

  /**
   * @param {{id: string, seq: number, text: string, m?: any}} piece With `m`, the message in its wire format, `text` is
   *   the whole text so far. Without it, `text` continues the piece `seq` − 1
   * @returns {any} the message in its wire format, with the text so far; null: nothing is new
   */
  add({ id, seq, text, m }) {
    const known = this.#open.get(id);
    // Ignore a whole text that is outdated, and a continuation whose predecessor is missing.
    if (m && seq < (known?.seq ?? 0)) return null;
    if (!m && (!known || seq !== known.seq + 1)) return null;

    const stream = { m: m ?? known?.m, seq, text: m ? text : known?.text + text };
    this.#open.set(id, stream);
    if (this.#open.size > FOLLOWED) {
      const [oldest] = this.#open.keys();
      this.#open.delete(oldest);
    }

    if (stream.text === (known?.text ?? '')) return null;
    return { ...stream.m, content: { ...stream.m.content, content: stream.text } };
  }

  /** @param {string} id of a message that has arrived */
  end(id) {
    this.#open.delete(id);
  }
}
