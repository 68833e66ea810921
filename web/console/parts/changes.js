/**
 * Knows which fields of a form the administrator has changed since it was drawn or saved.
 */

/** @typedef {HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement} Control */

/** The saved values of each watched form, by the names of its fields. @type {WeakMap<Element, Map<string, string>>} */
const savedValues = new WeakMap();

/** @param {ParentNode} parent @returns {Control[]} */
const controlsIn = (parent) => [
  .../** @type {NodeListOf<Control>} */ (parent.querySelectorAll('input, textarea, select')),
];

/** @param {Control} control @returns {control is HTMLInputElement & {type: 'checkbox'}} */
const isCheckbox = (control) => control.type === 'checkbox';

/** @param {Control} control */
const valueOf = (control) => (isCheckbox(control) ? String(control.checked) : control.value);

/** Watches a form. Its present values count as saved. @param {Element} form */
export function markSaved(form) {
  savedValues.set(form, new Map(controlsIn(form).map((control) => [control.name, valueOf(control)])));
}

/** @param {Element} form */
function changedControls(form) {
  const saved = savedValues.get(form);
  return saved ? controlsIn(form).filter((control) => saved.get(control.name) !== valueOf(control)) : [];
}

/** @param {ParentNode} parent */
export const changedForms = (parent) =>
  [...parent.querySelectorAll('form')].filter((form) => changedControls(form).length > 0);

/**
 * Replaces what `parent` shows, and moves unsaved changes into the new fields with the same names.
 * @param {ParentNode} parent
 * @param {() => void} redraw
 */
export function keepingChanges(parent, redraw) {
  const changed = new Map(
    changedForms(parent)
      .flatMap(changedControls)
      .map((control) => [control.name, control]),
  );
  redraw();

  for (const control of controlsIn(parent)) {
    const old = changed.get(control.name);
    if (!old) continue;
    if (isCheckbox(control) && isCheckbox(old)) control.checked = old.checked;
    else control.value = old.value;
    control.dispatchEvent(new Event('input'));
  }
}
