/**
 * What every chat has of contacts and hosted groups. The rest (contacts.js) is loaded only if the app has them.
 */

import { usersIn } from '../model/content.js';
import { parts } from '../parts.js';

/** @typedef {import('./contacts.js').Contacts} Contacts */

export class ContactsLoader {
  /** @type {Contacts | undefined} */
  loaded;
  #needs;
  #isStopped = false;

  /** @param {import('./contacts.js').Needs} needs */
  constructor(needs) {
    this.#needs = needs;
  }

  menuEntries = {
    /** @returns {import('../view/menu.js').Action[]} */
    settings: () => {
      const { ui, store } = this.#needs;
      const run = () => this.use((contacts) => contacts.open((views) => views.editCard(contacts)));
      return this.isOffered && store.rights.grants('profile') ? [{ label: ui.t('card.own'), icon: 'eye', run }] : [];
    },
  };

  /** Whether the chat offers cards, friends and new hosted groups. */
  get isOffered() {
    const { sdk, ui } = this.#needs;
    return sdk.contacts.settings !== null && ui.has('contacts');
  }

  /** Whether the app has contacts, and the session has a use for them or for hosted groups. */
  get #isNeeded() {
    const { sdk, store } = this.#needs;
    return sdk.contacts.settings !== null && (store.rights.grants('contacts') || store.rights.grants('groups'));
  }

  /** @param {(contacts: Contacts) => unknown} use is called when their code is loaded */
  use(use) {
    return this.#needs.ui.attempt(this.#load().then(use));
  }

  async #load() {
    const { Contacts } = await parts.contacts();
    return (this.loaded ??= new Contacts(this.#needs, { usersIn }));
  }

  /** The page loads the code together with the list. The element shows its list first. */
  connected() {
    if (this.#isNeeded && this.#needs.ui.isPage) parts.contacts().catch(() => {});
  }

  ready() {
    this.#followSettings();
    this.#needs.sdk.addEventListener('live', () => this.#followSettings());
  }

  /** Each session says whether the app has contacts. After an error, the next session or the first use loads them. */
  #followSettings() {
    const { store } = this.#needs;
    if (this.#isStopped) return;
    if (this.#isNeeded) this.#load().catch(() => {});
    else store.people.forgetHosted();
    store.notify();
  }

  start() {
    this.#needs.navigation.addEventListener('move', () => this.loaded?.showChats());
  }

  draw() {
    this.loaded?.draw();
  }

  stop() {
    this.#isStopped = true;
    this.loaded?.hosted.stop();
  }
}
