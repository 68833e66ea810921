/**
 * What precedes the body of a bubble: the audience, the first author and the quote.
 */

import { directionOf } from '../../language/direction.js';
import { describe, quoted } from '../../model/content.js';
import { keyOf } from '../../model/conversation.js';
import { shownQuote } from '../../model/replies.js';
import { h, icon } from '../dom.js';
import { quotePicture, screenedPreview, thumbnailOf } from '../preview.js';
import { linkOf } from './bodies.js';

/**
 * @typedef {import('../ui.js').Ui} Ui
 * @typedef {import('../../model/rows.js').Bubble} Bubble
 * @typedef {import('../../model/people.js').People} People
 * @typedef {import('./types.js').RowContext} RowContext
 */

/** @param {Ui} ui @param {import('../../model/types.js').Message} message @param {People} people */
function quotedWords(ui, message, people) {
  if (message.recalled) return ui.t('quote.recalled');
  return ui.links.isGone(linkOf(describe(message))) ? ui.t('file.gone') : screenedPreview(ui, message, people);
}

/** The texts of the quote of a reply. @param {Ui} ui @param {Bubble} row @param {People} people */
export function quoteTexts(ui, row, people) {
  const shown = shownQuote(row);
  if (!shown) return undefined;
  return {
    name: shown.from && people.name(shown.from, keyOf(row.item.kind, row.item.target)),
    mark: shown.isUnverified ? ui.t('quote.unverified') : '',
    words: quotedWords(ui, shown.message, people),
  };
}

/** @param {Ui} ui @param {Bubble} row @param {People} people */
function quoteValues(ui, row, people) {
  const { item, what, original } = row;
  if (!what.quote) return null;
  return {
    ...quoteTexts(ui, row, people),
    id: what.quote.id,
    // Only the original has a thumbnail, because a copy in the reply would outlive a recall.
    thumbnail: original ? thumbnailOf(ui, original, people) : '',
    copiedFile: original ? '' : linkOf(describe(quoted(item, what.quote))),
  };
}

/** @param {Bubble} row @param {import('./types.js').Scene} scene */
export function headValues(row, { ui, people, actions }) {
  const { forwardedFrom } = row.what;
  return {
    isDirected: Boolean(row.item.to_users?.length),
    author: forwardedFrom && people.name(forwardedFrom),
    // The panel of replies shows their root once.
    quote: actions.root && row.what.quote?.id === actions.root ? null : quoteValues(ui, row, people),
  };
}

/** @param {ReturnType<typeof headValues>} values @param {RowContext} context */
export function drawHead({ isDirected, author, quote }, context) {
  const { t } = context.ui;
  return [
    isDirected && h('p', { class: 'forwarded directed' }, h('span', {}, t('message.directed'))),
    author && h('p', { class: 'forwarded' }, icon('forward'), h('span', {}, t('forward.from', { name: author }))),
    quote && drawQuote(quote, context),
  ];
}

/** @param {NonNullable<ReturnType<typeof quoteValues>>} values @param {RowContext} context */
function drawQuote({ id, name, mark, words, thumbnail, copiedFile }, { ui, actions }) {
  if (copiedFile) ui.links.check(copiedFile);

  const warning = mark && [' ', h('small', { title: ui.t('quote.unverified.why') }, mark)];
  const inner = [
    quotePicture(thumbnail),
    name && h('cite', {}, name, warning),
    h('span', { dir: directionOf(words ?? '') }, words),
  ];
  if (!id) return h('blockquote', { class: 'quote' }, inner);

  const onclick = () => actions.jump(id);
  return h('button', { type: 'button', class: 'quote', title: ui.t('quote.jump'), onclick }, inner);
}
