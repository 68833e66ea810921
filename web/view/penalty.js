/**
 * The words for a mute or a ban, and its end.
 */

import { endTime } from '../format.js';

/** A penalty that ends after this time has no end, ms. */
const NEVER = Date.UTC(9999);

/** @param {import('./ui.js').Ui} ui @param {'mute' | 'ban'} penalty @param {number} until ms */
export function penaltyText(ui, penalty, until) {
  if (until >= NEVER) return ui.t(`${penalty}.endless`);

  return ui.t(`${penalty}.until`, { time: endTime(until, ui.now(), ui.texts.locale) });
}
