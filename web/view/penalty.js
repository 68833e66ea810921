/**
 * The words for a mute or a ban, and its end.
 */

/** A penalty that ends after this time has no end, ms. */
const NEVER = Date.UTC(9999);

/** @param {import('./ui.js').Ui} ui @param {'mute' | 'ban'} penalty @param {number} until ms */
export function penaltyText({ t, texts }, penalty, until) {
  if (until >= NEVER) return t(`${penalty}.endless`);

  const time = new Date(until).toLocaleString(texts.locale, { dateStyle: 'medium', timeStyle: 'short' });
  return t(`${penalty}.until`, { time });
}
