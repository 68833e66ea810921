/**
 * The user's own name and picture, and whether the app lets users change them.
 */

export class Profile {
  /** @type {string[]} */
  #editable = [];

  /**
   * @param {import('../model/types.js').Client} client
   * @param {import('../model/store.js').Store} store
   * @param {import('./uploads.js').Uploads} uploads
   */
  constructor(client, store, uploads) {
    this.uploads = uploads;
    this.client = client;
    this.store = store;
  }

  /** @param {'name' | 'portrait'} field */
  may(field) {
    const { rights } = this.store;
    return this.#editable.includes(field) && rights.grants('profile') && (field === 'name' || rights.grants('uploads'));
  }

  /** Another device can have changed the profile. */
  async load() {
    if (this.client.state !== 'connected') return;
    await this.client.profile().then(
      (profile) => this.#take(profile),
      () => {},
    );
  }

  /** @param {string | undefined} name @param {Blob | null | undefined} picture null removes it; undefined: unchanged */
  async save(name, picture) {
    if (name === undefined && picture === undefined) return;

    let portrait;
    if (picture) portrait = await this.uploads.put(picture, { name: 'portrait.jpg' });
    else if (picture === null) portrait = '';
    this.#take(await this.client.setProfile({ name, portrait }));
  }

  /** @param {{name: string, portrait: string, editable: string[]}} profile */
  #take({ name, portrait, editable }) {
    const { people } = this.store;
    // A user who is not registered yet has only the name and the picture of the token.
    const me = name ? { id: people.me.id, name, portrait } : { ...people.me, portrait: portrait || people.me.portrait };
    this.#editable = editable;
    if (me.name === people.me.name && me.portrait === people.me.portrait) return;
    people.me = me;
    this.store.notify('people');
  }
}
