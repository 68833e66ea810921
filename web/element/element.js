/**
 * `<hongyan-chat>`, a custom element that embeds the chat in any page. See docs/element.md.
 *
 * This file and its imports are all that a closed floating button loads: the SDK's link, the session and the shell.
 * The *chat* (interface.js) is the list, the messages and the text field. It is loaded when it is first needed.
 *
 * Terms:
 * - The *shell* is the floating button, and the notice that replaces the chat.
 * - A *run* (run.js) is one user's session, with its chat. runs.js begins and ends them, and chat-loader.js loads
 *   their chats. This file has what the page sees: attributes, properties, methods and events.
 * - A *failure* is why there is no session. A *fault* is why there is no chat although there is a session.
 * - If an attribute such as `with` is set, the element shows *only* that conversation.
 *
 * Most setters and attributes only note their values. `#update` then applies all of them together.
 */

import { code, errorOf } from '../base/errors.js';
import { Texts } from '../language/language.js';
import { findJoinLink } from '../model/join-link.js';
import { followAccent } from './palette.js';
import { watchInvitations } from '../service/invitations.js';
import { Additions } from './additions.js';
import { ADDRESS_NAMES, addressOf, keyFrom } from './address.js';
import { isOn, isPhone, themeOf, watchSurroundings } from './attributes.js';
import { ChatLoader } from './chat-loader.js';
import { followLogoutForm } from './logout-form.js';
import { noticeFor } from './notice.js';
import { recall, remember } from './remember.js';
import { Runs } from './runs.js';
import { hasUploads } from './scope.js';
import { Shell } from './shell.js';
import { ATTRIBUTES, dashed, PROPERTIES, readValue } from './values.js';
import { warn } from './warn.js';

/**
 * @typedef {import('./types.js').Address} Address
 * @typedef {import('./types.js').Events} Events
 * @typedef {import('./run.js').Run} Run
 * @typedef {import('./types.js').Message} Message
 * @typedef {import('./session.js').Failure} Failure
 */

/**
 * The properties that are no attributes (all but `token`), by the name that such an attribute would have. They are
 * observed only to warn of that mistake.
 */
const ONLY_PROPERTIES = new Map(Object.keys(PROPERTIES).map((name) => [name.toLowerCase(), name]));
ONLY_PROPERTIES.delete('token');
/** The element warns if the page has set neither `token` nor `getToken` after this time, ms. */
const LOGIN_WAIT = 5000;
/** With this share of the chat on the screen, its messages count as seen. */
const SEEN = 0.3;

const warnOfValue = (/** @type {string} */ problem) => warn('bad_value', problem);

export class HongyanChat extends Additions {
  static observedAttributes = [
    'token',
    'url',
    'floating',
    'hidden',
    ...Object.keys(ATTRIBUTES).map(dashed),
    ...ONLY_PROPERTIES.keys(),
  ];

  /** @type {import('./types.js').GetUsers | null} */
  #getUsers = null;
  /** As in the last event `navigation`. */
  #canGoBack = false;
  /** Whether the page listens to the event `person`. */
  #hearsPerson = false;
  /** Aborts when the element leaves the document. @type {AbortController | null} */
  #presence = null;
  /**
   * With the attribute `remember`: what the last page had open, until the chat is shown. null: the chat was closed;
   * undefined: nothing is left to restore.
   * @type {import('./remember.js').OpenChat | null | undefined}
   */
  #recalled;

  #texts = new Texts({ warn: warnOfValue });
  #shell = new Shell(this.attachShadow({ mode: 'open' }), {
    toggle: () => (this.#isExpanded ? this.close() : this.open().catch(() => {})),
    retry: () => this.#runs.retry(),
    prepare: () => this.#loader.prepare(),
  });

  /** @type {Runs} */
  #runs = new Runs({
    url: () => this.getAttribute('url') || undefined,
    keepsPush: () => this.#keepsPush,
    began: (run) => this.#began(run),
    ready: (run, user) => this.#ready(run, user),
    resumed: (run) => this.#loader.enterRooms(run),
    stateChanged: (state) => this.#emit('state', { state }),
    failed: (failure) => this.#report(failure),
    pushFailed: (e) => this.#pushFailed(e),
    missed: (run, message) => this.#loader.announce(run, message),
    draw: () => this.#draw(),
    updateSoon: () => this.#updateSoon(),
  });
  /** @type {ChatLoader} */
  #loader = new ChatLoader(
    { element: this, shell: this.#shell, texts: this.#texts, runs: this.#runs },
    {
      only: () => this.#only,
      hearsPerson: () => this.#hearsPerson,
      isChatVisible: () => this.#isChatVisible,
      shown: (chat) => this.#reopen(chat),
      drawn: (run, unread, open) => this.#drawn(run, unread, open),
      callChanged: (call) => this.#emit('call', call),
      navigated: () => this.#navigated(),
      failed: (fault) => this.#report(fault),
      pushFailed: (e) => this.#pushFailed(e),
      reveal: () => this.#expand(true),
      draw: () => this.#draw(),
    },
  );

  /** The key of the only conversation that the element shows; '': it shows the list of all. */
  #only = '';
  /** The key of the conversation in the last event `conversation`. */
  #open = '';
  /** The newest call of `open`, while it runs. @type {{key: string} | null} */
  #opening = null;
  /** As in the last event `unread`; null: not known yet. @type {number | null} */
  #unread = null;
  #isExpanded = false;
  #isOnScreen = false;
  /** Whether `#update` is about to run. */
  #isQueued = false;
  /** Wakes the calls that wait for the session. Each `#draw` does that. @type {(() => void)[]} */
  #waiting = [];

  constructor() {
    super(() => this.#updateSoon());
    // A property that the page has set before the element was defined hides its setter.
    for (const name of Object.keys(PROPERTIES)) {
      if (!Object.hasOwn(this, name)) continue;
      const value = Reflect.get(this, name);
      Reflect.deleteProperty(this, name);
      Reflect.set(this, name, value);
    }

    this.#noticeListeners();
    this.#texts.addEventListener('change', () => this.#draw());
    new IntersectionObserver(
      (entries) => {
        this.#isOnScreen = (entries.at(-1)?.intersectionRatio ?? 0) >= SEEN;
        this.#run?.chat?.page.reading.read();
      },
      { threshold: SEEN },
    ).observe(this.#shell.place);
  }

  /**
   * Wraps `addEventListener` to learn whether the page listens to the event `person`. Only then do names and pictures
   * look like buttons.
   */
  #noticeListeners() {
    /** @param {any} type @param {any} listener @param {any} [options] */
    this.addEventListener = (type, listener, options) => {
      super.addEventListener(type, listener, options);
      if (type !== 'person') return;
      this.#hearsPerson = true;
      this.#updateSoon();
    };
  }

  // ---- properties ----

  /** Like the attribute, but the token is not written into the document. */
  get token() {
    return this.#runs.token;
  }

  set token(token) {
    this.#runs.setToken(readValue('token', token, warnOfValue));
  }

  /**
   * The page's function that returns a new token. It is called if there is none, or if the node refuses the last one.
   */
  get getToken() {
    return this.#runs.getToken;
  }

  set getToken(callback) {
    this.#runs.setGetToken(readValue('getToken', callback || null, warnOfValue));
  }

  /** The page's function that returns the names and pictures of users. They replace those of the node. */
  get getUsers() {
    return this.#getUsers;
  }

  set getUsers(callback) {
    const isFirst = !this.#getUsers;
    this.#getUsers = readValue('getUsers', callback || null, warnOfValue);
    if (isFirst) this.#run?.chat?.page.names.reload();
  }

  /** How this device gets notifications: with Web Push, or as a native app. Resetting it to null ends them. */
  get push() {
    return this.#runs.push.value;
  }

  set push(value) {
    const push = readValue('push', value, warnOfValue);
    if (push !== undefined) this.#runs.setPush(push);
  }

  /** What an app says about its WebView. It overrides the document's visibility and focus, unless it is null. */
  get visible() {
    return this.#runs.visibility.override;
  }

  set visible(value) {
    const visible = readValue('visible', value, warnOfValue);
    if (visible === undefined) return;
    if (visible === false) this.#run?.chat?.hide();
    this.#runs.visibility.setOverride(visible);
  }

  /** The id of the user whose list and newest messages the device keeps, and shows before any token or connection. */
  get offlineUser() {
    return this.#runs.deviceUser.offlineUser;
  }

  set offlineUser(value) {
    const user = readValue('offlineUser', value, warnOfValue);
    if (user === undefined) return;
    this.#runs.deviceUser.offlineUser = user;
    this.#updateSoon();
  }

  get state() {
    return this.#runs.state;
  }

  /** Id of the user; null before `ready`. */
  get user() {
    return this.#run?.who?.user ?? null;
  }

  get unread() {
    return this.#unread ?? 0;
  }

  // ---- methods ----

  /**
   * Shows a conversation, and opens a floating chat.
   * @param {Address} [address] default: the one that is shown, or the list
   */
  async open(address) {
    const key = address ? this.#keyOf(address) : '';
    if (key && this.#only) this.#showOnly(key);
    if (this.#run?.fault) this.#runs.retry();
    this.#expand(true);

    // While this call runs, `send` addresses its conversation, and `#reopen` does not replace it.
    const opening = { key: key || this.#opening?.key || '' };
    this.#opening = opening;
    let chat;
    try {
      chat = await this.#chat();
      this.#update();
      if (key && !this.#only) await chat.open(key);
      await this.#run?.entering;
    } finally {
      if (this.#opening === opening) this.#opening = null;
    }

    this.#throwFault();
    if (this.#isFloating && this.#isExpanded) chat.focus();
  }

  /** Sets the attributes so that this is the only conversation. @param {string} key */
  #showOnly(key) {
    const [[wanted, id]] = Object.entries(addressOf(key));
    for (const name of ADDRESS_NAMES) if (name !== wanted) this.removeAttribute(name);
    this.setAttribute(wanted, id);
  }

  /** Closes a floating chat. */
  close() {
    this.#expand(false);
  }

  /**
   * Opens the conversation of a push notification. At the start of an app, it waits until the user is known.
   * @param {unknown} payload as APNs, FCM, a gateway or Expo has delivered it
   * @returns {Promise<boolean>} false: it is for another user, or names no conversation. Rejects if the session fails
   */
  async openNotification(payload) {
    const isStarting = () =>
      this.isConnected && !this.#runs.isLoggedOut && !this.#runs.hasFailed && !this.#run?.account;
    while (this.#isQueued || isStarting()) await this.#nextDraw();
    if (this.#runs.isLoggedOut) return false;

    const chat = await this.#chat();
    const address = chat.addressOfNotification(payload);
    if (!address) return false;

    await this.open(address);
    chat.showNotified(payload);
    return true;
  }

  /** Closes the topmost menu or dialog, or in a narrow chat the conversation. Returns whether there was one. */
  back() {
    const couldGoBack = this.#hasLayer;
    if (couldGoBack) this.#run?.chat?.back();
    this.#navigated();
    return couldGoBack;
  }

  /**
   * Ends the notifications and the session, and removes what is stored for the user. This element and the user's
   * other ones then ask for no token until `token` or `getToken` is set again.
   * @returns {Promise<void>} rejects if a native registration could not be ended. All else is done anyway
   */
  async logout() {
    await this.#runs.logout();
  }

  /**
   * @param {string | {type: string, content: any, waitOnLimits?: boolean}} message a text, or a message as in the SDK's
   *   `send`
   * @param {Address} [address] default: the conversation that is shown
   * @returns {Promise<Message>} resolves when the node has stored it
   */
  async send(message, address) {
    if (typeof message === 'string' && !message.trim()) throw new TypeError('the text is empty');
    const named = address ? this.#keyOf(address) : this.#only || this.#opening?.key;
    // If the chat is already shown, it takes the message synchronously, without an `await`.
    const shown = this.#runs.hasFailed ? null : this.#run?.chat;
    const chat = shown ?? (await this.#chat());

    const key = named || chat.page.store.open;
    // A message to the only conversation fails if the chat could not enter it.
    if (key === this.#only && key === this.#run?.entered) this.#throwFault();
    if (!key) throw new TypeError('no conversation is open. Name one, such as { with: "bo" }');

    const typed = typeof message === 'string' ? { type: 'RC:TxtMsg', content: { content: message } } : message;
    return /** @type {Promise<any>} */ (chat.send(key, typed));
  }

  /** Inserts a text into the text field of the open conversation, at the cursor. @param {string} text */
  async insert(text) {
    if (typeof text !== 'string') throw new TypeError('the text must be a string');
    const { page } = await this.#chat();
    await page.panes.need('conversation');
    if (!page.store.open) throw new TypeError('no conversation is open');

    page.drawing.flush(); // the field may still have the draft of the previous conversation
    page.views.composer?.insert(text);
    page.views.composer?.focus();
  }

  /**
   * Shows the preview of a hosted group, from which the user can join it, and opens a floating chat.
   * @param {string} link a text with the link
   */
  async join(link) {
    const wanted = findJoinLink(String(link));
    if (!wanted) throw new TypeError('a link to a group ends with #join=GROUP&code=CODE');
    await this.open();
    const { page } = await this.#chat();
    if (!page.sdk.contacts.settings) throw errorOf('not_supported', 'the app has no hosted groups');
    await page.contacts.use((contacts) => contacts.join(wanted));
  }

  /** The element's session as an object of the SDK, for what the element has no method. */
  async getClient() {
    return (await this.#chat()).siteClient;
  }

  #throwFault() {
    const fault = this.#run?.fault;
    if (fault) throw errorOf(fault.code, fault.message);
  }

  /** @param {Address} address */
  #keyOf(address) {
    const key = keyFrom((name) => Reflect.get(Object(address), name));
    if (!key)
      throw new TypeError(
        `a conversation is an object with one of ${ADDRESS_NAMES.join(', ')}, such as { with: "bo" }`,
      );
    return key;
  }

  /** Waits for the session, and loads the chat. Rejects if the session fails, or gives way to that of another user. */
  async #chat() {
    let first;
    for (;;) {
      // The first run that this call sees. There may be none until a queued update has begun it.
      first ??= this.#run;
      if (first !== this.#run) throw errorOf('closed', 'the session has ended');
      if (!this.#isQueued && (this.#runs.hasFailed || !this.#run)) {
        const name = this.#runs.failure?.code ?? (this.isConnected ? 'no_token' : 'closed');
        throw errorOf(name, this.#runs.failure?.message ?? 'the element has no session');
      }

      if (this.#run?.chat) return this.#run.chat;
      if (this.#run?.account) await this.#loader.load(this.#run);
      else await this.#nextDraw();
    }
  }

  #nextDraw() {
    return new Promise((resolve) => this.#waiting.push(() => resolve(null)));
  }

  // ---- the life of the element ----

  connectedCallback() {
    this.#run?.chat?.page.views.thread?.restorePosition();
    this.#updateSoon();
  }

  disconnectedCallback() {
    this.#updateSoon();
  }

  /** @param {string} name @param {string | null} old @param {string | null} value */
  attributeChangedCallback(name, old, value) {
    if (name === 'token') this.token = value;
    if (value === old) return;
    if (ONLY_PROPERTIES.has(name) && value !== null)
      warn('bad_value', `${ONLY_PROPERTIES.get(name)} is a property, not an attribute. In React, set it through a ref`);
    if (name === 'url') {
      this.#runs.end();
      this.#runs.deviceUser.forget();
    }
    if (name === 'hidden' && value !== null) this.#run?.chat?.hide();
    if (ADDRESS_NAMES.includes(name)) this.#only = keyFrom((attribute) => this.getAttribute(attribute));
    this.#updateSoon();
  }

  /**
   * Updates after the current task's code, because frameworks set attributes one by one, and move elements by removing
   * them.
   */
  #updateSoon() {
    if (!this.#isQueued) queueMicrotask(() => this.#update());
    this.#isQueued = true;
  }

  /** Listens to the window only while the element is in the document. */
  #followPresence() {
    if (this.isConnected === Boolean(this.#presence)) return;
    this.#presence?.abort();
    this.#presence = this.isConnected ? new AbortController() : null;
    if (!this.#presence) return;
    const { signal } = this.#presence;

    watchSurroundings(() => this.#updateSoon(), signal);
    this.#runs.visibility.followDocument(signal);
    this.#runs.deviceUser.followOthers(signal);
    followAccent(this.#shell.box, signal);
    followLogoutForm(this, signal);
    const pageShown = (/** @type {PageTransitionEvent} */ { persisted }) => {
      if (persisted) this.#recall();
    };
    addEventListener('pageshow', pageShown, { signal });

    const timer = setTimeout(() => {
      if (!this.#runs.knowsLogin)
        warn('no_token', 'neither token nor getToken is set. If React hydrates the page, set them through a ref');
    }, LOGIN_WAIT);
    signal.addEventListener('abort', () => clearTimeout(timer));
    this.#recall();
  }

  /** Opens or closes a floating chat as the visitor has left it on the last page. It does not take the focus. */
  #recall() {
    const recalled = recall(this);
    if (recalled === undefined) return;
    this.#recalled = recalled;
    // On a phone, the chat would cover the page that the visitor has asked for.
    this.#expand(recalled !== null && !isPhone());
    if (this.#run?.chat) this.#reopen(this.#run.chat);
  }

  /** Shows the conversation that the last page had open. @param {import('./interface.js').Interface} chat */
  #reopen(chat) {
    const recalled = this.#recalled;
    this.#recalled = undefined;
    if (recalled?.user === this.user && !this.#opening?.key) chat.reopen(recalled.key);
    this.#remember();
  }

  #remember() {
    const open = this.#recalled ?? { key: this.#run?.open ?? '', user: this.user ?? '' };
    remember(this, this.#isExpanded ? open : null);
  }

  #update() {
    this.#followPresence();
    this.#isQueued = false;

    const lacksId = () => !this.#only && ADDRESS_NAMES.some((name) => this.hasAttribute(name));
    this.#runs.update(this, lacksId);

    // The code loads while the session begins. It is larger than the texts, so it gets the connection that is open.
    if (this.#isShown && this.#run && !this.#run.loading) this.#loader.prepare();
    if (this.isConnected) this.#loader.updateTexts();

    if (this.#run) this.#updateRun(this.#run);
    else this.#draw();
  }

  /** Passes the attributes and properties on to the session and the chat. @param {Run} run */
  #updateRun(run) {
    run.session.link.keepPush(this.#keepsPush);
    // Only the chat keeps the snapshot up to date, so a closed one is loaded for it.
    const isNeededForPush = run.who && !run.loading && this.#runs.push.needsChat(run.session.link.url);
    const needsChat = this.#isShown || run.offlineUser !== null || isNeededForPush;
    if (run.account && needsChat && !run.fault) this.#loader.load(run).catch(() => {});

    // The attributes name another only conversation, so a fault of the previous one no longer applies.
    const hasMoved = run.chat && run.entered !== this.#only;
    run.chat?.configure(this.#only);
    if (hasMoved) run.fault = null;
    this.#draw();
    if (hasMoved) this.#loader.enterRooms(run);

    const isAll = this.getAttribute('count') === 'all';
    run.counter.follow({ only: this.#only, isAll, isShown: this.#isShown, hasSession: Boolean(run.who) });
  }

  // ---- what happens in a run ----

  get #run() {
    return this.#runs.current;
  }

  /** @param {Run} run */
  #began(run) {
    const { link } = run.session;
    link.addEventListener('state', ({ detail }) => {
      if (detail.state === 'connecting' && !run.who && this.#isShown) run.prefetch.request(this.#only);
    });
    link.addEventListener('message', ({ detail }) => {
      if (!detail.status) this.#emit('message', detail);
    });
    link.addEventListener('renewed', () => {
      if (run.needsOtherToken) this.#loader.enterRooms(run);
    });
    watchInvitations(link, (record) => this.#loader.ring(run, record));
    // A message of an earlier page was refused. Load the chat, because only the chat can give its text back.
    link.addEventListener('unsent', () => this.#chat().catch(() => {}));
  }

  /** The session has connected for the first time. @param {Run} run @param {string} user */
  #ready(run, user) {
    if (run.chat && this.#only) this.#loader.enterRooms(run);

    // Only the chat can go on with uploads, so a closed one is loaded for them.
    if (run.account && hasUploads(run.account.scope)) this.#loader.load(run).catch(() => {});
    this.#updateSoon();
    this.#emit('ready', { user });
  }

  /** The chat goes on, so this is no failure. @param {unknown} e */
  #pushFailed(e) {
    this.#report({ code: 'push_failed', message: e instanceof Error ? `${code(e)}: ${e.message}` : '' });
  }

  /**
   * The chat has drawn itself, with this count and open conversation.
   * @param {Run} run
   * @param {number | null} unread
   * @param {string} open
   */
  #drawn(run, unread, open) {
    if (unread !== null) run.counter.chatCounted(unread);
    if (open === run.open) return;
    run.open = open;
    this.#remember();
    this.#announce();
  }

  /** @param {boolean} expanded */
  #expand(expanded) {
    if (!this.#isFloating || expanded === this.#isExpanded) return;
    this.#isExpanded = expanded;
    this.#remember();
    if (!expanded) this.#run?.chat?.hide();
    this.#updateSoon();
    this.#draw();
    this.#emit('toggle', { expanded });
  }

  // ---- drawing and events ----

  get #isFloating() {
    return isOn(this, 'floating');
  }

  /** Whether the user can see more than a button. */
  get #isShown() {
    return !this.hidden && (!this.#isFloating || this.#isExpanded);
  }

  get #isChatVisible() {
    if (!this.#isOnScreen) return false;
    const { place, panel } = this.#shell;
    return place.checkVisibility?.({ opacityProperty: true, visibilityProperty: true }) !== false && !panel.hidden;
  }

  /**
   * Whether messages that this session receives still cause push notifications. They have to if the user cannot see
   * them here: the element has only one conversation, or is hidden.
   */
  get #keepsPush() {
    return this.#only !== '' || this.hidden !== false;
  }

  #draw() {
    const run = this.#run;
    this.#shell.draw({
      ...noticeFor({
        hasSession: run !== null,
        chat: this.#shownRun?.chat,
        hasFailed: this.#runs.hasFailed,
        isOffline: this.#runs.isOffline,
        sessionFailure: this.#runs.failure,
        chatFault: run?.fault ?? null,
        faultCause: run?.faultCause ?? '',
      }),
      texts: this.#texts,
      theme: themeOf(this),
      isFloating: this.#isFloating,
      isFullScreen: this.#isFloating && this.#isShown && this.isConnected && isPhone(),
      isExpanded: this.#isExpanded,
      unread: this.#shownRun?.unread ?? 0,
      activity: run?.activity,
    });
    run?.chat?.ui.measure();
    for (const resume of this.#waiting.splice(0)) resume();
    this.#navigated();
    this.#announce();
  }

  /** The run, unless its stored chat has to stay hidden. */
  get #shownRun() {
    return this.#run?.isWithheld ? null : this.#run;
  }

  /** Emits `unread` and `conversation` if they differ from what is shown. Their listeners can change that again. */
  #announce() {
    const total = this.#shownRun?.unread ?? null;
    const isDue = total === null ? this.unread !== 0 : total !== this.#unread;
    this.#unread = total;
    if (isDue) this.#emit('unread', { total: this.unread });

    const open = this.#shownRun?.open ?? '';
    if (open === this.#open) return;
    this.#open = open;
    this.#emit('conversation', addressOf(open));
  }

  /** Whether the user sees something that `back` closes. */
  get #hasLayer() {
    return this.#isShown && !this.#shell.place.hidden && this.#run?.chat?.canGoBack === true;
  }

  /** Emits `navigation` if it is due. One layer often replaces another, so this waits for the current task's code. */
  #navigated() {
    queueMicrotask(() => {
      if (this.#hasLayer === this.#canGoBack) return;
      this.#canGoBack = this.#hasLayer;
      this.#emit('navigation', { canGoBack: this.#canGoBack });
    });
  }

  /**
   * Warns of a failure or fault, and emits `error`. The event waits until the document is parsed, because scripts after
   * the element may not have added their listeners yet.
   * @param {Failure} failure
   */
  #report(failure) {
    warn(failure.code, failure.message);
    const emit = () => this.#emit('error', failure);
    const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
    if (document.readyState === 'complete' || navigation?.domContentLoadedEventStart) emit();
    else document.addEventListener('DOMContentLoaded', emit, { once: true });
  }

  /** @template {keyof Events} K @param {K} name @param {Events[K]} detail */
  #emit(name, detail) {
    this.dispatchEvent(new CustomEvent(name, { detail }));
  }
}

if (globalThis.customElements && !customElements.get('hongyan-chat'))
  customElements.define('hongyan-chat', HongyanChat);
