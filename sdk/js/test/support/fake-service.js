/**
 * The server side of the protocol, in memory and without I/O. fake-server.js adds real sockets, simulation.js
 * a virtual network.
 *
 * It follows docs/protocol.md and shares no code with the SDK, so tests detect deviations from the protocol.
 *
 * A `FakeService` stands for all nodes of a service. Each user has a list of entries, and a cursor is the
 * number of entries that it covers. fake-groups.js and fake-rooms.js contain the requests for groups,
 * discussions and chatrooms.
 */

import { createHash } from 'node:crypto';
import { groupRequests } from './fake-groups.js';
import { roomRequests } from './fake-rooms.js';

const CLASSES = { 'RC:TypSts': 'status' };
for (const name of ['RC:InfoNtf', 'RC:ContactNtf', 'RC:ProfileNtf', 'RC:CmdNtf', 'RC:GrpNtf', 'RC:DizNtf', 'RC:RcNtf']) CLASSES[name] = 'uncounted';
for (const name of ['RC:CmdMsg', 'RC:ReadNtf', 'RC:SRSMsg', 'RC:RRReqMsg', 'RC:RRRspMsg']) CLASSES[name] = 'unstored';

const ALPHABET = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const MINUTE = 60_000;
const WEEK = 7 * 24 * 60 * MINUTE;
const MOST_UNREAD = 1000;

/** Encodes `value` in base 32 with `length` digits. */
const digits = (value, length) => Array.from({ length }, (_, i) => ALPHABET[Math.floor(value / 32 ** (length - 1 - i)) % 32]).join('');
/** The conversation of a message, as `user` sees it. */
const targetOf = (user, m) => (m.kind === 2 || m.kind === 3 || m.from === user.id ? m.to : m.from);
const timeOf = (id) => [...id.slice(0, 10)].reduce((time, digit) => time * 32 + ALPHABET.indexOf(digit), 0);

/** A message id consists of the time of `cid` and a hash of sender and `cid`. */
export function messageId(sender, cid) {
  const hash = createHash('sha1').update(`${sender} ${cid}`).digest();
  return cid.slice(0, 10) + Array.from(hash.subarray(0, 16), (byte) => ALPHABET[byte & 31]).join('');
}

export class FakeService {
  constructor({ now = Date.now } = {}) {
    this.now = now;
    this.lastAt = 0;
    this.users = new Map();
    this.groups = new Map();
    this.rooms = new Map();
    this.sessions = new Set();
    /** Maximum number of entries in a transport message. */
    this.page = 1000;
    /** Is called with each request. Can return an `err` frame as the response. */
    this.refuse = () => null;
    /** Returns true if the node that receives a repeated message lacks the first copy. The message is then stored twice. */
    this.unaware = () => false;
    /** Returns the content that is delivered in place of this one, or undefined. */
    this.rewrite = () => undefined;
    this.limits = { content: 131072, frame: 262144, window: 256 };
    this.ping = 25;
  }

  user(id) {
    let user = this.users.get(id);
    if (!user) {
      user = { id, name: id[0].toUpperCase() + id.slice(1), portrait: '', entries: [], deleted: 0, conversations: new Map(), blocks: [] };
      this.users.set(id, user);
    }
    return user;
  }

  /** Creates a group, as the back end does. */
  group(id, name, ...members) {
    const group = { kind: 3, id, name, members: new Set(members), muted: new Set() };
    this.groups.set(id, group);
    return group;
  }

  /** The sender and the receivers of a message. */
  usersOf({ kind, from, to, to_users }) {
    const ids = to_users ?? (kind === 2 || kind === 3 ? this.groups.get(to).members : [to]);
    return [...new Set([from, ...ids])].map((id) => this.user(id));
  }

  nextAt() {
    this.lastAt = Math.max(this.lastAt + 1, Math.floor(this.now()) * 1000);
    return this.lastAt;
  }

  /** `by`: the session that has caused the entry. It gets a response instead of the entry. */
  append(user, frame, by) {
    user.entries.push({ frame, by });
  }

  wake(...users) {
    for (const session of [...this.sessions]) if (users.includes(session.user)) session.pump();
  }

  conversation(user, kind, target) {
    const key = `${kind}/${target}`;
    let conversation = user.conversations.get(key);
    if (!conversation) {
      conversation = { kind, target, messages: [], read: 0, removed: 0 };
      user.conversations.set(key, conversation);
    }
    return conversation;
  }

  /** Delivers a message as if another device of `from` had sent it. The ids have the order of the calls. */
  deliver(from, to, content, more = {}) {
    const at = this.nextAt();
    const m = { id: digits(Math.floor(this.now()), 10) + digits(at, 16), kind: 1, from, to, type: 'RC:TxtMsg', at, content, ...more };
    this.put(m);
    return m;
  }

  put(m, cid, by) {
    const users = this.usersOf(m);
    for (const user of users) {
      const mine = user.id === m.from;
      const own = mine && cid ? { ...m, cid } : m;
      if (m.stored !== false) {
        const { messages } = this.conversation(user, m.kind, targetOf(user, m));
        if (!messages.some((one) => one.id === m.id)) messages.push(own);
        messages.sort((a, b) => (a.id < b.id ? -1 : 1));
      }
      this.append(user, { t: 'msg', m: own }, mine ? by : undefined);
    }
    this.wake(...users);
  }

  /** Counted messages from others that the read mark does not cover. */
  unread(user, { kind, target, read }) {
    const ids = new Set();
    for (const { frame: { m } } of user.entries.slice(read)) {
      if (m?.kind === kind && m.from !== user.id && targetOf(user, m) === target && m.counted !== false && !m.recalled) ids.add(m.id);
    }
    return Math.min(MOST_UNREAD, ids.size);
  }

  /** Opens a connection to a node of this service. */
  attach(push, close, node = { name: 'local' }) {
    return new FakeSession(this, push, close, node);
  }
}

export const cursorOf = (user, covered) => `${user.id}~${covered}`;

/** Throws if the cursor belongs to another user, because the session would then miss messages. */
function coveredBy(user, cursor) {
  const [id, covered] = String(cursor).split('~');
  if (id !== user.id || !(Number(covered) <= user.entries.length)) throw new Error(`${user.id} cannot have the cursor ${cursor}`);
  return Number(covered);
}

export class FakeSession {
  /**
   * @param {FakeService} service
   * @param {(frames: any[]) => void} push
   * @param {(code: number, reason: string) => void} close
   * @param {{name: string}} node
   */
  constructor(service, push, close, node) {
    // `next`: index of the next entry; `covered`: entries covered by the last cursor; `n`: entries sent.
    Object.assign(this, { service, push, close, node, user: null, next: 0, covered: -1, n: 0, acked: 0, live: false, closed: false, watched: [], sent: new Set() });
  }

  end(code = 1000, reason = '') {
    if (this.closed) return;
    this.closed = true;
    this.service.sessions.delete(this);
    this.close(code, reason);
  }

  kick(code, closeCode) {
    this.push([{ t: 'kick', code, msg: code }]);
    this.end(closeCode, code);
  }

  receive(frames) {
    for (const frame of frames) {
      if (this.closed) return;
      if (!this.user) this.hello(frame);
      else this.frame(frame);
    }
  }

  hello(frame) {
    const fail = (code, closeCode) => {
      this.push([{ t: 'err', code, msg: code }]);
      this.end(closeCode, code);
    };
    if (frame.t !== 'hello') return fail('bad_frame', 4400);
    if (frame.v !== 1) return fail('unsupported_version', 4406);
    if (frame.token === 'expired') return fail('token_expired', 4401);
    if (!/^token-/.test(frame.token)) return fail('bad_token', 4401);
    const { service } = this;
    const user = service.user(frame.token.slice('token-'.length).split('.')[0]);
    this.device = frame.device;
    for (const other of service.sessions) if (other.user === user && other.device === frame.device) other.kick('replaced', 4409);
    this.user = user;
    this.window = frame.window ?? 256;
    this.helloed = frame;
    let why;
    if (frame.cursor === undefined) {
      why = 'new_device';
      this.newUntil = user.entries.length; // of the entries before this one, only unread messages are sent
    } else {
      this.next = coveredBy(user, frame.cursor);
      if (this.next < user.deleted) why = 'trimmed';
    }
    this.next = Math.max(this.next, user.deleted);
    service.sessions.add(this);
    const welcome = { t: 'welcome', v: 1, session: 's', user: user.id, name: user.name, portrait: user.portrait, node: this.node.name, time: service.now(), resumed: !why, ping: service.ping, limits: service.limits, nodes: [] };
    if (why) welcome.why = why;
    if (service.contacts) welcome.contacts = service.contacts;
    if (service.nodes) welcome.nodes = service.nodes();
    this.push([welcome]);
    this.pump();
  }

  /** Whether this session receives the entry. */
  shouldSend({ frame, by }, index) {
    if (by === this) return false;
    if (!(index < this.newUntil)) return true;
    const { m } = frame;
    return m !== undefined && m.from !== this.user.id && m.counted !== false && index >= this.service.conversation(this.user, m.kind, targetOf(this.user, m)).read;
  }

  /** Sends `first` and the entries that the window allows, then a cursor that covers them. */
  pump(first = []) {
    if (this.closed || !this.user) return;
    const frames = [...first];
    const { entries } = this.user;
    let sent = 0;
    for (; this.next < entries.length && sent < this.service.page && this.n - this.acked < this.window; this.next += 1) {
      if (!this.shouldSend(entries[this.next], this.next)) continue;
      frames.push(structuredClone(entries[this.next].frame));
      this.n += 1;
      sent += 1;
    }
    if (this.next !== this.covered) frames.push({ t: 'cursor', n: this.n, cursor: cursorOf(this.user, this.next) });
    this.covered = this.next;
    const live = this.next === entries.length;
    if (live && !this.live) frames.push({ t: 'live' });
    this.live = live;
    if (frames.length > 0) this.push(frames);
  }

  answer(frame, fields) {
    this.pump([{ t: 'ok', r: frame.r, ...fields }]);
  }

  error(frame, code, more = {}) {
    this.push([{ t: 'err', r: frame.r, code, msg: code, ...more }]);
  }

  frame(frame) {
    const refused = this.service.refuse(frame, this);
    if (refused) return this.push([{ t: 'err', r: frame.r, ...refused }]);
    const handler = this[`on_${frame.t}`];
    if (handler) handler.call(this, frame);
    else this.error(frame, 'bad_frame');
  }

  on_ack({ n }) {
    if (!(n <= this.n)) throw new Error(`${n} of ${this.n} entries are acknowledged`);
    this.acked = Math.max(this.acked, n);
    this.pump();
  }

  on_ping(frame) {
    this.push([{ t: 'pong', r: frame.r, time: this.service.now() }]);
  }

  on_bye() {
    this.end(1000, 'bye');
  }

  on_send(frame) {
    const { service, user } = this;
    const time = service.now();
    const age = time - timeOf(frame.id);
    if (!/^[0-9A-HJKMNP-TV-Z]{26}$/.test(frame.id)) return this.error(frame, 'bad_frame');
    if (age < -MINUTE || age > (frame.again ? WEEK : MINUTE)) return this.error(frame, 'bad_time', { time });
    if (![1, 2, 3, 4].includes(frame.kind)) return this.error(frame, 'not_supported');
    if (frame.follows !== undefined && frame.follows !== this.lastMessage) return this.error(frame, 'out_of_order');
    this.lastMessage = frame.r;
    if (frame.kind === 4) return this.sendToRoom(frame, messageId(user.id, frame.id));
    if (frame.kind !== 1 && !this.isMember(frame.kind, frame.target)) return this.error(frame, 'not_member');
    if (frame.kind === 3 && service.groups.get(frame.target).muted.has(user.id)) return this.error(frame, 'muted');
    if (frame.kind === 1 && service.user(frame.target).blocks.includes(user.id)) return this.error(frame, 'blocked');
    const id = messageId(user.id, frame.id);
    // Without `again`, a message is new, except in a repeated POST.
    const repeated = this.sent.has(id);
    this.sent.add(id);
    const known = (frame.again || repeated) && user.entries.find((entry) => entry.frame.m?.id === id);
    if (known && (repeated || !service.unaware())) return this.answer(frame, { id, at: known.frame.m.at, dup: true });
    const at = service.nextAt();
    const kind = CLASSES[frame.type];
    const content = service.rewrite(frame.content);
    const m = { id, kind: frame.kind, from: user.id, to: frame.target, type: frame.type, at, content: content ?? frame.content };
    if (frame.status ?? kind === 'status') {
      m.status = true;
      const receivers = service.usersOf(m).filter((one) => one !== user);
      for (const session of service.sessions) if (receivers.includes(session.user)) session.push([{ t: 'msg', m }]);
      return this.push([{ t: 'ok', r: frame.r, id, at }]);
    }
    if (!(frame.counted ?? !kind)) m.counted = false;
    if (!(frame.stored ?? kind !== 'unstored')) m.stored = false;
    if (frame.mentioned) m.mentioned = true;
    if (frame.to) m.to_users = frame.to;
    // The response and the cursor that covers the message are in the same transport message.
    const { push } = this;
    const frames = [{ t: 'ok', r: frame.r, id, at, ...(content && { content }) }];
    this.push = (more) => frames.push(...more);
    service.put(m, frame.id, this);
    this.push = push;
    this.push(frames);
  }

  /** Appends the entries for the user's other devices and for `others`, then sends the response. */
  appendAndAnswer(frame, own, others = [], entry = null) {
    this.service.append(this.user, own, this);
    for (const other of others) this.service.append(other, entry);
    this.answer(frame, {});
    this.service.wake(this.user, ...others);
  }

  isMember(kind, target) {
    const group = this.service.groups.get(target);
    return group?.kind === kind && group.members.has(this.user.id);
  }

  on_read(frame) {
    const { kind, target, upto, id } = frame;
    if (typeof id !== 'string') return this.error(frame, 'bad_frame');
    const conversation = this.service.conversation(this.user, kind, target);
    conversation.read = Math.max(conversation.read, coveredBy(this.user, upto));
    const own = { t: 'read', kind, target, id };
    if (kind !== 1) return this.appendAndAnswer(frame, own); // groups have no receipts
    const peer = this.service.user(target);
    this.service.conversation(peer, kind, this.user.id).peer_read = id;
    this.appendAndAnswer(frame, own, [peer], { t: 'receipt', what: 'read', kind, target: this.user.id, id });
  }

  on_remove(frame) {
    const { kind, target, upto } = frame;
    const conversation = this.service.conversation(this.user, kind, target);
    conversation.read = conversation.removed = Math.max(conversation.read, coveredBy(this.user, upto));
    this.appendAndAnswer(frame, { t: 'read', kind, target, id: conversation.messages.at(-1)?.id, removed: true });
  }

  on_recall(frame) {
    const { service, user } = this;
    const id = messageId(user.id, frame.cid);
    const users = service.usersOf({ kind: frame.kind, from: user.id, to: frame.target });
    for (const one of users) {
      for (const entry of one.entries) if (entry.frame.m?.id === id) Object.assign(entry.frame.m, { recalled: true, content: {} });
      for (const { messages } of one.conversations.values()) for (const m of messages) if (m.id === id) Object.assign(m, { recalled: true, content: {} });
    }
    const entry = { t: 'recall', kind: frame.kind, id, by: user.id };
    if (frame.extra !== undefined) entry.extra = frame.extra;
    const target = frame.kind === 1 ? user.id : frame.target;
    this.appendAndAnswer(frame, { ...entry, target: frame.target }, users.filter((one) => one !== user), { ...entry, target });
  }

  on_history(frame) {
    const isMember = frame.kind === 1 || (frame.kind === 4 ? this.isInRoom(frame.target) : this.isMember(frame.kind, frame.target));
    if (!isMember) return this.error(frame, 'not_member');
    const { messages } = frame.kind === 4 ? this.service.rooms.get(frame.target) : this.service.conversation(this.user, frame.kind, frame.target);
    const limit = frame.limit ?? 20;
    if (frame.after !== undefined) {
      const later = messages.filter((m) => m.id > frame.after);
      return this.answer(frame, { messages: later.slice(0, limit), more: later.length > limit });
    }
    const earlier = messages.filter((m) => frame.before === undefined || m.id < frame.before);
    this.answer(frame, { messages: earlier.slice(-limit), more: earlier.length > limit });
  }

  view(conversation) {
    if (!conversation || conversation.messages.length === 0) return null;
    const { kind, target, messages, removed, peer_read } = conversation;
    const isNew = ({ frame: { m } }) => m?.kind === kind && targetOf(this.user, m) === target;
    if (removed > 0 && !this.user.entries.slice(removed).some(isNew)) return null;
    const view = { kind, target, unread: this.service.unread(this.user, conversation), last: messages.at(-1) };
    if (peer_read) view.peer_read = peer_read;
    return { ...view, ...this.settingsOf(kind, target), ...this.mentionIn(conversation) };
  }

  on_conversations(frame) {
    const all = [...this.user.conversations.values()].map((c) => this.view(c)).filter((c) => c && (frame.before === undefined || c.last.id < frame.before));
    all.sort((a, b) => (a.last.id > b.last.id ? -1 : 1));
    const limit = frame.limit ?? 100;
    const first = frame.before === undefined ? all.filter((one) => one.pinned) : [];
    const others = all.filter((one) => !one.pinned);
    const more = others.length > limit;
    this.answer(frame, { conversations: [...first, ...others.slice(0, limit)], more, ...(more && { next: others[limit - 1].last.id }) });
  }

  on_conversation(frame) {
    this.answer(frame, { conversation: this.view(this.user.conversations.get(`${frame.kind}/${frame.target}`)) });
  }

  on_unread(frame) {
    let unread = 0;
    for (const conversation of this.user.conversations.values()) unread += this.service.unread(this.user, conversation);
    this.answer(frame, { unread: Math.min(MOST_UNREAD, unread) });
  }

  on_block(frame) {
    this.user.blocks = [frame.user, ...this.user.blocks.filter((id) => id !== frame.user)];
    this.answer(frame, {});
  }

  on_unblock(frame) {
    this.user.blocks = this.user.blocks.filter((id) => id !== frame.user);
    this.answer(frame, {});
  }

  on_blocks(frame) {
    this.answer(frame, { users: this.user.blocks });
  }

  on_blocked(frame) {
    this.answer(frame, { blocked: this.user.blocks.includes(frame.user) });
  }

  on_users(frame) {
    const known = frame.ids.filter((id) => this.service.users.has(id)).map((id) => this.service.user(id));
    this.answer(frame, { users: known.map(({ id, name, portrait }) => ({ id, name, portrait })) });
  }

  on_watch(frame) {
    this.watched = frame.users;
    const online = frame.users.filter((id) => [...this.service.sessions].some((session) => session.user.id === id));
    this.answer(frame, { online });
  }
}

Object.assign(FakeSession.prototype, groupRequests, roomRequests);
