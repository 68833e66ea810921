/**
 * The panel with one message and its replies. It has the views and actions of a conversation a second time, and gives
 * them its own thread, text field and draft.
 */

import { listen } from '../base/events.js';
import { overlay } from '../base/overlay.js';
import { objectOf } from '../model/fields.js';
import { underRoot } from '../model/reply-thread.js';
import { ReplyThread } from '../service/reply-thread.js';
import { Composer } from '../view/composer.js';
import { restrictionView } from '../view/composer/restriction.js';
import { SlowMode } from '../view/composer/slow-mode.js';
import { rememberFocus } from '../view/heir.js';
import { markedPreview } from '../view/preview.js';
import { repliesView } from '../view/replies.js';
import { ThreadView } from '../view/thread.js';
import { composerActions, noticeActions } from './composer-actions.js';
import { messageActions, replySubject } from './message-actions.js';

/** @typedef {import('../model/types.js').Item} Item */
/** @typedef {import('../service/memory.js').PanelDraft} PanelDraft */
/**
 * @typedef {import('./message-actions.js').Needs & import('./composer-actions.js').Needs
 *   & import('./assembly.js').Needs<'names'>} Needs
 */

export class RepliesPanel {
  #closed = new AbortController();
  #needs;
  #key;
  /** What a new reply quotes: the root. While that is not known, it is the reply from which the panel was opened. */
  #quoted;
  /** @type {PanelDraft} */
  #draft;
  #returnFocus;
  #replies;
  #view;
  #thread;
  #composer;
  #slowMode;
  #drawRestriction;

  /** @param {Needs} needs @param {string} root @param {Item} chosen the root, or one of its replies */
  constructor(needs, root, chosen) {
    const { store, memory, navigation } = needs;
    const signal = AbortSignal.any([needs.ui.signal, this.#closed.signal]);
    this.root = root;
    this.#needs = needs;
    this.#key = store.open;
    this.#quoted = chosen;
    this.#draft = memory.panelDraft(root);
    this.#returnFocus = rememberFocus(needs.ui);
    this.#replies = new ReplyThread(needs, root, signal);
    this.#view = repliesView(needs.ui, signal, () => this.close());

    const { ui } = this.#view;
    const { thread } = this.#replies;
    /** @type {import('./assembly.js').Views} */
    const views = {};
    const own = {
      ...needs,
      views,
      store: overlay(store, { threads: new Map([[this.#key, thread]]), thread: () => thread }),
    };
    this.#slowMode = new SlowMode(ui, store);
    this.#drawRestriction = restrictionView(ui, store, noticeActions(needs));
    views.thread = this.#thread = this.#createThread(own);
    views.composer = this.#composer = this.#createComposer(own);

    // The user has chosen the conversation again, such as from a notification. An element also does that by itself.
    listen(navigation, 'move', () => !store.only && this.#view.isCovering() && this.close(), signal);
    this.draw();
    ui.layoutChanged();
  }

  get isOpen() {
    return !this.#closed.signal.aborted;
  }

  get isBusy() {
    return this.#composer.isBusy;
  }

  /** The text field gets the focus, unless that could bring up the keyboard of a phone. */
  focus() {
    const { ui } = this.#view;
    const hasKeyboard = !ui.narrow && matchMedia('(hover: hover) and (pointer: fine)').matches;
    if (hasKeyboard && this.#composer.input.clientWidth > 0) this.#composer.focus();
    else ui.byId('log', HTMLElement).focus({ preventScroll: true });
  }

  close() {
    const { ui } = this.#needs;
    const hadFocus = this.#view.element.contains(ui.focused);
    this.#composer.interruptRecording();
    this.#closed.abort();
    if (hadFocus) this.#returnFocus();
    ui.layoutChanged();
  }

  draw() {
    const { ui, store } = this.#needs;
    if (store.open !== this.#key || !ui.has('replies')) return this.close();

    const root = this.#replies.find(this.root);
    if (root && !root.recalled) this.#quoted = root;
    this.#dropGoneQuote();

    this.#drawRestriction();
    if (this.#composer.form.hidden) this.#composer.interruptRecording();
    this.#composer.open(this.#key, '', this.#draft.text);
    this.#slowMode.draw();

    const reply = this.#reply;
    const isDirected = Boolean(reply.options?.to);
    this.#view.draw({
      about: root ? markedPreview(ui, root, store.people) : '',
      label: reply.title,
      isDirected,
      mayReply: ui.has('reply') && !(isDirected && store.rights.forbids('directed')),
    });
    this.#thread.render();
  }

  /** What applies to a message that quotes nothing else. An original that is gone keeps its audience, but not its words. */
  get #reply() {
    const quoted = this.#quoted;
    const current = this.#replies.isGone(quoted.id)
      ? { ...quoted, recalled: true, content: {} }
      : (this.#replies.find(quoted.id) ?? quoted);
    return replySubject(this.#needs, current);
  }

  /** The draft keeps its audience. */
  #dropGoneQuote() {
    const { fields, options } = this.#draft.reply ?? {};
    const id = objectOf(fields).referMsgUid;
    if (typeof id !== 'string' || !this.#replies.isGone(id)) return;

    this.#keep({ reply: options?.to ? { title: '', preview: '', fields: {}, options } : null });
    this.#composer.replyChanged(this.#key);
  }

  /** @param {Partial<PanelDraft>} changes */
  #keep(changes) {
    this.#draft = { ...this.#draft, ...changes };
    this.#needs.memory.setPanelDraft(this.root, this.#draft);
  }

  /** @param {Needs} own with the panel's thread and views */
  #createThread(own) {
    const key = this.#key;
    const actions = messageActions(own);
    // The conversation shows what is unread, and marks it as read.
    const store = overlay(own.store, {
      get conversations() {
        const c = own.store.conversations.get(key);
        return new Map(c && [[key, { ...c, unread: 0 }]]);
      },
    });

    return new ThreadView(this.#view.ui, store, {
      ...actions,
      root: this.root,
      older: () => this.#replies.loadOlder(),
      newer() {},
      newest() {},
      atEnd() {},
      isWatched: () => true,
      greeting: () => '',
      // Messages are selected in the conversation.
      check: () => undefined,
      menuEntries: (items) => actions.menuEntries(items).filter(({ icon }) => icon !== 'check'),
      jump: (id) => {
        if (this.#replies.thread.items.some((item) => item.id === id)) return this.#thread.show(id);
        if (this.#view.isCovering()) this.close();
        actions.jump(id);
      },
    });
  }

  /** @param {Needs} own with the panel's thread and views */
  #createComposer(own) {
    const { store, memory } = own;
    const actions = composerActions(own, this.#thread, this.#slowMode);
    const editKey = `${this.root} edit`;

    /** @type {(content: object, options?: import('../view/composer.js').SendOptions, alerts?: boolean) => ReturnType<typeof underRoot>} */
    const asReply = (content, options, alerts = true) => {
      const reply = alerts ? this.#reply : { ...this.#reply, alerts: [] };
      return underRoot({ content, options }, { root: this.root, me: store.people.me.id, reply });
    };

    return new Composer(this.#view.ui, {
      ...actions,
      // What features add belongs to the conversation's field.
      outgoing: (_key, _type, content) => content,
      edited: (content) => content,
      send(key, _type, typed, chosen) {
        const { content, options } = asReply(typed, chosen);
        actions.send(key, 'RC:ReferenceMsg', content, options);
      },
      // Each file needs a quote, or it would not be among the replies.
      attach(key, files, fields, chosen) {
        for (const [i, file] of files.entries()) {
          const { content, options } = asReply(i === 0 ? fields : {}, chosen, i === 0);
          actions.attach(key, [file], content, options);
        }
      },
      record(key, recording, fields, chosen) {
        const { content, options } = asReply(fields, chosen);
        actions.record(key, recording, content, options);
      },
      typing: (what) => this.#reply.options?.to || actions.typing(what),
      leave: () => false, // the panel takes the key
      draft: (_key, text, mentions) => this.#keep({ text, mentions }),
      draftOf: () => this.#draft.text,
      mentions: () => this.#draft.mentions,
      reply: () => this.#draft.reply,
      keepReply: (_key, reply) => this.#keep({ reply }),
      openEdit: () => memory.openEdit(editKey),
      keepOpenEdit: (_key, id) => memory.setOpenEdit(editKey, id),
    });
  }
}
