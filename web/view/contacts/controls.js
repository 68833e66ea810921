/**
 * The rows, fields and forms that the dialogs about contacts and groups share.
 */

import { directionOf } from '../../language/direction.js';
import { code, reasonOf } from '../../base/errors.js';
import { distinctId } from '../../format.js';
import { dialog } from '../dialogs.js';
import { h, icon, isComposing, setText } from '../dom.js';

/** @typedef {import('../ui.js').Ui} Ui */
/** @typedef {import('../dom.js').Child} Child */
/** @typedef {Parameters<typeof icon>[0]} Symbol */
/** @typedef {Record<string, string>} Reasons keys of the texts that explain error codes for one action */

/** A search begins this long after the last keystroke, ms. */
const TYPING_PAUSE = 200;
/** A name without such a character counts as empty. */
const VISIBLE = /[^\s\p{Default_Ignorable_Code_Point}]/u;

/** Replaces the chat's usual texts for these error codes, which speak of messages. @type {Reasons} */
const REASONS = {
  blocked: 'refused.blocked',
  sensitive_word: 'refused.word',
  bad_frame: 'refused.invalid',
  not_friends: 'refused.not_friends',
  rate_limited: 'error.busy',
  muted: 'refused.muted',
};

/**
 * The text for an error. A reason in the back end's own words replaces the texts for error codes.
 * @param {Ui} ui
 * @param {unknown} e
 * @param {Reasons} [reasons]
 */
export function explain(ui, e, reasons = {}) {
  const key = { ...REASONS, ...reasons }[code(e)];
  return key && !reasonOf(e) ? ui.t(key) : ui.explain(e);
}

/**
 * Reports the error if an action fails.
 * @param {Ui} ui
 * @param {Promise<unknown>} action
 * @param {Reasons} [reasons]
 * @returns {Promise<boolean>} whether it has succeeded
 */
export function attempt(ui, action, reasons) {
  return action.then(
    () => true,
    (e) => {
      ui.toast(explain(ui, e, reasons));
      return false;
    },
  );
}

/**
 * Calls `listener` for these events while the dialog is open.
 * @param {EventTarget} opened a dialog
 * @param {EventTarget} source
 * @param {string} name
 * @param {() => void} listener
 */
export function whileOpen(opened, source, name, listener) {
  source.addEventListener(name, listener);
  opened.addEventListener('close', () => source.removeEventListener(name, listener));
}

/**
 * The picture and the names of a user of a list, as values. The application's names take precedence, as in the chat.
 *
 * @param {import('../../model/people.js').People} people
 * @param {{id: string, name: string, portrait: string, remark?: string, nickname?: string}} user
 * @param {boolean} [byName] the list is sorted by the users' own names, so these come first
 */
export function personValues(people, user, byName = false) {
  const own = people.withSupplied({ id: user.id, name: user.name || user.id, portrait: user.portrait });
  const alias = (user.remark ?? people.remark(user.id)) || user.nickname || own.name;
  const name = byName ? own.name : alias;
  const secondName = byName ? alias : own.name;
  return { face: { ...own, name }, second: name === secondName ? distinctId(own) : secondName };
}

/** @param {Ui} ui @param {ReturnType<typeof personValues>} values */
export function personContent(ui, { face, second }) {
  return [
    ui.avatar(face),
    h(
      'span',
      { class: 'person-text' },
      h('span', { class: 'person-name' }, face.name),
      h('span', { class: 'person-id' }, second),
    ),
  ];
}

/**
 * A button with a round symbol, as in the dialog for a new chat.
 * @param {Symbol} symbol
 * @param {string} label
 * @param {() => void} onclick
 * @param {Child} [after]
 */
export function entry(symbol, label, onclick, after) {
  return h(
    'button',
    { type: 'button', class: 'start', 'data-focus': symbol, onclick },
    icon(symbol),
    h('span', {}, label),
    after,
  );
}

/**
 * A row with a label and a value.
 * @param {string} label
 * @param {string} value
 * @param {(() => void) | false} [onclick] without one, it is not a button
 */
export function row(label, value, onclick) {
  const content = [
    h('span', { class: 'row-label' }, label),
    ' ',
    h('span', { class: 'row-value', dir: directionOf(value) }, value),
  ];
  return onclick
    ? h('button', { type: 'button', class: 'row', 'data-focus': label, onclick }, content, icon('next'))
    : h('p', { class: 'row' }, content);
}

/** A row that removes or ends something. @param {string} label @param {() => void} onclick */
export const dangerRow = (label, onclick) =>
  h('button', { type: 'button', class: 'row row-danger', 'data-focus': label, onclick }, label);

/** Rows with a line between them, or nothing. @param {...(HTMLElement | false | '' | null | undefined)} children */
export const rows = (...children) => children.some(Boolean) && h('div', { class: 'row-group' }, children);

/**
 * A switch. It returns to its position if the change fails.
 * @param {string} label
 * @param {boolean} on
 * @param {(on: boolean) => Promise<boolean>} set
 */
export function toggle(label, on, set) {
  const input = h('input', { type: 'checkbox', role: 'switch', checked: on, 'data-focus': label });
  input.addEventListener('change', async () => {
    const wanted = input.checked;
    if (!(await set(wanted))) input.checked = !wanted;
  });
  return h('label', { class: 'switch' }, h('span', {}, label), input);
}

/** @param {string} value @param {[string, string][]} options values and their texts */
export function select(value, options) {
  return h(
    'select',
    {},
    options.map(([option, text]) => h('option', { value: option, selected: option === value }, text)),
  );
}

/** @param {string} label @param {HTMLElement} control */
export const field = (label, control) => h('label', { class: 'field' }, h('span', {}, label), control);

/**
 * Buttons of which one is pressed.
 *
 * @param {string[]} labels
 * @param {number} first the index of the pressed one
 * @param {(index: number) => void} choose
 */
export function segments(labels, first, choose) {
  const buttons = labels.map((label, i) =>
    h('button', { type: 'button', 'aria-pressed': String(i === first), onclick: () => press(i) }, label),
  );
  /** @param {number} index */
  function press(index) {
    buttons.forEach((button, i) => button.setAttribute('aria-pressed', String(i === index)));
    choose(index);
  }
  return h('div', { class: 'segments' }, buttons);
}

/**
 * A search field.
 *
 * @param {string} label
 * @param {(text: string) => void} search is called when the user pauses, and for Enter
 * @param {{focus(): void, pickSingle(): unknown}} results
 * @param {string} [value]
 */
export function searchField(label, search, results, value = '') {
  const input = h('input', {
    type: 'search',
    value,
    autocomplete: 'off',
    autocapitalize: 'off',
    spellcheck: 'false',
    maxlength: 64,
    'aria-label': label,
    placeholder: label,
  });
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let searched = value;

  function flush() {
    clearTimeout(timer);
    const text = input.value.trim();
    if (text === searched) return;
    searched = text;
    search(text);
  }

  function typed() {
    clearTimeout(timer);
    timer = setTimeout(flush, input.value ? TYPING_PAUSE : 0);
  }

  input.addEventListener('input', (e) => {
    // The letters that an input method shows are not the user's text.
    if (!(/** @type {InputEvent} */ (e).isComposing)) typed();
  });
  input.addEventListener('compositionend', typed);
  input.addEventListener('keydown', (e) => {
    if (isComposing(e)) return;
    if (e.key === 'ArrowDown') results.focus();
    else if (e.key === 'Enter') {
      flush();
      if (searched) results.pickSingle();
    } else if (e.key === 'Escape' && input.value) {
      input.value = '';
      flush();
    } else return;
    e.preventDefault();
  });

  return { input, element: h('div', { class: 'search' }, h('span', { class: 'search-icon' }, icon('search')), input) };
}

/**
 * Opens a dialog with a form. It stays open until `submit` has succeeded.
 *
 * @param {Ui} ui
 * @param {object} options
 * @param {string} options.title
 * @param {Child[]} options.fields
 * @param {string} options.button
 * @param {() => Promise<(() => unknown) | string | void>} options.submit if it returns a string, that is shown as an
 *   error, and the dialog stays open. Otherwise the dialog closes, and a returned function is called
 * @param {Reasons} [options.reasons]
 * @param {string} [options.name] CSS class
 */
export function formDialog(ui, { title, fields, button, submit, reasons, name = 'form-dialog' }) {
  const error = h('p', { class: 'error', role: 'alert' });
  const submitButton = h('button', { class: 'button primary' }, button);
  let isBusy = false;

  /** @param {Event} e */
  async function onsubmit(e) {
    e.preventDefault();
    if (isBusy) return;

    isBusy = true;
    submitButton.ariaDisabled = 'true'; // a disabled button would lose the focus
    setText(error, '');
    const result = await submit().catch((why) => explain(ui, why, reasons));
    isBusy = false;
    submitButton.ariaDisabled = null;

    if (!opened.open) return; // the user has gone elsewhere
    if (typeof result === 'string') return setText(error, result);
    opened.close();
    result?.();
  }

  const form = h(
    'form',
    { class: 'picker-form', onsubmit },
    ...fields,
    error,
    h('div', { class: 'dialog-actions' }, submitButton),
  );
  const opened = dialog(ui, name, title, form);
  form.addEventListener('input', ({ target }) => {
    const isSearch = target instanceof HTMLInputElement && target.type === 'search';
    opened.hasInput ||= !isSearch;
  });
  /** @type {HTMLElement | null} */ (form.querySelector('input, textarea, select'))?.focus({ preventScroll: true });
  return { opened, button: submitButton };
}

/**
 * Opens a dialog that changes one text.
 *
 * @param {Ui} ui
 * @param {{title: string, value: string, max: number, hint?: string, lines?: number, required?: boolean}} options
 * @param {(text: string) => Promise<unknown>} save
 */
export function editText(ui, { title, value, max, hint, lines, required }, save) {
  const props = {
    maxlength: max,
    'aria-required': required && 'true',
    dir: 'auto',
    autocomplete: 'off',
    'aria-label': title,
  };
  const input = lines ? h('textarea', { ...props, rows: lines }, value) : h('input', { ...props, type: 'text', value });

  formDialog(ui, {
    title,
    fields: [h('div', { class: 'field' }, input), hint && h('p', { class: 'hint' }, hint)],
    button: ui.t('save'),
    async submit() {
      const text = input.value.trim();
      if (required && !VISIBLE.test(text)) return ui.t('name.empty');
      if (text !== value) await save(text);
      return undefined;
    },
  });
  if (!lines) input.select();
}
