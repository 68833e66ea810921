/**
 * Buttons, fields and forms. Each runs one action at a time, and shows its error.
 */

import { fill, h } from '../../view/dom.js';
import { duration, t } from '../language.js';
import { markSaved } from './changes.js';
import { actions, errorNote } from './layout.js';

/** @typedef {import('../types.js').Child} Child */
/** @typedef {import('../types.js').Values} Values */
/** @typedef {import('../../view/dom.js').Props} Props */

const TYPING_PAUSE = 250;
/** Attributes that keep the browser from changing or suggesting what is typed. */
const LITERAL = { autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false' };

/**
 * Runs the action and marks the control as busy, unless it is busy already. The mark is `aria-disabled`, because
 * `disabled` would take the focus away.
 *
 * @param {HTMLElement} control
 * @param {() => unknown} action
 */
async function whileBusy(control, action) {
  if (control.hasAttribute('aria-disabled')) return;
  control.setAttribute('aria-disabled', 'true');
  try {
    await action();
  } finally {
    control.removeAttribute('aria-disabled');
  }
}

/**
 * An error of the action appears after the row with the button.
 * @param {string} label
 * @param {() => unknown} action
 * @param {Props} [props]
 */
export function button(label, action, props = {}) {
  const element = h('button', { type: 'button', class: 'button', ...props }, label);
  /** @type {HTMLElement | undefined} */
  let failure;
  element.addEventListener('click', async () => {
    failure?.remove();
    try {
      await whileBusy(element, action);
    } catch (error) {
      failure = errorNote(error);
      (element.closest('.heading') ?? element.closest('.actions') ?? element).after(failure);
    }
  });
  return element;
}

/** A listener for `input` that runs the action when the typing pauses. @param {(text: string) => unknown} action */
export function afterTyping(action) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  return (/** @type {Event} */ event) => {
    clearTimeout(timer);
    timer = setTimeout(action, TYPING_PAUSE, /** @type {HTMLInputElement} */ (event.target).value);
  };
}

/** @param {string} label @param {HTMLElement} control @param {string} [help] */
export function labelled(label, control, help) {
  const id = `field-${Math.random().toString(36).slice(2)}`;
  control.id = id;
  if (help) control.setAttribute('aria-describedby', `${id}-help`);
  return h(
    'div',
    { class: 'field' },
    h('label', { for: id }, label),
    control,
    help && h('p', { class: 'hint', id: `${id}-help` }, help),
  );
}

/** @param {string} label @param {string} name @param {Props} [props] of the input, and `help` */
export const field = (label, name, { help, ...props } = {}) =>
  labelled(label, h('input', { name, ...LITERAL, ...props }), help);

/** @param {string} label @param {string} name @param {Props} [props] of the text area, and `help` and `value` */
export function textArea(label, name, { help, value, ...props } = {}) {
  return labelled(label, h('textarea', { name, rows: 4, ...LITERAL, ...props }, value), help);
}

/**
 * A required list. Its value is not trimmed, so lines keep their numbers.
 * @param {string} label
 * @param {string} name
 * @param {Props} props
 */
export const listArea = (label, name, props) => textArea(label, name, { required: true, 'data-list': 'on', ...props });

/**
 * @param {string} label
 * @param {string} name
 * @param {string[][]} options values and labels
 * @param {Props} [props] of the select, and `help` and `value`
 */
export function choice(label, name, options, { help, value, ...props } = {}) {
  const items = options.map(([one, text]) => h('option', { value: one, selected: one === value }, text));
  return labelled(label, h('select', { name, ...props }, items), help);
}

/** Options for `choice`. @param {...number} seconds */
export const durations = (...seconds) => seconds.map((one) => [String(one), duration(one)]);

/**
 * Its value is `on` or missing.
 * @param {string} label
 * @param {string} name
 * @param {Props} [props] of the input, and `help`
 */
export function checkbox(label, name, props) {
  const element = field(label, name, { type: 'checkbox', ...props });
  element.classList.add('checkbox');
  return element;
}

/** The values of a form. Only lists keep the spaces around them. @param {HTMLFormElement} element @returns {Values} */
export function valuesOf(element) {
  const values = Object.fromEntries([...new FormData(element)].map(([name, value]) => [name, String(value).trim()]));
  for (const list of element.querySelectorAll('textarea')) if (list.dataset.list) values[list.name] = list.value;
  return values;
}

/**
 * Nobody leaves a form with changes without a question, until `markSaved` was called for it.
 *
 * @param {object} options
 * @param {Child} options.fields
 * @param {string} options.label of the button that submits
 * @param {(values: Values) => unknown} options.submit gets the values without spaces around them
 * @param {boolean} [options.isDanger]
 * @param {boolean} [options.isSearch] whether its changes may be lost
 * @param {Child} [options.before] other buttons
 */
export function form({ fields, label, submit, isDanger, isSearch, before }) {
  const failure = h('div', { class: 'slot' });
  const control = h('button', { class: `button ${isDanger ? 'danger' : 'primary'}`, name: 'submit-form' }, label);
  const element = h('form', {}, fields, failure, actions(before, control));
  element.addEventListener('submit', (event) => {
    event.preventDefault();
    fill(failure);
    whileBusy(control, () => submit(valuesOf(element))).catch((error) => fill(failure, errorNote(error)));
  });
  if (!isSearch) markSaved(element);
  return element;
}

/**
 * A form whose values become the parameters of the route.
 *
 * @param {import('../types.js').View} view
 * @param {Child} fields
 * @param {Values} [fixed] parameters that stay
 */
export function searchForm(view, fields, fixed = {}) {
  const element = form({
    fields,
    label: t('search'),
    submit: (values) => view.go(view.name, { ...fixed, ...values }),
    isSearch: true,
  });
  element.className = 'search';
  element.setAttribute('role', 'search');
  return element;
}

/** The fields for `periodIn`. @param {Values} params */
export function periodFields({ since, until }) {
  return [
    field(t('since'), 'since', { type: 'datetime-local', value: since }),
    field(t('before'), 'until', { type: 'datetime-local', value: until }),
  ];
}
