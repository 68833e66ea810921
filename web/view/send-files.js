/**
 * The dialog that shows the chosen files before they are sent.
 */

import { bytes } from '../format.js';
import { errorText, t } from '../language.js';
import { prepare } from './attachments.js';
import { dialog } from './dialogs.js';
import { fill, h, icon, iconButton } from './dom.js';
import { pictureSource } from './media.js';

/** @typedef {import('../service/uploads.js').Attachment} Attachment */

/**
 * @param {File[]} files
 * @returns {Promise<Attachment[]>} those that the user wants to send
 */
export function askFiles(files) {
  /** In the order of `files`. @type {Attachment[]} */
  const prepared = [];
  /** @type {Set<Attachment>} */
  const chosen = new Set();
  const list = h('ul', { class: files.length === 1 ? 'chosen single' : 'chosen' });
  const status = h('p', { class: 'hint', role: 'status' }, t('files.busy'));
  const send = h('button', { type: 'button', class: 'button primary', disabled: true, onclick: () => el.close('send') }, t('compose.send'));
  const title = files.length > 1 ? t('files.title.many') : files[0].type.startsWith('image/') ? t('photo.title') : t('files.title');
  const el = dialog('photo-dialog', title, list, status,
    h('div', { class: 'dialog-actions' }, h('button', { type: 'button', class: 'button', onclick: () => el.close() }, t('cancel')), send));

  const update = () => {
    fill(status, [...chosen].some((one) => one.mayHavePlace) && t('files.place'));
    send.disabled = !chosen.size;
    if (chosen.size) send.focus();
  };

  /** @param {Attachment} one */
  const row = (one) => {
    const still = pictureSource(one.content.content);
    const remove = () => {
      chosen.delete(one);
      li.remove();
      if (chosen.size || list.querySelector('.consent')) update();
      else el.close();
    };
    const box = h('input', { type: 'checkbox', onchange: () => {
      if (box.checked) chosen.add(one);
      else chosen.delete(one);
      send.disabled = !chosen.size;
    } });
    const consent = one.needsConsent && [h('span', { class: 'hint', role: 'alert' }, t('files.metadata')), h('label', { class: 'consent' }, box, t('files.metadata.send'))];
    const li = h('li', {}, still ? h('img', { src: still, alt: '' }) : h('span', { class: 'attachment-icon' }, icon(one.type === 'RC:GIFMsg' ? 'image' : 'file')),
      words(one.name, h('span', { class: 'attachment-facts' }, bytes(one.blob.size)), consent),
      files.length > 1 && iconButton('close', t('group.unchoose', { name: one.name }), remove));
    return li;
  };

  (async () => {
    for (const file of files) {
      if (!el.open) return;
      const one = await prepare(file).catch(() => null); // a folder cannot be read
      if (one?.blob.size) {
        prepared.push(one);
        if (!one.needsConsent) chosen.add(one);
        list.append(row(one));
      } else list.append(h('li', {}, words(file.name, h('span', { class: 'error', role: 'alert' }, one ? errorText('empty_file') : t('files.unreadable')))));
    }
    update();
  })();

  return new Promise((resolve) => el.addEventListener('close', () => resolve(el.returnValue === 'send' ? prepared.filter((one) => chosen.has(one)) : [])));
}

/** @param {string} name @param {...import('./dom.js').Child} notes */
const words = (name, ...notes) => h('span', { class: 'attachment-text' }, h('span', { class: 'attachment-name' }, name), ...notes);
