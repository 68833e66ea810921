/**
 * The bar above the messages of a hosted group that shows a new announcement: a text for all members.
 */

import { beginning } from '../../model/fields.js';
import { hasNewAnnouncement } from '../../model/roles.js';
import { ANNOUNCEMENTS } from '../../service/stored.js';
import { fill, h, iconButton } from '../dom.js';
import { drawer } from '../draw.js';
import { barButton } from './bar-button.js';

/** @typedef {{key: string, announcement: string}} Values */

/** Groups for which the browser remembers the announcement that the user has seen. */
const REMEMBERED = 200;

export class GroupBars {
  #element = h('div', { id: 'bars', class: 'bars' });
  #draw;

  /**
   * @param {import('../ui.js').Ui} ui
   * @param {import('../../model/store.js').Store} store
   * @param {import('../../base/storage.js').SafeStorage} storage
   * @param {object} actions
   * @param {() => void} actions.announcement opens a dialog
   */
  constructor(ui, store, storage, actions) {
    this.ui = ui;
    this.store = store;
    this.storage = storage;
    this.actions = actions;
    this.#draw = drawer(ui, (/** @type {Values} */ values) => this.#fill(values));
    // The bar of the pins can have been added first.
    (ui.frame.querySelector('#pins') ?? ui.byId('log', HTMLElement).parentElement)?.before(this.#element);
  }

  /** The time of the announcement that the user has seen, by conversation key. @returns {Record<string, number>} */
  get #seen() {
    return { ...this.storage.getJson(ANNOUNCEMENTS) };
  }

  draw() {
    const { people, open } = this.store;
    const { hosted } = people.group(open) ?? {};
    const announcement =
      hosted && hasNewAnnouncement(hosted, people.me.id, this.#seen[open]) ? beginning(hosted.announcement, 200) : '';
    this.#draw({ key: open, announcement });
  }

  /** @param {Values} values */
  #fill({ announcement }) {
    const { ui } = this;
    if (this.#element.contains(ui.focused)) ui.byId('log', HTMLElement).focus({ preventScroll: true });
    fill(this.#element, announcement && this.#announcement(announcement));
  }

  /** @param {string} text */
  #announcement(text) {
    const { t } = this.ui;
    const read = () => {
      this.#markSeen();
      this.actions.announcement();
    };
    const button = barButton('announce', t('announcement'), text, read);
    const hide = iconButton('close', t('announcement.hide'), () => this.#markSeen());
    return h('div', { class: 'bar bar-announcement' }, button, hide);
  }

  #markSeen() {
    const { people, open } = this.store;
    // The newest entries are last. One place stays free for the open group.
    const others = Object.entries(this.#seen)
      .filter(([key]) => key !== open)
      .slice(1 - REMEMBERED);
    const seen = Object.fromEntries([...others, [open, people.group(open)?.hosted?.announcement_at]]);
    this.storage.setItem(ANNOUNCEMENTS, JSON.stringify(seen));
    this.draw();
  }
}
