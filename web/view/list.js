/**
 * The conversation list and its search.
 */

import { distinctId, fullTime, listTime } from '../format.js';
import { isNotice } from '../model/content.js';
import { countText, KIND, parseKey, progress } from '../model/conversation.js';
import { fold } from '../model/fold.js';
import { matching } from '../model/mentions.js';
import { MAX_UNREAD } from '../model/store.js';
import { fill, focusIn, h, icon, iconButton, isComposing } from './dom.js';
import { typingText } from './header.js';
import { openMenu, pressed } from './menu.js';
import { progressIcon } from './progress.js';
import { directionOf } from './formatted.js';
import { markedPreview } from './preview.js';
import { fullName } from './thread/subject.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/types.js').Conversation} Conversation */
/** @typedef {import('../model/types.js').Person} Person */

/**
 * @typedef {object} ListActions
 * @property {(key: string) => void} open
 * @property {(key: string) => void} start opens a conversation that is not in the list
 * @property {(key: string) => void} remove
 * @property {(key: string) => import('./menu.js').Action[]} options
 * @property {() => void} create starts a new chat
 * @property {(text: string) => Promise<Person[]>} find finds users by name
 * @property {() => boolean} incomplete whether the last search has left out users
 * @property {() => boolean} hasMessages whether the server searches messages
 * @property {(text: string) => Promise<HTMLLIElement[]>} messages returns the rows of the first messages with a text
 * @property {(text: string) => void} allMessages opens the search for messages
 * @property {() => void} more loads older conversations
 * @property {(user: string) => void} write opens the chat with a user
 * @property {() => boolean} hasCards
 * @property {(user: string) => void} card shows the card of a user
 */

/**
 * Everything that a row shows.
 *
 * @typedef {object} RowModel
 * @property {ReturnType<import('../model/people.js').People['peer']>} person
 * @property {boolean} current
 * @property {string} typing
 * @property {number} unread
 * @property {boolean} partial
 * @property {boolean} marked as unread
 * @property {boolean} dnd
 * @property {boolean} pinned
 * @property {boolean} mention
 * @property {boolean} online
 * @property {boolean} blocked
 * @property {string} draft
 * @property {string} sender what precedes the text in a group
 * @property {string} text
 * @property {string} direction of the text
 * @property {import('../model/conversation.js').Progress | null} mark
 * @property {string} time
 * @property {string} full date and time
 */

/** Users are searched this long after the last key, ms. */
const TYPING = 200;
/** Conversations that are drawn until the user asks for more. That is more than are loaded at a time. */
const ROWS = 1250;

export class ListView {
  /** @type {Map<string, {li: HTMLLIElement, sign: string}>} */
  #rows = new Map();
  /** The row that loads older conversations. @type {HTMLLIElement | null} */
  #more = null;
  /** The row of an empty list. It is kept, so that what the application has put into its slot keeps the focus. @type {HTMLLIElement | null} */
  #noChats = null;
  #most = ROWS;
  #query = '';
  /** Users that match the query and are not in the list. @type {Person[]} */
  #found = [];
  /** The rows of messages that match the query. @type {HTMLLIElement[]} */
  #messages = [];
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /**
   * @param {Ui} ui
   * @param {{list: HTMLElement, search: HTMLInputElement}} elements
   * @param {import('../model/store.js').Store} store
   * @param {ListActions} actions
   */
  constructor(ui, { list, search }, store, actions) {
    this.ui = ui;
    this.list = list;
    this.store = store;
    this.actions = actions;
    this.search = search;
    // The letters that an input method shows are not the user's text.
    search.addEventListener('input', (e) => /** @type {InputEvent} */ (e).isComposing || this.#searchFor(search.value));
    search.addEventListener('compositionend', () => this.#searchFor(search.value));
    search.addEventListener('keydown', (e) => {
      if (isComposing(e)) return;
      if (e.key === 'Escape' && search.value) {
        this.clearSearch();
        e.preventDefault();
      } else if (e.key === 'ArrowDown') {
        this.focus();
        e.preventDefault();
      } else if (e.key === 'Enter' && this.#query) this.#buttons()[0]?.click();
    });
    list.addEventListener('keydown', (e) => this.#key(e));
  }

  /** Renders everything again, in another language. */
  reset() {
    this.#rows.clear();
    this.#more = this.#noChats = null;
    this.list.replaceChildren();
    this.outdate('');
    this.render();
  }

  // ---- search ----

  clearSearch() {
    this.search.value = '';
    this.#searchFor('');
  }

  /** @param {string} text */
  #searchFor(text) {
    const query = text.trim();
    if (query === this.#query) return;
    this.#query = query;
    this.#found = [];
    this.#messages = [];
    clearTimeout(this.#timer);
    if (query) {
      this.#timer = setTimeout(async () => {
        this.#searchMessages();
        const found = await this.actions.find(query).catch(() => []);
        if (query !== this.#query) return;
        this.#found = found;
        this.render();
      }, TYPING);
    }
    this.render();
  }

  async #searchMessages() {
    const query = this.#query;
    if (!query || !this.actions.hasMessages()) return;
    const rows = await this.actions.messages(query).catch(() => []); // the dialog reports errors
    if (query !== this.#query) return;
    this.#messages = rows;
    this.render();
  }

  /** Searches again if this message is among the results. @param {string} id '': any */
  outdate(id) {
    if (this.#messages.some((li) => li.dataset.key?.startsWith(id))) this.#searchMessages();
  }

  /** Whether the query is in the name or in what the list shows. @param {Conversation} c */
  #matches(c) {
    const query = fold(this.#query);
    const { message } = this.store.latest(c.key);
    const { people } = this.store;
    const withoutRemark = c.kind === KIND.private || people.isPair(c) ? people.own(people.partner(c)).name : people.group(c.key)?.name ?? '';
    const shown = [this.#name(c), withoutRemark, c.target, c.draft, message ? markedPreview(this.ui, message, this.store.people) : ''];
    return shown.some((text) => fold(text).includes(query));
  }

  // ---- rendering ----

  render() {
    const { t } = this.ui;
    const all = this.store.list();
    const shown = this.#query ? all.filter((c) => this.#matches(c)) : all;
    const found = this.#found.filter((p) => !shown.some((c) => c.kind === KIND.private && c.target === p.id));
    const focused = this.ui.focused?.closest('[data-key]')?.getAttribute('data-key');
    const now = Date.now();
    const rows = shown.slice(0, this.#most).map((c) => this.#row(c, now));
    if (this.store.nextConversations || shown.length > this.#most) rows.push(this.#moreRow());
    const groups = this.#query ? matching(this.store.people.groups(), this.#query).filter((g) => !shown.some((c) => c.key === g.key)) : [];
    const isPair = (/** @type {{key: string}} */ g) => this.store.people.isPair(parseKey(g.key));
    const groupRow = (/** @type {typeof groups[number]} */ g) => this.#result(g.key, g, g.about ?? '', () => this.actions.start(g.key));
    const groupRows = groups.filter((g) => !isPair(g)).map(groupRow);
    const personRows = [...groups.filter(isPair).map(groupRow), ...found.map((p) => this.#person(p))];
    if (groupRows.length) rows.push(h('li', { class: 'list-title' }, t('new.groups')), ...groupRows);
    if (personRows.length) rows.push(h('li', { class: 'list-title' }, t('list.people')), ...personRows);
    if (found.length && this.actions.incomplete()) rows.push(h('li', { class: 'list-more hint' }, t('new.more')));
    if (this.#messages.length) rows.push(h('li', { class: 'list-title' }, t('search.messages')), ...this.#messages);
    if (!rows.length) rows.push(this.#empty());
    if (this.#query && this.actions.hasMessages()) rows.push(this.#allMessages());
    const kept = new Set(/** @type {Element[]} */ (rows));
    for (const [key, { li }] of this.#rows) if (!kept.has(li)) this.#rows.delete(key);
    for (const li of [...this.list.children]) if (!kept.has(li)) li.remove();
    let at = this.list.firstElementChild;
    for (const li of rows) {
      if (li === at) at = at.nextElementSibling;
      else this.list.insertBefore(li, at);
    }
    this.#rove();
    if (focused && !this.list.contains(this.ui.focused)) this.focus(focused);
  }

  /** @param {Conversation} c */
  #name(c) {
    return fullName(this.store.people.peer(c));
  }

  #moreRow() {
    const { t } = this.ui;
    return (this.#more ??= h('li', { class: 'list-more' }, h('button', { type: 'button', class: 'link', onclick: () => this.#showMore() }, t('more'))));
  }

  #showMore() {
    this.#most += ROWS;
    if (this.store.nextConversations) this.actions.more();
    this.render();
  }

  #allMessages() {
    const { t } = this.ui;
    return h('li', { class: 'hit search-all', 'data-key': 'search' },
      h('button', { type: 'button', class: 'chat-open', tabindex: -1, onclick: () => this.actions.allMessages(this.#query) }, icon('search'), t('search.all')));
  }

  #empty() {
    const { t } = this.ui;
    if (this.#query) return h('li', { class: 'list-empty' }, h('p', {}, t('list.nothing')));
    return (this.#noChats ??= h('li', { class: 'list-empty' }, h('slot', { name: 'empty' },
      h('p', { class: 'list-empty-title' }, t('list.empty.title')),
      this.ui.has('new-chat') && [h('p', {}, t('list.empty.text')), h('button', { type: 'button', class: 'button', onclick: () => this.actions.create() }, t('list.new'))])));
  }

  /** A user or a group that the search has found. @param {string} key @param {Person} person @param {string} line @param {() => void} onclick */
  #result(key, person, line, onclick) {
    const { avatar } = this.ui;
    return h('li', { class: 'chat-item', 'data-key': key },
      h('button', { type: 'button', class: 'chat-open', part: 'list-item', tabindex: -1, onclick },
        avatar(person),
        h('span', { class: 'chat-text' },
          h('span', { class: 'chat-name' }, person.name), h('span', { class: 'chat-line' }, h('bdi', {}, line)))));
  }

  /** @param {Person} person whom the search has found */
  #person(person) {
    const { actions } = this;
    const { id, name } = person;
    const li = this.#result(`user:${id}`, person, distinctId(person), () => actions.write(id));
    if (actions.hasCards()) li.append(iconButton('person', this.ui.t('card.of', { name }), () => actions.card(id), { class: 'icon-button chat-card' }));
    return li;
  }

  /** @param {Conversation} c @param {number} now */
  #row(c, now) {
    const model = this.#model(c, now);
    const sign = JSON.stringify(model);
    const old = this.#rows.get(c.key);
    if (old?.sign === sign) return old.li;
    const li = old?.li ?? this.#item(c.key);
    const hadFocus = li.contains(this.ui.focused);
    fill(li, ...this.#content(c.key, model));
    if (hadFocus) li.querySelector('button')?.focus({ preventScroll: true });
    this.#rows.set(c.key, { li, sign });
    return li;
  }

  /** @param {Conversation} c @param {number} now @returns {RowModel} */
  #model(c, now) {
    const { t, texts } = this.ui;
    const { people } = this.store;
    const { message, failed } = this.store.latest(c.key);
    const text = message ? markedPreview(this.ui, message, people) : '';
    const notice = !message || isNotice(message);
    const partner = people.partner(c);
    const withSender = !notice && !message.mine && message.from !== partner && (people.showsMembers(c) || c.kind === KIND.room);
    const time = message?.time ?? c.touched;
    const current = c.key === this.store.open;
    return {
      person: people.peer(c), current, typing: typingText(this.ui, this.store, c), unread: c.unread, partial: c.partial, marked: c.isMarkedUnread, dnd: c.dnd, pinned: c.pinned,
      mention: c.mention !== '' && c.unread > 0,
      online: people.isOnline(partner),
      blocked: people.blocked.has(partner),
      draft: current ? '' : c.draft.trim().slice(0, 100),
      sender: withSender ? t('list.from', { name: people.name(message.from, c.key), text: '' }) : '',
      text,
      direction: message ? directionOf(this.ui, message, text, people) : 'auto',
      mark: failed ? 'failed' : !notice && message.mine ? progress(c, message) : null,
      time: time ? listTime(time, now, texts.locale, { yesterday: t('yesterday') }) : '',
      full: time ? fullTime(time, texts.locale) : '',
    };
  }

  /** @param {string} key */
  #item(key) {
    const li = h('li', { class: 'chat-item', 'data-key': key });
    pressed(li, (at) => this.#menu(key, at));
    return li;
  }

  /** @param {string} key @param {RowModel} m */
  #content(key, m) {
    const { t, avatar } = this.ui;
    const { name, about } = m.person;
    const sign = (/** @type {keyof typeof import('./icons.js').drawings} */ symbol, /** @type {string} */ text) =>
      h('span', { class: 'chat-sign', title: text }, icon(symbol), h('span', { class: 'sr-only' }, `, ${text}`));
    const button = h('button', {
      type: 'button', class: 'chat-open', part: m.current ? 'list-item selected' : 'list-item', tabindex: -1,
      'aria-current': m.current ? 'true' : null, onclick: () => this.actions.open(key),
    },
    avatar(m.person, { online: m.online }),
    h('span', { class: 'chat-text' },
      h('span', { class: 'chat-top' },
        h('span', { class: 'chat-name' }, name),
        m.online && h('span', { class: 'sr-only' }, `, ${t('online')}`),
        m.blocked && sign('block', t('blocked')),
        m.dnd && sign('mute', t('muted')),
        h('time', { class: 'chat-time', title: m.full }, m.time)),
      about && h('span', { class: 'chat-about' }, about),
      h('span', { class: 'chat-bottom' },
        this.#line(m),
        m.pinned && sign('pushpin', t('pinned')),
        m.mention && h('span', { class: 'badge', part: 'badge', title: t('list.mention') },
          h('span', { 'aria-hidden': 'true' }, '@'), h('span', { class: 'sr-only' }, `, ${t('list.mention')}`)),
        m.marked && !m.unread && h('span', { class: 'badge marked', part: 'badge', title: t('list.marked') }, h('span', { class: 'sr-only' }, `, ${t('list.marked')}`)),
        m.unread > 0 && h('span', { class: m.dnd ? 'badge quiet' : 'badge', part: 'badge' },
          h('span', { 'aria-hidden': 'true' }, m.partial && m.unread < MAX_UNREAD ? `${m.unread}+` : countText(m.unread)),
          h('span', { class: 'sr-only' }, `, ${t('unread', { n: countText(m.unread) })}`)))));
    const options = iconButton('more', t('list.options', { name: fullName(m.person) }), (e) => this.#menu(key, /** @type {Element} */ (e.currentTarget)),
      { tabindex: -1, class: 'icon-button chat-more', 'aria-haspopup': 'menu' });
    return [button, this.ui.has('options') && options];
  }

  /** The second line of a row. @param {RowModel} m */
  #line(m) {
    const { t } = this.ui;
    if (m.typing) return h('span', { class: 'chat-line typing' }, h('span', {}, m.typing));
    const before = m.draft ? h('span', { class: 'draft' }, `${t('list.draft')} `) : [m.mark && progressIcon(this.ui, m.mark), m.sender && h('span', { class: 'chat-sender' }, m.sender)];
    return h('span', { class: 'chat-line' }, before, h('bdi', { dir: m.draft ? 'auto' : m.direction }, m.draft || m.text));
  }

  /** @param {string} key @param {Element | {x: number, y: number}} anchor */
  #menu(key, anchor) {
    const { t } = this.ui;
    const c = this.store.conversations.get(key);
    if (c) openMenu(this.ui, anchor, this.actions.options(key), t('list.options', { name: this.#name(c) }));
  }

  // ---- keyboard ----

  /** @returns {HTMLButtonElement[]} */
  #buttons() {
    return [...this.list.querySelectorAll('.chat-open')].filter((b) => b instanceof HTMLButtonElement);
  }

  /** The Tab key stops at one row: the focused one, otherwise the open conversation or the first. */
  #rove() {
    const buttons = this.#buttons();
    const stop = buttons.find((b) => b === this.ui.focused) ?? buttons.find((b) => b.hasAttribute('aria-current')) ?? buttons[0];
    for (const b of buttons) b.tabIndex = b === stop ? 0 : -1;
  }

  /** @param {string} [key] */
  focus(key) {
    const buttons = this.#buttons();
    const wanted = key && buttons.find((b) => b.parentElement?.getAttribute('data-key') === key);
    focusIn(wanted || buttons.find((b) => b.tabIndex === 0) || buttons[0], this.list);
  }

  /** @param {KeyboardEvent} e */
  #key(e) {
    const buttons = this.#buttons();
    const at = buttons.indexOf(/** @type {any} */ (this.ui.focused));
    if (at < 0) return;
    const key = buttons[at].parentElement?.getAttribute('data-key') ?? '';
    const next = { ArrowDown: Math.min(at + 1, buttons.length - 1), ArrowUp: Math.max(at - 1, 0), Home: 0, End: buttons.length - 1 }[e.key];
    if (next !== undefined) focusIn(buttons[next], this.list);
    else if (e.key === 'Delete' && this.ui.has('options')) this.actions.remove(key);
    else if (e.key === 'ContextMenu' || (e.key === 'F10' && e.shiftKey)) this.#menu(key, buttons[at]);
    else return;
    e.preventDefault();
    this.#rove();
  }
}
