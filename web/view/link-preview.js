/**
 * The preview of a link: in a bubble, and above the text field. It loads nothing.
 */

import { directionOf } from '../language/direction.js';
import { h, iconButton } from './dom.js';
import { outLink } from './links.js';
import { pictureSource } from './media.js';
import { fromBase64 } from './sniff.js';

/** @typedef {import('../model/link-previews.js').LinkPreview} LinkPreview */

/** The side of the picture in a message, px. */
const SIDE = 160;
/** The longest picture that nodes accept, in characters of base64. */
const MAX_PICTURE = 16_384;

/** The middle square of a site's picture, as a small JPEG in base64. '' if the browser cannot read it. @param {string} base64 */
export async function scalePicture(base64) {
  const bitmap = await createImageBitmap(new Blob([fromBase64(base64) ?? ''])).catch(() => null);
  const canvas = h('canvas', { width: SIDE, height: SIDE });
  const context = canvas.getContext('2d');
  if (!bitmap || !context) return '';

  const { width, height } = bitmap;
  const side = Math.min(width, height);
  context.fillStyle = '#fff';
  context.fillRect(0, 0, SIDE, SIDE);
  context.imageSmoothingQuality = 'high';
  context.drawImage(bitmap, (width - side) / 2, (height - side) / 2, side, side, 0, 0, SIDE, SIDE);
  bitmap.close();

  const encoded = [0.8, 0.5].map((quality) => canvas.toDataURL('image/jpeg', quality).split(',')[1]);
  return encoded.find((jpeg) => jpeg.length <= MAX_PICTURE) ?? '';
}

/** The host comes from the link, and is never shortened, because the rest can be forged. @param {LinkPreview} preview */
function contents({ url, title, text, picture }) {
  const src = picture && pictureSource(picture);
  return [
    h(
      'span',
      { class: 'link-preview-words' },
      h('span', { class: 'link-preview-host' }, h('bdi', { dir: 'ltr' }, new URL(url).host)),
      h('span', { class: 'link-preview-title', dir: directionOf(title) }, title),
      text && h('span', { class: 'link-preview-text', dir: directionOf(text) }, text),
    ),
    src && h('img', { src, alt: '' }),
  ];
}

/** @param {LinkPreview} preview */
export const previewInBubble = (preview) =>
  outLink(new URL(preview.url).href, { class: 'link-preview', 'data-focus': 'link-preview' }, contents(preview));

/** @param {import('./ui.js').Ui} ui @param {LinkPreview} preview @param {() => void} remove */
export const previewInComposer = ({ t }, preview, remove) =>
  h(
    'div',
    { class: 'subject', role: 'group', 'aria-label': t('linkpreview') },
    h('div', { class: 'link-preview' }, contents(preview)),
    iconButton('close', t('linkpreview.remove'), remove),
  );
