/**
 * The language that the user of the chat page wants.
 */

import { local } from '../base/storage.js';

/** The console has the same key. Its values are the names of the files in texts/. */
const KEY = 'hongyan.language';

/**
 * The user's choice, then the browser's languages. English is last, so that the page has no English texts with foreign
 * dates.
 */
export const wantedTags = () => [local.getItem(KEY) ?? '', ...navigator.languages, 'en'];

/** @param {string} language */
export const rememberLanguage = (language) => local.setItem(KEY, language);
