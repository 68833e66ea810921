/**
 * Decides when the user has seen the open conversation, and marks it as read. The *divider* is the line above the first
 * unread message.
 */

/** A hidden chat with unread messages looks this often whether it is visible, ms. */
const LOOK = 500;

export class Reading {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #looking;
  /** Whether the lower edge of the messages is in the window. The page around an element can push it out. */
  #showsEdge = false;

  /** @param {import('./assembly.js').Needs<'ui' | 'host' | 'client' | 'store' | 'root' | 'views' | 'visibility' | 'chat' | 'features'>} page */
  constructor(page) {
    this.page = page;
  }

  /** @param {AbortSignal} signal */
  listen(signal) {
    const { visibility } = this.page;
    visibility.addEventListener('focus', () => this.read(), { signal });
    this.page.client.addEventListener('live', () => this.read(), { signal });
    visibility.addEventListener('blur', () => this.#away(), { signal });
    visibility.addEventListener('visibilitychange', () => (visibility.isHidden ? this.#away() : this.read()), {
      signal,
    });

    const observer = new IntersectionObserver((entries) => {
      this.#showsEdge = entries.at(-1)?.isIntersecting === true;
      this.read();
    });
    observer.observe(this.page.ui.byId('log-end', HTMLElement));
    signal.addEventListener('abort', () => observer.disconnect());
  }

  /** Whether any part of the open conversation is on the screen. */
  isInView() {
    const { ui, host, root, visibility, features } = this.page;
    if (features.all.some((feature) => feature.coversChat?.())) return false;
    return !visibility.isHidden && host.isVisible() && (!ui.narrow || root.dataset.screen === 'thread');
  }

  /** Whether the place at which new messages appear is on the screen. */
  showsArrivals() {
    return this.#showsEdge && this.isInView();
  }

  /** @returns {import('../service/receiving.js').Attention} */
  attention() {
    if (!this.showsArrivals() || !this.page.views.thread?.isAtEnd) return 'away';
    return this.page.visibility.hasFocus ? 'reading' : 'visible';
  }

  /** Marks the open conversation as read, if the user sees its end. */
  read() {
    const { host, views, chat } = this.page;
    if (!chat.marks.hasUnread) return;
    if (!host.isVisible()) return this.#awaitVisible();
    // Missed messages are read when all of them are there, so that the divider stays above the first.
    if (!chat.receiving.isCatchingUp && this.attention() === 'reading' && views.thread?.hasShownAll)
      chat.marks.markRead();
  }

  /** Tries `read` again later, because no event tells when the page's styles show the chat again. */
  #awaitVisible() {
    clearTimeout(this.#looking);
    if (!this.page.ui.signal.aborted) this.#looking = setTimeout(() => this.read(), LOOK);
  }

  /** The user leaves the window. The divider is removed if the messages below it have been read. */
  #away() {
    const { store } = this.page;
    const c = store.conversations.get(store.open);
    if (c && !c.unread) store.clearDivider(c.key);
  }
}
