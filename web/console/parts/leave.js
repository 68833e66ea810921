/**
 * Asks before a view is left that has unsaved changes, or invitation links that would be lost.
 */

import { t } from '../language.js';
import { changedForms } from './changes.js';
import { ask, confirmDiscarding } from './dialog.js';

const never = () => false;
/** Asks the current view whether it has links that were neither copied nor downloaded. */
let hasUnsavedLinks = never;

/** Whether leaving the view would lose something. */
export const hasUnsaved = () => hasUnsavedLinks() || changedForms(document).length > 0;

/** @param {() => boolean} isUnsaved @param {AbortSignal} signal of the view */
export function guardLinks(isUnsaved, signal) {
  if (signal.aborted) return;
  hasUnsavedLinks = isUnsaved;
  signal.addEventListener('abort', () => (hasUnsavedLinks = never));
}

/**
 * Runs `leave` at once, or after a question if something would be lost.
 * @param {() => unknown} leave
 * @param {Element[]} [forms] those whose changes would be lost
 */
export function confirmLeaving(leave, forms = changedForms(document)) {
  function submit() {
    hasUnsavedLinks = never;
    confirmDiscarding(forms, leave);
  }
  if (hasUnsavedLinks())
    ask(t('leave.title'), t('leave.text'), { fields: [], label: t('leave'), submit, isDanger: true });
  else confirmDiscarding(forms, leave);
}
