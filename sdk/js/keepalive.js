/**
 * Decides when to send a `ping`, and when a connection is dead.
 *
 * A connection is dead if nothing arrives after a `ping`. Any part of a large message counts, so a slow download is not
 * taken for silence. A `ping` waits behind the data that was sent before it, so the time for its answer grows with that data.
 *
 * Pure: time is an argument.
 */

/** The time for an answer grows by what the unanswered data needs at this rate, bytes per ms (32 kbit/s). */
const UPLOAD_RATE = 4;

/** Less data fits into the normal timeout, bytes. */
const SMALL_UPLOAD = 4096;

export class Keepalive {
  #times;
  #unanswered;
  #interval = 0;
  #sentAt = 0;

  // Deadlines, ms. Infinity: none.
  #pingAt = Infinity;
  #testAt = Infinity; // a ping tests the connection, because a request has no response
  #deadAt = Infinity;

  /**
   * @param {{responseTimeout: number, pongTimeout: number}} times
   * @param {() => number} unanswered returns the bytes of the sends and requests in flight
   */
  constructor(times, unanswered) {
    this.#times = times;
    this.#unanswered = unanswered;
  }

  /** A session begins. @param {number} now @param {any} ping seconds, from `welcome` */
  start(now, ping) {
    this.#interval = (ping > 0 ? ping : 25) * 1000;
    this.sent(now, false);
  }

  stop() {
    this.#pingAt = this.#testAt = this.#deadAt = Infinity;
  }

  deadline() {
    return Math.min(this.#pingAt, this.#testAt, this.#deadAt);
  }

  /** Whether a `ping` waits for a sign of life. */
  get testing() {
    return this.#deadAt !== Infinity;
  }

  /** @param {number} now */
  isDead(now) {
    return now >= this.#deadAt;
  }

  /** @param {number} now */
  isPingDue(now) {
    return now >= this.#pingAt || now >= this.#testAt;
  }

  /** @param {number} now @param {boolean} isRequest the server has to answer */
  sent(now, isRequest) {
    this.#sentAt = now;
    this.#pingAt = now + this.#interval;
    if (isRequest && !this.testing) this.#testAt = Math.min(this.#testAt, now + this.#times.responseTimeout);
  }

  /** A `ping` is sent. It does not extend the time of an earlier one. @param {number} now */
  pinged(now) {
    const upload = Math.max(0, this.#unanswered() - SMALL_UPLOAD) / UPLOAD_RATE;
    this.#deadAt = Math.min(this.#deadAt, now + this.#times.pongTimeout + upload);
    this.#testAt = Infinity;
  }

  /** Frames have arrived and were processed. @param {number} now */
  received(now) {
    this.#deadAt = Infinity;
    this.#testAt = this.#unanswered() > 0 ? now + this.#times.responseTimeout : Infinity;
  }

  /** A part of a message has arrived, or the server reports that it is receiving one. @param {number} now */
  progress(now) {
    this.#deadAt = Infinity;
    this.#testAt = now + this.#times.responseTimeout;
    // The server's own pings wait behind the message, and a full line delays those of the client.
    this.#pingAt = Math.min(this.#pingAt, this.#sentAt + this.#interval / 2);
  }
}
