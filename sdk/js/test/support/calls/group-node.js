/** A model of two nodes for the calls of one group (docs/protocol.md). Each learns of the other's keys after `lag`. */

import { ringsOf } from '../../../calls/rings.js';
import { foldSeats } from '../../../calls/seats.js';
import { HongyanError } from '../../../errors.js';
import { CREDENTIAL_LIFETIME } from './node.js';

export const GROUP = { kind: 3, target: 'lesson' };

/** A seat is lost after this time without a sign of life, ms. */
const MAX_SILENCE = 55_000;

/** A user's budget of signals: the distance between two, ms, and the burst. */
const SIGNAL_DISTANCE = 50;
const SIGNAL_BURST = 100;

export class ModelGroupNode {
  /** ms */
  lag = 0;
  /** Two users of whom one has blocked the other. */
  blocked = [];
  /** How many signals were over their user's budget. */
  limitedSignals = 0;

  #world;
  /** By id: `{record, sides}`. `sides` has the keys and the seats that each node knows. */
  #calls = new Map();
  /** By seat: `{call, side, at}` of its last sign of life. */
  #signs = new Map();
  /** By user: when the budget allows the next signal. */
  #budgets = new Map();

  constructor(world) {
    this.#world = world;
  }

  /** The record of the newest call, as the node of a device has it. */
  newest({ side }) {
    return this.#copy([...this.#calls.values()].at(-1), side);
  }

  isRunning() {
    return this.#calls.size > 0 && !this.newest({ side: 0 }).expansion.end;
  }

  /** The ids, of all calls. */
  occupiedSeats() {
    return [...this.#calls.values()].flatMap((call) => occupied(call.sides[0]).map(({ seat }) => seat));
  }

  /** Returns the fields of `ok`, or throws. */
  answer(device, frame) {
    if (frame.t === 'call') return this.#invite(device, frame);

    const call = this.#calls.get(frame.id);
    if (!call) throw new HongyanError('not_found');
    return this[frame.t](device, call, frame) ?? {};
  }

  #invite(device, { id: cid, video, ring }) {
    const id = `${cid}!`;
    if (!this.#calls.has(id)) {
      const mark = { video, device: device.name, ring };
      const record = {
        id,
        cid,
        kind: 3,
        from: device.user,
        to: GROUP.target,
        at: this.#world.now * 1000,
        group_call: mark,
      };
      const call = { record, sides: [0, 1].map(() => known(record, {})) };
      this.#calls.set(id, call);
      this.#signs.set(id, { call, side: device.side, at: this.#world.now });
      for (const other of this.#world.devices) if (other !== device) other.link.entry('message', record);
      device.link.entryAfterLoss(record);
    }
    return this.call_get(device, this.#calls.get(id));
  }

  call_get({ side }, call) {
    return { message: this.#copy(call, side) };
  }

  call_join({ user, name, side }, call, frame) {
    const seat = `${frame.seat}!`;
    const { keys } = call.sides[side];
    const key = { [`seat:${seat}`]: JSON.stringify({ user, device: name, at: this.#world.now }) };
    if (!keys[`seat:${seat}`]) {
      const { end } = known(call.record, { ...keys, ...key }).seats.find((each) => each.seat === seat);
      if (keys.end || end) throw new HongyanError({ full: 'full', removed: 'not_allowed' }[end] ?? 'call_over');
      this.#write(call, side, key);
      this.#signs.set(seat, { call, side, at: this.#world.now });
    }
    return { seat, message: this.#copy(call, side) };
  }

  call_refuse({ user, side }, call, { reason }) {
    this.#world.check(reason === 'declined', 'a group call is not refused as busy');
    const { id, at, group_call: mark } = call.record;
    const ring = ringsOf({ id, time: at / 1000, call: mark }, call.sides[side].keys).get(user);
    this.#write(call, side, { [`refusal:${ring.at}:${user}`]: reason });
  }

  call_ring(device, call, { seat, ring }) {
    this.#hear(device, call, seat);
    for (const user of ring) this.#write(call, device.side, { [`ring:${this.#world.now}:${user}`]: seat });
    return this.call_get(device, call);
  }

  call_end(device, call, { seat, reason }) {
    this.#seatOf(device, call, seat);
    this.#leave(call, device.side, seat, reason);
  }

  call_remove({ side }, call, { seat }) {
    this.#write(call, side, { [`removed:${seat}`]: String(this.#world.now) });
  }

  call_relay(device, call, { seat }) {
    this.#hear(device, call, seat);
    return { ice_servers: [{ urls: ['turn:relay.test'], username: String(this.#world.now + CREDENTIAL_LIFETIME) }] };
  }

  call_signal(device, call, { seat, to, data }) {
    this.#charge(device.user);
    this.#hear(device, call, seat);
    if (to === undefined) return;

    const receiver = call.sides[device.side].seats.find((each) => each.seat === to);
    if (!receiver) throw new HongyanError('not_found');
    const isBlocked = this.blocked.includes(device.user) && this.blocked.includes(receiver.user);
    if (receiver.end || isBlocked) throw new HongyanError('blocked');

    const { link } = this.#world.devices.find(({ name }) => name === receiver.device);
    link.signal({ id: call.record.id, from: seat, to, data });
  }

  /** Frees the seats that are silent. The world calls it regularly. */
  expire() {
    for (const [seat, { call, side, at }] of this.#signs) {
      if (this.#world.now < at + MAX_SILENCE) continue;
      this.#signs.delete(seat);
      this.#leave(call, side, seat, 'lost');
    }
  }

  #charge(user) {
    const { now } = this.#world;
    const allowedAt = this.#budgets.get(user) ?? 0;
    if (now < allowedAt) {
      this.limitedSignals += 1;
      throw Object.assign(new HongyanError('rate_limited'), { retryAfter: allowedAt - now });
    }
    this.#budgets.set(user, Math.max(allowedAt, now - SIGNAL_BURST * SIGNAL_DISTANCE) + SIGNAL_DISTANCE);
  }

  #seatOf({ name, side }, call, id) {
    const seat = call.sides[side].seats.find((each) => each.seat === id);
    if (!seat) throw new HongyanError('not_found');
    this.#world.check(seat.device === name, 'a device uses only its own seats');
    return seat;
  }

  #hear(device, call, id) {
    if (this.#seatOf(device, call, id).end) throw new HongyanError('call_over');
    this.#signs.set(id, { call, side: device.side, at: this.#world.now });
  }

  #leave(call, side, seat, reason) {
    this.#write(call, side, { [`left:${seat}`]: JSON.stringify({ reason, at: this.#world.now }) });
  }

  #write(call, side, expansion) {
    if (call.sides[side].keys.end || Object.keys(expansion)[0] in call.sides[side].keys) return;

    this.#apply(call, side, expansion);
    this.#world.after(this.lag, () => this.#apply(call, 1 - side, expansion));
  }

  #apply(call, side, expansion) {
    call.sides[side] = known(call.record, { ...expansion, ...call.sides[side].keys });
    for (const { link } of this.#world.devices.filter((device) => device.side === side)) {
      link.entry('amended', { ...GROUP, id: call.record.id, what: 'expand', expansion });
    }
    if (occupied(call.sides[side]).length === 0)
      this.#write(call, side, { end: 'hangup', ended: String(this.#world.now) });
  }

  #copy({ record, sides }, side) {
    return structuredClone({ ...record, expansion: sides[side].keys });
  }
}

function known({ id, from, at, group_call: call }, keys) {
  return { keys, seats: foldSeats({ id, from, time: at / 1000, call }, keys).seats };
}

function occupied({ seats }) {
  return seats.filter(({ end }) => !end);
}
