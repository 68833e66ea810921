/**
 * The bodies that can have a picture: photos, videos, cards and places.
 */

import { duration } from '../../format.js';
import { directionOf } from '../../language/direction.js';
import { KIND } from '../../model/conversation.js';
import { attachmentParts } from '../media/attachment-card.js';
import { h, icon } from '../dom.js';
import { outLink } from '../links.js';
import { pictureSource } from '../media.js';
import { sharpenWhenSeen } from '../media/sharp-photo.js';

/** @typedef {import('./types.js').RowContext} RowContext */

/**
 * @template {string} As
 * @typedef {import('./types.js').Shown<As>} Shown
 */

/**
 * A picture on another host is loaded after a click, because the host then learns the reader's IP address.
 *
 * @param {import('../ui.js').Ui} ui
 * @param {string} url
 * @param {() => HTMLElement} show
 */
function remotePicture({ t, links }, url, show) {
  if (links.allowed.has(url) || links.isOwnFile(url)) return show();

  const { host } = new URL(url);
  const onclick = () => {
    links.allowed.add(url);
    button.replaceWith(show());
  };
  const props = { type: 'button', class: 'attachment', title: t('image.load.why', { host }), onclick };
  const button = h('button', props, attachmentParts('image', t('image.load'), [host]));
  return button;
}

/** @param {string} url '': it is no link @param {import('../dom.js').Simple[]} inner */
const cardAround = (url, inner) => (url ? outLink(url, { class: 'card' }, inner) : h('div', { class: 'card' }, inner));

/**
 * The attributes of a thumbnail. The more detail a photo has, the fewer pixels fit into its message. So the browser is
 * told to take each of them for 20 px. The limits of the style sheet then decide the size, from the first frame on.
 *
 * @param {string} src
 */
const thumbnailSource = (src) => ({ src, srcset: `${src} 1w`, sizes: '20px' });

/** @param {Shown<'image'>} what @param {RowContext} context */
export function image({ data, url }, { ui, actions, item }) {
  const { t, links } = ui;
  const thumbnail = pictureSource(data);
  const broken = () => h('span', { class: 'broken' }, icon('image'), t('image.broken'));
  if (!thumbnail && !url) return { kind: 'broken', body: h('div', {}, broken()) };

  function photo() {
    const img = h('img', {
      ...(thumbnail ? thumbnailSource(thumbnail) : { src: links.fileUrl(url) }),
      alt: t('image.alt'),
      loading: !thumbnail && 'lazy',
      decoding: 'async',
      referrerpolicy: 'no-referrer',
      onerror() {
        links.check(url);
        button.closest('.bubble')?.classList.replace('bubble-image', 'bubble-broken');
        button.replaceWith(broken());
      },
    });
    // In a chatroom, thousands would load the file at once.
    if (thumbnail && item().kind !== KIND.room) sharpenWhenSeen(links, img, url);

    const onclick = () => actions.view(item());
    const button = h('button', { type: 'button', class: 'photo', 'aria-label': t('image.open'), onclick }, img);
    return button;
  }

  return { kind: 'image', body: h('div', {}, thumbnail ? photo() : remotePicture(ui, url, photo)) };
}

/**
 * Stands in for the thumbnail of a video. Once the browser knows the length, it is written into `time`.
 *
 * @param {import('../ui.js').Ui} ui
 * @param {string} url
 * @param {HTMLElement} time
 */
function firstFrame({ t, links }, url, time) {
  // Without a position, Safari draws no frame.
  const frame = h('video', { src: `${links.fileUrl(url)}#t=0.001`, preload: 'metadata', 'aria-hidden': 'true' });
  frame.addEventListener('loadedmetadata', () => {
    if (Number.isFinite(frame.duration)) time.textContent = t.number(duration(Math.round(frame.duration)));
  });
  return frame;
}

/** @param {Shown<'video'>} what @param {RowContext} context */
export function video({ data, url, seconds, name }, { ui, actions, item }) {
  const { t, links } = ui;
  const onclick = () => actions.view(item());
  /** @param {string} style @param {Element[]} inner */
  const around = (style, inner) =>
    url ? h('button', { type: 'button', onclick, class: style }, inner) : h('div', { class: style }, inner);

  const still = pictureSource(data);
  const length = seconds ? t.number(duration(seconds)) : '';
  // In a chatroom, thousands would load the file at once.
  if (!still && (!links.isOwnFile(url) || item().kind === KIND.room)) {
    const facts = [length, t(url ? 'video.open' : 'file.none')];
    return { kind: 'file', body: around('attachment', attachmentParts('film', name || t('preview.video'), facts)) };
  }

  const time = h('span', { class: 'photo-time' }, length);
  const preview = still
    ? [h('img', { ...thumbnailSource(still), alt: t('video.open') })]
    : [firstFrame(ui, url, time), h('span', { class: 'sr-only' }, t('video.open'))];
  return { kind: 'image', body: around('photo', [...preview, h('span', { class: 'photo-play' }, icon('play')), time]) };
}

/** @param {Shown<'card'>} what @param {RowContext} context */
export function card({ title, text, image: src, url }, { ui }) {
  const body = cardAround(url, [
    h('strong', { class: 'card-title', dir: directionOf(title) }, title || url),
    text && h('p', { class: 'card-text', dir: directionOf(text) }, text),
    url && h('span', { class: 'card-host' }, icon('link'), new URL(url).host),
  ]);
  if (!src) return { kind: 'card', body };

  function picture() {
    const img = h('img', { src: ui.links.fileUrl(src), alt: '', loading: 'lazy', referrerpolicy: 'no-referrer' });
    img.addEventListener('error', () => img.remove());
    return img;
  }

  return { kind: 'card', body: h('div', { class: 'card' }, remotePicture(ui, src, picture), body) };
}

/** @param {Shown<'place'>} what @param {RowContext} context */
export function place({ data, name, url }, { ui: { t } }) {
  const still = pictureSource(data);
  const body = cardAround(url, [
    still && h('img', { src: still, alt: '' }),
    h('strong', { class: 'card-title card-place' }, icon('place'), name || t('place.name')),
    url && h('span', { class: 'card-host' }, t('place.open')),
  ]);
  return { kind: 'card', body };
}
