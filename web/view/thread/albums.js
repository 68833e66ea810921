/**
 * Draws the bubble around the photos of an album. Each photo stays a row of its own.
 */

import { itemsOf } from '../../model/albums.js';
import { arrange, h } from '../dom.js';
import { drawer } from '../draw.js';
import { formatted } from '../formatted.js';
import { pressed } from '../menu.js';
import { additionsDrawer, additionValues } from './additions.js';
import { drawHead } from './bubble-head.js';
import { surroundValues } from './bubble.js';
import { checkDrawer } from './check.js';
import { reactionsDrawer, reactionValues } from './reactions.js';
import { partOf, senderFace, senderName, senderValues } from './sender.js';

/**
 * @typedef {import('../../model/rows.js').Bubble} Bubble
 * @typedef {import('./types.js').Scene} Scene
 * @typedef {import('./types.js').RowContext} RowContext
 */

/** Whether a message can be in an album. @param {import('../ui.js').Ui} ui @param {Bubble} row */
export function fitsAlbum(ui, { what, item }) {
  const hasThumbnail = (what.as === 'image' || what.as === 'video') && what.data !== '';
  return hasThumbnail && !ui.site.isCompact && !ui.renderers?.draws(item);
}

/** @param {Bubble[]} album @param {Scene} scene */
export function albumValues(album, scene) {
  const [first] = album;
  return {
    frame: { sender: senderValues(first.item, scene), ...surroundValues(first, scene) },
    reactions: reactionValues(first.item, scene),
    additions: additionValues(first, scene),
    check: scene.actions.check(itemsOf(first)),
    isFirst: first.first,
    isLast: album[album.length - 1].last,
  };
}

/** @typedef {ReturnType<typeof albumValues>} Values */

/** @param {Values['frame']} frame @param {RowContext} context */
function drawAlbum({ sender, head, caption, fold }, context) {
  const { ui } = context;
  const list = h('ol', { class: 'album-photos' });
  const bubble = h(
    'div',
    { class: 'bubble bubble-album', part: partOf('bubble', sender) },
    senderName(ui, sender),
    drawHead(head, context),
    list,
  );
  if (caption) {
    const words = bubble.appendChild(h('div', { class: 'album-caption' }, formatted(caption)));
    pressed(words, context.openAlbumMenu);
    context.fold(words, fold);
  }

  const props = { class: `album ${sender.isMe ? 'mine' : 'theirs'}`, part: partOf('message', sender) };
  const li = h('li', { ...props, tabindex: -1 }, senderFace(ui, sender), bubble);
  const reactionsEnd = bubble.appendChild(new Text());
  const end = bubble.appendChild(h('div'));
  const updateAdditions = additionsDrawer({ bubble: end, below: end }, context);
  return {
    li,
    list,
    updateAdditions,
    updateReactions: reactionsDrawer(reactionsEnd, context),
    updateCheck: checkDrawer(ui, li),
  };
}

/** Screen readers tell only what has the focus. The quote, caption and reactions are outside of it. @param {Element} album */
function describeFocusable(album) {
  const shared = [...album.querySelectorAll('.bubble-album > :not(.album-photos, .message-name)')];
  for (const element of album.querySelectorAll('.tile, .message-check')) element.ariaDescribedByElements = shared;
}

/**
 * @param {RowContext} context of the first photo, whose message has the caption and the reactions
 * @returns {(values: Values, photos: Element[]) => HTMLElement}
 */
export function albumDrawer(context) {
  const frameOf = drawer(context.ui, (/** @type {Values['frame']} */ frame) => drawAlbum(frame, context));
  return ({ frame, reactions, additions, check, isFirst, isLast }, photos) => {
    const { li, list, updateAdditions, updateReactions, updateCheck } = frameOf(frame);
    updateAdditions(additions);
    updateReactions(reactions);
    updateCheck(check);
    li.classList.toggle('first', isFirst);
    li.classList.toggle('last', isLast);
    arrange(list, photos);
    describeFocusable(li);
    return li;
  };
}
