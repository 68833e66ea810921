/**
 * The calls of one device. It takes part in one at a time, the *current* call, and decides about the others: whether
 * to ring, to let them wait, to refuse them as busy, or to give way because both users have dialled.
 *
 * A pure state machine: `handle(now, input)` returns effects, which driver.js executes in order. `deadline()` is the
 * only timer. All times are the server's, so the device's clock does not matter.
 *
 * Components: machine-call.js is the current call, machine-record.js what is known about a call, and
 * machine-requests.js repeats requests.
 *
 * Invariant: a call rings only in a live session, after the node has confirmed its record in that session.
 */

import { messageKey } from '../message.js';
import { CallMachine } from './machine-call.js';
import { KnownRecord } from './machine-record.js';
import { Requests } from './machine-requests.js';
import { DEFAULT_RING } from './record.js';

/**
 * @typedef {import('../errors.js').HongyanError} HongyanError
 * @typedef {import('../message.js').Message} Message
 * @typedef {import('./machine-requests.js').Frame} Frame
 * @typedef {CallMachine['view']} View
 *
 * @typedef {{type: 'live', user: string, device: string, ring: number | undefined}
 *   | {type: 'offline' | 'leave' | 'tick' | 'networkChanged'}
 *   | {type: 'closed', error?: HongyanError}
 *   | {type: 'record', message: Message, mayRing: boolean}
 *   | {type: 'amended', kind: number, target: string, id: string, expansion?: Record<string, string | null>}
 *   | {type: 'recalled', kind: number, target: string, id: string}
 *   | {type: 'declineFrom', user: string}
 *   | {type: 'signal', id: string} & import('./machine-party.js').Arrival
 *   | {type: 'response', frame: Frame, ok?: any, error?: HongyanError}
 *   | {type: 'dial', invitation: import('./machine-call.js').Invitation}
 *   | {type: 'join', message: Message}
 *   | CallInput} Input `ring` is undefined if the session cannot call. In `ok`, `message` is a `Message`
 *
 * @typedef {{type: 'consent', cid: string}
 *   | {type: 'hangUp'}
 *   | {type: 'fail', error: HongyanError}
 *   | {type: 'media', media: import('./machine-pair.js').Media}
 *   | import('./machine-party.js').PeerInput} CallInput concerns the current call
 *
 * @typedef {{do: 'request', frame: Frame}
 *   | {do: 'show', view: View}
 *   | {do: 'testSession'}
 *   | import('./machine-connection.js').PeerEffect & {seat: string}} Effect after a view that has ended, `show`
 *   begins a new call
 */

/** A record is remembered for this time after its ringing or its call, ms. A selection or a seat can still follow. */
const AFTER_RINGING = 60_000;

export class Machine {
  /** @type {Map<string, KnownRecord>} by `messageKey` */
  #records = new Map();
  /** @type {CallMachine | null} */
  #call = null;
  /** The view in the last `show`, as JSON. */
  #shown = '';
  /** @type {Effect[]} */
  #effects = [];
  /** @type {import('./machine-call.js').Context} */
  #context = {
    user: '',
    device: '',
    ringTime: DEFAULT_RING * 1000,
    isLive: false,
    requests: new Requests(),
    effect: (effect) => this.#effects.push(effect),
  };
  #mayRing = false;

  /** @param {number} now the server's time, ms @param {Input} input @returns {Effect[]} */
  handle(now, input) {
    this.#effects = [];
    this.#input(now, input);
    this.#advanceCall(now);

    if (this.#context.isLive) {
      for (const record of this.#records.values()) this.#review(now, record);
      for (const frame of this.#context.requests.take(now)) this.#effects.push({ do: 'request', frame });
    }
    return this.#effects;
  }

  /** Time of the next `tick`, or Infinity. */
  deadline() {
    const { isLive, requests } = this.#context;
    return Math.min(this.#call?.deadline() ?? Infinity, isLive ? requests.deadline() : Infinity);
  }

  /** @param {number} now @param {Input} input */
  #input(now, input) {
    const call = this.#call;
    switch (input.type) {
      case 'live':
        return this.#live(now, input);
      case 'offline':
        this.#context.isLive = false;
        return;
      case 'closed':
        return this.#closed(input.error);
      case 'record':
        return this.#noticed(now, input.message, input.mayRing);
      case 'amended':
        return this.#records.get(messageKey(input))?.merge(input.expansion);
      case 'recalled':
        return this.#recalled(input);
      case 'response':
        return this.#response(now, input.frame, input.ok, input.error);
      case 'signal':
        return call?.record?.id === input.id ? call.party.signalArrived(now, input) : undefined;
      case 'dial':
        this.#call ??= new CallMachine(this.#context, input.invitation);
        return;
      case 'join':
        return this.#join(now, input.message);
      case 'consent':
        return call?.consent(now, input.cid);
      case 'hangUp':
        return call?.hangUp(now);
      case 'declineFrom':
        return this.#declineFrom(now, input.user);
      case 'leave':
        // A call that only rings is left to the user's other devices.
        return call?.phase === 'ringing' ? call.end('elsewhere') : call?.hangUp(now);
      case 'fail':
        return call?.fail(now, input.error);
      case 'media':
        return call?.party.mediaChanged(input.media);
      case 'produced':
      case 'path':
      case 'peerClosed':
      case 'peerFailed':
        return call?.party.peerReported(now, input);
      case 'networkChanged':
        return call?.party.networkChanged(now);
      case 'tick':
        return;
    }
  }

  /** Advances the current call, and shows what has changed. @param {number} now */
  #advanceCall(now) {
    const call = this.#call;
    if (!call) return;

    call.advance(now);
    if (call.record) call.record.currentAt = now;

    const { view } = call;
    const shown = JSON.stringify({ ...view, record: view.record?.id });
    if (shown !== this.#shown) this.#effects.push({ do: 'show', view });
    this.#shown = shown;
    if (call.phase === 'ended') this.#call = null;
  }

  /** The user wants to join a group call that does not ring here. @param {number} now @param {Message} message */
  #join(now, message) {
    const record = this.#learn(now, message);
    if (!record || this.#call) return;

    record.handle(this.#context.user);
    this.#call = new CallMachine(this.#context, { kind: record.kind, target: record.target, video: record.isVideo });
    this.#call.record = record;
  }

  // ── The session ─────────────────────────────────────────────────────────────

  /** @param {number} now @param {{user: string, device: string, ring: number | undefined}} session */
  #live(now, { user, device, ring }) {
    Object.assign(this.#context, { user, device, isLive: true, ringTime: (ring ?? DEFAULT_RING) * 1000 });
    this.#mayRing = ring !== undefined;

    for (const record of this.#records.values()) record.isFresh = false;
    this.#context.requests.resume(now);
    this.#call?.party.networkChanged(now);
  }

  /** The session has ended for good. The next one can be another user's. @param {HongyanError} [error] */
  #closed(error) {
    this.#call?.end(error ? 'refused' : 'hangup', error);
    this.#records.clear();
    Object.assign(this.#context, { isLive: false, requests: new Requests() });
  }

  /** @param {number} now @param {Frame} frame @param {any} ok @param {HongyanError} [error] */
  #response(now, frame, ok, error) {
    const isFinal = this.#context.requests.answered(now, frame, error);
    if (frame.t === 'call_get' && error?.code === 'call_over') return this.#recalled(frame);
    if (frame.t === 'call_get') return isFinal ? this.#confirmed(now, frame, ok?.message) : undefined;
    if (frame.t === 'call' && ok) return void this.#learn(now, { ...ok.message, cid: frame.id });
    if (frame.t === 'call_join' && ok) this.#learn(now, ok.message);

    const call = this.#call;
    if (call && frame.id === (call.record?.id ?? call.cid)) call.answered(now, frame, ok, error);
  }

  // ── Records ─────────────────────────────────────────────────────────────────

  /** @param {number} now @param {Message} message @param {boolean} mayRing */
  #noticed(now, message, mayRing) {
    const record = this.#learn(now, message);
    if (record) record.mayRing ||= mayRing;
  }

  /** @param {number} now @param {Message} message a copy of a record @returns {KnownRecord | undefined} */
  #learn(now, message) {
    if (message.recalled) this.#recalled(message);
    if (message.recalled || !message.call) return undefined;

    const key = messageKey(message);
    const record = this.#records.get(key) ?? new KnownRecord(message);
    this.#records.set(key, record);
    record.merge(message.expansion);

    const call = this.#call;
    if (call?.phase === 'inviting' && message.mine && message.cid === call.cid) call.invited(now, record);
    return record;
  }

  /** @param {number} now @param {Frame} frame of `call_get` @param {Message} [message] undefined: the node has refused */
  #confirmed(now, frame, message) {
    const record = this.#records.get(messageKey(frame));
    if (!record) return;

    record.isFresh = true;
    if (message) this.#learn(now, message);
    else record.handle(this.#context.user);
  }

  /** Without its record, a call cannot go on. @param {{kind: number, target: string, id: string}} message */
  #recalled(message) {
    this.#records.get(messageKey(message))?.merge({ end: 'cancelled' });
  }

  /** Does what a record demands of this device. @param {number} now @param {KnownRecord} record */
  #review(now, record) {
    const { user, ringTime, requests } = this.#context;
    const isCurrent = record === this.#call?.record;

    if (isCurrent || this.#isInvitation(now, record)) {
      if (!record.isFresh) requests.add(now, record.frame({ t: 'call_get' }));
      else if (!isCurrent) this.#invitedBy(now, record);
      return;
    }

    const mayBeCurrent = record.isMine && this.#call?.phase === 'inviting';
    if (this.#mayRing && !record.keys.end && !mayBeCurrent) {
      if (record.isGroup) this.#leaveAbandonedSeats(now, record);
      else this.#endIfAbandoned(now, record);
    }

    const neededUntil = Math.max(record.rungAt(user) + ringTime, record.currentAt) + AFTER_RINGING;
    if (now >= neededUntil) this.#records.delete(messageKey(record));
  }

  /** Whether this device has yet to ring for it or refuse it. @param {number} now @param {KnownRecord} record */
  #isInvitation(now, record) {
    const rungAt = record.rungAt(this.#context.user);
    const isOpen = !record.keys.end && now < rungAt + this.#context.ringTime && record.waitsFor(this.#context);
    return this.#mayRing && record.mayRing && isOpen && rungAt > record.handledRing;
  }

  /** Declines the calls of a user that ring or wait. @param {number} now @param {string} user */
  #declineFrom(now, user) {
    const call = this.#call;
    if (call?.phase === 'ringing' && call.view.caller === user) call.hangUp(now);

    for (const record of this.#records.values()) {
      const isFromUser = record.ringerOf(this.#context.user) === user;
      if (isFromUser && this.#isInvitation(now, record)) this.#refuse(now, record, 'declined');
    }
  }

  /** @param {number} now @param {KnownRecord} record an invitation @param {'busy' | 'declined'} reason */
  #refuse(now, record, reason) {
    record.handle(this.#context.user);
    // A group call does not show who is busy.
    if (record.isGroup && reason === 'busy') return;
    this.#context.requests.add(now, record.frame({ t: 'call_refuse', reason }));
  }

  /**
   * Ends a call for two that names this device, although the device does not take part. The page was reloaded, or the
   * user has hung up before the node had answered.
   *
   * @param {number} now
   * @param {KnownRecord} record
   */
  #endIfAbandoned(now, record) {
    const { device, ringTime, requests } = this.#context;
    const { selected } = record.keys;
    const namesDevice = device === (record.isMine ? record.callingDevice : selected);
    const isOver = !selected && now >= record.time + ringTime;
    if (!namesDevice || isOver) return;

    const reason = selected ? 'failed' : 'cancelled';
    requests.add(now, record.frame({ t: 'call_end', reason }));
    record.merge({ end: reason });
  }

  /** Leaves the seats that this device has in a group call in which it takes no part. @param {number} now @param {KnownRecord} record */
  #leaveAbandonedSeats(now, record) {
    const { user, device, requests } = this.#context;
    for (const each of record.seats) {
      if (each.end || each.user !== user || each.device !== device || record.leftSeats.has(each.seat)) continue;
      record.leftSeats.add(each.seat);
      requests.add(now, record.frame({ t: 'call_end', seat: each.seat, reason: 'hangup' }));
    }
  }

  /**
   * Decides about an invitation. One that has to wait is reviewed again.
   *
   * @param {number} now
   * @param {KnownRecord} record
   */
  #invitedBy(now, record) {
    const { kind, target, isVideo: video } = record;
    const verdict = this.#call ? judgeSecondCall(this.#call, record) : 'ring';
    if (verdict === 'wait') return;
    if (verdict === 'busy') return this.#refuse(now, record, 'busy');

    if (verdict === 'replace') {
      this.#call?.abandonedByOtherSide(now);
      this.#advanceCall(now);
    }

    this.#call ??= new CallMachine(this.#context, { kind, target, video });
    this.#call.ring(now, record);
    this.#advanceCall(now);
  }
}

/**
 * @param {CallMachine} call the current one
 * @param {KnownRecord} invitation
 * @returns {'busy' | 'wait' | 'giveWay' | 'replace'} `giveWay`: both have dialled, and the current call continues as
 *   the invitation. `replace`: the other user has left the current call, and has dialled again
 */
function judgeSecondCall(call, invitation) {
  const { phase, record } = call;
  // A call that only rings makes nobody busy. Otherwise, a stranger could keep all other callers away.
  const asUnrelated = phase === 'ringing' ? 'wait' : 'busy';
  if (invitation.kind !== call.invitation.kind || invitation.target !== call.invitation.target) return asUnrelated;

  // Two group calls have different people, so neither takes the place of the other.
  if (call.isGroup || invitation.isGroup) return call.view.state === 'dialing' ? 'wait' : asUnrelated;

  if (!record) return phase === 'preparing' ? 'giveWay' : 'wait';
  if (phase === 'dialing') return invitation.id < record.id ? 'giveWay' : 'wait';

  const otherDevice = record.isMine ? (record.keys.selected ?? record.answers[0]) : record.callingDevice;
  if (invitation.callingDevice !== otherDevice && call.view.state !== 'reconnecting') return asUnrelated;

  // An invitation that has given way to the current call can arrive late, and without its end.
  const hasLeft = !record.isMine || call.isInterrupted;
  return hasLeft && invitation.id > record.id ? 'replace' : 'wait';
}
