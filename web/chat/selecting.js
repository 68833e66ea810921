/**
 * Selects messages of the open conversation, to forward, copy or delete them together.
 */

import { fullTime } from '../format.js';
import { describe } from '../model/content.js';
import { textOf } from '../model/replies.js';
import { isSelectable, MAX_SELECTED, Selection } from '../model/selection.js';
import { copyText } from '../view/clipboard.js';
import { audienceMark, previewIn } from '../view/preview.js';
import { SelectionView } from '../view/selection.js';
import { isForwardable, isRemovable } from '../view/thread/message-menu.js';
import { askAndForward, askAndRemove, canForward, summaryOf } from './batch.js';

/** @typedef {import('../model/types.js').Item} Item */
/** @typedef {import('./assembly.js').Needs<'ui' | 'store' | 'views' | 'chat' | 'actions' | 'unconfirmed'>} Needs */

/**
 * Messages as text for the clipboard, each below its sender and time. Others can read it, so it has no remarks.
 * @param {Needs} needs
 * @param {Item[]} items
 */
function transcriptOf({ ui, store }, items) {
  const paragraphs = items.map((item) => {
    const head = `${store.people.publicName(item.from, store.open)}, ${fullTime(item.time, ui.texts.locale)}`;
    const words = textOf(item) ?? describe(item).caption ?? '';
    return `${head}\n${audienceMark(ui, item)}${words || previewIn(ui, item, store.people)}`;
  });
  return paragraphs.join('\n\n');
}

export class Selecting {
  /** @type {{key: string, selection: Selection} | undefined} */
  #open;
  #needs;
  #view;

  /** @param {Needs} needs */
  constructor(needs) {
    const close = () => this.close();
    this.#needs = needs;
    this.#view = new SelectionView(needs.ui, {
      rows: () => needs.views.thread?.drawnRows ?? [],
      toggle: (items) => this.#change('toggle', items),
      extendTo: (items) => this.#change('extendTo', items),
      forward: () => askAndForward(needs, this.#items, close),
      copy: () => copyText(needs.ui, transcriptOf(needs, this.#items)),
      remove: () => askAndRemove(needs, this.#items, close),
      close,
    });
  }

  get isOpen() {
    return this.#open !== undefined;
  }

  get #items() {
    return this.#open?.selection.items ?? [];
  }

  /** @param {Item[]} items */
  begin(items) {
    const { ui, store } = this.#needs;
    const key = store.open;
    const candidates = () => store.thread(key).items.filter((item) => isSelectable(item, store.people));
    this.#open = { key, selection: new Selection(candidates) };
    this.#change('toggle', items);
    this.#view.focus(items[0]);
    ui.layoutChanged();
  }

  close() {
    const { ui, store } = this.#needs;
    this.#open = undefined;
    store.notify('thread');
    ui.layoutChanged();
  }

  /** @param {'toggle' | 'extendTo'} how @param {Item[]} items @returns {boolean} false: that would be too many */
  #change(how, items) {
    const { ui, store } = this.#needs;
    if (!this.#open || !this.#areSelectable(items)) return true;

    const fits = this.#open.selection[how](items);
    if (!fits) ui.toast(ui.t('message.select.limit', { n: MAX_SELECTED }));
    store.notify('thread');
    return fits;
  }

  /** @param {Item[]} items */
  #areSelectable(items) {
    return items.every((item) => isSelectable(item, this.#needs.store.people));
  }

  /** @param {Item[]} items @returns {import('../view/thread/types.js').Check | undefined} */
  check(items) {
    if (!this.#open || !this.#areSelectable(items)) return undefined;

    const { ui, store } = this.#needs;
    const sender = items[0].mine ? ui.t('you') : store.people.name(items[0].from, this.#open.key);
    return {
      state: this.#open.selection.stateOf(items),
      label: `${sender}: ${summaryOf(this.#needs, items)}`,
    };
  }

  draw() {
    const { ui, store } = this.#needs;
    if (this.#open && (this.#open.key !== store.open || !ui.has('select'))) this.close();

    const conversation = store.conversations.get(store.open);
    if (!this.#open || !conversation) return this.#view.draw(null);

    const items = this.#items;
    this.#view.draw({
      count: items.length,
      forward: {
        isOffered: canForward(this.#needs),
        isReady: items.some((item) => isForwardable(ui, item)),
      },
      copy: { isOffered: true, isReady: items.length > 0 },
      remove: { isOffered: isRemovable(ui, conversation), isReady: items.length > 0 },
    });
  }
}
