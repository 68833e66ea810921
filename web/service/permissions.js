/**
 * Keeps the restriction of the open conversation equal to the node's, and asks for a newer token if the scope is the
 * reason.
 *
 * A *restriction* says why the user cannot write there, and until when.
 *
 * model/outdated.js says after which events the node is asked. This service adds the end of a restriction, and the
 * results of writes.
 */

import { code, retryAfterOf } from '../base/errors.js';
import { KIND } from '../model/conversation.js';
import { permissionOf } from '../model/outdated.js';
import { restrictionOf } from '../model/permission.js';
import { setAlarm } from './alarm.js';

/** @typedef {import('../model/types.js').Conversation} Conversation */

/** The refusals that a restriction can cause. */
const REFUSALS = new Set([
  'banned',
  'muted',
  'not_friends',
  'not_member',
  'out_of_scope',
  'policy_daily_writes',
  'policy_new_chats',
  'slow_mode',
]);
/** Opening a conversation again asks for a newer token at most this often, ms. */
const RENEWAL_PAUSE = 60_000;

export class Permissions {
  /** Cancels the alarm for the end of each restriction, by conversation key. @type {Map<string, () => void>} */
  #alarms = new Map();
  /**
   * When a newer token was requested for a conversation, and whether it had a message then.
   * @type {Map<string, {at: number, hadMessage: boolean}>}
   */
  #renewed = new Map();
  #cancelRenewal = () => {};
  #renewToken;

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {() => Promise<boolean>} [renewToken] continues the session with a newer token, if the application has one
   */
  constructor(client, store, renewToken) {
    this.client = client;
    this.store = store;
    this.#renewToken = renewToken;
    store.addEventListener('change', () => this.#followScope());
  }

  /**
   * Asks the node. A closed conversation only loses its restriction, because opening it asks again.
   * @param {string} key
   */
  async load(key) {
    const { store } = this;
    const c = store.conversations.get(key);
    if (!c) return;
    if (key !== store.open || !this.#needsAnswer(c)) {
      c.mayPin = false;
      return this.#set(c, undefined);
    }

    const before = c.restriction;
    const answer = await this.client.permission(c.kind, c.target);
    c.mayPin = answer.pin === true;
    store.notify('thread');

    // The result of a write has arrived meanwhile, and can be newer than the answer.
    if (c.restriction !== before) return store.outdate('permission', key);
    this.#set(c, answer.write ? undefined : { reason: answer.reason ?? '', until: answer.until });
  }

  /**
   * Whether the node has to be asked. It need not if the token already forbids writing, as for those who only watch a
   * chatroom, or if the conversation is a system one or a group that the user has yet to join.
   * @param {Conversation} c
   */
  #needsAnswer(c) {
    const { rights, people } = this.store;
    return c.kind !== KIND.system && rights.mayWrite(c) && !people.awaitsGroup(c.key);
  }

  /** The node has stored a message of the user. @param {string} key */
  written(key) {
    const { store } = this;
    const c = store.conversations.get(key);
    if (!c) return;

    const wait = store.rights.isSlowedIn(c.target) ? (c.slowMode ?? 0) * 1000 : 0;
    this.#set(c, wait ? { reason: 'slow_mode', until: store.now() + wait } : undefined);
  }

  /** The node has refused a message, an edit or a reaction. @param {string} key @param {unknown} error */
  refused(key, error) {
    const { store } = this;
    const c = store.conversations.get(key);
    const reason = code(error);
    if (!c || !REFUSALS.has(reason)) return;

    const isSlowed = reason === 'slow_mode' && store.rights.isSlowedIn(c.target);
    if (isSlowed) this.#set(c, { reason, until: store.now() + retryAfterOf(error) });
    store.outdate('permission', key);
  }

  /**
   * The slow mode of a chatroom has changed. A running wait counts from the user's last message, so its end moves by
   * the difference.
   * @param {string} key
   * @param {number} seconds
   */
  setSlowMode(key, seconds) {
    const c = this.store.conversations.get(key);
    if (!c) return;

    const added = (seconds - (c.slowMode ?? seconds)) * 1000;
    const { reason, until } = c.restriction ?? {};
    this.store.setSlowMode(key, seconds);
    if (reason === 'slow_mode' && until) this.#set(c, { reason, until: until + added });
  }

  /**
   * Sets or removes the restriction of a conversation, and the alarm that lifts it.
   * @param {Conversation} c
   * @param {Conversation['restriction']} restriction
   */
  #set(c, restriction) {
    this.#alarms.get(c.key)?.();
    this.#alarms.delete(c.key);
    this.store.setRestriction(c.key, restriction);
    if (!restriction?.until) return;

    const cancel = setAlarm(this.store, restriction.until, () => this.#lift(c));
    this.#alarms.set(c.key, cancel);
  }

  /** @param {Conversation} c */
  #lift(c) {
    this.#set(c, undefined);
    // Another restriction can follow. If the clocks differ, the node can also name the same end again.
    this.store.outdate(...permissionOf(this.store, c.key));
  }

  /**
   * The user opens a conversation. If an earlier token has not helped there, it gets another attempt after the pause.
   * @param {string} key
   */
  opened(key) {
    this.#cancelRenewal();
    const attempt = this.#renewed.get(key);
    if (!attempt) return;

    this.#cancelRenewal = setAlarm(this.store, attempt.at + RENEWAL_PAUSE, () => {
      if (this.#renewed.get(key) === attempt) this.#renewed.delete(key);
      this.#followScope();
    });
  }

  /**
   * Asks for a newer token if the open conversation is outside the scope. A token can be older than the user's rights,
   * for example after a dating site has matched two users. Each conversation gets one attempt, and one more when its
   * first message arrives. A token that lets the user only watch a chatroom is meant that way.
   */
  #followScope() {
    const { store } = this;
    const c = store.conversations.get(store.open);
    if (!c || c.kind === KIND.room || !store.threads.get(c.key)?.loaded) return;
    if (store.rights.mayWrite(c)) return void this.#renewed.delete(c.key);

    const hasMessage = c.last !== null;
    const attempt = this.#renewed.get(c.key);
    const hasTried = attempt && (attempt.hadMessage || !hasMessage);
    if (hasTried || restrictionOf(store, c)?.reason !== 'out_of_scope') return;
    this.#renewed.set(c.key, { at: store.now(), hadMessage: hasMessage });
    this.#renewToken?.();
  }

  stop() {
    for (const cancel of this.#alarms.values()) cancel();
    this.#cancelRenewal();
  }
}
