/**
 * What the user sets for a conversation: mute, pin, the mark as unread, its removal from the list, and blocks.
 */

import { listen } from '../base/events.js';
import { keyOf, KIND, parseKey } from '../model/conversation.js';

export class ConversationSettings {
  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {import('./read-marks.js').ReadMarks} marks
   */
  constructor(client, store, marks) {
    this.client = client;
    this.store = store;
    this.marks = marks;
    listen(client, 'setting', (setting) => this.#setting(setting));
    listen(client, 'read', (read) => read.removed && store.noteHidden(keyOf(read.kind, read.target)));
  }

  /** @param {{kind: number, target: string, dnd?: boolean, pinned?: boolean, marked_unread?: boolean}} setting */
  #setting(setting) {
    const { key, last } = this.store.conversation(setting.kind, setting.target);
    if (setting.marked_unread) this.marks.keepMarkIfOpen(key);
    if (setting.marked_unread && !last) this.store.outdate('conversation', key);
    this.store.setSettings(key, setting);
  }

  /** @param {string} user @param {boolean} blocked */
  async setBlocked(user, blocked) {
    await (blocked ? this.client.block(user) : this.client.unblock(user));
    this.store.people.setBlocked(user, blocked);
    this.store.outdate('blocks'); // a request that has begun earlier may still be answered
  }

  /** @param {string} key @param {{dnd?: boolean, pinned?: boolean}} settings */
  async setSettings(key, settings) {
    const c = this.store.conversations.get(key);
    if (!c) return;
    await this.client.setConversation(c.kind, c.target, settings);
    this.store.setSettings(key, settings);
  }

  /** @param {string} key */
  async markUnread(key) {
    const { kind, target } = parseKey(key);
    await this.client.markUnread(kind, target);
    this.#setting({ kind, target, marked_unread: true });
  }

  /** @param {string} key */
  async removeConversation(key) {
    const c = this.store.conversations.get(key);
    if (!c) return;
    if (c.last && c.kind !== KIND.room) await this.client.removeConversation(c.kind, c.target);
    this.store.removeConversation(key);
  }
}
