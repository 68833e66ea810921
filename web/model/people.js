/**
 * The users and groups that the page knows: names, pictures, online status, blocks, members. Pure.
 *
 * The page shows a user with the reader's remark, otherwise with the nickname in the group, otherwise with the user's own name.
 * Remarks are private, so a text that others read takes its names from `own` or `publicName`.
 */

import { hasMembers, keyOf, KIND, parseKey } from './conversation.js';
import { NOT_HOSTED } from './roles.js';

/** @typedef {import('./types.js').Person} Person */
/** @typedef {import('./types.js').Group} Group */

/** The id of a group that a client has created. It means nothing to a user. */
const GENERATED_ID = /^g[0-7][0-9A-HJKMNP-TV-Z]{25}$/u;

/** A name in one line; '' if nothing of it can be seen. The back end can give a group any name. */
const visible = (name = '') => (/[^\s\p{Default_Ignorable_Code_Point}]/u.test(name) ? name.replace(/\s+/gu, ' ').trim() : '');

export class People {
  me = /** @type {Person} */ ({ id: '', name: '', portrait: '' });
  blocked = /** @type {Set<string>} */ (new Set());
  /** Whether the messages of blocked users are hidden in groups and chatrooms. */
  hidesBlocked = false;
  /** Ids of the hidden messages that the user has opened. */
  revealed = /** @type {Set<string>} */ (new Set());
  /** @type {Map<string, Person>} */
  #known = new Map();
  /** From a snapshot, so they are requested again. @type {Map<string, Person>} */
  #remembered = new Map();
  /** From lists of chatrooms. They are not registered, so no request finds them. @type {Map<string, Person>} */
  #visitors = new Map();
  /** From the application. They take precedence. @type {Map<string, Partial<Person>>} */
  #supplied = new Map();
  /** The user's own names for friends. @type {Map<string, string>} */
  #remarks = new Map();
  /** User id → conversation key → nickname. @type {Map<string, Map<string, string>>} */
  #nicknames = new Map();
  /** @type {Map<string, Group>} by conversation key */
  #groups = new Map();
  /** Whether the list of groups is loaded, so that other groups are former ones. */
  #groupsLoaded = false;
  #online = /** @type {Set<string>} */ (new Set());
  /** Whether the connection is lost, so that nobody's online status is known. */
  away = false;
  /** Name of discussions that the user has left, which is not known after a reload. */
  unnamed = '';
  /** Name of groups that the user has left, if no notice has their name. */
  former = '';
  /** Name of the groups of which the page knows nothing but the id. */
  unavailable = '';
  /** Name of the user's conversation with themselves. */
  notes = '';
  /** @type {import('./types.js').Proposal | null} */
  proposal = null;
  /** The name and the picture that the application gives to one conversation, such as its help desk. Empty ones replace nothing. */
  face = { key: '', name: '', portrait: '' };
  /** The proposed groups that the site is creating, by key. @type {Map<string, Promise<void>>} */
  joining = new Map();
  #changed;
  #hasMessages;

  /** @param {() => void} changed @param {(key: string) => boolean} [hasMessages] */
  constructor(changed, hasMessages = () => false) {
    this.#changed = changed;
    this.#hasMessages = hasMessages;
  }

  // ---- users ----

  /** @param {Iterable<Person>} people */
  add(people) {
    for (const p of people) {
      this.#known.set(p.id, { id: p.id, name: p.name || p.id, portrait: p.portrait || '' });
      this.#visitors.delete(p.id);
    }
    this.#changed();
  }

  /** @param {{id: string, name?: string, portrait?: string}[]} people */
  supply(people) {
    for (const { id, name, portrait } of people) this.#supplied.set(id, { ...(name && { name }), ...(portrait && { portrait }) });
    this.#changed();
  }

  /** @param {{user: string, name?: string}[]} members of a chatroom. Only visitors have a name */
  addVisitors(members) {
    for (const { user: id, name } of members) if (name) this.#visitors.set(id, { id, name, portrait: '' });
    this.#changed();
  }

  /** The server no longer has this user. @param {string} id @returns {boolean} whether the page had the name */
  remove(id) {
    const had = [this.#known.delete(id), this.#remembered.delete(id)].includes(true);
    if (had) this.#changed();
    return had;
  }

  /** Frees the memory of a user who is not shown. @param {string} id */
  forget(id) {
    this.#known.delete(id);
    this.#supplied.delete(id);
  }

  /** @param {Person[]} people */
  remember(people) {
    this.#remembered = new Map(people.map((p) => [p.id, p]));
  }

  /** @param {string} id */
  knows(id) {
    return id === this.me.id || this.#known.has(id);
  }

  /** A user without remark and nickname. @param {string} id @returns {Person} */
  own(id) {
    return this.withSupplied(id === this.me.id ? this.me : this.#known.get(id) ?? this.#remembered.get(id) ?? this.#visitors.get(id) ?? { id, name: id, portrait: '' });
  }

  /** @param {Person} person as the server has it @returns {Person} with the name and the picture that the application has supplied */
  withSupplied(person) {
    return this.#supplied.has(person.id) ? { ...person, ...this.#supplied.get(person.id) } : person;
  }

  /** A user as the page shows them. @param {string} id @param {string} [key] of the conversation @returns {Person} */
  person(id, key) {
    const name = this.remark(id) || this.nickname(id, key);
    return name ? { ...this.own(id), name } : this.own(id);
  }

  /** @param {string} id @param {string} [key] of the conversation */
  name(id, key) {
    return this.person(id, key).name;
  }

  /** The name by which all members of a conversation know a user. @param {string} id @param {string} key */
  publicName(id, key) {
    return this.nickname(id, key) || this.own(id).name;
  }

  /** The names with which texts can mention a user. @param {string} id */
  publicNames(id) {
    return [...new Set([this.own(id).name, ...(this.#nicknames.get(id)?.values() ?? [])])];
  }

  /** @param {string} id */
  remark(id) {
    return this.#remarks.get(id) ?? '';
  }

  /** Replaces all remarks. @param {Map<string, string>} remarks by user id */
  setRemarks(remarks) {
    const isSame = remarks.size === this.#remarks.size && [...remarks].every(([id, remark]) => this.remark(id) === remark);
    this.#remarks = remarks;
    if (!isSame) this.#changed();
  }

  /** @param {string} id @param {string} [key] */
  nickname(id, key = '') {
    return this.#nicknames.get(id)?.get(key) ?? '';
  }

  /** @param {string} key of the group @param {{id: string, nickname: string}[]} members '' removes a nickname */
  setNicknames(key, members) {
    const changed = members.filter(({ id, nickname }) => this.nickname(id, key) !== nickname);
    for (const { id, nickname } of changed) {
      const nicknames = this.#nicknames.get(id) ?? new Map();
      if (nickname) nicknames.set(key, nickname);
      else nicknames.delete(key);
      this.#nicknames.set(id, nicknames);
    }
    if (changed.length) this.#changed();
  }

  /** All known users except this one. */
  others() {
    return [...new Set([...this.#known.keys(), ...this.#supplied.keys()])].filter((id) => id !== this.me.id).map((id) => this.person(id));
  }

  /** @param {string} user @param {boolean} blocked */
  setBlocked(user, blocked) {
    if (blocked) this.blocked.add(user);
    else this.blocked.delete(user);
    this.revealed.clear();
    this.#changed();
  }

  /** Replaces the list of blocked users. @param {string[]} users */
  setBlocks(users) {
    const listed = new Set(users);
    for (const user of new Set([...this.blocked, ...users])) {
      if (this.blocked.has(user) !== listed.has(user)) this.setBlocked(user, listed.has(user));
    }
  }

  /** Whether the messages of this sender are hidden in this conversation. @param {{kind: number, from: string}} m */
  hidesSender(m) {
    return this.hidesBlocked && this.blocked.has(m.from) && (hasMembers(m) || m.kind === KIND.room);
  }

  /** @param {string} id of a hidden message */
  reveal(id) {
    this.revealed.add(id);
    this.#changed();
  }

  // ---- online status ----

  /** @param {Iterable<string>} users */
  setOnline(users) {
    this.#online = new Set(users);
    this.#changed();
  }

  /** @param {string} user @param {boolean} online */
  presence(user, online) {
    if (online) this.#online.add(user);
    else this.#online.delete(user);
    this.#changed();
  }

  /** @param {string} user */
  isOnline(user) {
    return !this.away && user !== this.me.id && this.#online.has(user);
  }

  /** @param {boolean} away */
  setAway(away) {
    if (this.away === away) return;
    this.away = away;
    this.#changed();
  }

  // ---- groups ----

  /**
   * Takes the list of the user's groups and discussions.
   *
   * @param {Iterable<{kind: number, target: string} & import('./types.js').GroupLabels>} groups
   * @param {boolean} [complete] the user is in no others
   */
  setGroups(groups, complete = true) {
    this.#groupsLoaded ||= complete;
    if (complete) for (const key of this.groupKeys()) this.#label(key, {}, false);
    for (const group of groups) this.#label(keyOf(group.kind, group.target), group, true);
    this.#changed();
  }

  /** A former member keeps only the name, or the person whose name the chat had. @param {string} key @param {import('./types.js').GroupLabels} labels @param {boolean} member */
  #label(key, { name, subject, peer, remark, role, writers }, member) {
    const group = this.#merge(key, { name, member });
    if (member) delete group.formerPeer;
    else if (group.peer && !group.subject) group.formerPeer = group.peer;
    delete group.subject;
    delete group.peer;
    delete group.remark;
    delete group.role;
    delete group.writers;
    this.#merge(key, { subject, peer, remark, role, writers });
  }

  /** @param {string} key @param {Partial<Group>} changes @param {import('./types.js').GroupLabels} [labels] replace those of the group */
  setGroup(key, changes, labels) {
    if (labels) this.#label(key, labels, true);
    this.#merge(key, changes);
    this.#changed();
  }

  /** @param {string} key @param {Partial<Group>} changes */
  #merge(key, changes) {
    const group = this.#groups.get(key) ?? { name: '', member: true, total: 0, capped: false, users: [], more: false, admin: '', open: true };
    for (const [name, value] of Object.entries(changes)) if (value !== undefined) Object.assign(group, { [name]: value });
    this.#groups.set(key, group);
    return group;
  }

  /** @param {import('./types.js').Proposal | null} proposal */
  propose(proposal) {
    const shown = () => JSON.stringify([this.proposal, !this.proposal?.prepare]);
    const before = shown();
    this.proposal = proposal;
    if (shown() !== before) this.#changed();
  }

  /** Whether the user's first message creates this group. That of a former member, who has its messages, does not. @param {string} key */
  isProposed(key) {
    const { proposal } = this;
    return proposal?.key === key && Boolean(proposal.prepare) && !this.#groups.get(key)?.member && !this.#hasMessages(key);
  }

  /** Whether the user's first message creates this group, or is creating it. @param {string} key */
  awaitsGroup(key) {
    return this.isProposed(key) || this.joining.has(key);
  }

  /** Whether it is a group of two without a subject, which is shown like a private chat. @param {{kind: number, target: string}} conversation */
  isPair({ kind, target }) {
    const group = this.#groups.get(keyOf(kind, target));
    return Boolean(group?.formerPeer || (group?.peer && !group.subject));
  }

  /** Whether the page shows it as a group or discussion. @param {{kind: number, target: string}} conversation */
  showsMembers(conversation) {
    return hasMembers(conversation) && !this.isPair(conversation);
  }

  /** What a group is about. @param {string} key */
  subject(key) {
    return this.#groups.get(key)?.subject ?? ((this.proposal?.key === key && this.proposal.subject) || undefined);
  }

  /** The one other user of a private chat or of a group of two, or ''. @param {{kind: number, target: string}} conversation */
  partner({ kind, target }) {
    return kind === KIND.private ? target : this.#groups.get(keyOf(kind, target))?.peer ?? '';
  }

  /** The other user of a group of two that has ended, or ''. @param {{key: string}} conversation */
  formerPartner({ key }) {
    return this.#groups.get(key)?.formerPeer ?? '';
  }

  /** The app has no contacts, so there are no remarks, nicknames and hosted groups. */
  forgetHosted() {
    const keys = this.hostedKeys();
    for (const key of keys) this.#merge(key, NOT_HOSTED);
    if (!keys.length && !this.#remarks.size && !this.#nicknames.size) return;
    this.#remarks.clear();
    this.#nicknames.clear();
    this.#changed();
  }

  /** @param {string} key */
  group(key) {
    return this.#groups.get(key);
  }

  /** The keys of the groups that the page shows as hosted ones. */
  hostedKeys() {
    return [...this.#groups].filter(([, { isHosted, portrait }]) => isHosted || portrait).map(([key]) => key);
  }

  /** The keys of the groups and discussions of which the user is a member. */
  groupKeys() {
    return [...this.#groups].filter(([key, { member }]) => member && hasMembers(parseKey(key))).map(([key]) => key);
  }

  /** The groups and discussions of which the user is a member, by name. A search also finds `alias`, the name without a remark. */
  groups() {
    return this.groupKeys().map((key) => ({ key, ...this.peer(parseKey(key)), alias: this.group(key)?.name })).sort((a, b) => a.name.localeCompare(b.name));
  }

  /** Whether the user has left this group or discussion, or was removed. @param {{key: string, kind: number}} conversation */
  isFormer({ key, kind }) {
    return hasMembers({ kind }) && this.#groupsLoaded && !this.#groups.get(key)?.member && !this.awaitsGroup(key);
  }

  /**
   * Whether the page knows only the id of a group that the user is not in. It can be a removed chat of two, so it is not shown as a group.
   *
   * @param {{key: string, kind: number}} conversation
   */
  isUnavailable({ key, kind }) {
    const group = this.#groups.get(key);
    const hasName = Boolean(group?.name || group?.lastName || group?.formerPeer || this.subject(key));
    return kind === KIND.group && this.isFormer({ key, kind }) && !hasName && !this.#hasMessages(key);
  }

  /** Whether it has the user's notes to themselves. @param {{kind: number, target: string}} conversation */
  isNotes({ kind, target }) {
    return kind === KIND.private && target === this.me.id;
  }

  /**
   * Name and picture of a conversation. `symbol` replaces the initials. `about` is the title of its subject, unless that is its name.
   *
   * @param {{kind: number, target: string}} conversation
   * @returns {Person & {symbol?: 'people' | 'room' | 'bookmark', about?: string}}
   */
  peer(conversation) {
    const peer = this.#ownPeer(conversation);
    if (this.face.key !== keyOf(conversation.kind, conversation.target)) return peer;

    const portrait = this.face.portrait || peer.portrait;
    return this.face.name ? { id: this.face.name, name: this.face.name, portrait } : { ...peer, portrait };
  }

  /** Whether the application has given this conversation its name. @param {string} key */
  hasTitle(key) {
    return this.face.key === key && this.face.name !== '';
  }

  /** @param {{kind: number, target: string}} conversation @returns {ReturnType<People['peer']>} */
  #ownPeer({ kind, target }) {
    if (this.isNotes({ kind, target })) return { id: target, name: this.notes, portrait: '', symbol: 'bookmark' };
    if (kind === KIND.private || kind === KIND.system) return this.person(target);
    const key = keyOf(kind, target);
    const group = this.#groups.get(key);
    const title = visible(this.subject(key)?.title);
    if (group?.peer) return { ...this.person(group.peer), about: title };
    if (group?.formerPeer) return this.person(group.formerPeer);
    if (this.isUnavailable({ key, kind })) return { id: target, name: this.unavailable, portrait: '', symbol: 'people' };
    const former = group?.member === false && group.lastName !== undefined && (group.lastName || this.former);
    const hasOpaqueId = kind === KIND.discussion || (kind === KIND.group && GENERATED_ID.test(target));
    const writers = group?.writers?.map((id) => this.person(id).name).join(', ');
    // Like the two who write, their reader sees names first, and the title below them.
    const pair = group?.writers?.length === 2 && [title, ''].includes(visible(group.name)) && writers;
    const name = visible(group?.remark) || pair || visible(group?.name) || title || writers || visible(former || '') || (hasOpaqueId && this.unnamed) || target;
    return { id: target, name, portrait: group?.portrait ?? '', symbol: kind === KIND.room ? 'room' : 'people', ...(title && title !== name && { about: title }) };
  }
}
