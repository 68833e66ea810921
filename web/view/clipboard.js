/**
 * Copies text.
 */

import { t } from '../language.js';
import { toast } from './dom.js';

/** Copies the text, and says whether that has worked. @param {string} text */
export async function copyText(text) {
  const copied = (await navigator.clipboard?.writeText(text).then(() => true, () => false)) || copyByCommand(text);
  toast(t(copied ? 'message.copied' : 'message.uncopied'));
}

/** Pages that are loaded over http have no `navigator.clipboard`. @param {string} text */
function copyByCommand(text) {
  const focused = document.activeElement;
  const field = Object.assign(document.createElement('textarea'), { value: text, readOnly: true, className: 'sr-only' });
  document.body.append(field);
  field.select();
  const copied = document.execCommand('copy');
  field.remove();
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  return copied;
}
