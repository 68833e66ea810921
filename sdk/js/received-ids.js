/**
 * The ids of the messages that the page has received, to recognise duplicates.
 *
 * The server repeats messages if the connection broke before their cursor, or if two nodes have stored a
 * retry. The ids are therefore stored together with the cursor. To save space, each id is stored as a hash of
 * 53 bits; about one new message in 10¹² is mistaken for a duplicate. The hashes
 * are divided into slots, and only slots that have changed are written, a few kilobytes each.
 *
 * Pure: no clock, no I/O.
 */

import { messageKey } from './message.js';

/** @typedef {{kind: number, target: string, id: string}} Named a message and its conversation */

/** At least this many messages are remembered. */
export const REMEMBERED_IDS = 4096;

const SLOT_SIZE = 512;

/** One more than `REMEMBERED_IDS` needs, because the newest slot is only partly filled. */
export const SLOTS = REMEMBERED_IDS / SLOT_SIZE + 1;

/** Characters of a hash: 53 bits in base 36. */
const HASH_LENGTH = 11;

/** @typedef {{turn: number, hashes: string[]}} Slot `turn`: number of the slot in the order of use, from 1; 0: unused */

export class ReceivedIds {
  #hashes = new Set();
  /** @type {Slot[]} a ring buffer: each slot is at index `turn % SLOTS`. The newest one is being filled */
  #slots = [];
  #turn = 0;
  /** @type {Set<number>} indices of slots that have to be written */
  #changed = new Set();

  constructor() {
    this.clear();
  }

  clear() {
    this.#hashes.clear();
    this.#slots = new Array(SLOTS).fill(0).map(() => ({ turn: 0, hashes: [] }));
    this.#turn = 0;
    this.#changed.clear();
  }

  /** Whether this id was added. @param {string} id */
  has(id) {
    return this.#hashes.has(hash53(id));
  }

  /** Whether the page has received a message. Earlier versions have stored ids without their conversation. @param {Named} message */
  hasMessage(message) {
    return this.has(messageKey(message)) || this.has(message.id);
  }

  /** @param {Named} message @returns {boolean} false: the page has already received it */
  addMessage(message) {
    return !this.has(message.id) && this.add(messageKey(message));
  }

  /**
   * @param {string} id message id
   * @returns {boolean} false: the page has already received this message
   */
  add(id) {
    const hash = hash53(id);
    if (this.#hashes.has(hash)) return false;
    this.#add(hash);
    return true;
  }

  /**
   * Adds the ids that an earlier page has stored.
   *
   * @param {any[]} texts from `changes`, in any order. Invalid ones are ignored
   */
  restore(texts) {
    const newer = [...this.#slots].sort((a, b) => a.turn - b.turn).flatMap(({ hashes }) => hashes);
    this.clear();
    for (const slot of [...texts].map(parseSlot)) {
      const index = slot.turn % SLOTS;
      if (slot.turn > this.#slots[index].turn) this.#slots[index] = slot;
    }
    this.#turn = Math.max(...this.#slots.map(({ turn }) => turn));
    this.#slots.forEach((slot) => {
      if (slot.turn + SLOTS <= this.#turn) slot.hashes = []; // outdated
      for (const hash of slot.hashes) this.#hashes.add(hash);
    });
    for (const hash of newer) if (!this.#hashes.has(hash)) this.#add(hash);
  }

  /** The slots that have changed since the last call. @returns {[number, string][]} index below `SLOTS`, text */
  changes() {
    const changes = [...this.#changed].map((index) => /** @type {[number, string]} */ ([index, formatSlot(this.#slots[index])]));
    this.#changed.clear();
    return changes;
  }

  /** @param {string} hash */
  #add(hash) {
    let index = this.#turn % SLOTS;
    if (this.#turn === 0 || this.#slots[index].hashes.length >= SLOT_SIZE) {
      this.#turn += 1;
      index = this.#turn % SLOTS;
      for (const old of this.#slots[index].hashes) this.#hashes.delete(old);
      this.#slots[index] = { turn: this.#turn, hashes: [] };
    }
    this.#slots[index].hashes.push(hash);
    this.#hashes.add(hash);
    this.#changed.add(index);
  }
}

/** @param {Slot} slot */
function formatSlot({ turn, hashes }) {
  return `${turn}:${hashes.join('')}`;
}

/** @param {any} text @returns {Slot} */
function parseSlot(text) {
  const [, turn, all] = /^(\d{1,15}):([0-9a-z]*)$/.exec(typeof text === 'string' ? text : '') ?? ['', '0', ''];
  const hashes = [];
  for (let at = 0; at + HASH_LENGTH <= all.length && hashes.length < SLOT_SIZE; at += HASH_LENGTH) hashes.push(all.slice(at, at + HASH_LENGTH));
  return { turn: Number(turn), hashes };
}

/**
 * A hash of 53 bits: cyrb53 (two multiplicative hashes of 32 bits, mixed as in MurmurHash3).
 *
 * @param {string} text
 * @returns {string} 11 characters
 */
export function hash53(text) {
  let high = 0xdeadbeef;
  let low = 0x41c6ce57;
  for (let i = 0; i < text.length; i += 1) {
    const unit = text.charCodeAt(i);
    high = Math.imul(high ^ unit, 2654435761);
    low = Math.imul(low ^ unit, 1597334677);
  }
  high = Math.imul(high ^ (high >>> 16), 2246822507) ^ Math.imul(low ^ (low >>> 13), 3266489909);
  low = Math.imul(low ^ (low >>> 16), 2246822507) ^ Math.imul(high ^ (high >>> 13), 3266489909);
  return (4294967296 * (2097151 & low) + (high >>> 0)).toString(36).padStart(HASH_LENGTH, '0');
}
