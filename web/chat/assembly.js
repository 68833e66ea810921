/**
 * The chat after the login, in the page and in the element: creates its services, features and panes, starts them in
 * order, and stops them.
 */

import { Client } from '../../sdk/js/host/client.js';
import { Actions } from '../actions.js';
import { listen } from '../base/events.js';
import { Visibility } from '../base/visibility.js';
import { KIND, parseKey } from '../model/conversation.js';
import { Rights } from '../model/rights.js';
import { Store } from '../model/store.js';
import { parts } from '../parts.js';
import { Alerts } from '../service/alerts.js';
import { Changes } from '../service/changes.js';
import { Connection, ping } from '../service/connection.js';
import { Groups } from '../service/groups.js';
import { Memory } from '../service/memory.js';
import { messaging } from '../service/messaging.js';
import { Names } from '../service/names.js';
import { Presence } from '../service/presence.js';
import { Profile } from '../service/profile.js';
import { Queue } from '../service/queue.js';
import { Rooms } from '../service/rooms.js';
import { Search } from '../service/search.js';
import { Sync } from '../service/sync.js';
import { Unconfirmed } from '../service/unconfirmed.js';
import { Uploads } from '../service/uploads.js';
import { layout } from '../view/layout.js';
import { stopPlayer } from '../view/media/players.js';
import { followPersonLinks } from '../view/person-link.js';
import { SettingsView } from '../view/settings.js';
import { Calling } from './calling.js';
import { ContactsLoader } from './contacts-loader.js';
import { Drawing } from './drawing.js';
import { Features } from './features.js';
import { frame } from './frame.js';
import { Navigation } from './navigation.js';
import { Panes } from './panes.js';
import { Reading } from './reading.js';
import { leaveWhenSent } from './rooms.js';

export { loadPanes } from './panes.js';

/**
 * The members of a `Page` that a module may use. Only the hosts get all of it.
 *
 * @template {keyof Page} Name
 * @typedef {Pick<Page, Name>} Needs
 */

/**
 * The views that exist once the chat is shown, and their pane is loaded.
 *
 * @typedef {object} Views
 * @property {import('../view/list/index.js').ListView} [list]
 * @property {import('../view/thread.js').ThreadView} [thread]
 * @property {import('../view/composer.js').Composer} [composer]
 * @property {SettingsView} [settings]
 */

/** Pause after a failed request for the conversations, ms. */
const RETRY = 3000;

export class Page {
  store = new Store();
  features = new Features();
  /** @type {Views} */
  views = {};
  #isShown = false;
  #isStopped = false;
  /** Running calls of `#load`. */
  #loads = 0;

  /**
   * @param {import('../view/ui.js').Ui} ui
   * @param {import('../../sdk/js/host/link.js').Link} link
   * @param {import('./host.js').Host} host
   */
  constructor(ui, link, host) {
    const { store } = this;
    const client = new Client(link, { prefetched: (frame) => host.prefetch?.take(frame) });
    this.link = link;
    this.sdk = client;
    this.ui = ui;
    this.client = client;
    this.host = host;
    this.visibility = host.visibility ?? new Visibility().followDocument(ui.signal);
    this.root = layout(ui.isPage, host.logo);
    ui.links.client = client;
    ui.now = store.now = () => Date.now() + client.clockOffset;

    /** @type {ReturnType<typeof messaging>} */
    this.chat = messaging(client, store, () => this.reading.attention(), host.renewToken);
    this.changes = new Changes(client, store);
    this.names = new Names(client, store, host.supply);
    this.groups = new Groups(client, store, this.names);
    this.rooms = new Rooms(client, store, host.keeping.tab);
    this.queue = new Queue(host.keeping, store);
    this.unconfirmed = new Unconfirmed(client, this.chat.sending, this.queue);
    this.memory = new Memory(store, host.keeping);
    this.connection = new Connection(client, () => ping(client.node?.url || client.url));
    this.uploads = new Uploads(client, store, this.chat.sending, this.connection, this.queue, {
      encode: async (blob, taken, signal) => (await parts.recorder()).encode(ui, blob, taken, signal),
      askAgain: (isRecording) => ui.byId(isRecording ? 'record' : 'attach', HTMLElement).click(),
      shows: (key) => !store.only || key === store.only,
      // The element tells the SDK whom it expects.
      firstSession: ui.isPage ? host.connected : undefined,
      renew: host.renew,
    });
    this.alerts = new Alerts(client, ui, host.notifying, this.visibility);
    this.presence = new Presence(client, store);
    this.profile = new Profile(client, store, this.uploads);
    this.search = new Search(client, store);
    this.sync = new Sync(this, {
      showsChat: () => !this.visibility.isHidden && host.isVisible(),
      showsThread: () => this.reading.isInView(),
    });

    this.drawing = new Drawing(this);
    this.panes = new Panes(this, host.panes);
    this.navigation = new Navigation(this);
    this.reading = new Reading(this);
    this.actions = new Actions(this);
    this.contacts = new ContactsLoader(this);
    this.calling = new Calling(this);
    this.features.create(this);

    this.#takeRights();
    this.#listenToClient();
  }

  #takeRights() {
    const { store } = this;
    store.rights = new Rights(this.sdk.rights);
    store.people.hidesBlocked = store.rights.isPublic;
    this.ui.withheld = store.rights.withheld;
  }

  #listenToClient() {
    const { ui, client, store, navigation } = this;
    listen(client, 'rights', () => {
      this.#takeRights();
      store.notify();
    });
    listen(client, 'recall', ({ id }) => {
      stopPlayer(ui, `m:${id}`);
      ui.dispatchEvent(new CustomEvent('recall', { detail: id }));
    });
    listen(client, 'notificationclick', ({ kind, target }) => {
      if (target) navigation.openNotified(store.conversation(kind, target).key);
    });
  }

  /**
   * Shows the chat when the client is connected. If there is a snapshot, it shows that at once. Rejects if the server
   * refuses the token.
   *
   * @param {() => void} shown is called when the chat is visible
   */
  async start(shown) {
    const { host, store } = this;
    if (this.memory.restoreSnapshot(host.user)) this.#show(shown);
    store.welcome(await host.connected);

    const loaded = this.#load();
    for (const feature of this.features.all) feature.connected?.();
    if (store.only && !this.#isShown) this.#show(shown);
    if (parseKey(store.only).kind !== KIND.room) this.names.loadGroups();
    this.profile.load();
    if (host.supply) this.names.load([store.people.me.id]);
    await loaded;

    host.prefetch?.drop(); // what the user does from now on causes no event
    if (!store.only) await this.rooms.restore();
    if (this.#isStopped) return;

    // A chat that was shown earlier has had no chatrooms for their drafts.
    if (this.#isShown) this.memory.restoreDrafts();
    else this.#show(shown);
    this.navigation.openWanted();
    store.notify();
    this.drawing.flush();
    for (const feature of this.features.all) feature.ready?.();
    this.alerts.renew();
    this.views.settings?.ask();
  }

  /** After an error, a page that shows nothing yet reports it. Otherwise, it tries again. */
  async #load() {
    while (!this.#isStopped) {
      this.#loads++;
      try {
        return await this.chat.list.refresh().finally(() => {
          this.#loads--;
          this.store.notify('list');
        });
      } catch (e) {
        if (this.ui.isPage && (!this.#isShown || this.client.state === 'closed')) throw e;
        await new Promise((resolve) => setTimeout(resolve, RETRY));
      }
    }
  }

  /** @param {() => void} shown */
  #show(shown) {
    const { ui, store, navigation } = this;
    this.#isShown = true;
    ui.frame.prepend(this.root);
    const features = this.features.all; // a pane starts those that it adds
    this.#createViews();
    this.#listen();
    for (const feature of features) feature.start?.();
    this.sync.start();
    const last = this.memory.start();
    navigation.wanted ||= last;

    shown();
    ui.measure();
    store.notify();
    this.drawing.flush();
    navigation.openWanted();
    this.#loadPanes();

    this.client.pending().then((messages) => messages.forEach((message) => this.chat.sending.follow(message)));
    this.queue.start([this.unconfirmed, this.uploads]);
  }

  #createViews() {
    const { ui, host, views, panes } = this;
    const drawFrame = frame(this);
    panes.start();
    views.settings = new SettingsView(ui, this.alerts, this.profile, host.showDevices, () =>
      this.features.menuEntries('settings', undefined),
    );

    this.drawing.start((changed) => {
      drawFrame();
      for (const feature of this.features.all) feature.draw?.();
      panes.draw('conversation', changed);
      this.reading.read(); // before the list, whose count of a message that is read at once would flash
      panes.draw('list', changed);
      this.#reportUnread();
    });
  }

  /** A list also gets the conversation, so that the first click needs no network. */
  #loadPanes() {
    this.panes.need(this.store.only ? 'conversation' : 'list');
    this.panes.prepare('conversation');
  }

  /** Brings the notifications and the host's counter up to date. */
  #reportUnread() {
    const { store } = this;
    this.alerts.withdraw((key, id) => {
      const { unread, last } = store.conversations.get(key) ?? {};
      return !unread || !last || last.id < id || (last.id === id && last.recalled === true);
    });
    const unread = store.only ? (store.conversations.get(store.only)?.unread ?? 0) : store.unread;
    this.host.drawn(this.#loads && !this.ui.isPage ? null : unread, store.open);
  }

  #listen() {
    const { ui, store, connection } = this;
    const { signal } = ui;
    listen(connection, 'change', () => {
      store.people.setAway(connection.lost);
      store.notify('thread'); // links to files name the node
    });
    listen(this.chat.sending, 'slow', () => connection.check());
    listen(window, 'offline', () => connection.check(), signal);
    listen(this.visibility, 'focus', () => this.sync.focused(), signal);
    followPersonLinks(ui, (user) => this.actions.person(user, store.open));
    this.reading.listen(signal);

    const isBusy = () => !this.#isStopped && this.features.all.some((feature) => feature.isBusy?.());
    addEventListener('beforeunload', (e) => isBusy() && e.preventDefault(), { signal });
  }

  /** Whether a logout would lose a message or a change. It also removes refused ones, and those of other tabs. */
  get hasUnsent() {
    if (!this.queue.isEmpty || !this.unconfirmed.isEmpty || this.views.composer?.isBusy) return true;
    return [...this.store.threads.values()].some(({ items }) => items.some(({ state }) => state === 'sending'));
  }

  /** Shows one conversation without the list, or the list again. @param {string} key '': the list */
  showOnly(key) {
    const { store, navigation } = this;
    const old = store.only;
    if (key === old) return;
    store.only = key;
    if (!this.#isShown) return;

    if (parseKey(old).kind === KIND.room) leaveWhenSent(this, old);
    this.ui.closeAll();
    this.#loadPanes();
    navigation.leave();
    if (navigation.wanted === old) navigation.wanted = '';
    this.#load();
    navigation.openWanted();
    store.notify();
    this.drawing.flush();
  }

  /** The server refuses the user for now. Removes the stored messages. Drafts, unsent messages and notifications stay. */
  suspend() {
    this.stop();
    this.memory.dropSnapshot();
  }

  /** Ends the timers and uploads. The session belongs to the host. */
  stop() {
    this.#isStopped = true;
    this.memory.stop();
    this.panes.stop();
    for (const feature of this.features.all) feature.stop?.();
    for (const service of [this.sync, this.presence, this.changes, this.uploads, this.chat, this.rooms]) service.stop();
    this.queue.stop(); // after the uploads, which store their last state
    this.alerts.withdraw(() => true);
  }
}
