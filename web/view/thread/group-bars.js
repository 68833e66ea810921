/**
 * The bars above the messages of a hosted group: a new announcement, and the newest pinned message.
 *
 * The announcement of a hosted group is a text for all members. `unseenPins` are pinned messages that this user cannot
 * see.
 */

import { directionOf } from '../../language/direction.js';
import { beginning } from '../../model/fields.js';
import { hasNewAnnouncement } from '../../model/roles.js';
import { ANNOUNCEMENTS } from '../../service/stored.js';
import { fill, h, icon, iconButton } from '../dom.js';
import { drawer } from '../draw.js';

/** @typedef {{key: string, announcement: string, pinId?: string, pinText: string, pins: number}} Values */

/** Groups for which the browser remembers the announcement that the user has seen. */
const REMEMBERED = 200;

/** @param {Parameters<typeof icon>[0]} symbol @param {string} title @param {string} text @param {() => void} onclick */
function barButton(symbol, title, text, onclick) {
  const words = [h('strong', {}, title), ' ', h('span', { dir: directionOf(text) }, text)];
  return h('button', { type: 'button', class: 'bar-text', onclick }, icon(symbol), words);
}

export class GroupBars {
  #element = h('div', { id: 'bars', class: 'bars' });
  #draw;

  /**
   * @param {import('../ui.js').Ui} ui
   * @param {import('../../model/store.js').Store} store
   * @param {import('../../base/storage.js').SafeStorage} storage
   * @param {object} actions
   * @param {(id: string) => void} actions.jump
   * @param {() => void} actions.pins opens a dialog
   * @param {() => void} actions.announcement opens a dialog
   * @param {(m: import('../../model/types.js').Message) => string} actions.preview
   */
  constructor(ui, store, storage, actions) {
    this.ui = ui;
    this.store = store;
    this.storage = storage;
    this.actions = actions;
    this.#draw = drawer(ui, (/** @type {Values} */ values) => this.#fill(values));
    ui.byId('log', HTMLElement).parentElement?.before(this.#element);
  }

  /** The time of the announcement that the user has seen, by conversation key. @returns {Record<string, number>} */
  get #seen() {
    return { ...this.storage.getJson(ANNOUNCEMENTS) };
  }

  draw() {
    const { ui } = this;
    const { people, open } = this.store;
    const { hosted, pinned = [], unseenPins = [] } = people.group(open) ?? {};
    const announcement =
      hosted && hasNewAnnouncement(hosted, people.me.id, this.#seen[open]) ? beginning(hosted.announcement, 200) : '';
    const pin = hosted ? pinned[0] : undefined;
    const pins = hosted ? pinned.length + unseenPins.length : 0;
    const pinText = pin
      ? ui.t('list.from', { name: people.name(pin.from, open), text: this.actions.preview(pin) })
      : ui.t('pins.unseen');
    this.#draw({ key: open, announcement, pinId: pin?.id, pinText, pins });
  }

  /** @param {Values} values */
  #fill({ announcement, pinId, pinText, pins }) {
    const { ui } = this;
    if (this.#element.contains(ui.focused)) ui.byId('log', HTMLElement).focus({ preventScroll: true });
    fill(this.#element, announcement && this.#announcement(announcement), pins > 0 && this.#pin(pinId, pinText, pins));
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

  /**
   * @param {string | undefined} id none if the user sees no pinned message
   * @param {string} text
   * @param {number} n all pinned messages
   */
  #pin(id, text, n) {
    const { t } = this.ui;
    const open = () => (id ? this.actions.jump(id) : this.actions.pins());
    const showAll = h('button', { type: 'button', class: 'link', onclick: this.actions.pins }, t('pins.all', { n }));
    return h('div', { class: 'bar bar-pin' }, barButton('pushpin', t('pins.one'), text, open), showAll);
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
