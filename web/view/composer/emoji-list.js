/**
 * Loads the node's list of emoji, and leaves out those that this system cannot draw.
 */

import { countryOf } from '../../model/emoji.js';

/** @typedef {import('../../model/emoji.js').Emoji} Emoji */

/** Time for the request, ms. */
const TIMEOUT = 5000;
/** Size of the font with which emoji are tried, px. */
const SIZE = 16;

/** Rejects if the node cannot be reached. @param {import('../ui.js').Ui} ui */
export async function loadEmoji({ links, texts, frame }) {
  const node = links.client?.node?.url || links.client?.url;
  const languages = [...new Set(['en', texts.language])];
  const [all, ...keywords] = await Promise.all([
    loadJson(`${node}/sdk/emoji.json`),
    ...languages.map((language) => loadJson(`${node}/sdk/emoji-${language}.json`).catch(() => ({}))),
  ]);

  const list = drawable(all, getComputedStyle(frame).fontFamily);
  const countries = new Intl.DisplayNames(texts.locale, { type: 'region' });
  for (const entry of list) {
    const country = countryOf(entry.emoji);
    if (country) entry.aliases.push(countries.of(country) ?? '');
    entry.keywords = keywords.flatMap((byEmoji) => byEmoji[entry.emoji] ?? []);
  }
  return list;
}

/** @param {string} url */
async function loadJson(url) {
  const response = await fetch(url, { credentials: 'omit', signal: AbortSignal.timeout(TIMEOUT) });
  if (!response.ok) throw new Error(`${url} is missing: HTTP ${response.status}`);
  return response.json();
}

/**
 * A font has all emoji of a version or none, so one of each version is tried. Flags are tried apart, because Windows
 * has none.
 *
 * @param {Emoji[]} list
 * @param {string} font
 */
function drawable(list, font) {
  const pen = new OffscreenCanvas(SIZE, SIZE).getContext('2d', { willReadFrequently: true });
  if (!pen) return list;
  Object.assign(pen, { font: `${SIZE}px ${font}`, textBaseline: 'top', fillStyle: 'blue' });
  // If even this one fails, the test is useless: the system has no emoji in colour, or the browser hides the pixels.
  if (!canDraw(pen, '😀')) return list;

  /** @type {Map<string, boolean>} */
  const results = new Map();
  return list.filter(({ emoji, version }) => {
    const kind = countryOf(emoji) ? `flag ${version}` : version;
    if (!results.has(kind)) results.set(kind, canDraw(pen, emoji));
    return results.get(kind);
  });
}

/**
 * Whether the font has an emoji. An unknown one is drawn too wide, as several emoji, or as a box or letters in the
 * colour of the pen. The pen is blue, so an opaque pixel with some red comes from a real emoji.
 *
 * @param {OffscreenCanvasRenderingContext2D} pen
 * @param {string} emoji
 */
function canDraw(pen, emoji) {
  if (pen.measureText(emoji).width > 1.5 * pen.measureText('😀').width) return false;

  pen.clearRect(0, 0, SIZE, SIZE);
  pen.fillText(emoji, 0, 0);
  const { data } = pen.getImageData(0, 0, SIZE, SIZE);
  return data.some((red, i) => i % 4 === 0 && red > 64 && data[i + 3] > 128);
}
