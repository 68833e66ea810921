/**
 * The bar above the messages that shows the newest pinned one.
 */

import { fill, h, refill } from '../dom.js';
import { drawer } from '../draw.js';
import { barButton } from './bar-button.js';

/** @typedef {{id: string, text: string, count: number} | null} Values null: no message is pinned */

/**
 * Adds the bar, and returns the function that draws it.
 *
 * @param {import('../ui.js').Ui} ui
 * @param {{jump: (id: string) => void, showAll: () => void}} actions
 */
export function pinBar(ui, { jump, showAll }) {
  const { t } = ui;
  const log = ui.byId('log', HTMLElement);
  const place = h('div', { id: 'pins' });
  log.parentElement?.before(place);

  return drawer(ui, (/** @type {Values} */ values) => {
    if (!values) {
      if (place.contains(ui.focused)) log.focus({ preventScroll: true });
      return fill(place);
    }

    const newest = barButton('pushpin', t('pins.one'), values.text, () => jump(values.id));
    const props = { type: 'button', class: 'link', 'data-focus': 'all', 'aria-haspopup': 'dialog', onclick: showAll };
    const all = h('button', props, t('pins.all', { n: values.count }));
    refill(ui, place, h('div', { class: 'bar bar-pin', role: 'group', 'aria-label': t('pins.title') }, newest, all));
  });
}
