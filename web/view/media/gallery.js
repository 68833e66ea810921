/**
 * The dialog with the photos, videos and files of a conversation, newest first.
 */

import { bytes, listTime } from '../../format.js';
import { isHidden } from '../../model/blocked.js';
import { typesIn } from '../../model/classes.js';
import { describe } from '../../model/content.js';
import { attachment } from './attachment-card.js';
import { dialog } from '../dialogs.js';
import { fill, h, icon } from '../dom.js';
import { pictureSource } from '../media.js';
import { followRecalls, Viewer } from './viewer.js';

export { Viewer };

/** @typedef {import('../ui.js').Ui} Ui */
/** @typedef {import('../../model/types.js').Message} Message */

/**
 * @typedef {object} Tab
 * @property {string} title
 * @property {string[]} types its message classes
 * @property {HTMLElement} list
 * @property {string} [next] where its next page begins
 * @property {'new' | 'loading' | 'more' | 'complete'} state
 * @property {string} [error]
 */

export class Gallery {
  /** @type {import('./viewer.js').Shown[]} */
  #pictures = [];
  /** @type {Tab[]} */
  #tabs;
  #tab;
  #buttons;
  #status = h('p', { class: 'people-status', role: 'status' });
  #more;

  /**
   * Opens the dialog.
   *
   * @param {Ui} ui
   * @param {(types: string[], before?: string) => Promise<{messages: Message[], next?: string}>} find newest first
   * @param {import('../../model/people.js').People} people
   */
  constructor(ui, find, people) {
    const { t } = ui;
    this.ui = ui;
    this.find = find;
    this.people = people;

    this.#tabs = [
      {
        title: t('gallery.pictures'),
        types: typesIn('pictures'),
        list: h('ul', { class: 'gallery' }),
        state: 'new',
      },
      { title: t('gallery.files'), types: typesIn('files'), list: h('ul', { class: 'gallery-files' }), state: 'new' },
    ];
    this.#tab = this.#tabs[0];

    this.#buttons = this.#tabs.map((tab) =>
      h('button', { type: 'button', onclick: () => this.#choose(tab) }, tab.title),
    );
    this.#more = h(
      'button',
      { type: 'button', class: 'link', onclick: () => this.#load(this.#tab) },
      t('gallery.more'),
    );

    this.dialog = dialog(
      ui,
      'info-dialog gallery-dialog',
      t('gallery.title'),
      h('div', { class: 'tabs' }, this.#buttons),
      this.#tabs.map((tab) => tab.list),
      this.#status,
      this.#more,
    );
    followRecalls(this.dialog, this.#pictures, (id) => {
      this.dialog.element.querySelector(`li[data-id="${id}"]`)?.remove();
      this.#drawStatus();
    });
    this.#choose(this.#tab);
  }

  /** @param {Tab} chosen */
  #choose(chosen) {
    this.#tab = chosen;
    this.#tabs.forEach((tab, i) => {
      tab.list.hidden = tab !== chosen;
      this.#buttons[i].ariaPressed = String(tab === chosen);
    });
    if (chosen.state === 'new') this.#load(chosen);
    else this.#drawStatus();
  }

  /** @param {Tab} tab */
  async #load(tab) {
    if (tab.state === 'loading') return;
    Object.assign(tab, { state: 'loading', error: '' });
    this.#drawStatus();
    try {
      const { messages, next } = await this.find(tab.types, tab.next);
      for (const message of messages) tab.list.append(this.#item(message) ?? '');
      Object.assign(tab, { next, state: next ? 'more' : 'complete' });
    } catch (e) {
      Object.assign(tab, { state: 'more', error: this.ui.explain(e) });
    }
    this.#drawStatus();
  }

  #drawStatus() {
    const { t } = this.ui;
    const { list, state, error } = this.#tab;
    if (state === 'complete' && this.ui.focused === this.#more)
      this.#buttons[this.#tabs.indexOf(this.#tab)].focus({ preventScroll: true });
    this.#more.hidden = state === 'complete' || (state === 'loading' && !this.#tab.next);
    const empty = !list.childElementCount && t(state === 'complete' ? 'gallery.none' : 'gallery.none.yet');
    fill(this.#status, state === 'loading' ? t('thread.loading') : error || empty);
  }

  /** @param {Message} m @returns {HTMLElement | null} null if it is hidden, or has neither a picture nor a file */
  #item(m) {
    if (isHidden(m, this.people)) return null;

    const { t, texts, links } = this.ui;
    const what = describe(m);
    if ('url' in what && links.isGone(what.url)) return null;

    const time = listTime(m.time, Date.now(), texts.locale, { yesterday: t('yesterday') });
    const origin = `${this.people.name(m.from)} · ${time}`;
    if (what.as === 'file') {
      const facts = [bytes(what.size, texts.locale), origin];
      const url = links.downloadUrl(what.url, what.name);
      return h('li', { 'data-id': m.id }, attachment('file', what.name || t('file.name'), facts, url));
    }

    if (what.as !== 'image' && what.as !== 'video') return null;
    if (!what.url && !pictureSource(what.data)) return null;
    return h('li', { 'data-id': m.id }, this.#addPicture({ ...what, id: m.id }, origin));
  }

  /**
   * Adds a photo or a video to those of the viewer, and returns the button that opens it.
   * @param {import('./viewer.js').Shown} what
   * @param {string} origin its sender and time
   */
  #addPicture(what, origin) {
    const { t, links } = this.ui;
    const index = this.#pictures.push(what) - 1;
    const onclick = () => new Viewer(this.ui, this.#pictures, index);

    const src =
      pictureSource(what.data) || (what.as === 'image' && links.isOwnFile(what.url) ? links.fileUrl(what.url) : '');
    const label = `${t(what.as === 'video' ? 'video.open' : 'image.open')}: ${origin}`;
    return h(
      'button',
      { type: 'button', 'aria-label': label, title: origin, onclick },
      src ? h('img', { src, alt: '', loading: 'lazy' }) : icon('image'),
      what.as === 'video' && h('span', { class: 'photo-play' }, icon('play')),
    );
  }
}
