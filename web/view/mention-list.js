/**
 * Completes mentions: a list of members appears while the user types a name after `@`.
 *
 * The text field keeps the focus. `aria-activedescendant` tells screen readers which member is selected.
 */

import { distinctId } from '../format.js';
import { directionOf } from '../language/direction.js';
import { afterChange, EVERYBODY, findMentions, matching, mentionQuery, typedMention } from '../model/mentions.js';
import { fill, h, reveal } from './dom.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/mentions.js').Mention} Mention */
/** @typedef {import('../model/types.js').Person & {symbol?: 'people', alias?: string}} Person `alias`: the user's remark, which the text does not get */

/** Maximum number of members in the list. */
const MAX = 8;

export class MentionList {
  /** @type {Person[]} */
  #people = [];
  #selected = 0;
  /** Whether the user is typing a name, and has not closed the list. */
  #isWanted = false;
  /** The members whom the user has chosen, and the text in which they have these places. @type {Mention[]} */
  chosen = [];
  #text = '';

  /**
   * @param {Ui} ui
   * @param {HTMLTextAreaElement} input
   * @param {HTMLElement} place
   * @param {() => Person[]} members whom the user can mention
   * @param {() => Promise<unknown>} loadMembers loads those that are missing
   */
  constructor(ui, input, place, members, loadMembers) {
    const { t } = ui;
    this.ui = ui;
    this.input = input;
    this.members = members;
    this.list = h('ul', { id: input.id.replace('input', 'mentions'), class: 'mentions', role: 'listbox', tabindex: 0, 'aria-label': t('mention.title'), hidden: true });
    place.append(this.list);
    input.setAttribute('aria-autocomplete', 'list');
    input.setAttribute('aria-controls', this.list.id);
    input.addEventListener('input', (e) => this.#changed(/** @type {InputEvent} */ (e)));
    for (const name of ['input', 'click']) input.addEventListener(name, () => this.update());
    input.addEventListener('input', () => this.#query() && loadMembers());
    input.addEventListener('blur', () => this.#close());
  }

  /** The ids of the chosen members, in the order of the text. A typed name can have become a longer one, such as Bo and Bo Li. */
  get users() {
    const found = this.chosen.some(({ typed }) => typed) ? findMentions(this.#text, this.members()) : [];
    const longer = (/** @type {Mention} */ one) => (one.typed && found.find(({ from, to }) => from === one.from && to > one.to)) || one;
    return this.chosen.toSorted((a, b) => a.from - b.from).map((one) => longer(one).id);
  }

  /** Replaces the text of the field. @param {string} text @param {Mention[]} [chosen] */
  setText(text, chosen = []) {
    this.input.value = this.#text = text;
    this.chosen = chosen;
    this.input.dir = directionOf(text, chosen);
    this.#close();
  }

  /** @param {InputEvent} e */
  #changed({ data, inputType }) {
    const { value, selectionStart: caret } = this.input;
    this.chosen = afterChange(this.chosen, this.#text, value, caret);
    this.#text = value;
    this.input.dir = directionOf(value, this.chosen);

    const isTyped = inputType === 'insertText' || inputType === 'insertCompositionText';
    const found = isTyped && data && typedMention(value, caret - data.length, caret, this.members());
    if (found && !this.chosen.some(({ from, typed }) => from === found.from && !typed)) this.#accept(found.person, found.from);
  }

  /** Makes a typed name a mention. Once it has ended, it gets the member's spelling. @param {Person} person @param {number} from */
  #accept(person, from) {
    const { input } = this;
    const mention = `@${person.name}`;
    const to = from + mention.length;
    if (to < input.selectionStart && !input.value.startsWith(mention, from)) input.setRangeText(mention, from, to, 'preserve');
    this.#add(this.chosen, { from, to, id: person.id, typed: true });
  }

  /** @param {Mention[]} others @param {Mention} mention replaces one at the same place */
  #add(others, mention) {
    this.chosen = [...others.filter(({ from }) => from !== mention.from), mention];
    this.#text = this.input.value;
    this.input.dispatchEvent(new Event('input'));
  }

  /** Shows the members that match the text before the cursor. */
  update() {
    this.#isWanted = Boolean(this.#query());
    this.#show(this.#matches());
  }

  /** Members or their names may have been loaded. New messages change their order, which must not move the selection. */
  refresh() {
    if (!this.#isWanted) return;
    const found = this.#matches();
    const isRenamed = found.some((one) => this.#people.some(({ id, name }) => id === one.id && name !== one.name));
    if (found.length !== this.#people.length || isRenamed) this.#show(found);
  }

  #close() {
    this.#isWanted = false;
    this.#show([]);
  }

  #matches() {
    const query = this.#query();
    const found = query ? matching(this.members(), query.query) : [];
    // Everybody comes last, so that nobody notifies all members by mistake.
    return [...found.filter((p) => p.id !== EVERYBODY).slice(0, MAX), ...found.filter((p) => p.id === EVERYBODY)];
  }

  #query() {
    const { selectionStart, selectionEnd, value } = this.input;
    const query = selectionStart === selectionEnd ? mentionQuery(value, selectionStart) : null;
    // What follows a name from the list is ordinary text.
    const isComplete = this.chosen.some(({ from, to, typed }) => from === query?.from && !typed && to < selectionStart);
    return isComplete ? null : query;
  }

  /** @param {Person[]} people */
  #show(people) {
    const { t, announce } = this.ui;
    if (people.length && this.list.hidden) announce(t('mention.count', { n: people.length }));
    this.#people = people;
    this.#selected = 0;
    this.list.hidden = !people.length;
    this.#render();
  }

  #render() {
    const { t, avatar } = this.ui;
    this.list.setAttribute('aria-label', t('mention.title'));
    fill(this.list, ...this.#people.map((p, i) => h('li', {
      id: `${this.list.id}-${i}`, class: 'person', role: 'option', 'aria-selected': String(i === this.#selected),
      onclick: () => this.#choose(p),
    }, avatar(p, { size: 'small' }), h('span', { class: 'person-name' }, p.alias || p.name),
    h('span', { class: 'person-id' }, p.id === EVERYBODY ? t('mention.all.hint') : p.alias ? p.name : distinctId(p)))));
    if (this.#people.length) this.input.setAttribute('aria-activedescendant', `${this.list.id}-${this.#selected}`);
    else this.input.removeAttribute('aria-activedescendant');
    reveal(this.list.querySelector('[aria-selected="true"]'), this.list);
  }

  /** @param {Person} person */
  #choose(person) {
    const from = this.#query()?.from;
    if (from === undefined) return;
    const { input } = this;
    const mention = `@${person.name}`;
    input.setRangeText(`${mention} `, from, input.selectionStart, 'end');
    const others = afterChange(this.chosen, this.#text, input.value, input.selectionStart);
    this.#add(others, { from, to: from + mention.length, id: person.id, typed: false });
  }

  /** @param {KeyboardEvent} e @returns {boolean} whether the key was for the list */
  keydown(e) {
    const n = this.#people.length;
    if (!n) return false;
    if (e.key === 'ArrowDown') this.#selected = (this.#selected + 1) % n;
    else if (e.key === 'ArrowUp') this.#selected = (this.#selected + n - 1) % n;
    else if ((e.key === 'Enter' && !e.shiftKey) || e.key === 'Tab') this.#choose(this.#people[this.#selected]);
    else if (e.key === 'Escape') this.#close();
    else return false;
    if (e.key.startsWith('Arrow')) this.#render();
    e.preventDefault();
    return true;
  }
}
