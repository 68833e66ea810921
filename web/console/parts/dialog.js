/**
 * Dialogs, and the buttons that ask before they call an operation.
 */

import { h, setText } from '../../view/dom.js';
import { Failure } from '../api.js';
import { listOf, t } from '../language.js';
import { changedForms, markSaved } from './changes.js';
import { button, form } from './form.js';
import { actions, errorNote, note, phrase } from './layout.js';
import { replacedNote } from './replaced.js';

/** @typedef {import('../types.js').Child} Child */
/** @typedef {import('../types.js').Values} Values */

const TOAST_TIME = 4000;
/** @type {ReturnType<typeof setTimeout> | undefined} */
let toastTimer;

/** Says for a moment that something has worked. @param {string} text */
export function toast(text) {
  const element = /** @type {HTMLElement} */ (document.getElementById('toast'));
  setText(element, text);
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => setText(element, ''), TOAST_TIME);
}

export function closeDialogs() {
  for (const dialog of document.querySelectorAll('dialog')) dialog.close();
}

/** @param {Child} title @param {...Child} children */
function open(title, ...children) {
  const id = `dialog-${Math.random().toString(36).slice(2)}`;
  const dialog = h(
    'dialog',
    { 'aria-labelledby': id, onclose: () => dialog.remove() },
    h('h2', { id }, title),
    ...children,
  );
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}

/** Shows a result. @param {Child} title @param {...Child} children */
export function tell(title, ...children) {
  const dialog = open(title, ...children, actions(button(t('close'), () => dialog.close())));
  return dialog;
}

/**
 * Makes a `done` for `operation`, which says whether the change has reached all nodes.
 * @param {string} warning the key of the text if it has not
 */
export function reportReach(warning) {
  return (/** @type {{unreachable?: string[]}} */ { unreachable = [] }, /** @type {string} */ success) => {
    if (unreachable.length > 0) tell(t('user.pending'), note('bad', t(warning, { nodes: listOf(unreachable) })));
    else toast(success);
  };
}

/**
 * Opens a dialog with a form, and closes it when `submit` has succeeded. The focus begins at the first field, or else
 * at the button that cancels.
 *
 * @param {Child} title
 * @param {Child} text
 * @param {Omit<Parameters<typeof form>[0], 'before'>} options
 */
export function ask(title, text, options) {
  /** @param {Values} values */
  async function submit(values) {
    try {
      await options.submit(values);
      dialog.close();
    } catch (error) {
      // The form shows the error. If the user has closed it meanwhile, a new dialog does.
      if (dialog.open) throw error;
      tell(title, errorNote(error));
    }
  }
  const cancel = button(t('cancel'), () => dialog.close());
  const dialog = open(title, h('p', {}, text), form({ ...options, submit, before: cancel }));

  // Escape is easily pressed by mistake, for example to end the composition of an input method.
  dialog.addEventListener('cancel', (event) => {
    if (!event.cancelable) return;
    event.preventDefault();
    confirmDiscarding(changedForms(dialog), () => dialog.close());
  });
  return dialog;
}

/** Runs `leave` at once, or after a question if there are forms. @param {Element[]} forms @param {() => unknown} leave */
export function confirmDiscarding(forms, leave) {
  function submit() {
    forms.forEach(markSaved);
    leave();
  }
  if (forms.length > 0)
    ask(t('discard.title'), t('discard.text'), { fields: [], label: t('discard'), submit, isDanger: true });
  else leave();
}

/**
 * A button that asks, calls an operation of the app, and loads the view again. There is none if the login may not call
 * the operation. Its texts have the keys `KEY`, `KEY.title` and `KEY.text`.
 *
 * @param {import('../types.js').View} view
 * @param {string} name of the operation
 * @param {object} options
 * @param {string} options.target what the title names
 * @param {(values: Values) => object} options.request
 * @param {string} [options.key] of the texts, if it is not the name of the operation
 * @param {() => Child} [options.fields]
 * @param {(answer: any, success: string) => unknown} [options.done] replaces the toast, whose text is `success`
 * @param {boolean} [options.isDanger]
 * @param {boolean} [options.isInRow] whether it is one of many equal buttons in a table
 */
export function operation(view, name, { target, request, key = name, fields, done, isDanger, isInRow }) {
  if (!view.may(name)) return null;
  const label = t(key);

  async function question() {
    const replaced = replacedNote(view, name);
    /** @param {Values} values */
    async function submit(values) {
      // The user's id can be a field, and another moderator can have acted since the dialog opened.
      if (await replaced?.update(request(values))) throw new Failure('replaces');
      const answer = await view.call(name, request(values));
      const success = t('done', { action: label, name: target });
      if (done) done(answer, success);
      else toast(success);
      view.refresh();
    }

    if (replaced) {
      await replaced.update(request({}));
      if (view.signal.aborted) return;
    }
    const options = { fields: [replaced?.element, fields?.()].flat(), label, submit, isDanger };
    ask(phrase(`${key}.title`, target), t(`${key}.text`), options);
  }
  const style = `${isInRow ? 'link' : 'button'}${isDanger ? ' risky' : ''}`;
  return button(label, question, { class: style, 'aria-label': isInRow && `${label}: ${target}` });
}
