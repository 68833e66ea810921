/**
 * Keeps the pinned messages of the open conversation equal to the node's. They are the part `pins` of service/sync.js.
 *
 * A closed conversation keeps its pins only until an event outdates them, so it never opens with a recalled message.
 */

import { isFailure } from '../base/errors.js';
import { listen } from '../base/events.js';
import { usersIn } from '../model/content.js';
import { keyOf, KIND } from '../model/conversation.js';
import { permissionOf, spreadFor } from '../model/outdated.js';

/** @typedef {import('../model/types.js').Message} Message */
/** @typedef {{kind: number, target: string}} Place */
/** @typedef {import('../chat/assembly.js').Needs<'client' | 'store' | 'names' | 'sync'>} Needs */

/** Shortest time between two requests that the user has not caused, ms. */
const PAUSE = 250;

export class Pins {
  /** The open conversation, once its messages are loaded. */
  #followed = '';
  /** The conversation whose request is on its way. */
  #loading = '';
  #isWanted;

  /** @param {Needs} needs @param {() => boolean} isWanted whether the chat shows pins */
  constructor({ client, store, names, sync }, isWanted) {
    this.client = client;
    this.store = store;
    this.names = names;
    this.#isWanted = isWanted;
    sync.add('pins', (key) => this.#load(key));

    store.addEventListener('change', () => this.#followOpen());
    for (const name of ['pins_changed', 'gap']) listen(client, name, (place) => this.#outdate(keyAt(place)));
    listen(client, 'room_outdated', ({ target }) => this.#outdate(keyOf(KIND.room, target)));
    listen(client, 'group_changed', (place) => this.#groupChanged(keyAt(place)));
    listen(client, 'changed', ({ what, target }) => what === 'group' && this.#groupChanged(keyOf(KIND.group, target)));
    listen(client, 'recall', (recall) => this.#messageChanged(recall));
    listen(client, 'amended', (amendment) => amendment.what !== 'react' && this.#messageChanged(amendment));
    // The node repeats no hints, and announces no erasure.
    listen(client, 'live', () => this.#outdateAll());
    listen(names, 'erased', () => this.#outdateAll());
    this.#followOpen();
  }

  /** The pinned messages of a conversation, newest pin first. @param {string} key */
  of(key) {
    return (this.#isWanted() && this.store.conversations.get(key)?.pins) || [];
  }

  /** Whether the user can pin and unpin there. @param {string} key */
  mayChange(key) {
    return this.#isWanted() && this.store.conversations.get(key)?.mayPin === true;
  }

  /** @param {Place & {id: string}} message @param {boolean} on */
  async set(message, on) {
    try {
      await this.client.pinMessage(message, on);
    } finally {
      // A busy session gets no hint, and a refusal suggests that the page has missed a change.
      this.store.outdate('pins', keyAt(message));
    }
  }

  #followOpen() {
    const { open, threads, people } = this.store;
    const isReady = this.#isWanted() && threads.get(open)?.loaded === true && !people.isProposed(open);
    const key = isReady ? open : '';
    if (key === this.#followed) return;

    this.#followed = key;
    if (key) this.store.outdate('pins', key);
  }

  /** Members and roles decide who sees pins, and who may change them. @param {string} key */
  #groupChanged(key) {
    this.#outdate(key);
    if (key === this.#followed) this.store.outdate(...permissionOf(this.store, key));
  }

  /** @param {Place & {id?: string, what?: string}} change a recall has no `what` */
  #messageChanged(change) {
    const key = keyAt(change);
    const isPinned = this.of(key).some(({ id }) => id === change.id);
    // An answer that is on its way can have the message, too.
    if (isPinned || change.what === 'clear' || key === this.#loading) this.#outdate(key);
  }

  #outdateAll() {
    for (const { key, pins } of this.store.conversations.values()) {
      if (pins || key === this.#followed) this.#outdate(key);
    }
  }

  /** @param {string} key */
  #outdate(key) {
    const { store } = this;
    if (key === this.#followed) store.outdate('pins', key, PAUSE, spreadFor(store, key));
    else delete store.conversations.get(key)?.pins;
  }

  /** @param {string} key */
  async #load(key) {
    const c = this.store.conversations.get(key);
    if (!c || c.kind === KIND.system) return;
    if (key !== this.#followed) return void delete c.pins;

    this.#loading = key;
    try {
      c.pins = /** @type {Message[]} */ (await this.client.pinnedMessages(c));
    } catch (e) {
      if (isFailure(e)) throw e;
      c.pins = []; // such as for a former member
    } finally {
      if (this.#loading === key) this.#loading = '';
    }

    // No event has been followed since the conversation was closed.
    if (key !== this.#followed) return void delete c.pins;
    this.names.load(c.pins.flatMap(usersIn));
    this.store.notify('thread');
  }
}

/** @param {Place} place */
const keyAt = ({ kind, target }) => keyOf(kind, target);
