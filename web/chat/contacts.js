/**
 * Contacts and hosted groups: connects their services with their views. The chat loads this part only if the app has
 * them.
 *
 * The address book and all dialogs are a further part (view/contacts/index.js), which is loaded on first use.
 */

import { KIND } from '../model/conversation.js';
import { findJoinLink } from '../model/join-link.js';
import { parts } from '../parts.js';
import { Friends } from '../service/friends.js';
import { HostedGroups } from '../service/hosted.js';
import { GroupBars } from '../view/thread/group-bars.js';
import { Tabs } from '../view/list/tabs.js';

/** @typedef {Awaited<ReturnType<typeof parts.book>>} Views */

/**
 * Functions of the page. To import them would copy the code for all classes of messages into this part, which the first
 * visit loads.
 *
 * @typedef {object} Borrowed
 * @property {typeof import('../model/content.js').usersIn} usersIn
 */

/**
 * @typedef {import('./assembly.js').Needs<'ui' | 'sdk' | 'host' | 'store' | 'chat' | 'names' | 'groups' | 'search' |
 *   'uploads' | 'navigation' | 'actions' | 'contacts' | 'features'>} Needs
 */

export class Contacts {
  /** @type {Promise<Views> | undefined} */
  #views;
  /** @type {import('../view/contacts/book.js').Book | undefined} */
  #book;
  #tabs;
  #bars;

  /**
   * @param {Needs} page it is visible
   * @param {Borrowed} borrowed
   */
  constructor(page, { usersIn }) {
    const { ui, sdk, store, names } = page;
    this.page = page;
    this.ui = ui;
    this.sdk = sdk;
    this.store = store;
    this.friends = new Friends(sdk.contacts, store);
    this.hosted = new HostedGroups(sdk.hosted, store, names, usersIn);

    page.search.friends = async (text, limit) =>
      sdk.contacts.settings ? (await sdk.contacts.list({ text, limit })).users : [];
    page.search.byHandle = async (handle) =>
      page.contacts.isOffered ? [await sdk.contacts.cardByHandle(handle.replace(/^@/, ''))] : [];

    this.#tabs = new Tabs(ui, { contacts: () => this.#showBook(), prepare: () => this.#load().catch(() => {}) });
    this.#bars = new GroupBars(ui, store, ui.isPage ? page.host.keeping.login : ui.preferences, {
      announcement: () => this.open((views) => views.showAnnouncement(this, store.open)),
    });

    this.#listen();
    this.#outdate();
    store.notify('thread');
  }

  #listen() {
    const { ui, sdk, friends, hosted } = this;
    sdk.addEventListener('changed', ({ detail }) => {
      if (detail.what === 'contacts') friends.friendsChanged();
      else if (detail.what === 'requests') friends.requestsChanged();
      else if (detail.what === 'group') hosted.hint(detail.target);
    });
    // The server does not repeat the `changed` events that a disconnected client has missed.
    sdk.addEventListener('live', () => this.#outdate());
    friends.addEventListener('friends', () => this.#reviewRefused());
    ui.byId('log', HTMLElement).addEventListener('click', (e) => this.#linkClicked(e));
  }

  /** Loads the friends, the requests and the hosted groups again. */
  #outdate() {
    if (!this.sdk.contacts.settings) return;
    this.friends.friendsChanged();
    this.friends.requestsChanged();
    this.hosted.outdate();
  }

  /** Changes the hint below the messages that were refused, once their receiver is a friend. */
  async #reviewRefused() {
    const { sdk, store } = this;
    for (const { key, items } of [...store.threads.values()]) {
      const refused = items.filter((item) => item.kind === KIND.private && item.error === 'not_friends');
      const card = refused.length > 0 && (await sdk.contacts.card(refused[0].target).catch(() => null));
      if (!card || !card.friend) continue;
      for (const { state, local = '' } of refused)
        if (state === 'failed') store.setSending(key, local, 'failed', 'now_friends');
    }
  }

  /** A link to a group of this service opens its preview here, not in another tab. @param {MouseEvent} e */
  #linkClicked(e) {
    const href = (e.target instanceof Element && e.target.closest('a')?.href) || '';
    const link = findJoinLink(href);
    const pages = [this.joinPage, ...this.ui.links.ownNodes().map((url) => `${url}/`)];
    const mayJoin = this.page.contacts.isOffered && this.store.rights.mayJoinGroups;
    if (!link || !mayJoin || this.page.store.only || !pages.includes(href.split('#')[0])) return;
    e.preventDefault();
    this.join(link);
  }

  /** Whether the user can list all users. */
  get hasDirectory() {
    return this.sdk.contacts.settings?.directory === true && !this.store.rights.forbids('lookup');
  }

  /** The page to which links to groups lead. */
  get joinPage() {
    return this.page.host.joinPage?.() || `${this.sdk.url}/`;
  }

  draw() {
    const { page, store, friends } = this;
    this.#tabs.draw({ shown: page.contacts.isOffered, unread: store.unread, waiting: friends.waiting });
    this.#bars.draw();
    this.#book?.draw();
  }

  showChats() {
    this.#tabs.select('chats');
  }

  async #showBook() {
    await this.ui.attempt(
      this.#load().then(({ Book }) => {
        this.#book ??= new Book(this, this.#tabs.pane);
        this.#tabs.select('contacts');
        this.#book.shown();
      }),
    );
  }

  /** Loads the address book and the dialogs, once. After a failure, the next call tries again. */
  #load() {
    this.#views ??= parts.book().then(
      (views) => {
        views.install(this.ui);
        return views;
      },
      (e) => {
        this.#views = undefined;
        throw e;
      },
    );
    return this.#views;
  }

  /** Loads the dialogs, and opens one. @param {(views: Views) => unknown} open */
  open(open) {
    return this.page.navigation.whenLoaded(this.#load(), open);
  }

  /** Shows a user's card. @param {string} user @param {string} [key] the conversation in which the user appears */
  card(user, key = '') {
    return this.open((views) => views.showCard(this, user, key));
  }

  /**
   * Shows the preview of a group, also if the page opens a conversation meanwhile.
   * @param {import('../model/join-link.js').JoinLink} link
   */
  join(link) {
    return this.ui.attempt(this.#load().then((views) => views.showPreview(this, link)));
  }

  /** Closes all dialogs and opens a conversation. @param {string} key */
  enter(key) {
    this.ui.closeAll();
    if (!this.page.store.only) this.page.actions.start(key);
  }
}
