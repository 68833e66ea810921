/**
 * One line for a message, also of the application's own classes.
 */

import { preview } from '../model/content.js';

/** @param {import('./ui.js').Ui} ui @param {import('../model/types.js').Message} m @param {import('../model/people.js').People} people */
export const previewIn = (ui, m, people) => ui.renderers?.preview(m) || preview(m, ui.t, people);
