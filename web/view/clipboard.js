/**
 * Copies text.
 */

/** @typedef {import('./ui.js').Ui} Ui */

/** Copies the text, and says whether that has worked. @param {Ui} ui @param {string} text */
export async function copyText(ui, text) {
  const { t, toast } = ui;
  const copied =
    (await navigator.clipboard?.writeText(text).then(
      () => true,
      () => false,
    )) || copyByCommand(ui, text);
  toast(t(copied ? 'message.copied' : 'message.uncopied'));
}

/** Pages that are loaded over http have no `navigator.clipboard`. @param {Ui} ui @param {string} text */
function copyByCommand(ui, text) {
  const focused = ui.focused;
  const field = Object.assign(document.createElement('textarea'), {
    value: text,
    readOnly: true,
    className: 'sr-only',
  });
  (ui.dialogs.at(-1)?.element ?? ui.frame).append(field);
  field.select();
  const copied = document.execCommand('copy');
  field.remove();
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  return copied;
}
