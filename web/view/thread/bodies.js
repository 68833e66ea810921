/**
 * The bodies of bubbles: what draws each `as` of the table of classes (model/classes.js).
 */

import { pollOf } from '../../../sdk/js/host/polls.js';
import { bytes, duration, isJumbo } from '../../format.js';
import { attachment } from '../media/attachment-card.js';
import { h, icon, morph } from '../dom.js';
import { formatted } from '../formatted.js';
import { mentionValues } from '../mentions.js';
import { voice } from '../media/voice.js';
import { directionOf } from '../../language/direction.js';
import { card, image, place, video } from './pictures.js';

/**
 * @typedef {import('../ui.js').Ui} Ui
 * @typedef {import('../../model/rows.js').Bubble} Bubble
 * @typedef {import('./types.js').Body} Body
 * @typedef {import('./types.js').Scene} Scene
 * @typedef {import('./types.js').RowContext} RowContext
 */

/**
 * @template {string} As
 * @typedef {import('./types.js').Shown<As>} Shown
 */

/** @type {Record<string, Body>} */
const BODIES = {
  text: { values: textValues, live: liveText, draw: text },
  image: { draw: image },
  video: { draw: video },
  voice: { draw: (what, { ui, key }) => voice(ui, what, key) },
  file: { draw: file },
  card: { draw: card },
  place: { draw: place },
  bundle: { draw: bundle },
  unknown: { values: ({ item }) => item.type, draw: unsupported },

  // These stand in for a body whose file is not there.
  upload: { values: uploadValues, draw: upload },
  gone: { values: () => null, draw: gone },
};

/** The link in a message, or ''. @param {import('../../model/content.js').Description} what */
export const linkOf = (what) => ('url' in what ? what.url : '');

/** @param {string} name @param {Scene['actions']} actions */
const bodyNamed = (name, actions) => actions.classes?.[name] ?? BODIES[name] ?? BODIES.unknown;

/** @param {Bubble} row @param {Ui} ui */
function nameOf({ item, what }, ui) {
  // To all else, such as quotes and forwarding, a poll is a text.
  if (what.as === 'text' && !item.unfinished && pollOf(item)) return 'poll';

  const hasThumbnail = what.as !== 'voice' && 'data' in what && what.data !== '';
  if (item.upload && !hasThumbnail) return 'upload';
  return ui.links.isGone(linkOf(what)) ? 'gone' : what.as;
}

/** The quote is left out, because its content is any JSON. @param {Bubble} row */
const plainValues = ({ what }) => ({ ...what, quote: undefined });

/** @param {Bubble} row @param {Scene} scene */
export function bodyValues(row, scene) {
  const { ui, actions } = scene;
  const name = nameOf(row, ui);
  const { values = plainValues, live } = bodyNamed(name, actions);
  const link = linkOf(row.what);
  const loaded = row.what.as === 'card' ? row.what.image : link;
  const body = {
    name,
    values: values(row, scene),
    // Where a file is loaded from depends on the node, which is not known before the first session.
    source: loaded && { address: ui.links.fileUrl(loaded), isOwn: ui.links.isOwnFile(loaded) },
    copiedFile: row.what.forwardedFrom ? link : '',
    own: ui.renderers?.input(row.item),
  };
  return { body, live: live?.(row, scene) };
}

/**
 * @param {ReturnType<typeof bodyValues>['body']} values
 * @param {RowContext} context
 * @returns {import('./types.js').DrawnBody}
 */
export function drawBody({ name, values, copiedFile, own }, context) {
  const { ui, actions } = context;
  const slot = own && ui.renderers?.draw(context.item());
  if (slot) return { kind: 'own', body: slot };

  // The file of a copy can end with the original, in a conversation that this user does not see.
  if (copiedFile) ui.links.check(copiedFile);
  return bodyNamed(name, actions).draw(values, context);
}

/** @param {string} type message class @param {RowContext} context */
export function unsupported(type, { ui }) {
  return { kind: 'unknown', body: h('p', { class: 'text', title: type }, ui.t('unsupported')) };
}

/** The emoji of a text that has nothing else, or ''. @param {Shown<'text'>} what */
const jumboOf = (what) => (!what.quote && !what.forwardedFrom && isJumbo(what.text) ? what.text.trim() : '');

/** @param {Bubble} row */
function textValues({ what }) {
  return jumboOf(/** @type {Shown<'text'>} */ (what));
}

/** @param {Bubble} row @param {Scene} scene */
function liveText({ item, what }, { ui, people }) {
  const { text: start, rest = '', markdown, mentioned } = /** @type {Shown<'text'>} */ (what);
  return { start, rest, markdown, growing: item.unfinished === true, mentions: mentionValues(ui, mentioned, people) };
}

/** A text changes in place, because the reader may be selecting, scrolling or clicking in it. @type {Body['draw']} */
function text(jumbo, { ui }) {
  if (jumbo) return { kind: 'jumbo', body: h('p', { class: 'text', dir: 'auto' }, jumbo) };

  const body = h('div', { class: 'text', dir: 'auto' });
  /** @type {ReturnType<typeof liveText>} */
  let latest;
  let isWhole = false;

  function unfold() {
    isWhole = true;
    update(latest);
  }

  /** @param {typeof latest} values */
  function update(values) {
    latest = values;
    const { start, rest, growing } = values;
    const isCut = rest !== '' && !isWhole;
    const wanted = formatted(isCut ? start : start + rest, { ...values, growing: growing || isCut });
    if (isCut) wanted.append(h('button', { type: 'button', class: 'link', onclick: unfold }, `… ${ui.t('more')}`));
    body.className = wanted.className;
    body.dir = wanted.dir;
    morph(body, wanted);
  }

  return { kind: 'text', body, update };
}

/** @param {Shown<'file'>} what @param {RowContext} context */
function file({ name, size, url }, { ui }) {
  const { t, texts, links } = ui;
  const action = links.isOwnFile(url) ? 'viewer.save' : 'file.open';
  const facts = [size ? bytes(size, texts.locale) : '', t(url ? action : 'file.none')];
  return { kind: 'file', body: attachment('file', name || t('file.name'), facts, links.downloadUrl(url, name)) };
}

/** @param {Shown<'bundle'>} what @param {RowContext} context */
function bundle({ lines }, { ui }) {
  const title = h('strong', { class: 'card-title' }, ui.t('bundle.title'));
  const paragraphs = lines.map((line) => h('p', { class: 'card-text', dir: directionOf(line) }, line));
  return { kind: 'card', body: h('div', { class: 'card' }, title, paragraphs) };
}

/** @param {Bubble} row @param {Scene} scene */
function uploadValues({ item, what }, { ui }) {
  if (what.as === 'voice')
    return { symbol: 'mic', title: ui.t('voice.title'), fact: ui.t.number(duration(what.seconds)) };

  const fact = bytes(item.upload?.total ?? 0, ui.texts.locale);
  if (what.as === 'file') return { symbol: 'file', title: what.name, fact };
  return { symbol: 'image', title: ui.t('image.alt'), fact };
}

/** @type {Body['draw']} */
function upload({ symbol, title, fact }) {
  return { kind: 'file', body: attachment(symbol, title, [fact], '') };
}

/** The thumbnail of a deleted file is not shown either. @type {Body['draw']} */
function gone(_, { ui }) {
  return { kind: 'broken', body: h('div', {}, h('span', { class: 'broken' }, icon('file'), ui.t('file.gone'))) };
}
