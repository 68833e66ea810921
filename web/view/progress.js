/**
 * The mark that shows how far a message of the user has got.
 */

import { h, icon } from './dom.js';

const ICONS = /** @type {const} */ ({
  sending: 'clock',
  failed: 'alert',
  sent: 'check',
  delivered: 'checks',
  read: 'checks',
});

/** @param {import('./ui.js').Ui} ui @param {import('../model/conversation.js').Progress} value */
export function progressIcon({ t }, value) {
  const label = t(`progress.${value}`);
  const props = { class: `progress progress-${value}`, role: 'img', 'aria-label': label, title: label };
  return h('span', props, icon(ICONS[value]));
}
