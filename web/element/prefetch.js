/**
 * Requests what the chat shows first, before the chat exists. The requests leave with `hello`, so their answers arrive
 * with `welcome`.
 *
 * The chat gets an answer only while nothing can have changed it: the first session lasts, and the answer shows each
 * *missed event*. That is an event which has arrived before the chat asks. Its order says nothing: the node reads the
 * answers during the catch-up, so an entry can be older or newer than an answer, whichever arrives first.
 */

import { CONVERSATION_EVENTS, withoutOptions } from '../../sdk/js/host/link.js';
import { firstRequests } from '../model/requests.js';

/** @typedef {{type: string, detail: {kind: number, target: string, id: string, what?: string}}} MissedEvent */

/** An entry of the list also says what the other user has read. */
const EVENTS = /** @type {const} */ ([...CONVERSATION_EVENTS, 'receipt']);
/** More missed events end all answers. */
const MAX_MISSED = 100;
/** No event announces blocks or the expiry of messages. So the answers end this long after `welcome`, ms. */
const MAX_AGE = 60_000;

/** A text that is the same for equal requests. @param {any} frame */
function idOf(frame) {
  const plain = withoutOptions(frame);
  return JSON.stringify(plain, Object.keys(plain).sort());
}

/** @param {{kind: number, target: string}} a @param {{kind: number, target: string}} b */
const isSameConversation = (a, b) => a.kind === b.kind && a.target === b.target;

/** Whether a page of the history shows an event. @param {{id: string}[]} messages @param {MissedEvent} event */
function isInHistory(messages, { type, detail }) {
  if (type === 'receipt') return true; // it changes no message
  return type === 'message' && messages.some(({ id }) => id === detail.id);
}

/**
 * Whether entries of the list show an event.
 * @param {any[]} conversations
 * @param {MissedEvent} event
 * @param {MissedEvent[]} missed all events, in the order of their arrival
 */
function isInList(conversations, { type, detail }, missed) {
  const entry = conversations.find((one) => one && isSameConversation(one, detail));
  if (type === 'receipt') return detail.what === 'delivered' || entry?.peer_read >= detail.id;
  if (type !== 'message') return false;

  // A greater id would prove nothing, because a message from another node can be late.
  const final = missed.findLast((other) => other.type === 'message' && isSameConversation(other.detail, detail));
  return entry?.last?.id === final?.detail.id;
}

/** Whether an answer shows all events that concern it. @param {any} frame @param {any} answer @param {MissedEvent[]} missed */
function isCurrent(frame, answer, missed) {
  if (frame.t === 'blocks') return true;
  if (frame.t === 'conversations') return missed.every((event) => isInList(answer.conversations, event, missed));

  const own = missed.filter(({ detail }) => isSameConversation(detail, frame));
  if (frame.t === 'history') return own.every((event) => isInHistory(answer.messages, event));
  return own.every((event) => isInList([answer.conversation], event, own));
}

export class Prefetch {
  /** The answers that the chat has not taken, by `idOf` their requests. @type {Map<string, Promise<any>>} */
  #answers = new Map();
  /** The answer to the request `conversation`, also after the chat has taken it. @type {Promise<any> | undefined} */
  #entry;
  /** @type {MissedEvent[]} */
  #missed = [];
  /** When the first session has begun, ms; Infinity: not yet. */
  #begunAt = Infinity;
  #wasLive = false;
  #link;

  /** @param {import('../../sdk/js/host/link.js').Link} link */
  constructor(link) {
    this.#link = link;
    for (const type of EVENTS) link.addEventListener(type, (event) => this.#note(type, event.detail));

    link.addEventListener('state', ({ detail }) => {
      if (this.#begunAt !== Infinity) this.drop();
      else if (detail.state === 'connected') this.#begunAt = Date.now();
    });
    // A session that moves to another node keeps its state, but catches up again.
    link.addEventListener('live', () => {
      if (this.#wasLive) this.drop();
      this.#wasLive = true;
    });
  }

  /** Call it when the session begins to connect. @param {string} only see `firstRequests` */
  request(only) {
    for (const frame of firstRequests(only)) {
      const id = idOf(frame);
      if (this.#answers.has(id)) continue;

      const answer = this.#link.request({ ...frame, inHello: true });
      this.#answers.set(id, answer);
      if (frame.t === 'conversation') this.#entry = answer.catch(() => ({}));
      answer.catch(() => this.#answers.delete(id)); // the chat then asks by itself
    }
  }

  /**
   * Hands out the answer to a request, once. If a missed event has outdated the answer, the node is asked again.
   * @param {any} frame
   * @returns {Promise<any> | undefined} undefined: there is none
   */
  take(frame) {
    if (Date.now() - this.#begunAt > MAX_AGE) this.drop();
    if (this.#answers.size === 0) return undefined;

    const id = idOf(frame);
    const answer = this.#answers.get(id);
    this.#answers.delete(id);

    const missed = [...this.#missed]; // the chat handles later events, as during any request
    return answer?.then(async (ok) => ((await this.#canUse(frame, ok, missed)) ? ok : this.#link.request(frame)));
  }

  /**
   * The history is outdated whenever the entry of its conversation is. The chat holds the messages back until it has
   * the entry, and would not apply a recall or an edit that arrives meanwhile.
   * @param {any} frame
   * @param {any} answer
   * @param {MissedEvent[]} missed
   */
  async #canUse(frame, answer, missed) {
    if (!isCurrent(frame, answer, missed)) return false;
    return frame.t !== 'history' || isCurrent({ ...frame, t: 'conversation' }, await this.#entry, missed);
  }

  /** Drops the answers that are left. */
  drop() {
    this.#answers.clear();
    this.#missed = [];
  }

  /** @param {string} type @param {any} detail */
  #note(type, detail) {
    // A status message, such as a typing indicator, is in no answer.
    if (this.#answers.size === 0 || detail.status) return;
    this.#missed.push({ type, detail });
    if (this.#missed.length > MAX_MISSED) this.drop();
  }
}
