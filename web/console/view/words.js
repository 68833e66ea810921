/**
 * The sensitive words of an app.
 */

import { t } from '../language.js';
import { operation } from '../parts/dialog.js';
import { button, field, searchForm } from '../parts/form.js';
import { actions, badge, bdi, card, hint, phrase } from '../parts/layout.js';
import { localTable } from '../parts/pages.js';
import { addWords } from './add-words.js';
import { appFrame } from './app-frame.js';

/** @typedef {import('../types.js').View} View */

/** @param {View} view */
export async function wordsView(view) {
  const { text = '' } = view.params;
  const { words } = await view.call('words.list');
  const matching = words.filter(({ word }) => word.toLowerCase().includes(text.toLowerCase()));
  const list = localTable(matching, {
    columns: [t('column.word'), t('column.effect'), ''],
    cells: ({ word, replacement }) => [
      bdi(word),
      replacement ? phrase('words.replaced', replacement) : badge('bad', t('words.blocked')),
      operation(view, 'words.remove', {
        target: word,
        request: () => ({ words: [word] }),
        isDanger: true,
        isInRow: true,
      }),
    ],
    empty: t('words.empty'),
  });

  const add = view.may('words.add') && button(t('words.add'), () => addWords(view, words));
  const search =
    (words.length > 0 || text) && searchForm(view, field(t('column.word'), 'text', { type: 'search', value: text }));
  return appFrame(view, card('', hint(t('words.text')), actions(add), search, list));
}
