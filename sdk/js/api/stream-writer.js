/**
 * Writes a streamed message: one whose text readers see grow. Each *piece* carries the new text, or the whole text if
 * the server may lack some. In the end, an ordinary message with the same id replaces the pieces.
 */

import { HongyanError } from '../errors.js';

/** @typedef {import('../message.js').Message} Message */

/** Shortest time between two pieces, ms. */
const PACE = 40;
/** Time after which a silent writer sends an empty piece, ms. The server ends a stream after 30 s without one. */
const KEEP_ALIVE = 10_000;
/** Pause after a piece has failed, ms. */
const RETRY = 1000;
/** Errors after which the whole text is sent again. After others, readers get only the finished message. */
const TEMPORARY = new Set(['out_of_order', 'busy', 'rate_limited', 'timeout', 'closed', 'network', 'bad_time']);

/** A message that is being written. See `Hongyan.stream`. */
export class StreamWriter {
  /** Vue makes no proxy of an object with a tag. A proxy lacks the private fields. */
  get [Symbol.toStringTag]() {
    return 'StreamWriter';
  }

  #head;
  #request;
  #send;
  #newId;
  #text = '';
  /** Length of the text that the server has; -1: unknown, so the next piece has the whole text. */
  #sent = -1;
  /** The number of the last piece; 0: none was sent yet. */
  #seq = 0;
  /** Whether a piece is in flight, or the pause after it is running. */
  #isWriting = false;
  /** Whether readers see the text grow. False after an error that ends the pieces. */
  #isShown = true;
  /** @type {Promise<Message> | null} */
  #finished = null;
  /** @type {any} */
  #timer;

  /**
   * @param {any} head the fields of `send`, with `id`
   * @param {(frame: any) => Promise<any>} request
   * @param {(message: any) => Promise<Message>} send
   * @param {() => string} newId
   */
  constructor(head, request, send, newId) {
    this.#head = head;
    this.#request = request;
    this.#send = send;
    this.#newId = newId;
  }

  /** The text so far. */
  get text() {
    return this.#text;
  }

  /** Adds text. It is sent in the background, and errors are reported by `finish`. @param {string} text */
  append(text) {
    if (typeof text !== 'string')
      throw new HongyanError('bad_frame', `text is ${JSON.stringify(text)}, but must be a string`);
    if (this.#finished) throw new HongyanError('not_allowed', 'the stream is finished');
    this.#text += text;
    void this.#write();
  }

  /**
   * Appends each piece, and finishes. If `pieces` throws, the text so far is sent, and the call rejects.
   *
   * @param {AsyncIterable<string> | Iterable<string>} pieces
   * @returns {Promise<Message | null>} null: there was no text, so nothing was sent
   */
  async writeAll(pieces) {
    try {
      for await (const piece of pieces) {
        if (piece === '') continue;
        // An id contains its time, and the server refuses old ones. A language model can think for long before its
        // first text, so the first piece gets a new id.
        if (this.#seq === 0) this.#head.id = this.#newId();
        this.append(piece);
      }
    } catch (error) {
      if (this.#text) await this.finish();
      throw error;
    }
    return this.#text ? this.finish() : null;
  }

  /** Sends the whole text as one ordinary message. @returns {Promise<Message>} as `send` */
  finish() {
    clearTimeout(this.#timer);
    this.#finished ??= this.#send({
      ...this.#head,
      streamed: true,
      content: { ...this.#head.content, content: this.#text },
    });
    return this.#finished;
  }

  /**
   * Sends one piece, pauses, and calls itself again: at once if the server lacks text, and otherwise after
   * `KEEP_ALIVE`.
   */
  async #write() {
    if (this.#isWriting || !this.#isShown || this.#finished) return;
    this.#isWriting = true;
    clearTimeout(this.#timer);

    const length = this.#text.length;
    // The first half of a surrogate pair waits for its second half.
    const endsInSurrogatePair = /[\ud800-\udbff]$/.test(this.#text.slice(-1));
    const end = endsInSurrogatePair ? length - 1 : length;
    let wait = PACE;
    try {
      this.#seq += 1;
      await this.#request(this.#pieceUpTo(end));
      this.#sent = end;
    } catch (/** @type {any} */ error) {
      this.#sent = -1;
      this.#isShown = TEMPORARY.has(error.code);
      if (error.code !== 'out_of_order') wait = RETRY;
    }

    this.#after(wait, () => {
      this.#isWriting = false;
      if (this.#sent < 0 || this.#text.length > length) void this.#write();
      else this.#after(KEEP_ALIVE, () => void this.#write());
    });
  }

  /** The frame with the text that the server lacks. @param {number} end a position in the text */
  #pieceUpTo(end) {
    const whole = this.#sent < 0;
    const { id, kind, target, type } = this.#head;
    const head = whole ? this.#head : { id, kind, target, type, content: {} };
    const text = this.#text.slice(whole ? 0 : this.#sent, end);
    // A piece that waited for a limit would be outdated, and could arrive after the finished message.
    return { ...head, t: 'piece', seq: this.#seq, whole, text, waitOnLimits: false };
  }

  /**
   * Sets the timer, unless no further piece will be sent.
   * @param {number} ms
   * @param {() => void} action
   */
  #after(ms, action) {
    if (this.#finished || !this.#isShown) return;
    this.#timer = setTimeout(action, ms);
    this.#timer.unref?.();
  }
}
