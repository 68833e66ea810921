/**
 * The button beside the text field that opens the entries of features and of the site.
 */

import { iconButton } from '../dom.js';
import { drawer } from '../draw.js';
import { openMenu } from '../menu.js';

/**
 * @param {import('../ui.js').Ui} ui
 * @param {() => import('../menu.js').Action[]} entries for the open conversation
 * @returns {() => void} draws the button, if there is an entry
 */
export function moreButton(ui, entries) {
  const open = () => openMenu(ui, button, entries(), ui.t('compose.more'));
  const button = iconButton('plus', '', open, { id: 'compose-more', 'aria-haspopup': 'menu', hidden: true });
  ui.byId('emoji', HTMLElement).before(button);

  const draw = drawer(ui, (/** @type {boolean} */ hasEntries) => {
    button.hidden = !hasEntries;
    button.title = ui.t('compose.more');
    button.setAttribute('aria-label', button.title);
  });
  return () => draw(entries().length > 0);
}
