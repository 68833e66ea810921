/**
 * The scroll position of a thread: either its end, or a message and its distance from the upper edge.
 *
 * Only the user's scrolling and `hold` choose another message. After any other change, such as new rows, a loaded
 * picture or another size, `restore` puts the same message at the same distance.
 *
 * The *log* is the element that scrolls, and the *place* is the position that is to be kept in it.
 */

/**
 * @typedef {{key: string, id: string, li: HTMLElement}} Message a row in the page. `id` is '' until the server has
 *   stored it
 *
 * @typedef {object} Place
 * @property {string} key of the row
 * @property {string} id of its message. If that message is removed, the next one stands in for it
 * @property {number} offset from the upper edge of the log to that of the row, px. Negative if the row begins above the
 *   screen
 * @property {number} [height] of the row when the place was chosen, px
 * @property {number} [width] of the log when the place was chosen, px
 */

/** Whether a row has a photo whose height is not known yet. @param {HTMLElement} li */
const isLoading = (li) => [...li.querySelectorAll('img')].some((img) => !img.complete && img.matches('.bubble img'));

export class Anchor {
  /** null: the log stays at its end. @type {Place | null} */
  place = null;
  /**
   * The scroll position that was last seen or set, px. null: the log was hidden, so the browser may have forgotten it.
   * @type {number | null}
   */
  #lastTop = null;
  /**
   * The scroll position that showed the place when it was last chosen or restored, px. It can be outside the log's
   * range.
   */
  #placeTop = 0;
  #log;
  #messages;

  /** @param {HTMLElement} log @param {() => Message[]} messages those in the page, in their order */
  constructor(log, messages) {
    this.#log = log;
    this.#messages = messages;
  }

  /** The distance to the end of the rows, px. */
  get rest() {
    const { scrollHeight, scrollTop, clientHeight } = this.#log;
    return scrollHeight - scrollTop - clientHeight;
  }

  /** Takes over what the user has scrolled since the last call. @returns {number} the distance downwards, px */
  track() {
    const { scrollTop, clientHeight } = this.#log;
    if (!clientHeight) this.#lastTop = null;
    if (this.#lastTop === null) return 0;

    const moved = scrollTop - this.#lastTop;
    // When the rows get shorter or the log higher, the browser moves the position up. That is not the user's scrolling.
    const isClamped = moved < 0 && this.rest < 1;
    if (Math.abs(moved) < 1 || isClamped) return 0;

    this.#lastTop = scrollTop;
    // Rows above the place may have changed their height meanwhile. Make up for that before choosing a new place.
    if (this.place) this.#scrollTo(scrollTop + this.#topOf(this.place) - this.#placeTop);
    this.hold(moved < 0);
    return moved;
  }

  /** Stays at what is on the screen. @param {boolean} [isUpwards] see `choose` */
  hold(isUpwards = false) {
    const place = this.choose(isUpwards);
    if (!place) return;
    this.#placeTop = this.#log.scrollTop;
    this.place = place;
  }

  /**
   * Chooses a message on the screen. The first one that begins in the upper third is preferred, because the row above
   * it may still grow. Without one, it is the row that crosses the upper edge.
   *
   * @param {boolean} [isUpwards] the user has scrolled up, and has already seen what is below any loading photos. The
   *   first message below them is then chosen, so that they grow upwards
   * @returns {Place | null}
   */
  choose(isUpwards = false) {
    const { scrollTop, clientHeight, clientWidth } = this.#log;
    const messages = this.#messages();
    const startingOnScreen = messages.filter(
      ({ li }) => li.offsetTop >= scrollTop && li.offsetTop < scrollTop + clientHeight,
    );
    const lastLoading = isUpwards ? startingOnScreen.findLastIndex(({ li }) => isLoading(li)) : -1;
    const first = startingOnScreen[lastLoading + 1];
    const isPreferred = first && (lastLoading >= 0 || first.li.offsetTop < scrollTop + clientHeight / 3);
    const chosen = isPreferred ? first : (messages.findLast(({ li }) => li.offsetTop < scrollTop) ?? messages[0]);
    if (!chosen) return null;

    const { key, id, li } = chosen;
    return { key, id, offset: li.offsetTop - scrollTop, height: li.offsetHeight, width: clientWidth };
  }

  /** Scrolls to the place. */
  restore() {
    const { scrollHeight, clientHeight } = this.#log;
    if (!clientHeight) {
      this.#lastTop = null;
      return;
    }

    this.#placeTop = this.place ? this.#topOf(this.place) : scrollHeight - clientHeight;
    this.#scrollTo(this.#placeTop);
  }

  /** The scroll position that shows a place. @param {Place} place */
  #topOf({ key, id, offset, height, width }) {
    const messages = this.#messages();
    const message = messages.find((m) => m.key === key) ?? messages.find((m) => m.id >= id) ?? messages.at(-1);
    if (!message) return this.#log.scrollTop;

    // At another width, the text wraps differently. The same share of it stays above the screen.
    const scale = offset < 0 && height && width !== this.#log.clientWidth ? message.li.offsetHeight / height : 1;
    return message.li.offsetTop - offset * scale;
  }

  /**
   * Setting the position ends the momentum of a swipe, so a position that is already right is not set.
   * @param {number} top
   */
  #scrollTo(top) {
    if (Math.abs(top - this.#log.scrollTop) >= 1) this.#log.scrollTop = top;
    this.#lastTop = this.#log.scrollTop;
  }
}
