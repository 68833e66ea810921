/**
 * What the session may do, so that the chat neither offers nor requests what the server would refuse. Pure.
 *
 * The server enforces the same rules (docs/protocol.md, "Rights"). If a node sends no rights, nothing is forbidden.
 *
 * Rights have two sources: the app's policy and the token's scope. A token without a scope is limited by the policy
 * alone, and moderates no chatroom.
 */

import { hasMembers, KIND } from './conversation.js';

/** @typedef {{kind: number, target: string}} Place a conversation, or a message in it */
/** @typedef {import('../../sdk/js/host/types.js').HostedGroup} HostedGroup */
/** @typedef {Pick<import('./types.js').Group, 'hosted' | 'role' | 'roles'>} Roles who has which role in a group */

/** What a scope can grant in a chatroom. Each right includes the earlier ones. */
const ROOM_RIGHTS = ['read', 'write', 'moderate'];

/** @param {HostedGroup} group @param {string} user @returns {number} 2: the owner; 1: a manager; 0: any other */
const rankOf = ({ owner, managers }, user) => (user === owner ? 2 : Number(managers.includes(user)));

export class Rights {
  #granted;
  #scope;

  /** @param {import('../../sdk/js/host/types.js').Rights | null} [granted] those of the session */
  constructor(granted) {
    this.#granted = granted;
    this.#scope = granted?.scope;
  }

  /** Whether the app has the policy `public`, which is meant for users who are strangers to each other. */
  get isPublic() {
    return this.#granted?.public === true;
  }

  /**
   * @param {'create_rooms' | 'open_rooms' | 'lookup' | 'discussions' | 'directed' | 'mention_all' | 'any_file'} rule
   */
  forbids(rule) {
    return this.#granted?.forbidden.includes(rule) === true;
  }

  /** @param {'groups' | 'contacts' | 'profile' | 'uploads'} key of the scope */
  grants(key) {
    return this.#scope?.[key] ?? true;
  }

  /** Whether the scope lets the user write to a conversation. @param {Place} place */
  mayWrite({ kind, target }) {
    const scope = this.#scope;
    if (!scope) return true;
    if (kind === KIND.private) return Array.isArray(scope.private) ? scope.private.includes(target) : scope.private;
    if (kind === KIND.room) return this.#hasInRoom(target, 'write');
    return hasMembers({ kind }) ? scope.groups : this.#hasChats;
  }

  /**
   * Whether a message can still be edited or recalled.
   * @param {import('./types.js').Message} m
   * @param {number} now the server's time, ms
   */
  mayChange(m, now) {
    const seconds = this.#granted?.recall_time ?? Infinity;
    const isNote = m.kind === KIND.private && m.to === m.from;
    return this.mayWrite(m) && (isNote || Math.max(0, now - m.time) < seconds * 1000);
  }

  /** Whether the session reads private chats and groups. Without that, it has only chatrooms. */
  get hasMailbox() {
    return this.grants('groups') || Boolean(this.#scope?.private);
  }

  /** Whether the user can follow other users' online state. */
  get mayWatch() {
    return this.#hasChats || this.grants('contacts');
  }

  /** Whether the user can block others: with chats, with contacts, or with the right to write in some chatroom. */
  get mayBlock() {
    return this.mayWatch || Object.values(this.#scope?.rooms ?? {}).some((right) => right !== 'read');
  }

  get mayReport() {
    return this.#granted?.reports === true && this.mayBlock;
  }

  get mayEnterRooms() {
    return !this.#scope || Object.keys(this.#scope.rooms).length > 0;
  }

  /** Whether the user can begin a chat with anybody whom a search finds. */
  get mayFindPeople() {
    return this.grants('contacts') || this.#scope?.private === true;
  }

  /** Whether the user can see who is in a chatroom. @param {Place} room */
  mayListPeople(room) {
    return !this.forbids('open_rooms') || this.moderates(room);
  }

  /** Whether the user can create hosted groups, join them, and invite to them. */
  get mayJoinGroups() {
    return this.grants('contacts') && this.grants('groups');
  }

  /** Whether the user can create discussions, and add members to them. */
  get mayDiscuss() {
    return this.mayJoinGroups && !this.forbids('discussions');
  }

  /** @param {Roles} [group] */
  mayMentionAll({ hosted, role } = {}) {
    return !this.forbids('mention_all') || role === 'moderate' || (hosted?.role ?? 'member') !== 'member';
  }

  /**
   * Whether the user is a moderator of a conversation.
   *
   * @param {Place} place
   * @param {Roles} [group]
   * @param {string} [other] another user, against whom the moderator also has to be able to act
   */
  moderates({ kind, target }, { hosted, role, roles } = {}, other = '') {
    if (kind === KIND.room) return this.#hasInRoom(target, 'moderate');
    if (!this.grants('groups')) return false;
    if (role === 'moderate') return roles?.[other] !== 'moderate';
    if (!hosted || !this.isPublic) return false;
    const ownRank = { owner: 2, manager: 1, member: 0 }[hosted.role];
    return ownRank > (other ? rankOf(hosted, other) : 0);
  }

  /**
   * Why the user is outside a chatroom.
   *
   * @param {string} room
   * @param {string} code the error of `joinRoom`, or the `end` of the event `room`
   * @returns {{key: string, isFinal: boolean} | undefined} the key of a text, and whether another attempt is useless;
   *   undefined: no known reason
   */
  whyOutside(room, code) {
    if (code === 'banned') return { key: 'room.banned', isFinal: true };
    if (code === 'closed') return { key: 'room.closed', isFinal: false };
    // The back end can create the chatroom at any time.
    if (code === 'not_found' || code === 'policy_create_rooms') return { key: 'room.missing', isFinal: false };
    if (code !== 'out_of_scope') return undefined;

    // A room within the scope is restricted: it admits only tokens that name it, and `*` does not suffice.
    const isInScope = !this.#scope || this.#hasInRoom(room, 'read');
    return { key: isInScope ? 'room.restricted' : 'room.foreign', isFinal: true };
  }

  /** Whether the slow mode of a chatroom applies to the user. @param {string} room */
  isSlowedIn(room) {
    return !this.#hasInRoom(room, 'moderate') && !this.#scope?.bot;
  }

  /** The functions of the chat that the session cannot use anywhere. @returns {import('../view/ui.js').Feature[]} */
  get withheld() {
    const mayBegin = this.mayFindPeople || this.mayEnterRooms;
    /** @type {[import('../view/ui.js').Feature, boolean][]} */
    const features = [
      ['new-chat', mayBegin],
      ['contacts', this.grants('contacts')],
      ['forward', this.mayBlock],
      ['files', this.grants('uploads')],
      ['any-file', !this.forbids('any_file')],
    ];
    return features.filter(([, isAllowed]) => !isAllowed).map(([feature]) => feature);
  }

  /** Whether the scope lets the user write to any conversation other than chatrooms. */
  get #hasChats() {
    const partners = this.#scope?.private;
    return this.grants('groups') || (Array.isArray(partners) ? partners.length > 0 : partners === true);
  }

  /**
   * Whether the scope grants at least this right in a chatroom. Without a scope, it is false.
   * @param {string} room
   * @param {string} right
   */
  #hasInRoom(room, right) {
    const rooms = this.#scope?.rooms ?? {};
    const own = Object.hasOwn(rooms, room) ? rooms[room] : rooms['*'];
    return ROOM_RIGHTS.indexOf(own) >= ROOM_RIGHTS.indexOf(right);
  }
}
