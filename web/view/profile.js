/**
 * The dialog in which users change their name and picture.
 */

import { dialog } from './dialogs.js';
import { fill, h, setText } from './dom.js';
import { draw, PictureError, toBlob } from './media/shrink.js';

/** @typedef {import('./ui.js').Ui} Ui */

/** Width and height of a picture, px. */
const SIDE = 320;
/** Longest name, bytes. */
const MAX_NAME = 128;

/** The square in the middle of a photo, without metadata. @param {Blob} file */
export async function square(file) {
  const whole = await createImageBitmap(file).catch(() => Promise.reject(new PictureError('unreadable')));
  const side = Math.min(whole.width, whole.height);
  const middle = await createImageBitmap(
    whole,
    Math.floor((whole.width - side) / 2),
    Math.floor((whole.height - side) / 2),
    side,
    side,
  );
  const canvas = draw(middle, Math.min(side, SIDE), Math.min(side, SIDE));
  for (const bitmap of [whole, middle]) bitmap.close();
  return toBlob(canvas, 'image/jpeg', 0.88);
}

/**
 * @param {Ui} ui
 * @param {import('../service/profile.js').Profile} profile
 */
export function editProfile(ui, profile) {
  const { t, avatar } = ui;
  const { me } = profile.store.people;
  /** The picture to save. null: the user has removed it; undefined: it is unchanged. @type {Blob | null | undefined} */
  let picture;
  let isSaving = false;

  const face = h('span');
  const error = h('p', { id: 'profile-error', class: 'error', role: 'alert' });
  const name = h('input', { value: me.name, autocomplete: 'name', 'aria-describedby': 'profile-error' });
  const file = h('input', { type: 'file', accept: 'image/*', hidden: true, onchange: choose });
  const change = h('button', { type: 'button', class: 'link', onclick: () => file.click() }, t('profile.choose'));
  const remove = h('button', { type: 'button', class: 'link', onclick: removePicture }, t('profile.remove'));
  const cancel = h('button', { type: 'button', class: 'button', onclick: () => el.close() }, t('cancel'));
  const submit = h('button', { class: 'button primary' }, t('save'));

  const pictureButtons = profile.may('portrait') && h('div', { class: 'profile-picture' }, change, remove, file);
  const form = h(
    'form',
    { onsubmit: save },
    h('div', { class: 'info-head' }, face, pictureButtons),
    profile.may('name') && h('label', { class: 'field' }, t('login.name'), name),
    error,
    h('div', { class: 'dialog-actions' }, cancel, submit),
  );
  const el = dialog(ui, 'profile', t('profile'), form);

  show(undefined);
  (profile.may('name') ? name : change).focus();
  name.select();

  /** @param {typeof picture} chosen */
  function show(chosen) {
    picture = chosen;
    const shown = avatar(chosen === undefined ? me : { ...me, portrait: '' }, { size: 'large' });
    if (chosen) {
      const src = URL.createObjectURL(chosen);
      shown.prepend(h('img', { src, alt: '', onload: () => URL.revokeObjectURL(src) }));
    }
    fill(face, shown);
    remove.hidden = chosen === undefined ? !me.portrait : !chosen;
  }

  function removePicture() {
    show(null);
    change.focus();
  }

  /** Why a name cannot be saved, or ''. @param {string} text */
  function problemOf(text) {
    if (!text) return t('login.name.empty');
    return new TextEncoder().encode(text).length > MAX_NAME ? t('profile.long') : '';
  }

  async function choose() {
    const [chosen] = file.files ?? [];
    file.value = '';
    setText(error, '');
    if (chosen) await square(chosen).then(show, () => setText(error, t('profile.unreadable')));
  }

  /** @param {Event} e */
  async function save(e) {
    e.preventDefault();
    const text = name.value.trim();
    const problem = problemOf(text);
    setText(error, problem);
    if (problem || isSaving) return;

    isSaving = true;
    setText(submit, t('profile.saving'));
    try {
      await profile.save(text === me.name ? undefined : text, picture);
      el.close();
    } catch (why) {
      const hasSensitiveWord = /** @type {{code?: string}} */ (why).code === 'sensitive_word';
      setText(error, hasSensitiveWord ? t('profile.word') : ui.explain(why));
    } finally {
      isSaving = false;
      setText(submit, t('save'));
    }
  }
}
