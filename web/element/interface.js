/**
 * The chat within the custom element `<hongyan-chat>` (element.js). It is the `Page` of the standalone chat (chat/assembly.js),
 * with the settings of the element. It is loaded when it is needed.
 *
 * The *site* is the page that embeds the element. `only` is the key of the one conversation to which the element is
 * limited, or ''.
 */

import { Client, readNotification } from '../../sdk/js/host/client.js';
import { code } from '../base/errors.js';
import { layersOf } from '../chat/layers.js';
import { keyOf, KIND, parseKey } from '../model/conversation.js';
import { Page } from '../chat/assembly.js';
import { parts } from '../parts.js';
import { explainOutside, leaveWhenSent } from '../chat/rooms.js';
import { refreshOrDropCached } from '../service/cached.js';
import { local } from '../base/storage.js';
import sheet from '../styles/main.css';
import { h } from '../view/dom.js';
import { stopPlayer } from '../view/media/players.js';
import { Ui } from '../view/ui.js';
import { addressOf } from './address.js';
import { disabledIn, themeOf } from './attributes.js';
import { Registration } from './device/registration.js';
import { Renderers } from './renderers.js';
import { callGetUsers, menuEntries, Site } from './site.js';
import { warn } from './warn.js';

/**
 * @typedef {HTMLElement & {renderers: Record<string, import('./types.js').Renderer>, getUsers: Function | null,
 *   getTranslation: unknown, getTranscript: unknown,
 *   subject: unknown, prepare: unknown, actions: unknown, push: import('./types.js').Push | null,
 *   open(address?: import('./types.js').Address): Promise<void>}} ChatElement
 *
 * @typedef {object} Place
 * @property {ChatElement} element
 * @property {HTMLElement} parent
 * @property {import('../language/language.js').Texts} texts they are loaded
 * @property {import('../../sdk/js/host/link.js').Link} link
 * @property {string} scope its part of the browser's storage
 * @property {AbortSignal} signal
 * @property {() => boolean} hearsPerson whether the page is known to listen to the event `person`
 * @property {(e: unknown) => void} pushFailed
 * @property {() => void} navigated `canGoBack` may have changed
 * @property {Omit<import('../chat/host.js').Host, 'supply' | 'notifying' | 'logo'>} host
 */

export { loadPanes } from '../chat/panes.js';

/** @type {string} */
export const style = sheet;

/**
 * Settles like the result of a send, but rejects when the session ends.
 * @template T
 * @param {Promise<T>} result
 * @param {AbortSignal} signal
 * @returns {Promise<T>}
 */
function untilEnded(result, signal) {
  const message = "the session has ended. A message that was not sent waits for the user's next one";
  return new Promise((resolve, reject) => {
    const ended = () => reject(Object.assign(new Error(message), { code: 'closed' }));
    signal.addEventListener('abort', ended);
    result.then(resolve, reject).finally(() => signal.removeEventListener('abort', ended));
  });
}

/**
 * The conversation of a notification. An announcement has none.
 * @param {{kind?: number, target?: string}} notification
 */
function addressIn({ kind, target }) {
  return kind && target ? addressOf(keyOf(kind, target)) : undefined;
}

/** The client that the site gets. No event announces what a session has sent or recalled, so it tells the chat. */
class SiteClient extends Client {
  #chat;

  /** @param {Page} page */
  constructor({ sdk, chat }) {
    super(sdk.link);
    this.#chat = chat.receiving;
  }

  /** @type {Client['send']} */
  async send(message) {
    const sent = await super.send(message);
    this.#chat.showSent(/** @type {import('../model/types.js').Message} */ (sent));
    return sent;
  }

  /** @type {Client['recall']} */
  async recall(message, options) {
    await super.recall(message, options);
    const key = keyOf(message.kind, message.target);
    this.#chat.store.outdate('thread', key);
    this.#chat.store.outdate('conversation', key);
  }

  /** @param {{kind: number, target: string}} conversation @param {import('../../sdk/js/host/polls.js').NewPoll} poll */
  async sendPoll(conversation, poll) {
    return (await parts.polls()).sendPoll(this, conversation, poll);
  }

  /** @param {{kind: number, target: string, id: string}} message @param {number[]} indexes */
  async vote(message, indexes) {
    return (await parts.polls()).vote(this, message, indexes);
  }
}

export class Interface {
  /** The key of the last private chat whose receiver `#checkReceiver` has looked up. */
  #checked = '';
  /** The chatrooms for which a newer token was requested. @type {Set<string>} */
  #renewed = new Set();
  #site = new Site();
  #element;
  #hearsPerson;
  #registration;
  /** @type {Client | undefined} */
  #siteClient;

  /** @param {Place} place */
  constructor({ element, parent, link, texts, scope, signal, hearsPerson, navigated, pushFailed, host }) {
    const frame = h('div', { class: 'frame', role: 'group', tabindex: -1 });
    parent.append(frame);
    this.#element = element;
    this.#hearsPerson = hearsPerson;
    this.ui = new Ui({ frame, texts, preferences: local.part(scope), signal });
    this.ui.renderers = new Renderers(element, frame, signal);
    this.page = new Page(this.ui, link, {
      ...host,
      supply: (ids) => callGetUsers(element.getUsers, ids),
      notifying: { worker: '', scope: ` ${link.url}` },
      logo: '',
    });
    this.#registration = new Registration(this.page, pushFailed);
    this.page.sdk.addEventListener('notificationclick', ({ detail }) => {
      if (element.push) element.open(addressIn(detail)).catch(() => {}); // the element reports its errors
    });
    for (const name of ['layout', 'menu']) this.ui.addEventListener(name, navigated);
    signal.addEventListener('abort', () => {
      this.page.stop();
      frame.remove();
    });
  }

  get siteClient() {
    return (this.#siteClient ??= new SiteClient(this.page));
  }

  /** Applies the attributes and properties of the element. @param {string} only key of the only conversation, or '' */
  configure(only) {
    const { ui, page } = this;
    const { renderers } = this.#element;
    const roomTitle = this.#element.getAttribute('room-title') ?? '';
    ui.disabled = disabledIn(this.#element);
    this.#registration.use(this.#element.push);
    if (this.#registration.isNative) ui.disabled.add('notifications');
    ui.renderers?.use(renderers);
    ui.setTheme(themeOf(this.#element));
    this.#applySite(only);
    page.showOnly(only);
    this.#checkReceiver(only);

    const { people } = page.store;
    if (parseKey(only).kind === KIND.room && (people.group(only)?.name ?? '') !== roomTitle)
      people.setGroup(only, { name: roomTitle });
    page.store.notify();
  }

  /** Passes on what the site adds to the chat. @param {string} only */
  #applySite(only) {
    const { ui, page } = this;
    const element = this.#element;
    page.store.people.propose(this.#site.proposal(only, element));

    const { message, conversation, composer } = this.#site.actions(element.actions);
    ui.site.greeting = element.getAttribute('greeting') ?? '';
    this.#site.checkChoices(element);
    ui.site.isCompact = element.getAttribute('layout') === 'compact';
    ui.site.messageActions = (item) =>
      menuEntries(message, [{ ...item }, addressOf(keyOf(item.kind, item.target))], ui);
    ui.site.conversationActions = (key) => menuEntries(conversation, [addressOf(key)], ui);
    ui.site.composerActions = (key) => menuEntries(composer, [addressOf(key)], ui);
    ui.site.translate = this.#site.textService('getTranslation', element.getTranslation);
    ui.site.transcribe = this.#site.textService('getTranscript', element.getTranscript);
    ui.site.title = element.getAttribute('chat-title')?.trim() ?? '';
    ui.site.picture = this.#site.picture(element.getAttribute('chat-picture'));
    ui.site.personClicked = (user, key) => this.#personClicked(user, key);
    ui.site.hasPersonButtons = this.#hearsPerson();
  }

  /** @param {string} user @param {string} key @returns {boolean} whether the site has handled the click */
  #personClicked(user, key) {
    const detail = { user, conversation: addressOf(key) };
    return !this.#element.dispatchEvent(new CustomEvent('person', { detail, cancelable: true }));
  }

  /**
   * Tells the user of a message that has arrived before the chat was loaded.
   * @param {import('./types.js').Message} message
   */
  announce(message) {
    const detail = { message, key: keyOf(message.kind, message.target) };
    this.page.chat.receiving.dispatchEvent(new CustomEvent('arrived', { detail }));
  }

  /**
   * Warns the developer of an id such as "undefined". It is no error, because a user can be registered later.
   * @param {string} key
   */
  async #checkReceiver(key) {
    const { kind, target } = parseKey(key);
    // Under the rule `lookup`, the server does not say who is registered.
    if (kind !== KIND.private || key === this.#checked || this.page.store.rights.forbids('lookup')) return;
    this.#checked = key;
    const registered = await this.page.client.users([target]).catch(() => null);
    if (registered && !registered.has(target))
      warn('unknown_user', `no user ${JSON.stringify(target)} is registered, so nobody may read this chat`);
  }

  /** @returns {Promise<void>} resolves when the chat is shown */
  async start() {
    await new Promise((resolve, reject) => {
      const started = this.page.start(() => resolve(undefined));
      started.then(resolve, reject);
      started.then(() => this.#renewSnapshot()).catch(() => {}); // the next start tries again
    });

    // Load the code for attachments now. No service worker caches it here, and the user may choose the first file
    // without a connection.
    if (this.ui.has('files')) parts.attachments().catch(() => {});
  }

  /** The node has sent the list. Brings what the device keeps up to date, without the usual delay. */
  async #renewSnapshot() {
    const { client, store, memory } = this.page;
    memory.saveSnapshot();
    await refreshOrDropCached(client, store);
    memory.saveSnapshot();
  }

  get canGoBack() {
    return this.ui.closeMenu !== null || layersOf(this.ui, this.page).length > 0;
  }

  /** Closes the menu, or else the topmost layer. */
  back() {
    if (this.ui.closeMenu) this.ui.closeMenu();
    else layersOf(this.ui, this.page).at(-1)?.close();
  }

  /**
   * Joins a conversation if it is a chatroom.
   * @param {string} key
   * @param {{again?: boolean}} [options] `again`: also join a chatroom that the chat has, as a new session must
   */
  async #enter(key, { again } = {}) {
    const { kind, target } = parseKey(key);
    const { store, rooms, host } = this.page;
    if (kind !== KIND.room || (!again && store.conversations.has(key))) return;

    const join = () => rooms.join(target, { remember: !store.only });
    await join().catch(async (e) => {
      // The user may have got access since the token was issued.
      if (code(e) !== 'out_of_scope' || this.#renewed.has(key)) throw e;
      this.#renewed.add(key);
      if (!(await host.renewToken?.())) throw e;
      await join();
    });
  }

  /** Joins the chatrooms of a new session, and shows the one that the element names. */
  async enterRooms() {
    const { page } = this;
    const { only } = page.store;
    if (!only) return page.rooms.restore();
    await this.#enter(only, { again: true });
    if (only === page.store.only) page.navigation.open(only, 'none');
    else if (parseKey(only).kind === KIND.room) leaveWhenSent(page, only); // the element has moved on meanwhile
  }

  /**
   * Why the user is outside the chatroom that the element names, if that is known.
   * @param {string} cause the `code` of `Rights.whyOutside`
   */
  explainRoom(cause) {
    return explainOutside(this.page, parseKey(this.page.store.only).target, cause);
  }

  /** @param {string} key */
  async open(key) {
    const { page } = this;
    const move = ++page.navigation.moves;
    this.#checkReceiver(key);
    await this.#enter(key);
    if (move !== page.navigation.moves) return; // another conversation was opened meanwhile

    if (key !== page.store.open) this.ui.closeAll();
    page.navigation.open(page.actions.conversation(key).key, 'none');
    await page.panes.need('conversation');
  }

  /** The conversation of a notification, if that is for this user. @param {unknown} payload */
  addressOfNotification(payload) {
    const notification = readNotification(payload);
    return notification?.user === this.page.store.people.me.id ? addressIn(notification) : undefined;
  }

  /** Shows the message of a notification, unless the user has gone elsewhere. @param {unknown} payload */
  showNotified(payload) {
    const { kind = 0, target = '', id } = readNotification(payload) ?? {};
    if (keyOf(kind, target) === this.page.store.open) this.page.navigation.showNotified(id);
  }

  /** Shows the conversation of the last page, if the list has it. @param {string} key */
  reopen(key) {
    const { page } = this;
    if (!page.store.only && key !== page.store.open) page.navigation.open(key, 'none');
  }

  /** The chat is closed, or a notice has replaced it. It must neither record nor play unseen. Live streams go on. */
  hide() {
    this.ui.closeMenu?.();
    this.page.views.composer?.interruptRecording();
    stopPlayer(this.ui);
    for (const video of this.ui.frame.querySelectorAll('video')) if (!video.srcObject) video.pause();
  }

  /** Focuses the text field, or else the frame. On a phone, the text field would bring up the keyboard. */
  focus() {
    const { page, ui } = this;
    if (page.store.open && !ui.dialogs.length && matchMedia('(hover: hover)').matches) page.views.composer?.focus();
    if (!ui.frame.contains(ui.focused)) ui.frame.focus({ preventScroll: true });
  }

  /**
   * Sends a message for the site, and shows it in the chat as being sent.
   * @param {string} key
   * @param {{type: string, content: any, waitOnLimits?: boolean}} message with further options of the SDK
   */
  async send(key, message) {
    const { client, chat } = this.page;
    const { signal } = this.ui;
    const addressed = { ...message, ...parseKey(key) };
    if (addressed.kind === KIND.room) await this.#enter(key);

    // The site may have to create the group first.
    const admitted = chat.sending.admit(key);
    const result = admitted ? admitted.then(() => client.send(addressed)) : client.send(addressed);
    this.#checkReceiver(key);

    const isStored = !('status' in message && message.status) && !('stored' in message && message.stored === false);
    if (isStored && typeof message.type === 'string' && message.content !== undefined)
      chat.sending.follow({ ...addressed, result });
    return untilEnded(result, signal);
  }
}
