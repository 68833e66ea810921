/**
 * The search for messages: its first results in the list of chats, and the dialog with all results and filters.
 */

import { fullName, fullTime, listTime } from '../format.js';
import { directionOf, withDirection } from '../language/direction.js';
import { isHidden } from '../model/blocked.js';
import { describe, preview, wordsOf } from '../model/content.js';
import { hasMembers, keyOf, parseKey } from '../model/conversation.js';
import { fold } from '../model/fold.js';
import { dialog } from './dialogs.js';
import { fill, h, icon, isComposing } from './dom.js';
import { drawer } from './draw.js';
import { rowButton } from './list/pieces.js';
import { audienceMark } from './preview.js';

/** @typedef {import('../model/types.js').Message} Message */
/**
 * @typedef {import('../chat/assembly.js').Needs<'ui' | 'store' | 'search' | 'names' | 'groups' | 'navigation'>} Needs
 */
/** @typedef {ReturnType<typeof hitValues>} Hit */
/**
 * `key` names a conversation, and `from` a sender. `since` and `until` are values of date fields. '': not set.
 * @typedef {{text: string, key: string, from: string, since: string, until: string}} Filters
 */

/** Results in the list of chats, and per page of the dialog. */
const FIRST_RESULTS = 5;
const PAGE_SIZE = 30;
/** The dialog searches this long after the last keystroke, ms. */
const TYPING_PAUSE = 250;
/** An excerpt begins about this many characters before the first match. */
const LEAD = 14;
const EXCERPT_LENGTH = 200;

/**
 * The part of a text around the first word of a query.
 *
 * @param {string} text
 * @param {string} query
 * @returns {{text: string, marked: boolean}[]}
 */
export function excerpt(text, query) {
  const characters = [...text.replace(/\s+/gu, ' ').trim()];
  const marks = markMatches(characters, query);
  const start = excerptStart(characters, marks.indexOf(1));

  const parts = start ? [{ text: '…', marked: false }] : [];
  characters.slice(start, start + EXCERPT_LENGTH).forEach((character, i) => {
    const marked = Boolean(marks[start + i]);
    const last = parts.at(-1);
    if (last?.marked === marked) last.text += character;
    else parts.push({ text: character, marked });
  });
  return parts;
}

/**
 * For each character, 1 if it belongs to a word of the query. Both are compared in their folded form, without case and
 * accents. Folding can change the length, so `origins` leads back to the characters.
 *
 * @param {string[]} characters
 * @param {string} query
 */
function markMatches(characters, query) {
  /** For each unit of `folded`, the index of its character. @type {number[]} */
  const origins = [];
  let folded = '';
  characters.forEach((character, i) => {
    folded += character < '\x80' ? character.toLowerCase() : fold(character);
    while (origins.length < folded.length) origins.push(i);
  });

  const marks = new Uint8Array(characters.length);
  for (const word of fold(query).split(/\s+/u).filter(Boolean)) {
    for (let at = folded.indexOf(word); at >= 0; at = folded.indexOf(word, at + word.length)) {
      const last = origins[at + word.length - 1];
      // Characters that folding has removed, such as accents, belong to the match before them.
      const following = origins[at + word.length] ?? characters.length;
      marks.fill(1, origins[at], Math.max(last + 1, following));
    }
  }
  return marks;
}

/**
 * Where an excerpt begins: at the start of the text if the match is near it or missing (-1), otherwise at a word that
 * begins `LEAD` to twice `LEAD` characters before the match, otherwise within a word.
 *
 * @param {string[]} characters
 * @param {number} firstMatch
 */
function excerptStart(characters, firstMatch) {
  if (firstMatch <= LEAD + 4) return 0;
  const space = characters.lastIndexOf(' ', firstMatch - LEAD);
  return space >= firstMatch - 2 * LEAD ? space + 1 : firstMatch - LEAD;
}

/** The start of a local day in microseconds. @param {string} date value of a date field @param {number} [later] days */
export function startOfDay(date, later = 0) {
  if (!date) return undefined;
  const day = new Date(`${date}T00:00`);
  const time = day.setDate(day.getDate() + later) * 1000;
  return Number.isNaN(time) ? undefined : Math.min(Math.max(0, time), Number.MAX_SAFE_INTEGER);
}

export class SearchView {
  /** What the dialog had when it was closed. @type {Filters} */
  #last = { text: '', key: '', from: '', since: '', until: '' };

  /** @param {Needs} page */
  constructor(page) {
    this.ui = page.ui;
    this.page = page;
  }

  /** Finds the first results, for the list of chats. Returns a function that draws their rows. @param {string} text */
  async first(text) {
    const { ui, page } = this;
    const { messages, indexing } = await findMessages(page, { text, limit: FIRST_RESULTS });
    const draws = messages.map((m) =>
      drawer(ui, (/** @type {Hit} */ hit) => hitRow(ui, hit, () => page.navigation.openAt(m))),
    );
    return () => {
      const rows = messages.map((m, i) => draws[i](hitValues(page, m, text)));
      return indexing ? [...rows, h('li', { class: 'list-more hint' }, ui.t('search.indexing'))] : rows;
    };
  }

  /**
   * Opens the dialog. With the same text or chat as the last time, it has the same filters.
   * @param {{text?: string, key?: string}} start
   */
  open({ text, key }) {
    const isSame = key ? key === this.#last.key : text === this.#last.text;
    const filters = isSame ? this.#last : { text: text ?? '', key: key ?? '', from: '', since: '', until: '' };
    new SearchDialog(this.page, filters, (used) => (this.#last = used));
  }
}

/**
 * A page of results, after the names in it are loaded.
 * @param {Needs} page
 * @param {import('../model/types.js').MessageQuery} query
 */
async function findMessages(page, query) {
  const results = await page.search.messages(query);
  const users = results.messages.flatMap((m) => [m.from, page.store.people.partner(m) || m.from]);
  await Promise.all([page.names.load(users), page.names.loadFormer(results.messages)]);
  return results;
}

/**
 * All text in which the server searches, with its marks if it is Markdown.
 * @param {Needs} page
 * @param {Message} m
 */
function searchedText({ ui, store }, m) {
  if (isHidden(m, store.people)) return ui.t('hidden');

  const what = describe(m);
  if (what.as === 'text') return what.text + (what.rest ?? '');
  if ('caption' in what && what.caption) return `${what.as === 'file' ? what.name : ''} ${what.caption}`;
  if (what.as === 'card') return `${what.title} ${what.text}`;
  if (what.as === 'bundle') return what.lines.join(' ');

  const fields = what.as === 'unknown' ? [m.content, m.content?.title, m.content?.content, m.content?.text] : [];
  return fields.filter((text) => typeof text === 'string').join(' ') || preview(m, ui.t, store.people, ui.now());
}

/** @param {Needs} page @param {Message} m @param {string} query */
function hitValues(page, m, query) {
  const { t, texts } = page.ui;
  const { people } = page.store;
  const peer = people.peer(m);
  const what = describe(m);
  return {
    key: `${m.id} ${keyOf(m.kind, m.target)}`,
    peer,
    time: listTime(m.time, Date.now(), texts.locale, { yesterday: t('yesterday') }),
    fullTime: fullTime(m.time, texts.locale),
    sender: m.from !== peer.id && t('list.from', { name: m.mine ? t('search.me') : people.name(m.from), text: '' }),
    audience: audienceMark(page.ui, m),
    text: searchedText(page, m),
    markdown: what.as === 'text' && what.markdown && !isHidden(m, people),
    query,
  };
}

/** @param {import('./ui.js').Ui} ui @param {Hit} hit @param {() => void} onclick */
function hitRow({ avatar }, hit, onclick) {
  const time = h('time', { class: 'chat-time', title: hit.fullTime }, hit.time);
  const top = h(
    'span',
    { class: 'chat-top' },
    h('span', { class: 'chat-name' }, withDirection(fullName(hit.peer))),
    time,
  );
  const pieces = excerpt(wordsOf(hit.text, hit), hit.query);
  const parts = pieces.map(({ text, marked }) => (marked ? h('mark', {}, text) : text));
  const dir = directionOf(pieces.map(({ text }) => text).join(''));
  const bottom = h('span', { class: 'hit-text' }, hit.sender, hit.audience, h('bdi', { dir }, parts));
  return h('li', { class: 'hit', 'data-key': hit.key }, rowButton({ onclick }, avatar(hit.peer), top, bottom));
}

/**
 * @param {HTMLSelectElement} select
 * @param {string} emptyLabel of the first option, whose value is ''
 * @param {[string, string][]} options values and labels
 * @param {string} value
 */
function setOptions(select, emptyLabel, options, value) {
  const elements = [['', emptyLabel], ...options].map(([id, name]) => h('option', { value: id }, name));
  fill(select, elements);
  select.value = value;
}

class SearchDialog {
  #input;
  #chat = h('select');
  #from = h('select');
  #since;
  #until;
  #status = h('p', { class: 'people-status', role: 'status' });
  #list;
  #more;
  /** Number of the newest search. Earlier ones have no effect. */
  #turn = 0;
  /** Where the next page of results begins. @type {string | undefined} */
  #next;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /**
   * Opens the dialog, and searches.
   * @param {Needs} page
   * @param {Filters} filters
   * @param {(filters: Filters) => void} remember gets the filters of each search
   */
  constructor(page, filters, remember) {
    const { t } = page.ui;
    this.page = page;
    this.ui = page.ui;
    this.remember = remember;

    this.#input = h('input', {
      type: 'search',
      autocomplete: 'off',
      value: filters.text,
      'aria-label': t('search.title'),
      placeholder: t('list.search'),
    });
    this.#since = h('input', { type: 'date', value: filters.since, max: '9999-12-31' });
    this.#until = h('input', { type: 'date', value: filters.until, max: '9999-12-31' });
    this.#list = h('ul', { class: 'hits', 'aria-label': t('search.messages') });
    const loadMore = () => this.#search(this.#next);
    this.#more = h('button', { type: 'button', class: 'link', hidden: true, onclick: loadMore }, t('more'));

    this.#listenToFields();
    this.#listenToResults();
    this.#listChats(filters.key);
    this.#listSenders(filters.from);

    this.dialog = dialog(this.ui, 'picker-dialog search-dialog', t('search.title'), this.#body());
    // Search again when a listed message has changed, or a history was cleared (no `id`).
    const unwatch = page.search.watch((id) => {
      if (!id || this.#list.querySelector(`[data-key^="${id}"]`)) this.#search();
    });
    this.dialog.addEventListener('close', () => {
      this.#turn++;
      clearTimeout(this.#timer);
      unwatch();
    });

    this.#input.focus();
    this.#search();
  }

  #body() {
    const field = (/** @type {string} */ name, /** @type {HTMLElement} */ control) => {
      control.id = `search-${name}`;
      return h('div', { class: 'field' }, h('label', { for: control.id }, this.ui.t(`search.${name}`)), control);
    };
    const box = h('div', { class: 'search' }, h('span', { class: 'search-icon' }, icon('search')), this.#input);
    const filters = h(
      'div',
      { class: 'filters' },
      !this.page.store.only && field('chat', this.#chat),
      field('from', this.#from),
      field('since', this.#since),
      field('until', this.#until),
    );
    const results = h('div', { class: 'people' }, this.#list, h('p', { class: 'list-more' }, this.#more));
    return h('div', { class: 'picker' }, box, filters, this.#status, results);
  }

  #buttons() {
    return [...this.#list.querySelectorAll('button')];
  }

  #listenToFields() {
    const searchSoon = () => {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.#search(), TYPING_PAUSE);
    };

    this.#input.addEventListener('input', (e) => {
      // The letters that an input method shows are not the user's text.
      if (!(/** @type {InputEvent} */ (e).isComposing)) searchSoon();
    });
    this.#input.addEventListener('compositionend', searchSoon);
    this.#input.addEventListener('keydown', (e) => {
      if (isComposing(e) || (e.key !== 'Enter' && e.key !== 'ArrowDown')) return;
      if (e.key === 'Enter') this.#search();
      else this.#buttons()[0]?.focus();
      e.preventDefault();
    });

    for (const filter of [this.#chat, this.#from, this.#since, this.#until])
      filter.addEventListener('change', searchSoon);
    this.#chat.addEventListener('change', () => this.#listSenders(this.#from.value));
  }

  #listenToResults() {
    this.#list.addEventListener('keydown', (e) => {
      const buttons = this.#buttons();
      const at = buttons.indexOf(/** @type {any} */ (this.ui.focused));
      const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: buttons.length - 1 }[e.key];
      if (to === undefined) return;
      if (to < 0) this.#input.focus();
      else (buttons[to] ?? this.#more).focus();
      e.preventDefault();
    });

    // The Tab key stops at one result.
    this.#list.addEventListener('focusin', (e) => {
      for (const button of this.#buttons()) button.tabIndex = button === e.target ? 0 : -1;
    });
  }

  /** @returns {Filters} */
  #filters() {
    return {
      text: this.#input.value.trim(),
      key: this.#chat.value,
      from: this.#from.value,
      since: this.#since.value,
      until: this.#until.value,
    };
  }

  /** @param {string} [before] where a further page begins. Without it, the results are replaced */
  async #search(before) {
    const { explain, t } = this.ui;
    clearTimeout(this.#timer);
    const turn = ++this.#turn;
    const filters = this.#filters();
    this.remember(filters);

    const query = {
      text: filters.text,
      from: filters.from || undefined,
      since: startOfDay(filters.since),
      until: startOfDay(filters.until, 1),
    };
    const isEmpty = !fold(query.text).trim() && !query.from && query.since === undefined && query.until === undefined;
    fill(this.#status, t(isEmpty ? 'search.hint' : 'search.busy'));
    if (!before) this.#more.hidden = true;
    if (isEmpty) return fill(this.#list);

    try {
      const chat = filters.key ? parseKey(filters.key) : {};
      const results = await findMessages(this.page, { ...query, ...chat, before, limit: PAGE_SIZE });
      if (turn === this.#turn) this.#showResults(results, filters.text, before);
    } catch (e) {
      if (turn !== this.#turn) return;
      if (!before) fill(this.#list);
      const retry = h('button', { type: 'button', class: 'link', onclick: () => this.#search(before) }, t('retry'));
      fill(this.#status, explain(e), ' ', retry);
    }
  }

  /** @param {Awaited<ReturnType<typeof findMessages>>} results @param {string} text @param {string} [before] */
  #showResults({ messages, next, more, indexing }, text, before) {
    const { t } = this.ui;
    const list = this.#list;
    const jumpTo = (/** @type {Message} */ m) => {
      this.dialog.close();
      this.page.navigation.openAt(m);
    };

    const rows = messages.map((m) => hitRow(this.ui, hitValues(this.page, m, text), () => jumpTo(m)));
    if (before) {
      list.append(...rows);
      (rows[0] ?? list.lastElementChild)?.querySelector('button')?.focus();
    } else {
      fill(list, rows);
      list.querySelector('button')?.setAttribute('tabindex', '0');
    }
    this.#next = next;
    this.#more.hidden = !more;

    const n = list.childElementCount;
    const countKey = more ? 'search.found.more' : 'search.found';
    fill(this.#status, n ? t(countKey, { n }) : t('list.nothing'), indexing && ` · ${t('search.indexing')}`);
  }

  /** @param {string} chosen */
  #listChats(chosen) {
    const { store } = this.page;
    const known = [...store.list(), ...store.people.groups()].map((c) => c.key);
    const keys = new Set([...known, chosen].filter(Boolean));
    /** @type {[string, string][]} */
    const options = [...keys].map((key) => [key, fullName(store.people.peer(parseKey(key)))]);
    setOptions(this.#chat, this.ui.t('search.chat.all'), options, chosen);
  }

  /**
   * Offers the users of the chosen chat, or all that the page knows. For a group, that first list is replaced when its
   * members are loaded.
   *
   * @param {string} chosen
   */
  async #listSenders(chosen) {
    const { store, groups, names } = this.page;
    const { people } = store;
    const key = this.#chat.value;
    const chat = key ? parseKey(key) : null;

    // A conversation without a symbol is shown as a person.
    const isBetweenTwo = chat && (people.isNotes(chat) || !people.peer(chat).symbol);
    const known = isBetweenTwo ? [people.partner(chat) || chat.target] : people.others().map((person) => person.id);
    this.#drawSenders(known, chosen);
    if (!chat || !hasMembers(chat)) return;

    await groups
      .loadMembers(key)
      .then(() => groups.loadManyMembers(key))
      .catch(() => {});
    const members = people.group(key)?.users ?? [];
    const ids = [...members, ...(store.threads.get(key)?.items ?? []).map((item) => item.from)];
    await names.load(ids);
    if (members.length && this.#chat.value === key) this.#drawSenders(ids, this.#from.value);
  }

  /** @param {string[]} ids @param {string} chosen */
  #drawSenders(ids, chosen) {
    const { t, texts } = this.ui;
    const { people } = this.page.store;
    const others = [...new Set([...ids, chosen])]
      .filter((id) => id && id !== people.me.id)
      .map((id) => people.person(id));
    others.sort((a, b) => a.name.localeCompare(b.name, texts.locale));

    /** @type {[string, string][]} */
    const options = others.map(({ id, name }) => [id, name]);
    setOptions(this.#from, t('search.from.all'), [[people.me.id, t('search.me')], ...options], chosen);
  }
}
