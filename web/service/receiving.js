/**
 * Puts the messages and recalls that arrive into the store.
 */

import { listen } from '../base/events.js';
import { isShown } from '../model/content.js';
import { keyOf, KIND } from '../model/conversation.js';

/** @typedef {import('../model/types.js').Message} Message */

/**
 * What the user sees of the open conversation: `reading`: its end, in the focused window; `visible`: its end, but
 * another window has the focus; `away`: something else.
 *
 * @typedef {'reading' | 'visible' | 'away'} Attention
 */

/** Emits `arrived` (`{message, key}`) for new messages from others. */
export class Receiving extends EventTarget {
  /** Whether the session still receives what it has missed. */
  isCatchingUp = false;

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {{list: import('./list.js').List, typing: import('./typing.js').Typing}} services
   * @param {() => Attention} attention
   */
  constructor(client, store, { list, typing }, attention) {
    super();
    this.store = store;
    this.list = list;
    this.typing = typing;
    this.attention = attention;
    listen(client, 'message', (m) => this.#message(m));
    listen(client, 'sent', (m) => store.addMessage(m, true));
    listen(client, 'recall', (recall) => {
      const key = keyOf(recall.kind, recall.target);
      if (recall.delete) store.deleteMessage(key, recall.id);
      else store.recall(key, recall.id, recall.admin === true);
    });
    listen(client, 'live', () => (this.isCatchingUp = false));
    listen(client, 'state', ({ state }) => {
      this.isCatchingUp = state === 'connected';
      if (state !== 'connected') for (const key of [...store.typing.keys()]) store.setTyping(key, null);
    });
  }

  /** Shows a message that another client of this session has sent. @param {Message} m */
  showSent(m) {
    if (!m.status) this.#message(m);
  }

  /** @param {Message} m */
  #message(m) {
    const key = keyOf(m.kind, m.target);
    if (m.kind === KIND.room && !this.store.conversations.has(key)) return; // the user has left the chatroom
    if (m.status) {
      if (m.type === 'RC:TypSts') this.typing.show(m);
      return;
    }
    // The user has not watched a missed message arrive.
    const attention = key === this.store.open && !this.isCatchingUp ? this.attention() : 'away';
    const c = this.store.conversations.get(key);
    // Only the server knows the settings and the count of a conversation that is not in the list.
    const isUnknown = this.list.isLoaded && (!c?.last || c.isUnlisted) && m.stored !== false && isShown(m);
    const what = this.store.addMessage(m, attention === 'reading');
    if (what === 'late' || isUnknown) this.store.outdate('conversation', key);
    if (attention === 'away' && key === this.store.open) this.store.placeDivider(key);
    if (what === 'new' && this.list.isStarted)
      this.dispatchEvent(new CustomEvent('arrived', { detail: { message: m, key } }));
  }
}
