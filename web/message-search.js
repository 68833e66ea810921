/**
 * Loads the views of the search for messages when they are first used.
 *
 * The modules of the page are joined into one script. Another module that imported them would get second copies, with a second language
 * setting. The views therefore get them as `tools`.
 */

import { explain } from './actions.js';
import { fullTime, listTime } from './format.js';
import { t, texts } from './language.js';
import { describe, preview } from './model/content.js';
import { hasMembers, keyOf, parseKey } from './model/conversation.js';
import { dialog } from './view/dialogs.js';
import { avatar, fill, h, icon, isComposing } from './view/dom.js';

export const tools = { avatar, describe, dialog, explain, fill, fullTime, h, hasMembers, icon, isComposing, keyOf, listTime, parseKey, preview, t, texts };

/** @type {import('./view/search.js').SearchView | undefined} */
let view;
let failures = 0;

/** @param {import('./page.js').Page} page */
export async function searchView(page) {
  try {
    // Browsers remember that a module has failed to load.
    const query = failures ? `?${failures}` : '';
    /** @type {typeof import('./view/search.js')} */
    const { SearchView } = await import(new URL(`view/search.js${query}`, import.meta.url).href);
    return (view ??= new SearchView(tools, page));
  } catch (cause) {
    failures++;
    throw Object.assign(new Error('cannot load the search', { cause }), { code: 'network' });
  }
}
