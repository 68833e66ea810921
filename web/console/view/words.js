/**
 * The sensitive words of an app.
 */

import { t } from '../language.js';
import { inParts, linesOf } from '../model/lists.js';
import { ask, operation } from '../parts/dialog.js';
import { button, field, searchForm, textArea } from '../parts/form.js';
import { actions, badge, bdi, card, hint, phrase } from '../parts/layout.js';
import { localTable } from '../parts/pages.js';
import { appFrame } from './app-frame.js';

/** @typedef {import('../types.js').View} View */

const MAX_PER_REQUEST = 50;

/** @param {View} view */
export async function wordsView(view) {
  const { text = '' } = view.params;
  const { words } = await view.call('words.list');
  const list = localTable(
    words.filter(({ word }) => word.toLowerCase().includes(text.toLowerCase())),
    {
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
    },
  );
  const add = view.may('words.add') && button(t('words.add'), () => addWords(view));
  const search =
    (words.length > 0 || text) && searchForm(view, field(t('column.word'), 'text', { type: 'search', value: text }));
  return appFrame(view, card('', hint(t('words.text')), actions(add), search, list));
}

/** @param {View} view */
function addWords(view) {
  /** @param {import('../types.js').Values} values */
  async function submit({ words, replacement }) {
    const entries = [...new Set(linesOf(words))].map((word) => ({ word, replacement: replacement || undefined }));
    for (const part of inParts(entries, MAX_PER_REQUEST)) await view.call('words.add', { words: part });
    view.refresh();
  }
  const fields = [
    textArea(t('words.lines'), 'words', { required: true }),
    field(t('words.replacement'), 'replacement'),
  ];
  ask(t('words.add'), t('words.text'), { fields, label: t('save'), submit });
}
