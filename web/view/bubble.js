/**
 * The content of a bubble, by class of message.
 */

import { h, icon } from './dom.js';
import { bytes, duration, isJumbo, linkParts } from '../format.js';
import { tables } from '../i18n.js';
import { t } from '../language.js';
import { quotePreview } from '../model/content.js';
import { EVERYBODY, findMentions } from '../model/mentions.js';
import { downloadUrl, fileUrl, isOwnFile, outLink } from './links.js';
import { pictureSource } from './media.js';
import { voice } from './voice.js';

/** @typedef {import('../model/content.js').Description} Description */
/** @typedef {import('../model/people.js').People} People */

/**
 * @typedef {object} BubbleActions
 * @property {(item: import('../model/types.js').Item) => void} view opens a photo or a video in the viewer
 * @property {(id: string) => void} jump scrolls to a message
 */

/**
 * @param {import('../model/rows.js').Bubble} row
 * @param {People} people
 * @param {BubbleActions} actions
 * @returns {{body: HTMLElement, kind: string}} `kind` becomes a CSS class of the bubble
 */
export function bubbleBody(row, people, actions) {
  try {
    return bodyOf(row, people, actions);
  } catch (error) {
    console.error(error); // the other messages are still drawn
    return unsupported(row.item.type);
  }
}

/** @param {string} type message class */
const unsupported = (type) => ({ kind: 'unknown', body: h('p', { class: 'text', title: type }, t('unsupported')) });

/** @param {import('../model/rows.js').Bubble} row @param {People} people @param {BubbleActions} actions */
function bodyOf({ what, key, item }, people, actions) {
  const view = () => actions.view(item);
  if (item.upload && what.as === 'voice') return attachment('mic', t('voice.title'), [duration(what.seconds)], '');
  if (item.upload && !('data' in what && what.data)) {
    return attachment(what.as === 'file' ? 'file' : 'image', what.as === 'file' ? what.name : t('image.alt'), [bytes(item.upload.total)], '');
  }
  switch (what.as) {
    case 'text': return text(what, people, item, actions);
    case 'image': return image(what, view);
    case 'voice': return voice(what, key);
    case 'card': return card(what);
    case 'file': return attachment('file', what.name || t('file.name'), [what.size ? bytes(what.size) : '', what.url ? t(isOwnFile(what.url) ? 'viewer.save' : 'file.open') : t('file.none')], what.url);
    case 'video': return video(what, view);
    case 'place': return place(what);
    case 'bundle': return { kind: 'card', body: h('div', { class: 'card' }, h('strong', { class: 'card-title' }, t('bundle.title')), ...what.lines.map((l) => h('p', { class: 'card-text' }, l))) };
    default: return unsupported(item.type);
  }
}

/** @param {Extract<Description, {as: 'text'}>} what @param {People} people @param {import('../model/types.js').Item} item @param {BubbleActions} actions */
function text({ text: value, rest, quote, mentioned }, people, item, { jump }) {
  if (!quote && isJumbo(value)) return { kind: 'jumbo', body: h('p', { class: 'text', dir: 'auto' }, value.trim()) };
  const parts = linkParts(value).flatMap((p) => (p.href ? [outLink(p.href, {}, p.text)] : withMentions(p.text, mentioned, people)));
  const words = h('p', { class: 'text', dir: 'auto' }, ...parts);
  if (rest) {
    const more = h('button', { type: 'button', class: 'link', onclick: () => more.replaceWith(rest) }, `… ${t('more')}`);
    words.append(more);
  }
  if (!quote) return { kind: 'text', body: words };
  const inner = [quote.from && h('cite', {}, people.name(quote.from)), h('span', {}, quotePreview(item, quote, t, people))];
  const source = quote.id
    ? h('button', { type: 'button', class: 'quote', dir: 'auto', title: t('quote.jump'), onclick: () => jump(quote.id) }, inner)
    : h('blockquote', { class: 'quote', dir: 'auto' }, inner);
  return { kind: 'text', body: h('div', {}, source, words) };
}

/** Highlights the mentions in a text. @param {string} value @param {string[]} mentioned @param {People} people */
function withMentions(value, mentioned, people) {
  const named = mentioned.flatMap((id) => (id === EVERYBODY
    ? Object.values(tables).map((table) => ({ id, name: table['mention.all'] }))
    : [{ id, name: people.name(id) }]));
  /** @type {(Node | string)[]} */
  const parts = [];
  let end = 0;
  for (const { from, to, id } of findMentions(value, named)) {
    const mine = id === people.me.id || id === EVERYBODY;
    parts.push(value.slice(end, from), h('span', { class: mine ? 'mention mention-me' : 'mention' }, value.slice(from, to)));
    end = to;
  }
  return [...parts, value.slice(end)];
}

/** Addresses of pictures that the user has loaded. */
const loaded = new Set();

/**
 * A picture on another host. It is loaded after a click, because the host then learns the reader's IP address.
 *
 * @param {string} url
 * @param {() => HTMLElement} show
 */
function remotePicture(url, show) {
  if (loaded.has(url) || isOwnFile(url)) return show();
  const { host } = new URL(url);
  const button = h('button', { type: 'button', class: 'attachment', title: t('image.load.why', { host }), onclick: () => {
    loaded.add(url);
    button.replaceWith(show());
  } }, ...attachmentParts('image', t('image.load'), [host]));
  return button;
}

/** @param {Extract<Description, {as: 'image'}>} what @param {() => void} view */
function image({ data, url }, view) {
  const src = pictureSource(data) || url;
  const broken = () => h('span', { class: 'broken' }, icon('image'), t('image.broken'));
  if (!src) return { kind: 'broken', body: h('div', {}, broken()) };
  const photo = () => {
    const img = h('img', { src: src === url ? fileUrl(url) : src, alt: t('image.alt'), loading: 'lazy', decoding: 'async', referrerpolicy: 'no-referrer', onerror: () => {
      button.closest('.bubble')?.classList.replace('bubble-image', 'bubble-broken');
      button.replaceWith(broken());
    } });
    const button = h('button', { type: 'button', class: 'photo', 'aria-label': t('image.open'), onclick: view }, img);
    return button;
  };
  return { kind: 'image', body: h('div', {}, src === url ? remotePicture(url, photo) : photo()) };
}

/** @param {keyof typeof import('./icons.js').drawings} name @param {string} title @param {string[]} facts @param {string} url */
export function attachment(name, title, facts, url) {
  const inner = attachmentParts(name, title, facts);
  return { kind: 'file', body: url ? outLink(downloadUrl(url), { class: 'attachment' }, ...inner) : h('div', { class: 'attachment' }, ...inner) };
}

/** @param {keyof typeof import('./icons.js').drawings} name @param {string} title @param {string[]} facts */
function attachmentParts(name, title, facts) {
  return [
    h('span', { class: 'attachment-icon' }, icon(name)),
    h('span', { class: 'attachment-text' }, h('span', { class: 'attachment-name' }, title), h('span', { class: 'attachment-facts' }, facts.filter(Boolean).join(' · '))),
  ];
}

/** @param {Extract<Description, {as: 'card'}>} what */
function card({ title, text: words, image: src, url }) {
  const picture = () => h('img', { src: fileUrl(src), alt: '', loading: 'lazy', referrerpolicy: 'no-referrer', onerror: (/** @type {Event} */ e) => /** @type {Element} */ (e.target).remove() });
  const inner = [h('strong', { class: 'card-title' }, title || url), words && h('p', { class: 'card-text' }, words), url && h('span', { class: 'card-host' }, icon('link'), new URL(url).host)];
  const body = url ? outLink(url, { class: 'card' }, ...inner) : h('div', { class: 'card' }, ...inner);
  return { kind: 'card', body: src ? h('div', { class: 'card' }, remotePicture(src, picture), body) : body };
}

/** @param {Extract<Description, {as: 'video'}>} what @param {() => void} view */
function video({ data, url, seconds, name }, view) {
  const still = pictureSource(data);
  const props = { type: 'button', onclick: view };
  if (!still) {
    const parts = attachmentParts('film', name || t('preview.video'), [duration(seconds), url ? t('video.open') : t('file.none')]);
    return { kind: 'file', body: url ? h('button', { ...props, class: 'attachment' }, ...parts) : h('div', { class: 'attachment' }, ...parts) };
  }
  const inner = [h('img', { src: still, alt: t('video.open') }), h('span', { class: 'photo-play' }, icon('play')), h('span', { class: 'photo-time' }, duration(seconds))];
  return { kind: 'image', body: url ? h('button', { ...props, class: 'photo' }, ...inner) : h('div', { class: 'photo' }, ...inner) };
}

/** @param {Extract<Description, {as: 'place'}>} what */
function place({ data, name, url }) {
  const still = pictureSource(data);
  const inner = [
    still && h('img', { src: still, alt: '' }),
    h('strong', { class: 'card-title card-place' }, icon('place'), name || t('place.name')),
    url && h('span', { class: 'card-host' }, t('place.open')),
  ];
  return { kind: 'card', body: url ? outLink(url, { class: 'card' }, ...inner) : h('div', { class: 'card' }, ...inner) };
}
