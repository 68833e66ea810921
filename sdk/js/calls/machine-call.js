/**
 * One call on one device: how the device gets its seat, and the end. With a seat, machine-party.js connects it to the
 * other seats, however many there are.
 *
 *     for two, caller:   preparing → inviting → dialing → selecting ↘
 *     for two, callee:                          ringing → answering → seated → ended
 *     group, caller:     preparing → inviting ───────────────────── ↗
 *     group, others:                 preparing or ringing → joining ↗
 *
 * `preparing` waits for the microphone, `inviting` for the record, `dialing` for an answer, `selecting` and `answering`
 * for the selection, and `joining` for a seat. Each phase can lead to `ended`. If both users of a call for two dial, one
 * caller becomes the callee.
 *
 * Invariant: connections exist only in the phase `seated`, which needs the user's consent and the node's admission.
 *
 * Pure: time is an argument, and effects go to the context.
 */

import { HongyanError } from '../errors.js';
import { SOUND_ONLY } from './machine-pair.js';
import { Party } from './machine-party.js';
import { isTemporary } from './machine-requests.js';
import { OwnSeat } from './machine-seat.js';

/**
 * @typedef {import('./machine-record.js').KnownRecord} KnownRecord
 * @typedef {import('./machine-requests.js').Frame} Frame
 * @typedef {import('./machine-pair.js').Media} Media
 * @typedef {{kind: number, target: string, video: boolean, ring?: string[], language?: string}} Invitation
 * @typedef {'dialing' | 'ringing' | 'connecting' | 'connected' | 'reconnecting' | 'ended'} State
 * @typedef {'hangup' | 'cancelled' | 'declined' | 'busy' | 'no_answer' | 'crossed' | 'failed' | 'elsewhere'
 *   | 'refused' | 'full' | 'removed' | 'alone'} Reason
 *
 * @typedef {object} Context what the calls of a device share
 * @property {string} user
 * @property {string} device
 * @property {number} ringTime ms
 * @property {boolean} isLive the session is connected and has caught up
 * @property {import('./machine-requests.js').Requests} requests
 * @property {(effect: import('./machine.js').Effect) => void} effect
 */

/** For how long a call waits for its record, for the selection after an answer, and for a seat, ms. */
const SETUP_TIME = 20_000;

/** The seats of a call for two. They never reach the node. */
const CALLER = 'caller';
const CALLEE = 'callee';

export class CallMachine {
  /**
   * @type {'preparing' | 'inviting' | 'dialing' | 'selecting' | 'ringing' | 'answering' | 'joining' | 'seated'
   *   | 'ended'}
   */
  phase = 'preparing';
  /** @type {KnownRecord | null} */
  record = null;
  /** The client id in the request `call` or `call_join`. */
  cid = '';
  party;

  #context;
  /** The user has dialled or accepted, and the microphone is open. */
  #hasConsent = false;
  /** The end of a phase that waits for the node or the other device. */
  #setupDeadline = Infinity;
  /** @type {OwnSeat | null} only in a group call */
  #seat = null;
  /** @type {string | null} the user who has rung this device */
  #ringer = null;
  /** @type {string[]} the users whom a group call still rings */
  #ringing = [];
  /** @type {import('./machine-seat.js').Ending | null} */
  #outcome = null;

  /** @param {Context} context @param {Invitation} invitation */
  constructor(context, invitation) {
    this.#context = context;
    this.invitation = invitation;
    this.party = new Party({ effect: context.effect, requestRelay: (now) => this.#request(now, { t: 'call_relay' }) });
  }

  get isGroup() {
    return this.record?.isGroup ?? this.invitation.ring !== undefined;
  }

  /** What the application sees. */
  get view() {
    const { record, invitation, isGroup, phase } = this;
    const { pairs } = this.party;
    const seatOfTwo = record?.isMine ? CALLER : CALLEE;
    return {
      record: record?.message ?? null,
      kind: invitation.kind,
      target: invitation.target,
      caller: this.#ringer ?? (record && !record.isMine ? record.from : null),
      isVideo: record?.isVideo ?? invitation.video,
      isGroup,
      state: this.#state,
      reason: this.#outcome?.reason ?? null,
      error: this.#outcome?.error ?? null,
      seat: phase === 'seated' ? (this.#seat?.id ?? seatOfTwo) : null,
      ringing: phase === 'ended' ? [] : record ? this.#ringing : (invitation.ring ?? []),
      pairs: phase === 'seated' ? pairs.map((pair) => pair.view) : [],
      remote: (!isGroup && pairs[0]?.remote) || SOUND_ONLY,
    };
  }

  /** @returns {State} */
  get #state() {
    const { phase, record, party } = this;
    if (phase === 'ended' || phase === 'ringing') return phase;
    if (phase === 'seated') return this.#seat?.id === record?.id && !party.hadCompany ? 'dialing' : party.state;
    return !record || phase === 'dialing' ? 'dialing' : 'connecting';
  }

  /** Whether sound has arrived in a call for two, and has stopped. */
  get isInterrupted() {
    return this.party.hasConnected && this.party.pairs[0]?.connection.path !== 'flowing';
  }

  // ── Admission ───────────────────────────────────────────────────────────────

  /** The user has dialled, accepted or joined. @param {number} now @param {string} cid an id for the request */
  consent(now, cid) {
    this.#hasConsent = true;
    if (this.phase === 'preparing' || this.phase === 'ringing') this.cid = cid;
    if (this.phase !== 'preparing') return;
    if (this.record) return this.#join(now);

    this.#enterSetup(now, 'inviting');
    this.#context.requests.add(now, { t: 'call', ...this.invitation, id: cid });
  }

  /** The node has stored the invitation. @param {number} now @param {KnownRecord} record */
  invited(now, record) {
    this.#context.requests.cancel(this.cid);
    this.record = record;
    if (record.isGroup) this.#takeSeat(now, record.id, record);
    else this.phase = 'dialing';
  }

  /** Rings for a record. An own invitation gives way to it. @param {number} now @param {KnownRecord} record */
  ring(now, record) {
    this.#tellEnd(now, 'crossed');
    this.record = record;
    this.phase = 'ringing';
    this.#ringer = record.ringerOf(this.#context.user);
    record.handle(this.#context.user);
  }

  /** @param {number} now @param {'inviting' | 'selecting' | 'answering' | 'joining'} phase */
  #enterSetup(now, phase) {
    this.phase = phase;
    this.#setupDeadline = now + SETUP_TIME;
  }

  /** Does what the record and the time demand. @param {number} now */
  advance(now) {
    const { record } = this;
    if (this.phase === 'ended') return;

    this.#ringing = record?.awaited.filter((user) => now < this.#ringDeadline(user)) ?? [];
    if (this.#seat) return this.#sit(now, this.#seat);
    if (record?.keys.end) return this.#endedByRecord(record.keys.end);

    if (record && this.phase === 'dialing') this.#awaitAnswer(now, record);
    if (record && this.phase === 'ringing') this.#awaitConsent(now, record);
    if (record?.keys.selected && ['selecting', 'answering'].includes(this.phase)) this.#selected(now, record);
    if (this.phase === 'seated') return this.#converse(now);

    if (now < this.deadline()) return;
    const waitsForNode = this.phase === 'inviting' || this.phase === 'joining';
    if (waitsForNode) this.fail(now, new HongyanError('offline', 'the node has not confirmed the call'));
    else this.fail(now, new HongyanError('no_connection', 'the call was answered, but has not begun in time'));
  }

  /** @param {number} now @param {KnownRecord} record */
  #awaitAnswer(now, record) {
    const [device] = record.answers;
    const { refusal } = record.keys;
    if (device !== undefined) {
      this.#enterSetup(now, 'selecting');
      this.#request(now, { t: 'call_select', device });
    } else if (refusal) {
      this.#endForBoth(now, refusal === 'busy' ? 'busy' : 'declined');
    } else if (now >= this.deadline()) {
      this.#endForBoth(now, 'no_answer');
    }
  }

  /** @param {number} now @param {KnownRecord} record */
  #awaitConsent(now, record) {
    if (!record.waitsFor(this.#context)) return this.end('elsewhere');
    if (now >= this.deadline()) return this.end('no_answer');
    if (!this.#hasConsent) return;
    if (record.isGroup) return this.#join(now);

    this.#enterSetup(now, 'answering');
    this.#request(now, { t: 'call_answer' });
  }

  /** @param {number} now @param {KnownRecord} record */
  #selected(now, record) {
    if (!record.isMine && record.keys.selected !== this.#context.device) return this.end('elsewhere');

    this.phase = 'seated';
    /** @type {import('./machine-pair.js').Other} */
    const other = record.isMine
      ? { seat: CALLEE, user: null, role: 'offerer', isGroup: false }
      : { seat: CALLER, user: record.from, role: 'answerer', isGroup: false };
    this.party.setSeats(now, undefined, [other]);
  }

  /** @param {number} now */
  #join(now) {
    this.#enterSetup(now, 'joining');
    this.#request(now, { t: 'call_join' });
  }

  /** @param {number} now @param {string} id @param {KnownRecord} record */
  #takeSeat(now, id, record) {
    this.phase = 'seated';
    this.#seat = new OwnSeat(now, id, record, this.party);
  }

  // ── During the call ─────────────────────────────────────────────────────────

  /** A call for two ends with its pair. @param {number} now */
  #converse(now) {
    this.party.advance(now);

    const [pair] = this.party.pairs;
    if (pair.isClosed) return pair.error ? this.fail(now, pair.error) : this.#endForBoth(now, 'hangup');
    if (pair.state === 'unreachable') {
      return this.fail(now, new HongyanError('no_connection', 'the devices cannot reach each other'));
    }
    if (this.#context.isLive && now >= pair.channel.goneAt) {
      return this.fail(now, new HongyanError('no_connection', 'the other device does not respond'));
    }
    this.#sendSignals(now);
  }

  /** A group call outlasts each of its pairs. @param {number} now @param {OwnSeat} seat */
  #sit(now, seat) {
    const ending = seat.advance(now);
    if (!ending) return this.#sendSignals(now);

    // A seat that does not count is left too. It could count again when a further key of the record arrives.
    const isUnanswered = ending.reason === 'alone' && !this.party.hadCompany;
    this.#tellEnd(now, isUnanswered ? 'no_answer' : ending.reason === 'failed' ? 'failed' : 'hangup');
    this.end(ending.reason, ending.error);
  }

  /** @param {number} now */
  #sendSignals(now) {
    if (!this.#context.isLive) return;
    for (const fields of this.party.takeSignals(now)) {
      this.#context.effect({ do: 'request', frame: this.#frame({ t: 'call_signal', ...fields }) });
    }
  }

  /**
   * The node has answered a request of this call.
   *
   * @param {number} now
   * @param {Frame} frame
   * @param {any} ok
   * @param {HongyanError} [error]
   */
  answered(now, frame, ok, error) {
    // The device can have been in this group call before.
    if (this.record && frame.seat !== this.#seatInRequests) return;

    if (frame.t === 'call_signal') this.party.signalAnswered(now, frame.to, error);
    if (error) {
      const concernsPair = frame.to !== undefined && error.code === 'blocked';
      return concernsPair || isTemporary(frame, error) ? undefined : this.#refused(now, error);
    }

    this.#seat?.accepted(now);
    if (frame.t === 'call_join' && this.record) this.#takeSeat(now, ok.seat, this.record);
    if (frame.t === 'call_select') this.record?.merge({ selected: String(frame.device) });
    if (frame.t === 'call_relay') this.party.relayArrived(now, ok);
  }

  // ── The end ─────────────────────────────────────────────────────────────────

  /** @param {number} now @param {HongyanError} error */
  #refused(now, error) {
    const { phase } = this;
    if (error.code === 'call_over' && this.#seat) return this.#seat.refused(now);
    if (error.code === 'call_over') return this.#endedByRecord(phase === 'seated' ? 'hangup' : 'cancelled');
    if (error.code === 'full' && phase === 'joining') return this.end('full', error);

    this.#tellEnd(now, 'failed');
    this.end('refused', error);

    // The call cannot be answered, so the user's other devices and the caller stop ringing too.
    if (phase === 'answering') this.#request(now, { t: 'call_refuse', reason: 'declined' });
  }

  /** The call has ended for everybody. @param {string} end */
  #endedByRecord(end) {
    if (!this.isGroup) return this.end(/** @type {Reason} */ (end));
    if (this.phase === 'ringing') return this.end('cancelled');
    this.end('cancelled', new HongyanError('call_over', 'the call has ended'));
  }

  /** Cancels, declines or hangs up, whichever fits the phase. @param {number} now */
  hangUp(now) {
    const { phase } = this;
    if (phase === 'ringing') this.end('declined');
    else this.#endForBoth(now, this.#state === 'dialing' ? 'cancelled' : 'hangup');

    // If the node has not got the answer, it does not let this device end the call.
    if (phase === 'ringing' || phase === 'answering') this.#request(now, { t: 'call_refuse', reason: 'declined' });
  }

  /** The other user has dialled again, and so has left this call. @param {number} now */
  abandonedByOtherSide(now) {
    this.#endForBoth(now, this.phase === 'ringing' ? 'cancelled' : 'hangup');
  }

  /** @param {number} now @param {HongyanError} error */
  fail(now, error) {
    this.#tellEnd(now, 'failed');
    this.end('failed', error);
  }

  /** @param {number} now @param {Reason} reason */
  #endForBoth(now, reason) {
    this.#tellEnd(now, reason);
    this.end(reason);
  }

  /** Asks the node to end a call for two or to free the seat, if this device may. @param {number} now @param {Reason} reason */
  #tellEnd(now, reason) {
    const { record } = this;
    // A seat that the node grants after this moment is left by machine.js.
    if (!record || this.phase === 'ringing' || (record.isGroup && !this.#seat)) return;

    if (this.#seat) {
      if (record.keys.end) return;
      record.leftSeats.add(this.#seat.id);
      return this.#request(now, { t: 'call_end', reason });
    }

    const hasNoLength = reason === 'failed' && !this.party.hasConnected;
    this.#request(now, { t: 'call_end', reason, ...(hasNoLength && { connected: false }) });
    // After an answer, the request can fail. The record stays open then, so that a late selection is noticed.
    if (this.phase !== 'answering') record.merge({ end: reason });
  }

  /** Ends the call on this device. @param {Reason} reason @param {HongyanError} [error] */
  end(reason, error) {
    this.#context.requests.cancel(this.record?.id ?? this.cid);
    this.phase = 'ended';
    this.#outcome = { reason, error };
  }

  /** @param {number} now @param {{t: string, [field: string]: unknown}} fields */
  #request(now, fields) {
    if (this.record) this.#context.requests.add(now, this.#frame(fields));
  }

  /** @param {{t: string, [field: string]: unknown}} fields @returns {Frame} */
  #frame(fields) {
    const seat = this.#seatInRequests;
    return /** @type {KnownRecord} */ (this.record).frame({ ...fields, ...(seat && { seat }) });
  }

  get #seatInRequests() {
    return this.phase === 'joining' ? this.cid : this.#seat?.id;
  }

  /** When the call stops ringing for a user. @param {string} user */
  #ringDeadline(user) {
    return (this.record?.rungAt(user) ?? Infinity) + this.#context.ringTime;
  }

  /** When `advance` has something to do, or Infinity. */
  deadline() {
    const { phase, party } = this;
    const { isLive } = this.#context;
    if (phase === 'ended') return Infinity;
    if (phase === 'dialing' || phase === 'ringing') return this.#ringDeadline(this.#context.user);
    if (phase !== 'seated') return this.#setupDeadline;

    if (!this.#seat) return Math.min(party.deadline(isLive), isLive ? party.pairs[0].channel.goneAt : Infinity);
    const ringDeadlines = this.#ringing.map((user) => this.#ringDeadline(user));
    return Math.min(party.deadline(isLive), this.#seat.deadline(), ...ringDeadlines);
  }
}
