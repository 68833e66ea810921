/**
 * The row of a message with a bubble.
 *
 * Other values of its *frame* replace the row. Its `live` values are drawn into it, each region by its own drawer, so
 * that a new mark, a reaction or more of a streamed text leaves the focus, the selection and a playing sound alone.
 */

import { cardOf } from '../../../sdk/js/host/content.js';
import { clock, fullTime } from '../../format.js';
import { fill, h } from '../dom.js';
import { drawer } from '../draw.js';
import { formatted } from '../formatted.js';
import { pressed } from '../menu.js';
import { progressIcon } from '../progress.js';
import { additionsDrawer, additionValues } from './additions.js';
import { bodyValues, drawBody, unsupported } from './bodies.js';
import { drawHead, headValues } from './bubble-head.js';
import { checkDrawer } from './check.js';
import { foldOf } from './folds.js';
import { hasActions, menuButton } from './message-menu.js';
import { noteDrawer, noteValues } from './note.js';
import { reactionsDrawer, reactionValues } from './reactions.js';
import { partOf, senderFace, senderName, senderValues } from './sender.js';

/**
 * @typedef {import('../../model/rows.js').Bubble} Bubble
 * @typedef {import('./types.js').Scene} Scene
 * @typedef {import('./types.js').RowContext} RowContext
 * @typedef {ReturnType<typeof bubbleValues>} Values
 */

/** What a bubble shows around its body. An album shows it once for all its photos. @param {Bubble} row @param {Scene} scene */
export const surroundValues = (row, scene) => ({
  head: headValues(row, scene),
  caption: row.what.caption,
  fold: foldOf(row.item, scene),
});

/** @param {Bubble} row @param {Scene} scene */
export function bubbleValues(row, scene) {
  const { item, progress } = row;
  const { body, live } = bodyValues(row, scene);
  const frame = {
    as: row.as,
    sender: senderValues(item, scene),
    surround: row.album ? null : surroundValues(row, scene),
    body,
  };
  const classes = {
    first: row.first,
    last: row.last,
    failed: progress === 'failed',
    unfinished: item.unfinished === true,
    'no-actions': !hasActions(scene.ui, row, scene.actions),
  };
  return {
    frame,
    live: {
      classes,
      body: live,
      additions: row.album ? null : additionValues(row, scene),
      meta: metaValues(row),
      // Reactions to the first photo are those to its album.
      reactions: row.album?.[0] === row ? null : reactionValues(item, scene),
      check: row.album ? undefined : scene.actions.check([item]),
      note: noteValues(row, scene),
      upload: item.upload,
    },
  };
}

/** @param {Bubble} row */
function metaValues({ item, progress }) {
  const ending = item.content?.interrupted === true ? 'message.interrupted' : '';
  return { label: item.edited && !cardOf(item) ? 'message.edited' : ending, time: item.time, progress };
}

/** @param {import('../ui.js').Ui} ui @param {ReturnType<typeof metaValues>} values */
function drawMeta(ui, { label, time, progress }) {
  const { locale } = ui.texts;
  return [
    label && ui.t(label),
    h('time', { datetime: new Date(time).toISOString(), title: fullTime(time, locale) }, clock(time, locale)),
    progress && progressIcon(ui, progress),
  ];
}

/** Other users choose the content, so an error in drawing it affects only this message. @param {Values['frame']} frame @param {RowContext} context */
function drawContent({ surround, body: values }, context) {
  try {
    const { kind, body, update } = drawBody(values, context);
    if (!surround) return { kind, children: [body], update };

    const { head, caption } = surround;
    const children = [...drawHead(head, context), body, caption && formatted(caption)];
    return { kind: caption ? `${kind} captioned` : kind, children, update };
  } catch (error) {
    console.error(error);
    const { kind, body } = unsupported(context.item().type, context);
    return { kind, children: [body] };
  }
}

/** @param {Values['frame']} frame @param {RowContext} context */
export function drawBubble(frame, context) {
  const { ui } = context;
  const { sender, surround } = frame;
  const content = drawContent(frame, context);
  const meta = h('span', { class: 'meta' });
  const reactionsEnd = new Text();
  const note = h('div', { class: 'message-note' });

  // The album around a photo has the sender and the CSS parts.
  const bubble = h(
    'div',
    { class: `bubble bubble-${content.kind}`, part: surround && partOf('bubble', sender) },
    h('span', { class: 'sr-only' }, `${sender.isMe ? ui.t('you') : sender.person.name}: `),
    surround && senderName(ui, sender),
    content.children,
    meta,
  );
  const side = sender.isMe ? 'mine' : 'theirs';
  const li = h(
    'li',
    { class: `message ${side}${surround ? '' : ' tile'}`, part: surround && partOf('message', sender), tabindex: -1 },
    surround && senderFace(ui, sender),
    h('div', { class: 'message-main' }, bubble, menuButton(context), reactionsEnd, note),
  );
  pressed(bubble, context.openMenu);
  // The site's own drawings are meant to be seen whole.
  if (surround && !bubble.matches('.bubble-own')) context.fold(bubble, surround.fold);

  const updateBody = drawer(ui, (values) => {
    try {
      content.update?.(values);
    } catch (error) {
      console.error(error);
      bubble.querySelector('.text')?.replaceChildren(ui.t('unsupported'));
    }
  });
  const updateMeta = drawer(ui, (/** @type {Values['live']['meta']} */ values) => fill(meta, drawMeta(ui, values)));
  const updateReactions = reactionsDrawer(reactionsEnd, context);
  const updateAdditions = additionsDrawer({ bubble: meta, below: note }, context);
  const updateCheck = checkDrawer(ui, li);
  const updateNote = noteDrawer(note, context);

  /** @param {Values['live']} live */
  function update(live) {
    for (const [name, isOn] of Object.entries(live.classes)) li.classList.toggle(name, isOn);
    updateBody(live.body);
    updateAdditions(live.additions);
    updateMeta(live.meta);
    updateReactions(live.reactions);
    updateCheck(live.check);
    updateNote(live.note, live.upload);
  }

  return { li, update };
}
