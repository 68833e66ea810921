/**
 * Sends and receives typing indicators, in private chats and small groups.
 */

import { hasMembers, keyOf, KIND } from '../model/conversation.js';
import { restrictionOf } from '../model/permission.js';

/** Shortest time between two indicators, and how long one is displayed, ms. */
const EVERY = 4000;
const SHOWN = 7000;
/** Larger groups get no indicators, because each one goes to all members. */
const MAX_MEMBERS = 20;

export class Typing {
  /** Runs while no further indicator is sent. @type {ReturnType<typeof setTimeout> | undefined} */
  #pause;
  /** By conversation and user. @type {Map<string, ReturnType<typeof setTimeout>>} */
  #timers = new Map();

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   */
  constructor(client, store) {
    this.client = client;
    this.store = store;
  }

  /**
   * Sends an indicator to the open conversation, at most one every few seconds.
   * @param {string} [what] class of the message that the user prepares
   */
  send(what = 'RC:TxtMsg') {
    const { conversations, open, people } = this.store;
    const c = conversations.get(open);
    if (!c || this.client.state !== 'connected' || this.#pause) return;

    const group = people.group(open);
    // 0 or undefined: the user is no member, or the size is not known yet. No indicator is sent then.
    const size = group?.member ? group.total : 0;
    const isSmall = c.kind === KIND.private || (hasMembers(c) && size && size <= MAX_MEMBERS);
    if (!isSmall) return;
    if (people.blocked.has(people.partner(c)) || people.isNotes(c) || restrictionOf(this.store, c)) return;

    this.#pause = setTimeout(() => this.endPause(), EVERY);
    const content = { typingContentType: what, data: '' };
    const indicator = { kind: c.kind, target: c.target, type: 'RC:TypSts', content, status: true };
    this.client.send(indicator).catch(() => {}); // not repeated
  }

  /** The next key that the user presses sends an indicator. */
  endPause() {
    clearTimeout(this.#pause);
    this.#pause = undefined;
  }

  /** @param {import('../model/types.js').Message} m an indicator */
  show({ kind, target, from, mine, content }) {
    const { store } = this;
    const key = keyOf(kind, target);
    const size = store.people.group(key)?.total ?? 0;
    const isSmall = kind === KIND.private || (hasMembers({ kind }) && size <= MAX_MEMBERS);
    if (!isSmall || mine || store.people.blocked.has(from)) return;

    const id = JSON.stringify([key, from]);
    const end = () => {
      this.#timers.delete(id);
      store.setTyping(key, null, from);
    };
    clearTimeout(this.#timers.get(id));
    this.#timers.set(id, setTimeout(end, SHOWN));
    const isRecording = ['RC:VcMsg', 'RC:HQVCMsg'].includes(content?.typingContentType);
    store.setTyping(key, isRecording ? 'voice' : 'text', from);
  }

  stop() {
    for (const timer of [...this.#timers.values(), this.#pause]) clearTimeout(timer);
  }
}
