/**
 * The base class of `<hongyan-chat>`: the properties with which a site adds its own content to the chat. They only hold
 * their values, which the chat reads (interface.js). None of them concerns the session.
 */

/**
 * @typedef {import('./types.js').Actions} Actions
 * @typedef {import('./types.js').Address} Address
 * @typedef {import('./types.js').Events} Events
 * @typedef {import('./types.js').Renderer} Renderer
 * @typedef {import('./types.js').Subject} Subject
 */

/**
 * @typedef {{
 *   addEventListener<K extends keyof Events>(
 *     type: K,
 *     listener: (event: CustomEvent<Events[K]>) => void,
 *     options?: boolean | AddEventListenerOptions,
 *   ): void,
 *   removeEventListener<K extends keyof Events>(
 *     type: K,
 *     listener: (event: CustomEvent<Events[K]>) => void,
 *     options?: boolean | EventListenerOptions,
 *   ): void,
 * }} Listeners
 */

/** Frameworks also import this module on the server. */
const Base = /** @type {new () => Listeners & HTMLElement} */ (globalThis.HTMLElement ?? Object);

export class Additions extends Base {
  /** @type {Record<string, Renderer>} */
  #renderers = {};
  /** As the page has set them: site.js checks them. @type {Subject | null} */
  #subject = null;
  /** @type {((conversation: Address) => unknown) | null} */
  #prepare = null;
  /** @type {import('./types.js').GetTranslation | null} */
  #getTranslation = null;
  /** @type {import('./types.js').GetTranscript | null} */
  #getTranscript = null;
  /** @type {Actions | null} */
  #actions = null;
  /** @type {import('./types.js').OwnTexts | null} */
  #ownTexts = null;
  #changed;

  /** @param {() => void} changed is called after each assignment */
  constructor(changed) {
    super();
    this.#changed = changed;
  }

  /** Draws the application's own messages, by class. */
  get renderers() {
    return this.#renderers;
  }

  set renderers(table) {
    this.#renderers = table ?? {};
    this.#changed();
  }

  /** What the group in the attribute `group` is about, until the node has a subject for it. */
  get subject() {
    return this.#subject;
  }

  set subject(subject) {
    this.#subject = subject ?? null;
    this.#changed();
  }

  /**
   * The page's function that has the back end create the group in the attribute `group`. It is called before the first
   * message of a user who is no member.
   */
  get prepare() {
    return this.#prepare;
  }

  set prepare(callback) {
    this.#prepare = callback ?? null;
    this.#changed();
  }

  /** The page's function that translates a message. With it, the menu of a message offers that. */
  get getTranslation() {
    return this.#getTranslation;
  }

  set getTranslation(callback) {
    this.#getTranslation = callback ?? null;
    this.#changed();
  }

  /** The page's function that returns the words of a voice message. With it, the menu of a message offers that. */
  get getTranscript() {
    return this.#getTranscript;
  }

  set getTranscript(callback) {
    this.#getTranscript = callback ?? null;
    this.#changed();
  }

  /** The site's own entries in the menus of messages and conversations, and beside the text field. */
  get actions() {
    return this.#actions;
  }

  set actions(actions) {
    this.#actions = actions ?? null;
    this.#changed();
  }

  /** Replaces texts of the current language, by their keys. */
  get texts() {
    return this.#ownTexts;
  }

  set texts(table) {
    this.#ownTexts = table ?? null;
    this.#changed();
  }
}
