/**
 * The dialog that shows the chosen files before they are sent.
 */

import { bytes } from '../../format.js';
import { parts } from '../../parts.js';
import { dialog } from '../dialogs.js';
import { fill, h, icon, iconButton, isComposing } from '../dom.js';
import { pictureSource } from '../media.js';

/** @typedef {import('../ui.js').Ui} Ui */
/** @typedef {import('../../service/uploads.js').Attachment} Attachment */

/** Longest caption, in characters. */
const MAX_CAPTION = 2000;
/** Pause before the next attempt to load the code that prepares files, ms. */
const LOAD_PAUSE = 1000;

/**
 * Opens the dialog at once, and adds a row for each file when it is *prepared*: converted into an attachment, with a
 * thumbnail and without metadata. A picture that keeps its metadata is chosen only with the user's consent.
 *
 * @param {Ui} ui
 * @param {File[]} files
 * @param {(text: string) => void} keep gets all that the user has typed in the dialog, after each change
 * @returns {Promise<{files: Attachment[], caption: string, texts: string[], next: string}>} what the user wants to send.
 *   `texts`: the messages that were entered after an early Enter. `next`: the unfinished one, for the message field
 */
export function askFiles(ui, files, keep) {
  const { t } = ui;
  /** In the order of `files`. @type {Attachment[]} */
  const prepared = [];
  /** The prepared files that will be sent. @type {Set<Attachment>} */
  const chosen = new Set();

  const list = h('ul', { class: files.length === 1 ? 'chosen single' : 'chosen' });
  const status = h('p', { class: 'hint', role: 'status' }, t('files.busy'));
  const send = h('button', { class: 'button primary', disabled: true }, t('compose.send'));
  /** Whether all files are prepared. */
  let isReady = false;
  /** Whether the user has pressed Enter, possibly before the files were prepared. */
  let hasSubmitted = false;

  const submit = (/** @type {Event} */ e) => {
    e.preventDefault();
    hasSubmitted = true;
    if (!send.disabled) return el.close('send');
    if (isReady) return;

    next.hidden = false;
    next.focus();
  };
  /** The messages that follow the files. @type {string[]} */
  const texts = [];
  // Enter ends the caption, even if the dialog has to stay open.
  const next = h('textarea', {
    class: 'caption',
    dir: 'auto',
    hidden: true,
    'aria-label': t('compose.hint'),
    placeholder: t('compose.hint'),
    onkeydown(/** @type {KeyboardEvent} */ e) {
      if (e.key !== 'Enter' || e.shiftKey || e.altKey || isComposing(e)) return;
      e.preventDefault();
      const text = next.value.trim();
      if (!text) return;

      texts.push(text);
      next.before(h('p', { class: 'caption', dir: 'auto' }, text));
      next.value = '';
    },
  });
  const caption = h('input', {
    type: 'text',
    class: 'caption',
    dir: 'auto',
    autofocus: true,
    autocomplete: 'off',
    'aria-label': t('files.caption'),
    placeholder: t('files.caption'),
    onkeydown(/** @type {KeyboardEvent} */ e) {
      if (e.key === 'Enter' && !isComposing(e)) submit(e);
    },
    oninput: () => update(),
  });

  const wantsOriginals = h('input', { type: 'checkbox', onchange: () => update() });
  const originals = h('label', { class: 'consent', hidden: true }, wantsOriginals, t('files.original'));
  /** @param {Attachment} attachment */
  const asChosen = (attachment) => (wantsOriginals.checked && attachment.original) || attachment;
  /** The elements that show the sizes. @type {Map<Attachment, HTMLElement>} */
  const sizes = new Map();

  const cancel = h('button', { type: 'button', class: 'button', onclick: () => el.close() }, t('cancel'));
  const buttons = h('div', { class: 'dialog-actions' }, cancel, send);
  const oninput = () => keep([caption.value, ...texts, next.value].filter(Boolean).join('\n'));
  const form = h('form', { onsubmit: submit, oninput }, list, originals, status, caption, next, buttons);
  const el = dialog(ui, 'photo-dialog', t(titleKey(files)), form);

  const isTooLong = () => caption.value.length > MAX_CAPTION;
  /** Whether a chosen file can reveal where it was made. */
  const hasPlace = () => [...chosen].some((attachment) => attachment.mayHavePlace);
  const update = () => {
    if (isReady)
      fill(status, isTooLong() ? t('files.caption.long', { n: MAX_CAPTION }) : hasPlace() && t('files.place'));
    originals.hidden = ![...chosen].some((attachment) => attachment.original);
    for (const [attachment, size] of sizes) size.textContent = bytes(asChosen(attachment).blob.size, ui.texts.locale);
    send.disabled = !isReady || !chosen.size || isTooLong();
  };

  /** @param {Attachment} attachment */
  const row = (attachment) => {
    const thumbnail = pictureSource(attachment.content.content);
    const remove = () => {
      chosen.delete(attachment);
      li.remove();
      caption.focus();
      // The dialog closes when nothing is left that could be sent.
      if (!isReady || chosen.size || list.querySelector('.consent')) update();
      else el.close();
    };

    const consentBox = h('input', {
      type: 'checkbox',
      onchange: () => {
        if (consentBox.checked) chosen.add(attachment);
        else chosen.delete(attachment);
        update();
      },
    });
    const consent = attachment.needsConsent && [
      h('span', { class: 'hint', role: 'alert' }, t('files.metadata')),
      h('label', { class: 'consent' }, consentBox, t('files.metadata.send')),
    ];

    const size = h('span', { class: 'attachment-facts' });
    sizes.set(attachment, size);
    const picture = thumbnail
      ? h('img', { src: thumbnail, alt: '' })
      : h('span', { class: 'attachment-icon' }, icon(attachment.type === 'RC:GIFMsg' ? 'image' : 'file'));
    const removeButton =
      files.length > 1 && iconButton('close', t('group.unchoose', { name: attachment.name }), remove);
    const li = h('li', {}, picture, nameWithNotes(attachment.name, size, consent), removeButton);
    return li;
  };

  async function prepareAll() {
    const preparer = await loadPreparer(ui, el, status);
    if (!preparer) return;
    fill(status, t('files.busy'));

    for (const file of files) {
      if (!el.open) return;
      const attachment = await prepareFile(ui, file, preparer);
      if (typeof attachment === 'string') {
        list.append(h('li', {}, nameWithNotes(file.name, h('span', { class: 'error', role: 'alert' }, attachment))));
        continue;
      }
      prepared.push(attachment);
      if (!attachment.needsConsent) chosen.add(attachment);
      list.append(row(attachment));
      update();
    }

    isReady = true;
    update();
    // An early Enter sends the files now, unless there is an error or a warning that the user could not see yet.
    if (hasSubmitted && !send.disabled && chosen.size === files.length && !hasPlace()) el.close('send');
    else if (hasSubmitted && !texts.length && !next.value) {
      next.hidden = true;
      caption.focus();
    }
  }

  prepareAll();
  return new Promise((resolve) =>
    el.addEventListener('close', () => {
      resolve({
        files: el.returnValue === 'send' ? prepared.filter((attachment) => chosen.has(attachment)).map(asChosen) : [],
        caption: caption.value.trim(),
        texts,
        next: next.value.trimStart(),
      });
    }),
  );
}

/** @param {File[]} files */
function titleKey(files) {
  if (files.length > 1) return 'files.title.many';
  return files[0].type.startsWith('image/') ? 'photo.title' : 'files.title';
}

/**
 * Loads the code that prepares files. Without a connection, the dialog says so and keeps the files until it is back.
 * The result is null if the user closes it.
 *
 * @param {Ui} ui
 * @param {import('../dialogs.js').Dialog} opened
 * @param {HTMLElement} status
 */
async function loadPreparer(ui, opened, status) {
  while (opened.open) {
    const preparer = await parts.attachments().catch((e) => void fill(status, ui.explain(e)));
    if (preparer) return preparer;
    await new Promise((resolve) => setTimeout(resolve, LOAD_PAUSE));
  }
  return null;
}

/**
 * @param {Ui} ui
 * @param {File} file
 * @param {Awaited<ReturnType<typeof parts.attachments>>} preparer
 * @returns {Promise<Attachment | string>} or why it cannot be sent
 */
async function prepareFile(ui, file, { isMedia, hasMediaContent, prepare }) {
  try {
    const isAllowed = ui.has('any-file') || isMedia(file) || (await hasMediaContent(file));
    if (!isAllowed) return ui.errorText('policy_any_file');
    const attachment = await prepare(file);
    return attachment.blob.size ? attachment : ui.errorText('empty_file');
  } catch {
    return ui.t('files.unreadable'); // a folder cannot be read
  }
}

/** @param {string} name @param {...import('../dom.js').Child} notes */
const nameWithNotes = (name, ...notes) =>
  h('span', { class: 'attachment-text' }, h('span', { class: 'attachment-name' }, name), ...notes);
