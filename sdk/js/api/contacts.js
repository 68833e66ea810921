/**
 * `client.contacts`: cards, friends, the directory and requests. docs/sdk-reference.md describes them.
 */

import { check } from '../arguments.js';
import { listPage } from './paging.js';

/**
 * What the app allows.
 *
 * @typedef {object} ContactSettings
 * @property {boolean} directory users can list all registered users
 * @property {boolean} create_groups users can create hosted groups
 * @property {boolean} friends_only private messages and invitations need a friendship
 */

/** @typedef {'nobody' | 'friends' | 'everybody'} Visibility who sees a profile */
/** @typedef {'consent' | 'anybody' | 'nobody'} Adding who can add a user as a friend */

/**
 * @typedef {object} Contact
 * @property {string} id
 * @property {string} name
 * @property {string} portrait
 * @property {string} remark the reader's own name for this user, or ''
 * @property {string} letter `A` to `Z` or `#`, from the pinyin of the remark, the name or the id
 */

/**
 * @typedef {object} CardProfile
 * @property {string} handle the unique name that the back end has set, or ''
 * @property {string} birthday
 * @property {string} location
 * @property {string} email
 * @property {number} gender 0: not given; 1: male; 2: female
 * @property {number} role set by the back end
 * @property {number} level set by the back end
 * @property {Record<string, string>} attributes
 */

/**
 * A user as the reader sees them.
 *
 * @typedef {object} Card
 * @property {string} id
 * @property {string} name
 * @property {string} portrait
 * @property {string} remark
 * @property {boolean} friend
 * @property {Record<string, string>} friend_attributes the reader's own data about this friend
 * @property {CardProfile | null} profile null: the reader may not see it
 * @property {Adding} adding
 * @property {{visibility: Visibility | 'default', adding: Adding | 'default'}} [settings] only in the reader's own card
 * @property {{visibility: Visibility, adding: Adding}} [defaults] those of the app; only in the reader's own card
 */

/**
 * Missing fields stay, and '' clears a text or removes an attribute.
 *
 * @typedef {object} CardChanges
 * @property {string} [birthday]
 * @property {string} [location]
 * @property {string} [email]
 * @property {number} [gender]
 * @property {Record<string, string>} [attributes]
 * @property {Visibility | 'default'} [visibility]
 * @property {Adding | 'default'} [adding]
 */

/**
 * `approval`: waits for an approver of the group; `consent`: waits for `user`; `refused`: by an approver; `declined`:
 * by `user`.
 *
 * @typedef {'approval' | 'consent' | 'refused' | 'declined' | 'accepted' | 'expired'} RequestState
 */

/**
 * A friend request, an application to join a group, or an invitation.
 *
 * @typedef {object} ContactRequest
 * @property {string} id
 * @property {'friend' | 'join' | 'invitation'} kind
 * @property {string} from who asks or invites
 * @property {string} user who becomes a friend of `from`, or a member
 * @property {string} [target] the group
 * @property {string} [name] of the group
 * @property {string} text
 * @property {RequestState} state
 * @property {number} at ms
 * @property {string} [by] who has last decided
 * @property {boolean} answerable the reader can answer it now
 */

/** @typedef {{after?: string, limit?: number}} PageOptions `after`: `next` of the previous page */

export class Contacts {
  /** Vue makes no proxy of an object with a tag. A proxy lacks the private fields. */
  get [Symbol.toStringTag]() {
    return 'Contacts';
  }

  #request;
  #settings;

  /** @param {import('./paging.js').Request} request @param {() => ContactSettings | null} settings */
  constructor(request, settings) {
    this.#request = request;
    this.#settings = settings;
  }

  /** What the app allows in the current or last session. Null before the first one, and if the app has no contacts. */
  get settings() {
    return this.#settings();
  }

  /** @param {string} user @returns {Promise<Card>} rejects with `not_found` unless the user is registered */
  async card(user) {
    check({ user });
    return (await this.#request({ t: 'card', user })).card;
  }

  /**
   * @param {string} handle the whole handle, in any case
   * @returns {Promise<Card>} rejects with `not_found` if nobody has it
   */
  async cardByHandle(handle) {
    check({ handle });
    return (await this.#request({ t: 'card', handle })).card;
  }

  /**
   * Changes the user's profile and privacy. `setProfile` changes name and picture.
   * @param {CardChanges} changes
   * @returns {Promise<Card>}
   */
  async setCard(changes) {
    check({ changes });
    return (await this.#request({ t: 'card_set', set: JSON.parse(JSON.stringify(changes)) })).card;
  }

  /**
   * One page of the user's friends, sorted by pinyin.
   *
   * @param {PageOptions & {text?: string}} [options] `text`: part of an id, name or remark, or its pinyin
   * @returns {Promise<{users: Contact[], total: number, more: boolean, next?: string}>} not empty if there are more.
   *   `total`: all friends
   */
  async list({ text, after, limit } = {}) {
    return listPage(this.#request, { t: 'contacts', text: text || undefined, after, limit }, 'users');
  }

  /**
   * One page of the remarks that the user has given to friends.
   *
   * @param {PageOptions} [options]
   * @returns {Promise<{users: {id: string, remark: string}[], more: boolean, next?: string}>} not empty if there are
   *   more
   */
  async remarks({ after, limit } = {}) {
    return listPage(this.#request, { t: 'friend_remarks', after, limit }, 'users');
  }

  /**
   * One page of all registered users. Rejects with `not_allowed` unless the app has a directory.
   *
   * @param {PageOptions & {text?: string}} [options] as in `list`
   * @returns {Promise<{users: (Contact & {friend: boolean})[], total: number, more: boolean, next?: string}>} not empty
   *   if there are more
   */
  async directory({ text, after, limit } = {}) {
    return listPage(this.#request, { t: 'directory', text: text || undefined, after, limit }, 'users');
  }

  /**
   * Adds a friend, or asks for the user's consent.
   *
   * @param {string} user
   * @param {{text?: string}} [options] `text`: shown with the request, at most 128 characters
   * @returns {Promise<'accepted' | 'pending'>}
   */
  async add(user, { text } = {}) {
    check({ user });
    return (await this.#request({ t: 'friend_add', user, text })).state;
  }

  /** Ends these friendships for both sides. @param {string[]} users at most 100 @returns {Promise<void>} */
  async remove(users) {
    check({ users });
    await this.#request({ t: 'friend_remove', users: [...users] });
  }

  /**
   * @param {string} user a friend
   * @param {{remark?: string, attributes?: Record<string, string>}} changes
   * @returns {Promise<void>}
   */
  async setFriend(user, changes) {
    check({ user, changes });
    await this.#request({ t: 'friend_set', user, set: JSON.parse(JSON.stringify(changes)) });
  }

  /**
   * One page of the requests of the last 30 days, newest first.
   *
   * @param {PageOptions & {sent?: boolean}} [options] `sent`: the user's own, instead of those to the user and to the
   *   groups that the user manages
   * @returns {Promise<{requests: ContactRequest[], more: boolean, next?: string}>} not empty if there are more
   */
  async requests({ sent, after, limit } = {}) {
    return listPage(this.#request, { t: 'requests', sent, after, limit }, 'requests');
  }

  /** @param {string} request its `id` @param {boolean} accept @returns {Promise<RequestState>} */
  async answer(request, accept) {
    check({ request, accept });
    return (await this.#request({ t: 'request_answer', request, accept })).state;
  }

  /**
   * Withdraws an open request that the user has sent.
   * @param {string} request its `id`
   * @returns {Promise<RequestState>} `expired`
   */
  async withdraw(request) {
    return this.answer(request, false);
  }
}
