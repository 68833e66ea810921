/** Runs a session without a network, and with a clock that the test controls. */

import { Session } from '../../session.js';

export class SessionHarness {
  constructor(options = {}) {
    this.now = 1_764_000_000_000;
    this.effects = [];
    this.session = new Session({ url: 'http://node', transports: ['ws', 'poll'], random: () => 0.5, ...options });
    this.n = 0;
  }

  /** A session with these options that has received a `welcome` with these fields. */
  static connected(options, welcome) {
    const harness = new SessionHarness(options);
    harness.connect(welcome);
    return harness;
  }

  input(type, fields = {}) {
    const effects = this.session.handle(this.now, { type, ...fields });
    this.effects.push(...effects);
    for (const effect of effects) if (effect.do === 'open') this.conn = effect.conn;
    return effects;
  }

  /** Advances the clock, with a `tick` at each deadline of the session. */
  pass(ms) {
    const end = this.now + ms;
    const effects = [];
    for (let guard = 0; this.session.deadline() <= end; guard += 1) {
      if (guard > 1000) throw new Error(`the deadline stays at ${this.session.deadline()} after a tick`);
      this.now = Math.max(this.now, this.session.deadline());
      effects.push(...this.input('tick'));
    }
    this.now = end;
    return effects;
  }

  frames(...frames) {
    return this.input('frames', { conn: this.conn, frames });
  }

  opened() {
    return this.input('opened', { conn: this.conn });
  }

  lose(fields = {}) {
    return this.input('closed', { conn: this.conn, ...fields });
  }

  welcome(fields = {}, ...more) {
    this.n = 0;
    return this.frames({ t: 'welcome', v: 1, user: 'ann', name: 'Ann', portrait: '', time: this.now, resumed: true, ping: 25, ...fields }, ...more);
  }

  /** Connects a new device of ann. */
  connect(fields = {}) {
    this.input('connect', { token: 'T', device: 'web-1' });
    this.opened();
    this.welcome({ resumed: false, why: 'new_device', ...fields }, { t: 'cursor', n: 0, cursor: 'C0' });
    return this.restored();
  }

  /** Passes the stored state of the user, by default none. */
  restored(fields = {}) {
    return this.input('restored', { cursor: null, receivedIds: [], sends: [], ...fields });
  }

  /** Reconnects after a lost connection. */
  reconnect(fields = {}, ...more) {
    this.pass(30_000);
    this.opened();
    return this.welcome(fields, ...more);
  }

  /** Sends entries and the cursor that covers them in one transport message. */
  push(cursor, ...entries) {
    this.n += entries.length;
    return this.frames(...entries, { t: 'cursor', n: this.n, cursor });
  }

  send(key, more = {}) {
    return this.input('send', { key, frame: { t: 'send', kind: 1, target: 'bo', type: 'RC:TxtMsg', content: { content: key }, ...more } });
  }

  get state() {
    return this.effects.filter((effect) => effect.do === 'state').at(-1)?.state;
  }

  events(name) {
    return this.effects.filter((effect) => effect.do === 'event' && effect.name === name).map((effect) => effect.detail);
  }

  settled(key) {
    return this.effects.find((effect) => effect.do === 'settleSend' && effect.key === key);
  }
}

/** The transmitted frames in `effects`, optionally of type `t` only. */
export function transmitted(effects, t) {
  const frames = effects.filter((effect) => effect.do === 'transmit').flatMap((effect) => effect.frames);
  return t ? frames.filter((frame) => frame.t === t) : frames;
}

/** A message from bo. */
export function entry(n, more = {}) {
  return { t: 'msg', m: { id: `M${n}`, kind: 1, from: 'bo', to: 'ann', type: 'RC:TxtMsg', at: n, content: { content: `m${n}` }, ...more } };
}

/** The texts of `send` frames or messages. */
export function texts(messages) {
  return messages.map((message) => message.content.content);
}
