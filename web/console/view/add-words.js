/**
 * Adds a pasted list of sensitive words. It shows the effect of each line before, and the result afterwards.
 */

import { fill, h } from '../../view/dom.js';
import { asFailure } from '../api.js';
import { t } from '../language.js';
import { inParts, MAX_WORD_LENGTH, parseWords } from '../model/lists.js';
import { isSaved, keyOf, planWords } from '../model/words.js';
import { ask, tell, toast } from '../parts/dialog.js';
import { afterTyping, button, checkbox, field, listArea, valuesOf } from '../parts/form.js';
import { actions, bdi, phrase } from '../parts/layout.js';
import { checkList, problemText } from '../parts/lists.js';
import { localTable } from '../parts/pages.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').Values} Values */
/** @typedef {import('../model/words.js').Step} Step */
/** @typedef {import('../model/words.js').Word} Word */

const MAX_PER_REQUEST = 50;
/** Rows in a page of a table in a dialog. */
const PAGE = 10;

/** @param {Values} values @param {Word[]} listed */
function stepsOf({ words, replacement, split, change }, listed) {
  const entries = parseWords(words, { maySplit: Boolean(split) });
  return planWords(entries, listed, { replacement, mayChange: Boolean(change) });
}

/** @param {Step} step */
function effectOf(step) {
  if (step.problem) return problemText(step);
  const before = step.old?.replacement ? phrase('words.replaced', step.old.replacement) : [t('words.blocked')];
  return [t(`words.effect.${step.effect}`), ...(step.old ? before : [])];
}

/** The counts of the steps, and a table of all that do not simply add a word. @param {string} key @param {Step[]} steps */
function summary(key, steps) {
  const count = (/** @type {Step['effect']} */ wanted) => steps.filter(({ effect }) => effect === wanted).length;
  const skipped = steps.filter((step) => !isSaved(step)).length;
  const notable = steps.filter(({ effect }) => effect !== 'add');
  const layout = {
    columns: [t('column.line'), t('column.word'), t('column.result')],
    cells: (/** @type {Step} */ step) => [String(step.line), bdi(step.text), h('span', {}, effectOf(step))],
    empty: '',
  };
  return [
    h('p', { role: 'status' }, t(key, { added: count('add'), changed: count('change'), skipped })),
    notable.length > 0 && localTable(notable, layout, PAGE),
  ];
}

/** Removes the added words, and restores the changed ones. @param {View} view @param {Step[]} saved */
async function undo(view, saved) {
  const added = saved.filter(({ old }) => !old).map(({ text }) => text);
  for (const words of inParts(added, MAX_PER_REQUEST)) await view.call('words.remove', { words });

  const changed = saved.flatMap(({ old }) => old ?? []);
  for (const words of inParts(changed, MAX_PER_REQUEST)) await view.call('words.add', { words });
}

/** @param {View} view @param {Step[]} saved @param {Step[]} skipped */
function report(view, saved, skipped) {
  async function undoAll() {
    await undo(view, saved);
    toast(t('words.undone', { n: saved.length }));
    dialog.close();
  }
  const steps = [...saved, ...skipped].sort((one, other) => one.line - other.line);
  const offer = saved.length > 0 && actions(button(t('words.undo'), undoAll));
  const dialog = tell(t('words.saved', { n: saved.length }), summary('words.result', steps), offer);

  // `refresh` works only once, so it waits until nothing can be undone.
  dialog.addEventListener('close', view.refresh);
}

/** @param {View} view @param {Word[]} shown the words that the view lists */
export function addWords(view, shown) {
  /** The words before the first attempt to save. @type {Word[] | undefined} */
  let listed;
  /** What all attempts have saved, by the keys of the words. @type {Map<string, Step>} */
  const saved = new Map();
  /** @type {Step[]} */
  let skipped = [];
  let saving = Promise.resolve();

  /** @param {Values} values */
  async function save(values) {
    const before = listed ?? (await view.call('words.list')).words;
    const steps = stepsOf(values, before);
    checkList(steps.filter(({ problem }) => !(values.skip && problem)));
    listed = before;
    skipped = steps.filter((step) => !isSaved(step));

    const wanted = steps.filter(isSaved);
    for (const [n, part] of inParts(wanted, MAX_PER_REQUEST).entries()) {
      const words = part.map(({ text }) => ({ word: text, replacement: values.replacement || undefined }));
      await view.call('words.add', { words }).catch((error) => {
        const failure = asFailure(error);
        const [{ line, text }] = part;
        failure.notes.push(t('words.stopped', { saved: n * MAX_PER_REQUEST, n: wanted.length, line, name: text }));
        throw failure;
      });
      for (const step of part) saved.set(keyOf(step.text), step);
    }
  }

  const preview = h('div', { class: 'slot' });
  const fields = [
    listArea(t('words.lines'), 'words', { help: t('words.help') }),
    field(t('words.replacement'), 'replacement', { maxlength: MAX_WORD_LENGTH }),
    checkbox(t('words.split'), 'split'),
    checkbox(t('words.skip'), 'skip'),
    checkbox(t('words.change'), 'change'),
    preview,
  ];
  const submit = (/** @type {Values} */ values) => (saving = save(values));
  const dialog = ask(t('words.add'), t('words.text'), { fields, label: t('save'), submit });

  function showPreview() {
    const steps = stepsOf(valuesOf(/** @type {HTMLFormElement} */ (preview.parentElement)), listed ?? shown);
    fill(preview, steps.length > 0 && summary('words.preview', steps));
  }
  dialog.addEventListener('input', afterTyping(showPreview));

  // An attempt that has failed, or that still runs, can have saved words too.
  dialog.addEventListener('close', async () => {
    await Promise.allSettled([saving]);
    if (listed) report(view, [...saved.values()], skipped);
  });
}
