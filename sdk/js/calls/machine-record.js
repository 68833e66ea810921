/**
 * What a device knows about one call: the record (record.js), put together from its copies and its amendments.
 *
 * The node only adds keys to a record. So a copy from a node that is behind takes nothing away.
 */

import { hasReacted } from './record.js';
import { ringsOf } from './rings.js';
import { foldSeats } from './seats.js';

const ANSWER = 'answer:';

export class KnownRecord {
  /** The expansion of the record. @type {Record<string, string | undefined>} */
  keys = {};
  /** Whether the node has answered `call_get` in the current session. */
  isFresh = false;
  /** The time of the last ring for which this device has rung, or which it has refused. */
  handledRing = -Infinity;
  /** Whether the application lets it ring. */
  mayRing = false;
  /** The seats of a group call, also ended ones, but none of erased users. @type {import('./seats.js').Seat[]} */
  seats = [];
  /** The latest ring of each user in a group call. @type {ReturnType<typeof ringsOf>} */
  #rings = new Map();
  /** The seats that this device has left. The record may not say so yet. @type {Set<string>} */
  leftSeats = new Set();
  /** When it was last the record of the current call. */
  currentAt = 0;

  /** @param {import('../message.js').Message} message */
  constructor(message) {
    const { kind, target, id, from, time, mine, call } = message;
    /** The first copy. */
    this.message = message;
    this.kind = kind;
    this.target = target;
    this.id = id;
    this.from = from;
    this.time = time;
    this.isMine = mine;
    this.isVideo = call?.video === true;
    this.callingDevice = call?.device;
    this.isGroup = Boolean(call?.ring);
  }

  /** @param {Record<string, string | null>} [expansion] */
  merge(expansion = {}) {
    for (const [key, value] of Object.entries(expansion)) this.keys[key] ??= value ?? undefined;
    if (!this.isGroup) return;

    this.seats = foldSeats(this.message, this.keys).seats.filter(({ user }) => user);
    this.#rings = ringsOf(this.message, this.keys);
  }

  /** The devices that have answered, in the order in which this device has learnt of them. */
  get answers() {
    const keys = Object.keys(this.keys).filter((key) => key.startsWith(ANSWER));
    return keys.map((key) => key.slice(ANSWER.length));
  }

  /** The users who have not reacted to their latest ring in a group call. */
  get awaited() {
    const open = [...this.#rings].filter(([user, ring]) => !hasReacted(user, ring, this.seats, this.keys));
    return open.map(([user]) => user);
  }

  /** When the call last began to ring for a user. @param {string} user */
  rungAt(user) {
    return this.#rings.get(user)?.at ?? this.time;
  }

  /** The user who has rung this one last. @param {string} user */
  ringerOf(user) {
    const ring = this.#rings.get(user);
    return this.seats.find(({ seat }) => seat === ring?.seat)?.user ?? this.from;
  }

  /** Notes that this device needs not ring for the user's latest ring. @param {string} user */
  handle(user) {
    this.handledRing = this.rungAt(user);
  }

  /** Whether no device of the user has taken care of the call. @param {{user: string, device: string}} self */
  waitsFor({ user, device }) {
    if (this.isGroup) return this.awaited.includes(user);

    const { selected, refusal } = this.keys;
    return !this.isMine && !selected && !refusal && this.answers.every((other) => other === device);
  }

  /**
   * @param {{t: string, [field: string]: unknown}} fields
   * @returns {import('./machine-requests.js').Frame} a request about this call
   */
  frame(fields) {
    return { ...fields, kind: this.kind, target: this.target, id: this.id };
  }
}
