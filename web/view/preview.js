/**
 * One line for a message, also of the application's own classes.
 */

import { isHidden } from '../model/blocked.js';
import { describe, isNotice, preview } from '../model/content.js';
import { shownQuote } from '../model/replies.js';
import { h } from './dom.js';
import { pictureSource } from './media.js';

/**
 * @param {import('./ui.js').Ui} ui
 * @param {import('../model/types.js').Message} m
 * @param {import('../model/people.js').People} people
 */
export const previewIn = (ui, m, people) => ui.renderers?.preview(m) || preview(m, ui.t, people, ui.now());

/** The same, but a hidden message of a blocked user gets a placeholder. @type {typeof previewIn} */
export const screenedPreview = (ui, m, people) => (isHidden(m, people) ? ui.t('hidden') : previewIn(ui, m, people));

/** The thumbnail of a photo or a video in base64, or '' if the user sees none. @type {typeof previewIn} */
export function thumbnailOf(ui, m, people) {
  const what = describe(m);
  if (what.as !== 'image' && what.as !== 'video') return '';
  return m.recalled || isHidden(m, people) || ui.links.isGone(what.url) || ui.renderers?.draws(m) ? '' : what.data;
}

/** A small picture for a quote, if `thumbnail` is one. @param {string} thumbnail in base64 */
export function quotePicture(thumbnail) {
  const src = pictureSource(thumbnail);
  return src ? h('img', { src, alt: '' }) : null;
}

/**
 * The prefix for a message that only some members of a group get (its *audience*); '' for any other.
 * @param {import('./ui.js').Ui} ui
 * @param {import('../model/types.js').Message} m
 */
export const audienceMark = (ui, m) => (m.to_users?.length && !isNotice(m) ? `${ui.t('preview.directed')} ` : '');

/** The line for a message where nothing else shows its audience. @type {typeof previewIn} */
export const markedPreview = (ui, m, people) => audienceMark(ui, m) + screenedPreview(ui, m, people);

/**
 * The quote with which a row of the list begins, or ''. Only a reply of the back end has one, because clients can forge
 * theirs. The author of the original sees just the answer.
 *
 * @type {typeof previewIn}
 */
export function listQuote(ui, m, people) {
  const quote = m.origin === 'server' && !isHidden(m, people) && shownQuote({ item: m, what: describe(m) });
  if (!quote || quote.message.recalled || quote.from === people.me.id) return '';
  return `“${screenedPreview(ui, { ...quote.message, mine: false }, people)}” `;
}
