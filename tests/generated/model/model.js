/**
 * What the service has to contain: users, conversations, facts, texts and files. Operations change it, and readers
 * compare with it.
 *
 * A *user* is an id. An *account* is the person who has that id, until an erasure.
 */

import { Fact, MAYBE, NO, agreed, and, truth } from './logic.js';
import { markerOf, newMarker } from './markers.js';

export const KIND = { private: 1, discussion: 2, group: 3, room: 4, system: 6 };

export class Account {
  erased = NO;
  /** The step that has erased it. */
  erasure;
  /** Each has `value`, `account`, the time at which it was `issued`, and the fact `revoked`. */
  tokens = [];
  devices = [];
  /** Its requests `clear`. Each has `conversation`, `id`, `done` and `step`. */
  clears = [];
  born = Date.now();

  constructor(user) {
    this.user = user;
    this.id = user.id;
    /** The account that had the id before. */
    this.previous = user.account;
    user.account = this;
  }

  /** The tokens that are certainly valid. */
  get validTokens() {
    return this.tokens.filter((token) => token.revoked.value === NO);
  }

  /** Where one of its connected devices is. A new session that begins there has little to catch up on. */
  get cursor() {
    return this.devices.findLast((device) => device.isOnline)?.session.cursor;
  }

  toString() {
    return this.id;
  }
}

export class Conversation {
  /** The ids of all users who are or were in it. */
  ids;
  /** For each account whose invitation a rule has forbidden, the steps that have led to this. */
  barred = new Map();
  /** Who has created it, if it is a hosted group: `client` or `back end`. */
  hostedBy;
  /** Whether the back end has tried to give it a subject, and with that an open history. */
  isPrepared = false;
  /** The links to a hosted group, old ones too. Each has its `code`, and the account `by` which it was made. */
  links = [];
  /** The steps that have changed a hosted group, or tried to. */
  steps = [];

  /** A conversation of two has their `ids`, and the others have a `target`. */
  constructor(kind, { ids = [], target }) {
    this.kind = kind;
    this.ids = new Set(ids);
    this.target = target;
  }

  get hasMembers() {
    return this.kind === KIND.group || this.kind === KIND.discussion;
  }

  /** `kind` and `target`, as this account names the conversation. */
  address(account) {
    return { kind: this.kind, target: this.target ?? [...this.ids].find((id) => id !== account.id) ?? account.id };
  }

  toString() {
    return `${Object.keys(KIND).find((name) => KIND[name] === this.kind)} ${this.target ?? [...this.ids].join('+')}`;
  }
}

export class Message {
  /** The id that the server has given it, and the one that its sender has chosen. */
  id;
  cid;
  /** The text of its first copy, and those of its edits in order. */
  body;
  edits = [];
  recalled = NO;
  /** Whether a recall has said that it is from an administrator, and that the message disappears without a notice. */
  recallMarks = { admin: NO, delete: NO };
  /** Whether a moderator or an administrator has deleted it, even after another recall. */
  moderated = NO;
  /** The file to which it has a link, and whether that was certainly alive at the latest report. */
  file;
  wasReportedWithFile = false;
  /** If it may have been reported, and the case is not closed: the texts that the copy has to contain. */
  copy;
  /** The accounts that had blocked its sender when it was sent, and the steps of these blocks. */
  blocks = new Map();
  /** For each account, whether it has deleted the message for itself. */
  hidden = new Map();
  /** Whether the back end has forbidden edits and expansions by clients. */
  isLocked = false;
  isPoll = false;
  /** The accounts that its sender has chosen, if it is only for some members. */
  receivers;
  /** Whether it is from another service. */
  isImported = false;
  /** Whether all nodes have it. */
  isShared = false;
  /** Whether a node may still store it, at a time that the test does not know. */
  isPending = false;
  /** Whether the app had its webhook `messages`. */
  hasEvent = NO;
  /** Whether RongCloud's clients may get `hongyan:withheld` instead. */
  isWithheld = false;

  constructor(step, from, conversation, node) {
    Object.assign(this, { from, conversation, node, steps: [step] });
  }

  get isDirected() {
    return Boolean(this.receivers);
  }

  share() {
    this.isShared = true;
  }

  noteContent(content) {
    // Of several copies, the first is the message.
    if (!this.body) this.isPoll = content['hy:poll'] !== undefined;
    const mentioned = content.mentionedInfo?.userIdList;
    this.isWithheld ||= mentioned !== undefined && !Array.isArray(mentioned);
  }
}

/** Something that a user or the back end has written. */
export class Text {
  /** Whether the service may keep it. If not, `refusal` is the reason. */
  accepted = MAYBE;
  refusal = 'was refused';
  /** For each account, whether the text is for it. @type {Map<Account, number>} */
  audience = new Map();
  /** Whether a node may store it later than the test knows, even after the erasure of its author. */
  isLate = false;
  /** Whether it is a later copy of a message that exists. */
  repeats = NO;
  /** Whether the word after the marker has to be replaced. */
  isCensored = false;
  /** Whether a purge has followed its erasure or recall. */
  isPurged = false;
  /** If it is the reason of a report: the reported message. */
  reported;

  /**
   * @param {object} fields
   * @param {string} fields.role such as `message`, `edit` or `name of a discussion`
   * @param {Account} fields.author
   * @param {string} [fields.word] one of `WORDS`
   * @param {Message} [fields.message] the message of which it is a part
   * @param {Conversation} [fields.sentTo] its conversation, if it is not part of a message
   * @param {Conversation} [fields.about] the conversation that it describes, for all who ever are in it
   * @param {import('./fields.js').Field} [fields.field] the field whose value it is
   * @param {boolean} [fields.isPublic] whether all users may see it
   * @param {boolean} [fields.isKey] whether it is the key of a value
   * @param {boolean} [fields.isSearchable] whether a search finds it
   * @param {object} [fields.device] the device that has sent it
   */
  constructor(step, serial, fields) {
    Object.assign(this, fields, { serial, steps: [step], marker: newMarker(serial, step.random) });
    this.phrase = this.word ? `${this.marker}-${this.word}` : this.marker;
  }

  get conversation() {
    return this.message?.conversation ?? this.sentTo ?? this.about;
  }

  /** Whether an account may see it without being in its audience. */
  isOpenTo(account) {
    return this.isPublic || this.conversation?.kind === KIND.room || Boolean(this.about?.ids.has(account.id));
  }
}

export class Model {
  users = ['ann', 'bo', 'cy', 'di', 'ed'].map((id) => ({ id }));
  /** The sender of system messages. It has no devices, and is never erased. */
  shop = new Account({ id: 'shop' });
  /** A user who has a name, and nothing to do with the others. */
  stranger = new Account({ id: 'stranger' });
  /** @type {Conversation[]} */
  conversations = [];
  /** By marker. @type {Map<string, Text>} */
  texts = new Map();
  /** @type {Message[]} */
  messages = [];
  /** The accounts that are erased. */
  erased = [];
  streams = [];
  files = [];
  registrations = [];
  /** The messages with which the reader of push notifications has tried the registrations. */
  probes = [];
  /**
   * The requests that clients have listed, by id. Each has its `entry`, the `states` that answers have returned, and
   * their `steps`.
   */
  requests = new Map();
  /** One key for each request that may have waited for an answer. Those with the same key share a limit. */
  attempts = [];
  /** The events that the webhook `contacts` has to get, unless their node has stopped. */
  events = [];
  /** The number of sessions that readers have opened. Each has a device name of its own. */
  readings = 0;
  /** Whether the app has the webhook `before_send`. */
  hasBeforeSend = false;
  #facts = new Map();

  /** @param {import('./policy.js').Policy} policy */
  constructor(policy) {
    this.policy = policy;
  }

  get accounts() {
    return this.users.map((user) => user.account);
  }

  /** The devices of all accounts, including erased ones. */
  get devices() {
    return [...this.erased, ...this.accounts].flatMap((account) => account?.devices ?? []);
  }

  /** The fact with this key, such as `('blocks', 'ann', 'bo')`. It begins as `NO`. */
  fact(...key) {
    const name = key.join('/');
    if (!this.#facts.has(name)) this.#facts.set(name, Object.assign(new Fact(), { key }));
    return this.#facts.get(name);
  }

  /** The facts whose keys begin with these parts. */
  facts(...prefix) {
    return [...this.#facts.values()].filter(({ key }) => prefix.every((part, index) => `${part}` === `${key[index]}`));
  }

  membership(account, conversation) {
    return this.fact('member', account, conversation);
  }

  friendship(a, b) {
    return this.fact('friends', ...[`${a}`, `${b}`].sort());
  }

  /** The hosted groups, including dismissed ones. */
  get hosted() {
    return this.conversations.filter(({ hostedBy }) => hostedBy);
  }

  /** The present account of a user. */
  account(id) {
    return this.accounts.find((account) => account.id === id);
  }

  /** The facts and messages that `node` has accepted, and that other nodes may lack. */
  unshared(node) {
    const all = [...this.#facts.values(), ...this.messages.filter((message) => !message.isPending)];
    return all.filter((one) => one.node === node && !one.isShared);
  }

  between(a, b) {
    return this.#conversation(new Conversation(KIND.private, { ids: [a.id, b.id].sort() }));
  }

  /** The system messages of all users. Each is directed at its receivers. */
  get system() {
    return this.group(KIND.system, this.shop.id);
  }

  group(kind, target) {
    return this.#conversation(new Conversation(kind, { target }));
  }

  #conversation(wanted) {
    const known = this.conversations.find((conversation) => `${conversation}` === `${wanted}`);
    if (!known) this.conversations.push(wanted);
    return known ?? wanted;
  }

  textOf(mark) {
    return this.texts.get(markerOf(mark));
  }

  write(step, fields) {
    const text = new Text(step, this.texts.size, fields);
    this.texts.set(text.marker, text);
    return text;
  }

  /**
   * For each account, whether it sees what is written to the conversation now. `only`: the receivers of a directed
   * message.
   */
  audience(conversation, only) {
    const sees = (account) => {
      if (only && !only.includes(account)) return NO;
      if (conversation.hasMembers) return this.membership(account, conversation).at();
      return truth(conversation.kind !== KIND.private || conversation.ids.has(account.id));
    };
    return new Map(this.accounts.map((account) => [account, sees(account)]));
  }

  /** Lets an account that is new to a conversation see the messages that a node may store only now. */
  admitToPending(account, conversation) {
    for (const text of this.texts.values()) {
      if (text.message?.isPending && text.message.conversation === conversation) text.audience.set(account, MAYBE);
    }
  }
}

/** The audience of a request, from those before and after it. */
export function audienceBetween(before, after) {
  const accounts = new Set([...before.keys(), ...after.keys()]);
  return new Map(
    [...accounts].map((account) => [account, agreed(before.get(account) ?? NO, after.get(account) ?? NO)]),
  );
}

/** Those who are in both audiences. */
export function audienceOfBoth(a, b) {
  return new Map([...a].map(([account, sees]) => [account, and(sees, b.get(account) ?? NO)]));
}
