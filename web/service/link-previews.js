/**
 * The preview of the first link in the text field. The node fetches it when the user pauses. Nothing waits for it.
 */

import { parseKey } from '../model/conversation.js';
import { typedLinks } from '../model/link-previews.js';

/**
 * @typedef {import('../model/link-previews.js').LinkPreview} LinkPreview
 *
 * @typedef {object} Typed what the text field has
 * @property {string} key of the conversation
 * @property {string} text
 * @property {{id: string, text: string, preview: LinkPreview | null}} [edited] the message that the text replaces
 */

/** A link that is still being typed is not fetched. ms. */
const PAUSE = 600;
/** So many answers are remembered. */
const MAX_KNOWN = 20;

/** A draft and each edit have their own choice. @param {Typed} typed */
const placeOf = ({ key, edited }) => edited?.id ?? key;

export class TypedPreview {
  /** @type {Typed} */
  #typed = { key: '', text: '' };
  /** The link that can have a preview now, or ''. */
  #link = '';
  /** By link. null: there is none, or none yet. @type {Map<string, LinkPreview | null>} */
  #known = new Map();
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #memory;
  #fetch;
  #changed;

  /**
   * @param {import('./memory.js').Memory} memory keeps which previews the user has removed
   * @param {(kind: number, target: string, link: string) => Promise<LinkPreview>} fetch
   * @param {(arrived: LinkPreview) => void} changed the preview of the text field has arrived
   */
  constructor(memory, fetch, changed) {
    this.#memory = memory;
    this.#fetch = fetch;
    this.#changed = changed;
  }

  /** What a message would get now. */
  get current() {
    const { edited } = this.#typed;
    if (this.#link && this.#link === edited?.preview?.url) return edited.preview;
    return this.#known.get(this.#link) ?? null;
  }

  /** @param {Typed} typed */
  follow(typed) {
    const { key, text, edited } = typed;
    const before = this.#typed;
    const hasLeftEdit = before.edited && before.key === key && before.edited.id !== edited?.id;
    if (hasLeftEdit) this.#forgetRemoval();
    this.#typed = typed;
    if (!text.trim()) this.#forgetRemoval();
    this.#link = this.#chooseLink();

    this.stop();
    const link = this.#link;
    if (!link || this.#known.has(link) || link === edited?.preview?.url) return;
    this.#timer = setTimeout(() => this.#load(key, link), PAUSE);
  }

  #forgetRemoval() {
    this.#memory.setRemovedPreview(placeOf(this.#typed), undefined);
  }

  #chooseLink() {
    const { text, edited } = this.#typed;
    const links = typedLinks(text);

    // An edit keeps its preview, and gets none for a link that was sent without one.
    const old = typedLinks(edited?.text ?? '');
    const link = links.find((one) => one === edited?.preview?.url) ?? links.find((one) => !old.includes(one)) ?? '';
    return link && link === this.#memory.removedPreview(placeOf(this.#typed)) ? '' : link;
  }

  /** @param {string} key @param {string} link */
  async #load(key, link) {
    const { kind, target } = parseKey(key);
    if (this.#known.size >= MAX_KNOWN) this.#known.clear();
    this.#known.set(link, null);

    // A text is complete without a preview, so a failure needs no word.
    const preview = await this.#fetch(kind, target, link).catch(() => null);
    this.#known.set(link, preview);
    if (preview && link === this.#link) this.#changed(preview);
  }

  /** The user wants no preview of this link in this text. */
  remove() {
    this.#memory.setRemovedPreview(placeOf(this.#typed), this.#link);
    this.#link = '';
  }

  /** The text is sent. Returns its preview. The next text asks again for links that had none. */
  take() {
    const preview = this.current;
    this.#forgetRemoval();
    for (const [link, known] of this.#known) if (!known) this.#known.delete(link);
    return preview;
  }

  stop() {
    clearTimeout(this.#timer);
  }
}
