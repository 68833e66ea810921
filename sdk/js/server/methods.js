/**
 * A typed method for each plain call. An omitted field keeps its value, and `null` removes it.
 * All methods reject with a `CallError` if the call fails.
 */

/** @import {PlainApi} from './plain-api.js' */
/** @import * as T from './types.js' */

export class Users {
  #api;

  /** @param {PlainApi} api */
  constructor(api) {
    this.#api = api;
  }

  /**
   * Registers a user, or changes the name and the URL of the picture.
   *
   * @param {T.Id} id
   * @param {{name?: string | null, picture?: string | null}} [fields]
   * @returns {Promise<T.User>}
   */
  put(id, fields) {
    return this.#api.send('users/put', { ...fields, id });
  }

  /**
   * Bans a user until a time in milliseconds since 1970, or else for good.
   *
   * @param {T.Id} id
   * @param {{until?: number | null}} [fields]
   * @returns {Promise<T.User>}
   */
  ban(id, fields) {
    return this.#api.send('users/ban', { ...fields, id });
  }

  /**
   * Lifts a ban.
   *
   * @param {T.Id} id
   * @returns {Promise<T.User>}
   */
  unban(id) {
    return this.#api.send('users/unban', { id });
  }

  /**
   * Ends all sessions and earlier tokens of a user.
   *
   * @param {T.Id} id
   */
  async signOut(id) {
    await this.#api.revoke('users/signOut', id);
  }

  /**
   * Erases a user and the user's data.
   *
   * @param {T.Id} id
   */
  async erase(id) {
    await this.#api.revoke('users/erase', id);
  }

  /**
   * Counts a user's unread messages.
   *
   * @param {T.Id} id
   * @param {{after?: string | null}} [fields]
   * @returns {Promise<T.UnreadPage>}
   */
  unread(id, fields) {
    return this.#api.send('users/unread', { ...fields, id });
  }
}

export class Conversations {
  #api;

  /** @param {PlainApi} api */
  constructor(api) {
    this.#api = api;
  }

  /**
   * Creates a conversation, or sets the given fields. Other members stay. Former members are not added again: the
   * result lists them in `left`.
   *
   * @param {T.Id} id
   * @param {T.ConversationFields & {members: T.Members<T.Role>}} fields
   * @returns {Promise<T.PutConversation>}
   */
  put(id, fields) {
    return this.#api.send('conversations/put', { ...fields, id });
  }

  /**
   * Changes an existing conversation. It also adds former members, and the role `null` removes a member.
   * `unmute` ends the mutes of these users.
   *
   * @param {T.Id} id
   * @param {T.ConversationFields & {members?: T.Members<T.Role | null>, unmute?: T.Id[]}} fields
   * @returns {Promise<T.Conversation>}
   */
  update(id, fields) {
    return this.#api.send('conversations/update', { ...fields, id });
  }

  /**
   * Returns a conversation, with a page of its members.
   *
   * @param {T.Id} id
   * @param {{after?: string | null}} [fields]
   * @returns {Promise<T.Conversation>}
   */
  get(id, fields) {
    return this.#api.send('conversations/get', { ...fields, id });
  }

  /**
   * Lists the conversations of the app, or those of one user.
   *
   * @param {T.Paging & {user?: T.Id}} [fields]
   * @returns {Promise<T.ConversationPage>}
   */
  list(fields = {}) {
    return this.#api.send('conversations/list', fields);
  }

  /**
   * Removes a conversation. Its members lose it, with its history.
   *
   * @param {T.Id} id
   */
  async remove(id) {
    await this.#api.send('conversations/remove', { id });
  }
}

export class Messages {
  #api;

  /** @param {PlainApi} api */
  constructor(api) {
    this.#api = api;
  }

  /**
   * Sends a message. Only a call with a `key` is repeated after a temporary failure.
   *
   * @param {T.Place & T.NewMessage} fields
   * @returns {Promise<T.Message>}
   */
  send(fields) {
    return this.#api.send('messages/send', fields, { isRepeatable: Boolean(fields.key) });
  }

  /**
   * Lists messages, newest first. With `repliesTo`, only the replies to the message with this id.
   *
   * @param {T.Place & T.Paging & {repliesTo?: string | null}} fields
   * @returns {Promise<T.MessagePage>}
   */
  list(fields) {
    return this.#api.send('messages/list', fields);
  }

  /**
   * Replaces the text of a message, its card, or both.
   *
   * @param {T.Place & {id: string, text?: string, card?: T.Card}} fields
   * @returns {Promise<T.Message>}
   */
  edit(fields) {
    return this.#api.send('messages/edit', fields);
  }

  /**
   * Deletes a message for everybody.
   *
   * @param {T.Place & {id: string}} fields
   */
  async delete(fields) {
    await this.#api.send('messages/delete', fields);
  }
}

export class Pins {
  #api;

  /** @param {PlainApi} api */
  constructor(api) {
    this.#api = api;
  }

  /**
   * Pins a message for everybody who sees it.
   *
   * @param {T.Place & {id: string}} fields
   */
  async add(fields) {
    await this.#api.send('pins/add', fields);
  }

  /**
   * Removes the pin of a message, if it has one.
   *
   * @param {T.Place & {id: string}} fields
   */
  async remove(fields) {
    await this.#api.send('pins/remove', fields);
  }

  /**
   * Lists the pinned messages, newest pin first.
   *
   * @param {T.Place} fields
   * @returns {Promise<T.PinnedMessages>}
   */
  list(fields) {
    return this.#api.send('pins/list', fields);
  }
}

export class Polls {
  #api;

  /** @param {PlainApi} api */
  constructor(api) {
    this.#api = api;
  }

  /**
   * Returns a poll with its votes. `messages.send` starts one.
   *
   * @param {T.Place & {id: string}} fields
   * @returns {Promise<T.Poll>}
   */
  get(fields) {
    return this.#api.send('polls/get', fields);
  }
}

export class Cards {
  #api;

  /** @param {PlainApi} api */
  constructor(api) {
    this.#api = api;
  }

  /**
   * Closes a card for everybody, so that it takes no more answers. It shows `note` below its text.
   *
   * @param {T.Place & {id: string, note?: string | null}} fields
   * @returns {Promise<T.Message>}
   */
  close(fields) {
    return this.#api.send('cards/close', fields);
  }
}

export class Files {
  #api;

  /** @param {PlainApi} api */
  constructor(api) {
    this.#api = api;
  }

  /**
   * Stores a file. To send it, pass its `id` as the `file` of a message.
   *
   * @param {Uint8Array} bytes
   * @param {{from: T.Id, name: string}} fields
   * @returns {Promise<T.UploadedFile>}
   */
  upload(bytes, fields) {
    return this.#api.upload('files/upload', { ...fields }, bytes);
  }
}

export class Rooms {
  #api;

  /** @param {PlainApi} api */
  constructor(api) {
    this.#api = api;
  }

  /**
   * Creates a chatroom, or sets the given fields. `slowMode` is in seconds.
   *
   * @param {T.Id} id
   * @param {{slowMode?: number | null, readOnly?: boolean | null}} [fields]
   * @returns {Promise<T.Room>}
   */
  put(id, fields) {
    return this.#api.send('rooms/put', { ...fields, id });
  }

  /**
   * Removes a chatroom.
   *
   * @param {T.Id} id
   */
  async remove(id) {
    await this.#api.send('rooms/remove', { id });
  }
}
