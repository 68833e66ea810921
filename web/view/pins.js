/**
 * The dialog with the pinned messages of a conversation. It follows their changes.
 */

import { directionOf } from '../language/direction.js';
import { dialog } from './dialogs.js';
import { h, iconButton, refill } from './dom.js';
import { drawer } from './draw.js';

/**
 * @typedef {{kind: number, target: string, id: string}} MessageRef
 * @typedef {{message: MessageRef, person: ReturnType<import('../model/people.js').People['person']>, text: string}} Pin
 * @typedef {{mayChange: boolean, pins: Pin[]}} Values
 */

/**
 * @param {import('./ui.js').Ui} ui
 * @param {import('../model/store.js').Store} store
 * @param {object} actions
 * @param {() => Values} actions.values
 * @param {(id: string) => void} actions.jump
 * @param {(message: MessageRef) => void} actions.unpin
 */
export function showPins(ui, store, { values, jump, unpin }) {
  const { t } = ui;
  const body = h('div', { class: 'info' });
  const opened = dialog(ui, 'pins-dialog', t('pins.title'), body);

  /** @param {Pin} pin @param {boolean} mayChange */
  function row({ message, person, text }, mayChange) {
    function onclick() {
      opened.close();
      jump(message.id);
    }

    const name = h('span', { class: 'person-name' }, person.name);
    const words = h('span', { class: 'pin-text', dir: directionOf(text) }, text);
    const props = { type: 'button', class: 'person', 'data-focus': message.id, onclick };
    const button = h('button', props, ui.avatar(person), h('span', { class: 'person-text' }, name, words));
    if (!mayChange) return h('li', { class: 'member' }, button);

    const remove = iconButton('close', t('pins.remove', { text }), () => unpin(message));
    remove.dataset.focus = `unpin ${message.id}`;
    return h('li', { class: 'member' }, button, remove);
  }

  const draw = drawer(ui, (/** @type {Values} */ { mayChange, pins }) => {
    const rows = pins.map((pin) => row(pin, mayChange));
    refill(ui, body, rows.length ? h('ul', { class: 'people' }, rows) : h('p', { class: 'hint' }, t('pins.none')));
  });
  const update = () => draw(values());
  store.addEventListener('change', update);
  opened.addEventListener('close', () => store.removeEventListener('change', update));
  update();
}
