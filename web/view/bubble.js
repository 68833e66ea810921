/**
 * The content of a bubble, by class of message.
 */

import { bytes, duration, isJumbo } from '../format.js';
import { describe, quoted } from '../model/content.js';
import { keyOf, KIND } from '../model/conversation.js';
import { shownQuote } from '../model/replies.js';
import { attachment, attachmentParts } from './composer/attachment-card.js';
import { callRecord } from './thread/call-record.js';
import { h, icon } from './dom.js';
import { formatted } from './formatted.js';
import { outLink } from './links.js';
import { pictureSource } from './media.js';
import { quotePicture, screenedPreview, thumbnailOf } from './preview.js';
import { sharpenWhenSeen } from './media/sharp-photo.js';
import { voice } from './media/voice.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/content.js').Description} Description */
/** @typedef {import('../model/people.js').People} People */

/**
 * @typedef {object} BubbleActions
 * @property {(item: import('../model/types.js').Item) => void} view opens a photo or a video in the viewer
 * @property {(id: string) => void} jump scrolls to a message
 * @property {() => boolean} canCall whether the user can call the other user of the open conversation
 * @property {(video: boolean) => void} call
 */

/**
 * @param {Ui} ui
 * @param {import('../model/rows.js').Bubble} row
 * @param {People} people
 * @param {BubbleActions} actions
 * @returns {{body: import('./dom.js').Simple[], kind: string}} `kind` becomes a CSS class of the bubble
 */
export function bubbleBody(ui, row, people, actions) {
  const { item, what } = row;
  try {
    const own = ui.renderers?.draw(item);
    const { kind, body } = own ? { kind: 'own', body: own } : bodyOf(ui, row, people, actions);
    if (row.album) return { kind, body: [body] };
    return {
      kind: what.caption ? `${kind} captioned` : kind,
      body: [...bubbleHead(ui, row, people, actions), body, bubbleCaption(ui, row, people)],
    };
  } catch (error) {
    console.error(error); // the other messages are still drawn
    return { kind: 'unknown', body: [unsupported(ui, item.type).body] };
  }
}

/** What precedes the content: audience, first author and quote. @param {Ui} ui @param {import('../model/rows.js').Bubble} row @param {People} people @param {BubbleActions} actions */
export function bubbleHead(ui, row, people, actions) {
  const { item, what: { forwardedFrom } } = row;
  return [
    Boolean(item.to_users?.length) && h('p', { class: 'forwarded directed' }, h('span', {}, ui.t('message.directed'))),
    forwardedFrom && h('p', { class: 'forwarded' }, icon('forward'), h('span', {}, ui.t('forward.from', { name: people.name(forwardedFrom) }))),
    quoteOf(ui, row, people, actions),
  ];
}

/** @param {Ui} ui @param {import('../model/rows.js').Bubble} row @param {People} people */
export const bubbleCaption = (ui, { what }, people) => (what.caption ? formatted(ui, what.caption, { mentioned: [] }, people) : null);

/** @param {Ui} ui @param {string} type message class */
const unsupported = (ui, type) => ({ kind: 'unknown', body: h('p', { class: 'text', title: type }, ui.t('unsupported')) });

/** The link in a message, or ''. @param {Description} what */
const linkOf = (what) => ('url' in what ? what.url : '');

/** Stands for a file that was deleted. Its thumbnail is not shown either. @param {Ui} ui */
const gone = ({ t }) => ({ kind: 'broken', body: h('div', {}, h('span', { class: 'broken' }, icon('file'), t('file.gone'))) });

/** @param {Parameters<typeof attachment>} parts */
const file = (...parts) => ({ kind: 'file', body: attachment(...parts) });

/** @param {Ui} ui @param {import('../model/rows.js').Bubble} row @param {People} people @param {BubbleActions} actions */
function bodyOf(ui, { what, key, item }, people, actions) {
  const { t, links } = ui;
  const view = () => actions.view(item);
  if (item.upload && what.as === 'voice') return file('mic', t('voice.title'), [duration(what.seconds)], '');
  if (item.upload && !('data' in what && what.data)) {
    return file(what.as === 'file' ? 'file' : 'image', what.as === 'file' ? what.name : t('image.alt'), [bytes(item.upload.total, ui.texts.locale)], '');
  }
  if (links.isGone(linkOf(what))) return gone(ui);
  // The file of a copy can end with the original, in a conversation that this user does not see.
  if (what.forwardedFrom) links.check(linkOf(what));
  switch (what.as) {
    case 'text': return text(ui, what, people, item.unfinished === true);
    case 'image': return image(ui, what, view, item.kind);
    case 'voice': return voice(ui, what, key);
    case 'card': return card(ui, what);
    case 'file': {
      const action = t(!what.url ? 'file.none' : links.isOwnFile(what.url) ? 'viewer.save' : 'file.open');
      return file('file', what.name || t('file.name'), [what.size ? bytes(what.size, ui.texts.locale) : '', action], links.downloadUrl(what.url, what.name));
    }
    case 'call': return { kind: 'call', body: callRecord(ui, item, actions) };
    case 'video': return video(ui, what, view);
    case 'place': return place(ui, what);
    case 'bundle': return { kind: 'card', body: h('div', { class: 'card' }, h('strong', { class: 'card-title' }, t('bundle.title')), ...what.lines.map((l) => h('p', { class: 'card-text' }, l))) };
    default: return unsupported(ui, item.type);
  }
}

/** @param {Ui} ui @param {Extract<Description, {as: 'text'}>} what @param {People} people @param {boolean} growing */
function text(ui, { text: value, rest, quote, forwardedFrom, mentioned, markdown }, people, growing) {
  if (!quote && !forwardedFrom && isJumbo(value)) return { kind: 'jumbo', body: h('p', { class: 'text', dir: 'auto' }, value.trim()) };
  const body = formatted(ui, value, { markdown, mentioned, growing: growing || Boolean(rest) }, people);
  const unfold = () => body.replaceWith(formatted(ui, value + rest, { markdown, mentioned, growing }, people));
  if (rest) body.append(h('button', { type: 'button', class: 'link', onclick: unfold }, `… ${ui.t('more')}`));
  return { kind: 'text', body };
}

/** The texts of the quote of a reply. @param {Ui} ui @param {import('../model/rows.js').Bubble} row @param {People} people */
export function quoteTexts(ui, row, people) {
  const shown = shownQuote(row);
  return shown && {
    name: shown.from && people.name(shown.from, keyOf(row.item.kind, row.item.target)),
    mark: shown.isUnverified ? ui.t('quote.unverified') : '',
    words: shown.message.recalled ? ui.t('quote.recalled') : ui.links.isGone(linkOf(describe(shown.message))) ? ui.t('file.gone') : screenedPreview(ui, shown.message, people),
  };
}

/** A quote has only the thumbnail of the original, because a copy in the reply would outlive a recall. @param {Ui} ui @param {import('../model/rows.js').Bubble} row @param {People} people */
export const quoteThumbnail = (ui, { original }, people) => (original ? thumbnailOf(ui, original, people) : '');

/** @param {Ui} ui @param {import('../model/rows.js').Bubble} row @param {People} people @param {BubbleActions} actions */
function quoteOf(ui, row, people, actions) {
  const texts = quoteTexts(ui, row, people);
  if (!texts) return null;
  const { quote } = row.what;
  if (quote && !row.original) ui.links.check(linkOf(describe(quoted(row.item, quote))));
  const mark = texts.mark && [' ', h('small', { title: ui.t('quote.unverified.why') }, texts.mark)];
  const inner = [quotePicture(quoteThumbnail(ui, row, people)), texts.name && h('cite', {}, texts.name, mark), h('span', {}, texts.words)];
  const id = row.what.quote?.id;
  return id
    ? h('button', { type: 'button', class: 'quote', title: ui.t('quote.jump'), onclick: () => actions.jump(id) }, inner)
    : h('blockquote', { class: 'quote' }, inner);
}

/**
 * A picture on another host. It is loaded after a click, because the host then learns the reader's IP address.
 *
 * @param {Ui} ui
 * @param {string} url
 * @param {() => HTMLElement} show
 */
function remotePicture(ui, url, show) {
  const { t, links } = ui;
  if (links.allowed.has(url) || links.isOwnFile(url)) return show();
  const { host } = new URL(url);
  const button = h('button', { type: 'button', class: 'attachment', title: t('image.load.why', { host }), onclick: () => {
    links.allowed.add(url);
    button.replaceWith(show());
  } }, ...attachmentParts('image', t('image.load'), [host]));
  return button;
}

/** @param {Ui} ui @param {Extract<Description, {as: 'image'}>} what @param {() => void} view @param {number} kind of the conversation */
function image(ui, { data, url }, view, kind) {
  const { t, links } = ui;
  const src = pictureSource(data) || url;
  const broken = () => h('span', { class: 'broken' }, icon('image'), t('image.broken'));
  if (!src) return { kind: 'broken', body: h('div', {}, broken()) };
  const photo = () => {
    const img = h('img', { src: src === url ? links.fileUrl(url) : src, alt: t('image.alt'), loading: src === url && 'lazy', decoding: 'async', referrerpolicy: 'no-referrer', onerror: () => {
      links.check(url);
      button.closest('.bubble')?.classList.replace('bubble-image', 'bubble-broken');
      button.replaceWith(broken());
    } });
    // In a chatroom, thousands would load the file at once.
    if (src !== url && kind !== KIND.room) sharpenWhenSeen(links, img, url);
    const button = h('button', { type: 'button', class: 'photo', 'aria-label': t('image.open'), onclick: view }, img);
    return button;
  };
  return { kind: 'image', body: h('div', {}, src === url ? remotePicture(ui, url, photo) : photo()) };
}

/** @param {Ui} ui @param {Extract<Description, {as: 'card'}>} what */
function card(ui, { title, text: words, image: src, url }) {
  const { links } = ui;
  const picture = () => h('img', { src: links.fileUrl(src), alt: '', loading: 'lazy', referrerpolicy: 'no-referrer', onerror: (/** @type {Event} */ e) => /** @type {Element} */ (e.target).remove() });
  const inner = [h('strong', { class: 'card-title' }, title || url), words && h('p', { class: 'card-text' }, words), url && h('span', { class: 'card-host' }, icon('link'), new URL(url).host)];
  const body = url ? outLink(url, { class: 'card' }, ...inner) : h('div', { class: 'card' }, ...inner);
  return { kind: 'card', body: src ? h('div', { class: 'card' }, remotePicture(ui, src, picture), body) : body };
}

/** @param {Ui} ui @param {Extract<Description, {as: 'video'}>} what @param {() => void} view */
function video(ui, { data, url, seconds, name }, view) {
  const { t } = ui;
  const still = pictureSource(data);
  const props = { type: 'button', onclick: view };
  if (!still) {
    const parts = attachmentParts('film', name || t('preview.video'), [duration(seconds), url ? t('video.open') : t('file.none')]);
    return { kind: 'file', body: url ? h('button', { ...props, class: 'attachment' }, ...parts) : h('div', { class: 'attachment' }, ...parts) };
  }
  const inner = [h('img', { src: still, alt: t('video.open') }), h('span', { class: 'photo-play' }, icon('play')), h('span', { class: 'photo-time' }, duration(seconds))];
  return { kind: 'image', body: url ? h('button', { ...props, class: 'photo' }, ...inner) : h('div', { class: 'photo' }, ...inner) };
}

/** @param {Ui} ui @param {Extract<Description, {as: 'place'}>} what */
function place(ui, { data, name, url }) {
  const { t } = ui;
  const still = pictureSource(data);
  const inner = [
    still && h('img', { src: still, alt: '' }),
    h('strong', { class: 'card-title card-place' }, icon('place'), name || t('place.name')),
    url && h('span', { class: 'card-host' }, t('place.open')),
  ];
  return { kind: 'card', body: url ? outLink(url, { class: 'card' }, ...inner) : h('div', { class: 'card' }, ...inner) };
}
