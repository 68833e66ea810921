/**
 * The search of the list: which conversations match, and the groups, users and messages that it finds besides them.
 */

import { code, isFailure } from '../../base/errors.js';
import { distinctId, fullName } from '../../format.js';
import { directionOf, withDirection } from '../../language/direction.js';
import { KIND, parseKey } from '../../model/conversation.js';
import { fold } from '../../model/fold.js';
import { matching } from '../../model/mentions.js';
import { h, iconButton } from '../dom.js';
import { drawer, rowDrawer } from '../draw.js';
import { listQuote, markedPreview } from '../preview.js';
import { rowButton } from './pieces.js';

/**
 * @typedef {import('../../model/types.js').Conversation} Conversation
 * @typedef {import('../../model/types.js').Person} Person
 * @typedef {{key: string, face: Person, line: string, isUser?: boolean, hasCard?: boolean}} Result
 *
 * @typedef {object} SearchActions
 * @property {(text: string) => Promise<Person[]>} find finds users by name
 * @property {() => boolean} incomplete whether the last search has left out users
 * @property {() => boolean} hasMessages whether the server searches messages
 * @property {(text: string) => Promise<() => HTMLLIElement[]>} messages finds the first messages with a text. The result
 *   draws their rows
 * @property {(key: string) => void} start opens a conversation that is not in the list
 * @property {(user: string) => void} write opens the chat with a user
 * @property {() => boolean} hasCards
 * @property {(user: string) => void} card shows the card of a user
 */

/** The node is asked this long after the last keystroke, ms. */
const TYPING_PAUSE = 200;

export class Results {
  query = '';
  /** @type {Person[]} */
  #users = [];
  /** @type {() => HTMLLIElement[]} */
  #drawMessages = () => [];
  /** Whether the node has yet to answer. */
  #isBusy = false;
  /** Why a part of the results is missing, or ''. */
  #error = '';
  #drawError;
  #drawResults = rowDrawer(() => drawer(this.ui, (/** @type {Result} */ result) => this.#row(result)));
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /**
   * @param {import('../ui.js').Ui} ui
   * @param {import('../../model/store.js').Store} store
   * @param {SearchActions} actions
   * @param {() => void} changed
   * @param {() => void} found the search is complete
   */
  constructor(ui, store, actions, changed, found) {
    this.ui = ui;
    this.store = store;
    this.actions = actions;
    this.changed = changed;
    this.found = found;
    this.#drawError = drawer(ui, (/** @type {string} */ text) => this.#errorRow(text));
  }

  /** @param {string} text */
  searchFor(text) {
    if (text.trim() === this.query) return;
    this.query = text.trim();
    this.#users = [];
    this.#drawMessages = () => [];
    this.#searchAfter(TYPING_PAUSE);
  }

  /** Whether the node has answered, so that a list without rows means that nothing matches. */
  get isSettled() {
    return !this.#isBusy;
  }

  /** @param {number} pause ms */
  #searchAfter(pause) {
    this.#isBusy = this.query !== '';
    this.#error = '';
    clearTimeout(this.#timer);
    if (this.query) this.#timer = setTimeout(() => this.#search(), pause);
    this.changed();
  }

  async #search() {
    const timer = this.#timer;
    await Promise.all([this.#findMessages(), this.#findUsers()]);
    if (timer !== this.#timer) return;
    this.#isBusy = false;
    this.changed();
    if (this.query && !this.#error) this.found();
  }

  /** A refusal means that this kind of results is not offered. @param {string} query @param {unknown} e */
  #failed(query, e) {
    if (query === this.query && (isFailure(e) || code(e) === 'unknown')) this.#error = this.ui.explain(e);
    return null;
  }

  /** Searches again if this message is among the results. @param {string} id '': any */
  outdate(id) {
    if (this.#drawMessages().some((li) => li.dataset.key?.startsWith(id))) this.#findMessages();
  }

  async #findUsers() {
    const { query } = this;
    const users = await this.actions.find(query).catch((e) => this.#failed(query, e));
    if (query !== this.query) return;
    this.#users = users ?? [];
    this.changed();
  }

  async #findMessages() {
    const { query } = this;
    if (!this.actions.hasMessages()) return;
    const draw = await this.actions.messages(query).catch((e) => this.#failed(query, e));
    if (query !== this.query) return;
    this.#drawMessages = draw ?? (() => []);
    this.changed();
  }

  /** Whether the query is in the name or in what the list shows. @param {Conversation} c */
  matches(c) {
    const { people } = this.store;
    const { message } = this.store.latest(c.key);
    const isWithOne = c.kind === KIND.private || people.isPair(c);
    const withoutRemark = isWithOne ? people.own(people.partner(c)).name : (people.group(c.key)?.name ?? '');
    const preview = message ? listQuote(this.ui, message, people) + markedPreview(this.ui, message, people) : '';
    const query = fold(this.query);
    return [fullName(people.peer(c)), withoutRemark, c.target, c.draft, preview].some((text) =>
      fold(text).includes(query),
    );
  }

  /** The rows below the conversations that match. @param {Conversation[]} listed */
  rows(listed) {
    if (!this.query) return [];
    const { t } = this.ui;
    const { people } = this.store;
    const found = matching(people.groups(), this.query)
      .filter((group) => !listed.some((c) => c.key === group.key))
      .map((group) => ({ key: group.key, face: group, line: group.about ?? '' }));
    const pairs = found.filter(({ key }) => people.isPair(parseKey(key)));
    const groups = found.filter((group) => !pairs.includes(group));
    const hasCard = this.actions.hasCards();
    const users = this.#users
      .filter((user) => !listed.some((c) => c.kind === KIND.private && c.target === user.id))
      .map((user) => ({ key: `user:${user.id}`, face: user, line: distinctId(user), isUser: true, hasCard }));

    const rows = this.#drawResults([...groups, ...pairs, ...users]);
    const isIncomplete = users.length > 0 && this.actions.incomplete();
    return [
      ...section(t('new.groups'), rows.slice(0, groups.length)),
      ...section(t('list.people'), rows.slice(groups.length)),
      ...(isIncomplete ? [h('li', { class: 'list-more hint' }, t('new.more'))] : []),
      ...section(t('search.messages'), this.#drawMessages()),
      ...(this.#error ? [this.#drawError(this.#error)] : []),
    ];
  }

  /** @param {string} text */
  #errorRow(text) {
    const onclick = () => this.#searchAfter(0);
    const retry = h('button', { type: 'button', class: 'link', onclick }, this.ui.t('retry'));
    return h('li', { class: 'list-more', 'data-key': 'error' }, h('p', { class: 'error', role: 'alert' }, text), retry);
  }

  /** @param {Result} result */
  #row({ key, face, line, isUser, hasCard }) {
    const { ui, actions } = this;
    const { id, name } = face;
    const onclick = () => (isUser ? actions.write(id) : actions.start(key));
    const second = h('span', { class: 'chat-line' }, h('bdi', { dir: directionOf(line) }, line));
    const first = h('span', { class: 'chat-name' }, withDirection(name));
    const button = rowButton({ part: 'list-item', onclick }, ui.avatar(face), first, second);
    const card =
      hasCard &&
      iconButton('person', ui.t('card.of', { name }), () => actions.card(id), { class: 'icon-button chat-card' });
    return h('li', { class: 'chat-item', 'data-key': key }, button, card);
  }
}

/** @param {string} title @param {HTMLLIElement[]} rows */
const section = (title, rows) => (rows.length ? [h('li', { class: 'list-title' }, title), ...rows] : []);
