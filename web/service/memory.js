/**
 * What survives a reload: drafts and what they reply to, the open conversation, and a snapshot for a start without a
 * network.
 *
 * A message in a group can go to only some members, its *audience*. A reply to it is limited likewise, so the reply of
 * a draft also decides who gets the text (`reply.options.to`). An unfinished edit is stored beside the draft.
 *
 * Drafts and snapshot are in the storage `keeping.login`. On the chat page, that is `localStorage`, which all tabs
 * share (`keeping.isShared`), and a logout deletes them there. The same holds for the element `<hongyan-chat>`
 * with `offlineUser`. Without it, and with a development login, each tab has its own.
 * The open conversation is always stored per tab.
 */

import { hasMembers, KIND, parseKey } from '../model/conversation.js';
import { restoreSnapshot, takeSnapshot } from '../model/snapshot.js';
import { DRAFTS, EDITS, MENTIONS, OPEN, REPLIES, SNAPSHOT } from './stored.js';

/** @typedef {import('../view/composer.js').Subject} Subject */
/** @typedef {{text: string, reply: Subject | null}} Draft */
/** @typedef {Draft & {mentions: import('../model/mentions.js').Mention[]}} PanelDraft */

/**
 * @typedef {{key: string, before: Draft, after: Draft, mentions: import('../model/mentions.js').Mention[]}} DraftChange
 */

/** The snapshot is saved this long after a change, ms. */
const DELAY = 5000;

/**
 * The stored reply, or null if there is none or its audience is unknown.
 * @param {string} key
 * @param {Subject | undefined} stored
 */
function usableReply(key, stored) {
  // Release 0.3 has stored no options. In a group, such a reply could quote to all what only some members have got.
  return stored?.fields && (stored.options || !hasMembers(parseKey(key))) ? stored : null;
}

export class Memory {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  /** True between `start` and `stop`, if the host keeps a snapshot. */
  #savesSnapshot = false;
  /**
   * What the drafts of this tab reply to. A reply decides who gets the text, so the two are stored together.
   * @type {Map<string, Subject | null>}
   */
  #replies = new Map();
  /** Tells other tabs that the user has changed a draft here. @type {(change: DraftChange) => void} */
  announce = () => {};

  /** @param {import('../model/store.js').Store} store @param {import('./stored.js').Keeping} keeping */
  constructor(store, keeping) {
    this.store = store;
    this.keeping = keeping;
    this.storage = keeping.login;
  }

  /** Removes the snapshot, and saves no further one. The drafts stay. */
  dropSnapshot() {
    this.#savesSnapshot = false;
    this.storage.removeItem(SNAPSHOT);
  }

  /**
   * Fills the store with the last state of a user.
   * @param {string | undefined} user
   * @returns {boolean} false: there is none
   */
  restoreSnapshot(user) {
    const snapshot = this.storage.getJson(SNAPSHOT);
    return Boolean(user) && snapshot?.me?.id === user && restoreSnapshot(this.store, snapshot);
  }

  /** Copies the stored drafts and their replies into this tab. @param {string} [only] the key of one conversation */
  restoreDrafts(only) {
    const drafts = this.#read(DRAFTS);
    const replies = this.#read(REPLIES);
    for (const key of only ? [only] : Object.keys({ ...drafts, ...replies })) {
      // Another tab's reply must not change the audience of a group's draft that is open or limited in this tab.
      const isGroup = hasMembers(parseKey(key));
      if (isGroup && (key === this.store.open || this.reply(key)?.options?.to)) continue;

      this.#replies.set(key, usableReply(key, replies[key]));
      if (drafts[key] && this.#create(key)) this.store.setDraft(key, String(drafts[key]));
    }
  }

  /**
   * Restores the drafts, and saves changes from then on.
   * @returns {string} key of the conversation that was open, or ''
   */
  start() {
    this.restoreDrafts();
    this.#savesSnapshot = this.keeping.snapshot;
    if (this.#savesSnapshot)
      this.store.addEventListener('change', () => (this.#timer ??= setTimeout(() => this.saveSnapshot(), DELAY)));

    const open = this.keeping.tab.getItem(OPEN) ?? '';
    this.#create(open);
    return open;
  }

  /** @param {string} key '': none */
  setOpen(key) {
    this.keeping.tab.setItem(OPEN, key);
  }

  /** @param {string} key @param {string} draft @param {import('../model/mentions.js').Mention[]} [mentions] */
  setDraft(key, draft, mentions = []) {
    const before = this.#draft(key);
    this.store.setDraft(key, draft);
    this.#storeDraft(key, { text: draft, reply: this.reply(key) });
    this.#storeMentions(key, draft, mentions);
    this.#changed(key, before);
  }

  /**
   * Applies the change of a draft in another tab, if this tab has the draft that the other one had before.
   * @param {DraftChange} change
   * @returns {boolean} whether the change was applied
   */
  follow({ key, before, after, mentions }) {
    if (!this.store.conversations.has(key)) return false;
    if (JSON.stringify(this.#draft(key)) !== JSON.stringify(before)) return false;

    this.store.setDraft(key, after.text);
    this.#replies.set(key, after.reply);
    // A shared storage has this change already, or a later one.
    if (!this.keeping.isShared) {
      this.#storeDraft(key, after);
      this.#storeMentions(key, after.text, mentions);
    }
    return true;
  }

  /** @param {string} key @returns {Draft} */
  #draft(key) {
    return { text: this.store.conversations.get(key)?.draft ?? '', reply: this.reply(key) };
  }

  /**
   * Announces the change of a draft to the other tabs.
   * @param {string} key
   * @param {Draft} before
   */
  #changed(key, before) {
    // If each tab has its own storage, a new draft is not announced. A tab that had copied it, and then missed that it
    // was sent, would restore the sent text.
    if (!before.text && !this.keeping.isShared) return;

    const after = this.#draft(key);
    this.announce({ key, before, after, mentions: this.mentions(key, after.text) });
  }

  /** @param {string} key @param {string} draft @param {import('../model/mentions.js').Mention[]} mentions */
  #storeMentions(key, draft, mentions) {
    this.#set(MENTIONS, key, mentions.length ? { draft, mentions } : undefined);
  }

  /**
   * Whom a draft mentions.
   * @param {string} key
   * @param {string} draft
   * @returns {import('../model/mentions.js').Mention[]}
   */
  mentions(key, draft) {
    const stored = this.#read(MENTIONS)[key];
    return stored?.draft === draft ? stored.mentions : [];
  }

  /** The message to which the draft of a conversation replies. @param {string} key */
  reply(key) {
    return this.#replies.get(key) ?? null;
  }

  /** @param {string} key @param {Subject | null} reply */
  setReply(key, reply) {
    if (reply === this.reply(key)) return;
    const before = this.#draft(key);
    this.#replies.set(key, reply);
    const draft = this.#draft(key);
    // A reply alone does not replace the text of another tab.
    if (draft.text || !this.#read(DRAFTS)[key]) this.#storeDraft(key, draft);
    this.#changed(key, before);
  }

  /** The id of the message that the draft of a conversation quotes, or ''. @param {string} key @returns {string} */
  quoted(key) {
    return /** @type {{referMsgUid?: string} | undefined} */ (this.reply(key)?.fields)?.referMsgUid ?? '';
  }

  /** Removes the quote from a draft, which keeps its audience. @param {string} key */
  dropQuote(key) {
    const options = this.reply(key)?.options;
    this.setReply(key, options?.to ? { title: '', preview: '', fields: {}, options } : null);
  }

  /** The draft in the panel of a message's replies. @param {string} root @returns {PanelDraft} */
  panelDraft(root) {
    return this.#read(EDITS)[`${root} draft`] ?? { text: '', reply: null, mentions: [] };
  }

  /** @param {string} root @param {PanelDraft} draft */
  setPanelDraft(root, draft) {
    this.#set(EDITS, `${root} draft`, draft.text ? draft : undefined);
  }

  /**
   * The link whose preview the user has removed from a draft or an edit.
   * @param {string} place key of the conversation, or id of the edited message
   * @returns {string | undefined}
   */
  removedPreview(place) {
    return this.#read(EDITS)[`${place} preview`];
  }

  /** @param {string} place @param {string | undefined} link */
  setRemovedPreview(place, link) {
    this.#set(EDITS, `${place} preview`, link);
  }

  /** The edit that is in the text field of a conversation. @param {string} key */
  openEdit(key) {
    return this.edit(this.#read(EDITS)[key]);
  }

  /** The unfinished edit of a message. @param {string} id @returns {Subject | null} */
  edit(id) {
    return this.#read(EDITS)[id] ?? null;
  }

  /** @param {string} id of a message @param {Subject | null} edit */
  setEdit(id, edit) {
    this.#set(EDITS, id, edit ?? undefined);
  }

  /** @param {string} key @param {string | undefined} id of the message whose edit is in the text field */
  setOpenEdit(key, id) {
    this.#set(EDITS, key, id);
  }

  /** @param {string} key @param {Draft} draft */
  #storeDraft(key, { text, reply }) {
    this.#set(REPLIES, key, reply ?? undefined);
    this.#set(DRAFTS, key, text || undefined);
  }

  /**
   * Stores a value of one conversation or message. It reads the other conversations from the storage
   * first, because another tab can have changed them if the storage is shared.
   * @param {string} name
   * @param {string} key
   * @param {unknown} value
   */
  #set(name, key, value) {
    const drafts = this.#read(name);
    if (!this.keeping.isValid() || drafts[key] === value) return;

    const user = this.store.people.me.id;
    this.storage.setItem(name, JSON.stringify({ user, drafts: { ...drafts, [key]: value } }));
  }

  /**
   * Each name has a stored object `{ user, drafts }`. Despite its name, the field `drafts` has the
   * replies, the mentions or the edits under those names.
   * @param {string} name `DRAFTS`, `REPLIES`, `MENTIONS` or `EDITS`
   * @returns {Record<string, any>} what is stored for this user, by conversation
   */
  #read(name) {
    const stored = this.storage.getJson(name);
    if (stored?.user !== this.store.people.me.id) return {};
    return stored.drafts || {};
  }

  /**
   * Returns a conversation, and creates it if possible. That is needed for a conversation with a draft but no messages,
   * which is not in the server's list. Chatrooms exist only while the user is in them.
   * @param {string} key
   */
  #create(key) {
    const { kind, target } = parseKey(key);
    const existing = this.store.conversations.get(key);
    if (existing) return existing;
    return kind > 0 && kind !== KIND.room ? this.store.conversation(kind, target) : null;
  }

  /** Saves the last snapshot. */
  stop() {
    this.saveSnapshot();
    this.#savesSnapshot = false;
  }

  saveSnapshot() {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#savesSnapshot && this.keeping.isValid() && !this.keeping.isRefused?.())
      this.storage.setItem(SNAPSHOT, JSON.stringify(takeSnapshot(this.store)));
  }
}
