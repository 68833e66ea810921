/**
 * The form of a card. What the user types goes into a *draft*, so a form that is drawn again loses nothing.
 */

import { plainFigures } from '../../model/figures.js';
import { h } from '../dom.js';

/**
 * @typedef {import('../../model/cards.js').Card['form'] & {name: string, hint: string, isOff: boolean}} Form
 * @typedef {Form['fields'][number]} Field
 * @typedef {Map<string, {value: string, start?: number | null, end?: number | null}>} Draft the value and the selection
 *   of each field, by its id
 */

/** The node refuses longer values, characters. */
const MAX_LINE = 256;
const MAX_TEXT = 2000;
/** The usual signs in a phone number, also in full width, and invisible characters. */
const SIGNS = String.raw`[\s\p{Cf}\p{Pd}+\(\).\/＋（）．／。\u2212\u30fc]*`;
/** As at the node, which writes the number in ASCII: at least three digits, and signs between them. */
const PHONE = String.raw`(${SIGNS}\p{Nd}){3,}${SIGNS}`;

/** A field for numbers drops the digits of other scripts, and has no selection that a script could replace. @param {InputEvent} e */
function insertPlain(e) {
  const plain = plainFigures(e.data ?? '');
  if (!e.cancelable || !e.data || plain === e.data) return;
  e.preventDefault();
  document.execCommand('insertText', false, plain);
}

/** The attributes of an `input` for each type of field. */
const INPUTS = new Map([
  ['email', { type: 'email', autocomplete: 'email' }],
  ['phone', { type: 'tel', autocomplete: 'tel', pattern: PHONE }],
  ['number', { type: 'number', step: 'any', onbeforeinput: insertPlain }],
  ['date', { type: 'date', max: '9999-12-31' }],
]);

/** @param {Field} field */
function controlOf({ id, type, options, required }) {
  const props = { required, 'data-focus': `field-${id}` };
  if (type === 'multiline') return h('textarea', { ...props, rows: 3, maxlength: MAX_TEXT });
  if (type !== 'choice') return h('input', { ...props, maxlength: MAX_LINE, ...INPUTS.get(type) });

  const entries = ['', ...options].map((value) => h('option', { value }, value));
  return h('select', props, entries);
}

/** @param {Field} field @param {Draft} draft */
function boundControl(field, draft) {
  const control = controlOf(field);
  const { value = '', start, end } = draft.get(field.id) ?? {};
  control.value = value;

  // Only fields for free text have a selection.
  const text = 'selectionStart' in control && control.selectionStart !== null ? control : null;
  if (typeof start === 'number') text?.setSelectionRange(start, end ?? start);

  const keep = () =>
    draft.set(field.id, { value: control.value, start: text?.selectionStart, end: text?.selectionEnd });
  for (const type of ['input', 'keyup', 'pointerup']) control.addEventListener(type, keep);
  return control;
}

/** Screen readers tell from the control that it is required. @param {Field} field @param {HTMLElement} control */
function labelled({ label, required }, control) {
  const mark = required && h('span', { 'aria-hidden': 'true' }, ' *');
  return h('label', { class: 'field' }, h('span', {}, h('bdi', {}, label), mark), control);
}

/**
 * @param {import('../ui.js').Ui} ui
 * @param {Form} form
 * @param {Draft} draft
 * @param {(values: Record<string, string>) => void} send gets the fields that are not blank
 */
export function drawForm(ui, { fields, submit, name, hint, isOff }, draft, send) {
  const controls = fields.map((field) => boundControl(field, draft));

  /** @param {SubmitEvent} e */
  function onsubmit(e) {
    e.preventDefault();
    // A blank value would satisfy `required`.
    for (const control of controls) if (control.value.trim() === '') control.value = '';
    if (!form.reportValidity()) return;

    const filled = fields.map(({ id }, i) => [id, controls[i].value.trim()]).filter(([, value]) => value);
    send(Object.fromEntries(filled));
  }

  /** The thread would take the arrow keys and End for itself. @param {KeyboardEvent} e */
  function onkeydown(e) {
    if (e.key !== 'Escape' && e.target !== button) e.stopPropagation();
  }

  const words = h('bdi', {}, submit || ui.t('compose.send'));
  const button = h('button', { class: 'button primary', 'data-focus': 'submit' }, words);
  const rows = fields.map((field, i) => labelled(field, controls[i]));
  const all = h(
    'fieldset',
    { disabled: isOff, 'aria-label': name },
    rows,
    hint && h('p', { class: 'hint' }, hint),
    button,
  );
  const form = h('form', { class: 'answer-form', onsubmit, onkeydown }, all);
  return form;
}
