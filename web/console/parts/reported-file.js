/**
 * A file of an open report. It is loaded only on request and only from the node, never from the link that its sender
 * has written.
 */

import { fill, h } from '../../view/dom.js';
import { Failure, fetchFile } from '../api.js';
import { t } from '../language.js';
import { button } from './form.js';
import { actions } from './layout.js';
import { download } from './transfer.js';

/** @typedef {import('../types.js').View} View */
/** The id of a case, and that of one of its files. @typedef {{id: string, file: string}} FileKey */

/** The longer side of a shown picture, in pixels. */
const MAX_SIDE = 1600;
/** The classes whose files are pictures. */
const PICTURES = new Set(['RC:ImgMsg', 'RC:ImgTextMsg', 'RC:GIFMsg']);

/**
 * Draws a picture. A canvas has no address at which a browser could open the user's file as a page.
 * @param {Blob} blob
 */
async function draw(blob) {
  const picture = await createImageBitmap(blob).catch(() => {
    throw new Failure('not_a_picture');
  });
  const scale = Math.min(1, MAX_SIDE / Math.max(picture.width, picture.height));
  const canvas = h('canvas', { class: 'picture', role: 'img', 'aria-label': t('reports.picture') });
  canvas.width = Math.ceil(picture.width * scale);
  canvas.height = Math.ceil(picture.height * scale);
  canvas.getContext('2d')?.drawImage(picture, 0, 0, canvas.width, canvas.height);
  picture.close();
  return canvas;
}

/** @param {View} view @param {FileKey} key */
const load = (view, key) => fetchFile('reports.file', { app: view.app, ...key });

/** @param {View} view @param {FileKey} key */
function downloadButton(view, key) {
  async function save() {
    const { blob, name } = await load(view, key);
    download(name, 'application/octet-stream', [blob]);
  }
  return button(t('reports.download'), save, { class: 'link' });
}

/** @param {View} view @param {FileKey} key */
const reportedFile = (view, key) => h('div', { class: 'reported-file' }, actions(downloadButton(view, key)));

/** The picture is hidden at first, because it can be disturbing. @param {View} view @param {FileKey} key */
export function reportedPicture(view, key) {
  const slot = h('div', {});
  async function toggle() {
    const isShown = slot.hasChildNodes();
    fill(slot, !isShown && (await draw((await load(view, key)).blob)));
    fill(control, t(isShown ? 'reports.picture.show' : 'reports.picture.hide'));
  }
  const control = button(t('reports.picture.show'), toggle, { class: 'link' });
  return h('div', { class: 'reported-file' }, actions(control, downloadButton(view, key)), slot);
}

/**
 * The files of a reported message, or of one in its context.
 * @param {View} view
 * @param {string} id of the case
 * @param {string} messageClass
 * @param {string[]} [files]
 */
export function messageFiles(view, id, messageClass, files = []) {
  const block = PICTURES.has(messageClass) ? reportedPicture : reportedFile;
  return files.map((file) => block(view, { id, file }));
}
