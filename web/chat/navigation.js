/**
 * Opens and closes conversations, and moves the focus with them.
 */

import { KIND, parseKey } from '../model/conversation.js';
import { stopPlayer } from '../view/media/players.js';

/** Emits `move` before a conversation is opened or closed. */
export class Navigation extends EventTarget {
  /** How often a conversation was opened or closed. What opens one after a wait gives way to a later choice. */
  moves = 0;
  /** The conversation to open as soon as the chat has it: that of a notification, or the last one. */
  wanted = '';
  /** The conversation of a tapped notification, until it is open. */
  #notified = '';

  /** @param {import('./assembly.js').Needs<'ui' | 'store' | 'root' | 'views' | 'drawing' | 'panes' | 'chat' | 'memory'>} needs */
  constructor({ ui, store, root, views, drawing, panes, chat, memory }) {
    super();
    this.ui = ui;
    this.store = store;
    this.root = root;
    this.views = views;
    this.drawing = drawing;
    this.panes = panes;
    this.chat = chat;
    this.memory = memory;
  }

  /**
   * @param {string} key
   * @param {'field' | 'log' | 'none'} [focus] where the focus goes. `log`: only if the list disappears, like `field` in
   *   a narrow chat
   * @param {boolean} [searching] keep the results in the list
   */
  open(key, focus = 'log', searching = false) {
    const { store, views, panes, chat, memory } = this;
    const c = store.conversations.get(key);
    if (!c) return;

    this.#move();
    this.wanted = '';
    if (key !== this.#notified) this.#notified = '';
    if (c.kind === KIND.room) memory.restoreDrafts(key);
    if (!searching) views.list?.clearSearch();
    // An element with one conversation opens it again with each session, which is not the user's choice.
    if (!store.only || key !== store.open) chat.permissions.opened(key);
    chat.open(key);
    if (!store.only) memory.setOpen(key);
    this.#showScreen('thread');

    const { moves } = this;
    if (panes.has('conversation')) this.#focus(c.kind, focus);
    else panes.need('conversation').then(() => moves === this.moves && this.#focus(c.kind, focus));
  }

  /** @param {number} kind of the open conversation @param {'field' | 'log' | 'none'} focus */
  #focus(kind, focus) {
    const { ui, views } = this;
    if (focus === 'field' && !ui.narrow && kind !== KIND.system) views.composer?.focus();
    else if (ui.narrow && focus !== 'none') ui.byId('log', HTMLElement).focus({ preventScroll: true });
  }

  /** Opens the only conversation, or else `wanted`, if the chat is shown and has it. */
  openWanted() {
    const { store } = this;
    const { kind, target } = parseKey(store.only);
    if (store.only && kind !== KIND.room) this.wanted = store.conversation(kind, target).key;

    const { wanted } = this;
    const isAllowed = this.root.isConnected && (!store.only || wanted === store.only);
    if (isAllowed && wanted !== store.open && store.conversations.has(wanted)) this.open(wanted, this.#firstFocus());
    if (this.#notified && this.#notified === store.open) this.showNotified();
  }

  /** A page that opens a conversation is ready for typing, unless that could bring up the keyboard of a phone. */
  #firstFocus() {
    const { ui } = this;
    const isFree = ui.isPage && !ui.frame.contains(ui.focused);
    return isFree && matchMedia('(hover: hover) and (pointer: fine)').matches ? 'field' : 'none';
  }

  /** The user has tapped a notification. The chat may not be shown yet. @param {string} key */
  openNotified(key) {
    this.wanted = this.#notified = key;
    this.openWanted();
  }

  /** Brings a notification's message in the open conversation onto the screen. @param {string} [id] default: the newest */
  showNotified(id) {
    this.#notified = '';
    this.ui.closeAll();
    if (id) this.show(id, this.ui.t('search.gone'));
    else this.views.thread?.toEnd();
  }

  /** Opens the conversation of a message at its place. @param {import('../model/types.js').Message} m */
  openAt(m) {
    this.open(this.store.conversation(m.kind, m.target).key, 'log', true);
    this.show(m.id, this.ui.t('search.gone'));
  }

  /** Scrolls to a message of the open conversation. @param {string} id @param {string} gone shown if there is none */
  show(id, gone) {
    const { history } = this.chat;
    const showing = history.currentId(id).then(async (current) => {
      await this.panes.need('conversation');
      const result = await history.reach(current);
      if (result === 'found') this.views.thread?.show(current);
      else if (result === 'gone') this.ui.toast(gone);
    });
    this.ui.attempt(showing);
  }

  /** Returns to the list. @returns {boolean} false: there is none */
  close() {
    if (this.store.only) return false;
    const key = this.store.open;
    const hadFocus = this.ui.isPage || this.ui.focused !== null;
    this.leave();
    if (hadFocus) this.views.list?.focus(key);
    return true;
  }

  /** Closes the conversation, even if it is the only one. */
  leave() {
    this.#move();
    this.views.composer?.interruptRecording();
    this.memory.setOpen('');
    this.store.setOpen('');
    this.#showScreen('list');
  }

  #move() {
    this.moves++;
    stopPlayer(this.ui);
    this.dispatchEvent(new Event('move'));
  }

  /** @param {'list' | 'thread'} screen */
  #showScreen(screen) {
    this.root.dataset.screen = screen;
    this.store.notify('list');
    this.store.notify('thread');
    this.drawing.flush();
    this.ui.layoutChanged();
  }

  /**
   * Opens a dialog when what it needs is loaded, unless the user has typed, or gone to another conversation or dialog,
   * meanwhile.
   *
   * @template T
   * @param {Promise<T>} loading
   * @param {(loaded: T) => unknown} open
   */
  whenLoaded(loading, open) {
    const { moves, ui, store } = this;
    const depth = ui.dialogs.length;
    const c = store.conversations.get(store.open);
    const draft = c?.draft;
    const isWanted = () => moves === this.moves && c?.draft === draft && ui.dialogs.length <= depth;
    return ui.attempt(loading.then((loaded) => isWanted() && open(loaded)));
  }
}
