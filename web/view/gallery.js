/**
 * The dialog with the photos, videos and files of a conversation, newest first.
 */

import { bytes, listTime } from '../format.js';
import { t, texts } from '../language.js';
import { describe } from '../model/content.js';
import { attachment } from './bubble.js';
import { dialog } from './dialogs.js';
import { fill, h, icon } from './dom.js';
import { fileUrl, isOwnFile } from './links.js';
import { pictureSource } from './media.js';
import { Viewer } from './viewer.js';

/** @typedef {import('../model/types.js').Message} Message */

/** One step reads the history until it has found this many, or has read this many pages. */
const STEP_FOUND = 30;
const STEP_PAGES = 20;

export class Gallery {
  /** @type {import('./viewer.js').Shown[]} */
  #pictures = [];
  #grid = h('ul', { class: 'gallery' });
  #files = h('ul', { class: 'gallery-files', hidden: true });
  #status = h('p', { class: 'people-status', role: 'status' });
  #more = h('button', { type: 'button', class: 'link', onclick: () => this.#load() }, t('gallery.more'));
  /** Id of the oldest message that was read. @type {string | undefined} */
  #before;
  #loading = false;
  #error = '';

  /**
   * Opens the dialog.
   *
   * @param {(before?: string) => Promise<{messages: Message[], more: boolean}>} history
   * @param {import('../model/people.js').People} people
   * @param {(e: unknown) => string} explain
   */
  constructor(history, people, explain) {
    this.history = history;
    this.people = people;
    this.explain = explain;
    const tabs = [this.#grid, this.#files].map((list, i) => h('button', { type: 'button', 'aria-pressed': String(i === 0), onclick: () => {
      tabs.forEach((tab, j) => (tab.ariaPressed = String(i === j)));
      for (const one of [this.#grid, this.#files]) one.hidden = one !== list;
      this.#drawStatus();
    } }, t(i === 0 ? 'gallery.pictures' : 'gallery.files')));
    this.dialog = dialog('info-dialog gallery-dialog', t('gallery.title'), h('div', { class: 'tabs' }, tabs), this.#grid, this.#files, this.#status, this.#more);
    this.#load();
  }

  async #load() {
    if (this.#loading) return;
    this.#loading = true;
    this.#error = '';
    this.#drawStatus();
    try {
      for (let pages = 0, found = 0; pages < STEP_PAGES && found < STEP_FOUND && !this.#more.hidden && this.dialog.open; pages++) {
        const { messages, more } = await this.history(this.#before);
        this.#before = messages[0]?.id;
        this.#more.hidden = !more;
        for (const message of messages.reverse()) found += Number(this.#add(message));
      }
    } catch (e) {
      this.#error = this.explain(e);
    }
    this.#loading = false;
    this.#drawStatus();
  }

  #drawStatus() {
    const isEmpty = !(this.#grid.hidden ? this.#files : this.#grid).childElementCount;
    fill(this.#status, this.#loading ? t('thread.loading') : this.#error || (isEmpty && t(this.#more.hidden ? 'gallery.none' : 'gallery.none.yet')));
  }

  /** @param {Message} m @returns {boolean} whether it has a picture or a file */
  #add(m) {
    const what = describe(m);
    const origin = `${this.people.name(m.from)} · ${listTime(m.time, Date.now(), texts.locale, { yesterday: t('yesterday') })}`;
    if (what.as === 'file') {
      this.#files.append(h('li', {}, attachment('file', what.name || t('file.name'), [bytes(what.size), origin], what.url).body));
      return true;
    }
    if ((what.as !== 'image' && what.as !== 'video') || !(what.url || pictureSource(what.data))) return false;
    const index = this.#pictures.push(what) - 1;
    const src = pictureSource(what.data) || (what.as === 'image' && isOwnFile(what.url) ? fileUrl(what.url) : '');
    const label = `${t(what.as === 'video' ? 'video.open' : 'image.open')}: ${origin}`;
    this.#grid.append(h('li', {}, h('button', { type: 'button', 'aria-label': label, title: origin, onclick: () => new Viewer(this.#pictures, index) },
      src ? h('img', { src, alt: '', loading: 'lazy' }) : icon('image'), what.as === 'video' && h('span', { class: 'photo-play' }, icon('play')))));
    return true;
  }
}
