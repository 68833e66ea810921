/** What a row uses to prepare its calls in one installation. None of this is timed. */

import { PushService } from '../../../tests/services/support/push.js';
import { say } from '../../../tests/services/support/wire.js';
import { callPlain } from '../../../tests/support/server-api.js';
import { inParallel, randomText, textFields } from './fill.js';

/** @typedef {{ kind: number, target: string }} Place */
/** @typedef {Place & { id: string, cid: string }} SentMessage */

export class Scene {
  /** The sessions of `ask`. @type {Map<string, import('../../../tests/support/frame-client.js').Device>} */
  #sessions = new Map();
  /** The client of the row's interface. @type {import('./clients.js').Client} */
  client = { call: () => Promise.reject(new Error('the client is not open')) };

  /** @param {import('./installation.js').Installation} site @param {string} me the user who makes the requests */
  constructor(site, me) {
    this.site = site;
    this.me = me;
  }

  /** @returns {string} an id that is new in this installation */
  unique() {
    return `new${this.site.count('id')}`;
  }

  text() {
    return randomText(this.site);
  }

  /** @returns {string} the next ordinary user who is neither a friend of a busy user, nor in a large group */
  stranger() {
    const { users, size } = this.site;
    return users[2 * size + (this.site.count('stranger') % (8 * size))];
  }

  async newUser() {
    const user = this.unique();
    await this.site.token(user);
    return user;
  }

  /** A new user who has sent private messages. @param {number} messages */
  async newWriter(messages) {
    const fromUserId = await this.newUser();
    await inParallel(messages, () => {
      const fields = { fromUserId, toUserId: this.stranger(), isIncludeSender: 1, ...textFields(this.site) };
      return this.site.api('message/private/publish', fields);
    });
    return fromUserId;
  }

  /** A new user in a group. @param {string} groupId */
  async newMember(groupId) {
    const userId = await this.newUser();
    await this.site.api('group/join', { groupId, userId });
    return userId;
  }

  /** Sends a request in a session that ends before the measurement. @param {object} frame @returns {Promise<any>} */
  async ask(frame, user = this.me) {
    const session = this.#sessions.get(user) ?? (await this.site.connect(user, 'preparation'));
    this.#sessions.set(user, session);
    return session.ok(frame);
  }

  /** Sends a text as a client. @param {Place} place @returns {Promise<SentMessage>} */
  async send(place, user = this.me) {
    const frame = say(place, this.text());
    const { id } = await this.ask(frame, user);
    return { ...place, id, cid: frame.id };
  }

  /**
   * Sends a text with one of RongCloud's calls.
   *
   * @param {'private' | 'group' | 'chatroom'} kind
   * @param {object} fields the sender, the receiver and others
   * @returns {Promise<{ messageUID: string, sentTime: number }>}
   */
  async publish(kind, fields) {
    const message = { isIncludeSender: 1, ...textFields(this.site), ...fields };
    return (await this.site.api(`message/${kind}/publish`, message)).messageUIDs[0];
  }

  /** Makes a plain call. @param {string} name @param {object} fields @returns {Promise<any>} */
  plain(name, fields) {
    return callPlain(this.site.node, name, fields);
  }

  /** A subscription at a push service on loopback. */
  async subscribe() {
    const { service } = await this.site.shared('push', async () => {
      const service = await PushService.start();
      return { service, close: () => service.stop() };
    });
    return service.subscribe();
  }

  closeSessions() {
    for (const session of this.#sessions.values()) session.close();
    this.#sessions.clear();
  }
}
