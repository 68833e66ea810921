/**
 * The feature for pinned messages: their bar, their list, and the entry in the menu of a message.
 */

import { code } from '../base/errors.js';
import { keyOf } from '../model/conversation.js';
import { parts } from '../parts.js';
import { Pins } from '../service/pins.js';
import style from '../styles/pins.css';
import { markedPreview } from '../view/preview.js';
import { pinBar } from '../view/thread/pin-bar.js';

/**
 * @typedef {import('../model/types.js').Item} Item
 * @typedef {import('../service/pins.js').Needs & import('./assembly.js').Needs<'ui' | 'navigation'>} Needs
 */

/** @param {Needs} needs @returns {import('./thread-features.js').ThreadFeature} */
export function pins(needs) {
  const { ui, store, navigation } = needs;
  const { people } = store;
  const service = new Pins(needs, () => ui.has('pins'));
  /** @type {ReturnType<typeof pinBar> | undefined} */
  let drawBar;

  const jump = (/** @type {string} */ id) => navigation.show(id, ui.t('search.gone'));

  /** @param {{kind: number, target: string, id: string}} message @param {boolean} on */
  function set(message, on) {
    service.set(message, on).catch((e) => ui.toast(code(e) === 'full' ? ui.t('pins.full') : ui.explain(e)));
  }

  function showAll() {
    const key = store.open;
    const values = () => ({
      mayChange: service.mayChange(key),
      pins: service.of(key).map((m) => ({
        message: { kind: m.kind, target: m.target, id: m.id },
        person: people.person(m.from, key),
        text: markedPreview(ui, m, people),
      })),
    });
    navigation.whenLoaded(parts.dialogs(), ({ showPins }) =>
      showPins(ui, store, { values, jump, unpin: (message) => set(message, false) }),
    );
  }

  /** @param {Item[]} items a message, or the photos of an album @returns {import('../view/menu.js').Action[]} */
  function messageEntries(items) {
    const [first] = items;
    const key = keyOf(first.kind, first.target);
    if (!service.mayChange(key) || first.to_users?.length) return [];

    const pinned = items.filter((item) => service.of(key).some(({ id }) => id === item.id));
    if (pinned.length === 0) return [{ label: ui.t('message.pin'), icon: 'pushpin', run: () => set(first, true) }];
    return [{ label: ui.t('message.unpin'), icon: 'pushpin', run: () => pinned.forEach((item) => set(item, false)) }];
  }

  function draw() {
    const all = service.of(store.open);
    const [newest] = all;
    if (!newest) return drawBar?.(null);

    const name = people.name(newest.from, store.open);
    const text = ui.t('list.from', { name, text: markedPreview(ui, newest, people) });
    drawBar?.({ id: newest.id, text, count: all.length });
  }

  return {
    style,
    start() {
      drawBar = pinBar(ui, { jump, showAll });
      draw();
    },
    draw,
    menuEntries: { message: messageEntries },
  };
}
