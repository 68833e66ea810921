/**
 * Counts the unread messages for `<hongyan-chat>`. The number has two sources. Normally, the chat counts by itself.
 * This counter asks the node instead in two cases: while the chat is not loaded, as behind a closed floating button;
 * and if the chat shows only one conversation, but all have to count.
 */

import { CONVERSATION_EVENTS } from '../../sdk/js/host/link.js';
import { keyOf, KIND, parseKey } from '../model/conversation.js';
import { ENTRY } from '../model/requests.js';

/** Events within this time lead to one request, ms. */
const DELAY = 250;
const EVENTS = /** @type {const} */ ([...CONVERSATION_EVENTS, 'reset', 'live']);

/**
 * @typedef {import('./types.js').Message} Message
 *
 * @typedef {object} Wanted
 * @property {string} only key of the element's only conversation, or ''
 * @property {boolean} isAll the other conversations count, too
 * @property {boolean} isShown the chat is loaded, and counts by itself
 * @property {boolean} hasSession false: there is at most the chat that the device has stored
 *
 * @typedef {object} Owner
 * @property {(total: number) => void} counted
 * @property {() => boolean} hasChat whether the chat is there to tell the user of a new message
 * @property {(message: Message) => void} missed this message has raised the number while there was no chat
 */

export class UnreadCounter {
  /** @type {Wanted | null} */
  #wanted = null;
  /**
   * What the node is asked for: the key of one conversation; '': the total of all that are not muted; null: nothing,
   * because the chat's count applies, nothing is wanted, or there is no session.
   * @type {string | null}
   */
  #key = null;
  #isQueued = false;
  /** The last answer of the node. @type {number | undefined} */
  #total;
  /** The chat's own count. @type {number | undefined} */
  #chatTotal;
  /** The newest message of another user since the last answer. @type {Message | undefined} */
  #arrived;

  /** @param {import('../../sdk/js/host/link.js').Link} link @param {AbortSignal} signal @param {Owner} owner */
  constructor(link, signal, owner) {
    this.link = link;
    this.owner = owner;
    signal.addEventListener('abort', () => this.follow(null));
    link.addEventListener('message', ({ detail }) => this.#note(detail), { signal });

    // A status message, such as a typing indicator, changes no count.
    const changed = (/** @type {CustomEvent} */ { detail }) => {
      if (!('status' in detail)) this.#recount();
    };
    for (const name of EVENTS) link.addEventListener(name, changed, { signal });
  }

  /** @param {Wanted | null} wanted what to count from now on; null: nothing */
  follow(wanted) {
    this.#wanted = wanted;
    const key = wanted && this.#keyFor(wanted);
    const asked = wanted?.hasSession ? key : null;
    const isOther = asked !== this.#key;
    this.#key = asked;
    if (wanted && key === null && this.#chatTotal !== undefined) this.owner.counted(this.#chatTotal);
    else if (isOther) this.#count();
  }

  /** The value for `#key` in a session. @param {Wanted} wanted */
  #keyFor({ only, isAll, isShown }) {
    if (only && isAll) return '';
    return isShown || this.#chatTotal !== undefined ? null : only;
  }

  /** The chat reports its own count. @param {number} total */
  chatCounted(total) {
    const hasChanged = total !== this.#chatTotal;
    this.#chatTotal = total;
    this.follow(this.#wanted);
    if (hasChanged) this.#recount();
  }

  /**
   * Remembers a message that the user may have to be told of, if it turns out to raise the count.
   * @param {Message} message
   */
  #note(message) {
    const only = this.#wanted?.only;
    const isAbout = !only || keyOf(message.kind, message.target) === only;
    if (isAbout && !message.status && !message.mine && !this.owner.hasChat()) this.#arrived = message;
  }

  /** Asks the node after `DELAY`, unless a request is already scheduled. */
  #recount() {
    if (this.#isQueued || this.#key === null) return;
    this.#isQueued = true;
    setTimeout(() => {
      this.#isQueued = false;
      this.#count();
    }, DELAY);
  }

  async #count() {
    const key = this.#key;
    const { kind, target } = parseKey(key ?? '');
    if (key === null || kind === KIND.room) return;

    const request = key ? { t: 'conversation', kind, target, ...ENTRY } : { t: 'unread', muted: false };
    // After a lost connection, the event `live` leads to the next attempt.
    const answer = await this.link.request(request).catch(() => null);
    if (answer && key === this.#key) this.#answered((answer.conversation ?? answer).unread ?? 0);
  }

  /** @param {number} total */
  #answered(total) {
    const hasRisen = this.#total !== undefined && total > this.#total;
    const arrived = this.#arrived;
    this.#total = total;
    this.#arrived = undefined;
    this.owner.counted(total);
    if (hasRisen && arrived) this.owner.missed(arrived);
  }
}
