/**
 * The feature for previews of links: it adds one to a typed text or an edit, and shows those of messages.
 */

import { textOf } from '../model/replies.js';
import { PREVIEW, shownPreview } from '../model/link-previews.js';
import { TypedPreview } from '../service/link-previews.js';
import style from '../styles/link-previews.css';
import { drawer } from '../view/draw.js';
import { previewInBubble, previewInComposer, scalePicture } from '../view/link-preview.js';
import { CONTENT_LIMIT } from '../view/media.js';

/**
 * @typedef {import('../model/link-previews.js').LinkPreview} LinkPreview
 * @typedef {import('./assembly.js').Needs<'ui' | 'store' | 'views' | 'sdk' | 'memory'>} Needs
 */

/** @param {Needs} needs @returns {import('./thread-features.js').ThreadFeature} */
export function linkPreviews({ ui, store, views, sdk, memory }) {
  /** Each drawing asks for the previews of all rows, and finding one parses its text. @type {WeakMap<object, LinkPreview | null>} */
  const ofContents = new WeakMap();
  const typed = new TypedPreview(memory, fetchPreview, ({ title }) => {
    ui.announce(`${ui.t('linkpreview')}: ${title}`);
    draw();
  });

  /** @param {number} kind @param {string} target @param {string} link */
  async function fetchPreview(kind, target, link) {
    const { picture, ...words } = await sdk.linkPreview(kind, target, link);
    const small = picture && (await scalePicture(picture));
    return small ? { ...words, picture: small } : words;
  }

  /** @param {import('../model/types.js').Item} item */
  function shown(item) {
    if (!item.content?.[PREVIEW] || !sdk.hasLinkPreviews) return null;
    if (!ofContents.has(item.content)) ofContents.set(item.content, shownPreview(item));
    return ofContents.get(item.content) ?? null;
  }

  /** @type {Element | null} */
  let bar = null;
  const drawBar = drawer(ui, (/** @type {LinkPreview | null} */ preview) => {
    if (bar?.contains(ui.focused)) views.composer?.focus();
    bar?.remove();
    bar = preview && previewInComposer(ui, preview, remove);
    if (bar) ui.byId('subject', HTMLElement).after(bar);
  });
  const draw = () => drawBar(typed.current);

  function remove() {
    typed.remove();
    draw();
  }

  const isOffered = () => sdk.hasLinkPreviews && ui.has('link-previews');

  /** After a reload, an edit is in the text field before its message is loaded. @param {string} id */
  function editOf(id) {
    const item = store.threads.get(store.open)?.items.find((one) => one.id === id);
    return item ? { id, text: textOf(item) ?? '', preview: shown(item) } : { id, text: '', preview: null };
  }

  function follow() {
    const { composer } = views;
    const id = composer?.edited?.id;
    const edited = id ? editOf(id) : undefined;
    typed.follow(
      composer && isOffered() ? { key: store.open, text: composer.input.value, edited } : { key: '', text: '' },
    );
    draw();
  }

  /** A content with the preview that the user sees above the text field, and with no other. @param {any} content */
  function withPreview(content) {
    if (!isOffered()) return content;

    const preview = typed.take();
    const complete = { ...content, [PREVIEW]: preview };
    const fits = new TextEncoder().encode(JSON.stringify(complete)).length <= CONTENT_LIMIT;
    if (!preview || !fits) delete complete[PREVIEW];
    return complete;
  }

  return {
    style,
    additions: [{ name: 'link-preview', place: 'bubble', values: ({ item }) => shown(item), draw: previewInBubble }],
    start() {
      for (const event of ['input', 'subject']) views.composer?.input.addEventListener(event, follow);
    },
    draw,
    stop: () => typed.stop(),
    outgoing: (_key, _type, content) => withPreview(content),
    edited: withPreview,
  };
}
