/**
 * The field for new messages: text with mentions, emoji, files and recordings.
 */

import { directionOf } from '../language/direction.js';
import { h, isComposing, setText } from './dom.js';
import { code } from '../base/errors.js';
import { bytes, duration } from '../format.js';
import { objectOf } from '../model/fields.js';
import { mentionFields } from '../model/mentions.js';
import { parts } from '../parts.js';
import { ComposerFocus } from './composer/focus.js';
import { CONTENT_LIMIT } from './media.js';
import { MentionList } from './mention-list.js';
import { quotePicture } from './preview.js';
import { askFiles } from './composer/send-files.js';

/** @typedef {import('./ui.js').Ui} Ui */

/** @typedef {import('../model/mentions.js').Mention} Mention */
/** @typedef {import('../../sdk/js/host/types.js').SendOptions} SendOptions */

/**
 * The message that the user replies to or edits.
 *
 * @typedef {object} Subject
 * @property {string} title empty if it only limits the audience
 * @property {string} preview
 * @property {object} fields are added to the content
 * @property {SendOptions} [options] of the reply, such as its receivers
 * @property {string[]} [alerts] users whom the message mentions without naming them
 * @property {string} [text] replaces the draft meanwhile
 * @property {Mention[]} [mentions] those in `text`
 * @property {import('../service/unconfirmed.js').MessageRef} [edits] the message that `text` replaces; default: it is a reply
 * @property {boolean} [isRefused] the node has refused this edit. It is kept until it is sent again
 */

/**
 * @typedef {object} ComposerActions
 * @property {(key: string, type: string, content: any, options?: SendOptions) => void} send
 * @property {(key: string, type: string, content: any) => any} outgoing what the features make of a typed message
 * @property {(content: any) => any} edited what they make of an edit
 * @property {(key: string, files: import('../service/uploads.js').Attachment[], fields: object, options?: SendOptions) => void} attach `fields` are for the first file
 * @property {(key: string, recording: import('../service/uploads.js').Recording, fields: object, options?: SendOptions) => void} record
 * @property {(what: string) => void} typing
 * @property {() => string} obstacle why the user has to wait before the next message, or ''
 * @property {(key: string, draft: string, mentions: Mention[]) => void} draft
 * @property {(key: string) => string} draftOf
 * @property {(key: string, draft: string) => Mention[]} mentions those of a stored draft
 * @property {() => import('./mention-list.js').Person[]} members whom the message can mention
 * @property {() => Promise<unknown>} loadMembers loads more of them, in a large group
 * @property {() => boolean} leave Escape was pressed in the empty field. Returns whether that had an effect
 * @property {() => void} editLast the up arrow was pressed there
 * @property {(key: string) => Subject | null} reply what the draft of a conversation replies to
 * @property {(key: string, reply: Subject | null) => void} keepReply
 * @property {(key: string) => Subject | null} openEdit the edit with which the user has left a conversation
 * @property {(key: string, id: string | undefined) => void} keepOpenEdit
 * @property {(id: string, edit: Subject | null) => void} keepEdit
 * @property {(message: import('../service/unconfirmed.js').MessageRef, typed: Subject, content: {content: string}) => void} edit sends it
 * @property {(key: string, id: unknown) => string} thumbnail of a message, in base64, or ''
 */

/** The files that users can upload under the rule `any_file`. */
const MEDIA = 'image/*,video/*,audio/*,application/pdf';

/** The button that starts a recording takes the place of the one that sends it, so it ignores clicks for this time, ms. */
const DOUBLE_CLICK = 500;

export class Composer {
  /** @type {import('./recorder.js').Recorder | null} */
  #recorder = null;
  /** @type {import('./emoji.js').EmojiPicker | null} */
  #picker = null;
  #focus;
  #key = '';
  /** Open dialogs with chosen files. */
  #dialogs = 0;
  /** @type {Subject | null} */
  #subject = null;
  /** The draft, while the field has the text of a subject. @type {{text: string, mentions: Mention[]} | null} */
  #aside = null;
  /** When the last recording was sent, by `performance.now()`. */
  #sentAt = -Infinity;
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #ticker;

  /** @param {Ui} ui @param {ComposerActions} actions */
  constructor(ui, actions) {
    const { byId } = ui;
    this.ui = ui;
    this.actions = actions;
    this.form = byId('composer', HTMLFormElement);
    this.input = byId('input', HTMLTextAreaElement);
    this.file = byId('file', HTMLInputElement);
    this.emoji = byId('emoji', HTMLButtonElement);
    this.record = byId('record', HTMLButtonElement);
    this.send = byId('send', HTMLButtonElement);
    this.newline = byId('newline', HTMLButtonElement);
    this.recording = byId('recording', HTMLElement);
    this.mentions = new MentionList(ui, this.input, byId('emoji-place', HTMLElement), actions.members, actions.loadMembers);
    this.#focus = new ComposerFocus(ui, this.form, this.input);
    this.form.addEventListener('submit', (e) => {
      e.preventDefault();
      this.#submit();
    });
    this.input.addEventListener('keydown', (e) => this.#keydown(e));
    this.input.addEventListener('input', () => {
      this.resize();
      if (this.#subject?.edits) return this.actions.keepEdit(this.#subject.edits.id, this.#typed(this.#subject));
      this.actions.draft(this.#key, this.input.value, this.mentions.chosen);
      if (this.input.value.trim()) this.#typing('RC:TxtMsg');
    });
    this.input.addEventListener('paste', (e) => this.#files(e, e.clipboardData));
    for (const [id, accept] of [['photo', 'image/*,video/*'], ['attach', '']]) {
      byId(id, HTMLButtonElement).addEventListener('click', () => Object.assign(this.file, { accept: accept || (ui.has('any-file') ? '' : MEDIA) }).click());
    }
    this.file.addEventListener('change', () => {
      const files = [...(this.file.files ?? [])];
      this.file.value = '';
      if (files.length) this.#attach(files);
    });
    byId('subject-close', HTMLButtonElement).addEventListener('click', () => this.about(null));
    this.emoji.addEventListener('click', (e) => ui.attempt(this.#toggleEmoji(e.detail > 0 && !this.#focus.isTouch)));
    this.newline.addEventListener('click', () => {
      this.insert('\n');
      this.#focus.resume();
    });
    this.record.addEventListener('click', () => this.#startRecording());
    byId('record-discard', HTMLButtonElement).addEventListener('click', () => this.#endRecording());
    byId('record-send', HTMLButtonElement).addEventListener('click', () => this.#sendRecording());
    this.recording.addEventListener('keydown', (e) => {
      if (e.key !== 'Escape') return;
      e.preventDefault();
      this.#endRecording();
    });
    this.#dropping();
    this.resize();
  }

  /** Shows the draft of another conversation. @param {string} key @param {string} name @param {string} draft */
  open(key, name, draft) {
    const { t } = this.ui;
    this.input.setAttribute('aria-label', t('compose.label', { name }));
    if (key === this.#key) return this.mentions.refresh();
    this.interruptRecording();
    this.#picker?.close();
    this.#key = key;
    this.#aside = { text: draft, mentions: this.actions.mentions(key, draft) };
    this.#setSubject(this.actions.openEdit(key) ?? this.actions.reply(key));
    this.resize();
  }

  /** Makes the next text a reply or an edit. @param {Subject | null} subject null: an ordinary message */
  about(subject) {
    // After an edit, the draft returns with its reply, and so with its audience.
    const next = subject ?? (this.isEditing ? this.actions.reply(this.#key) : null);
    // An edit that gives way to another subject returns when the user edits its message again.
    if (!subject && this.#subject?.edits && !this.#subject.isRefused) this.actions.keepEdit(this.#subject.edits.id, null);
    this.actions.keepOpenEdit(this.#key, next?.edits?.id);
    this.#setSubject(next);
    if (!next?.edits) this.actions.keepReply(this.#key, next);
    this.resize();
    // Who chooses to reply or to edit wants to type.
    if (subject) this.focus();
    else this.#focus.resume();
  }

  /** An edit with the text that the field has now. @param {Subject} edit @returns {Subject} */
  #typed(edit) {
    return { ...edit, text: this.input.value, mentions: this.mentions.chosen };
  }

  /** Shows a draft that has changed outside the field, such as in another tab. @param {string} key @param {string} draft */
  draftChanged(key, draft) {
    if (key !== this.#key) return;
    const mentions = this.actions.mentions(key, draft);
    if (this.#aside) this.#aside = { text: draft, mentions };
    else this.mentions.setText(draft, mentions);
    this.replyChanged(key);
    this.resize();
  }

  /** Shows what the draft of a conversation replies to now. @param {string} key */
  replyChanged(key) {
    if (key === this.#key && !this.isEditing) this.#setSubject(this.actions.reply(key));
  }

  /** @param {Subject | null} subject */
  #setSubject(subject) {
    const { byId } = this.ui;
    const draft = this.#aside ?? { text: this.input.value, mentions: this.mentions.chosen };
    this.#subject = subject;
    this.#aside = subject?.text === undefined ? null : draft;
    if (subject?.text === undefined) this.mentions.setText(draft.text, draft.mentions);
    else this.mentions.setText(subject.text, subject.mentions);
    byId('subject', HTMLElement).hidden = !subject;
    setText(byId('subject-title', HTMLElement), subject ? subject.title || this.ui.t('message.directed') : '');
    const words = byId('subject-text', HTMLElement);
    setText(words, subject?.preview ?? '');
    words.dir = directionOf(subject?.preview ?? '');
    const quote = words.parentElement;
    const quoted = subject && !subject.edits ? objectOf(subject.fields).referMsgUid : undefined;
    quote?.querySelector('img')?.remove();
    quote?.prepend(quotePicture(this.actions.thumbnail(this.#key, quoted)) ?? '');
    // The field can have another text now, without an `input` event.
    this.input.dispatchEvent(new Event('subject'));
  }

  /** All members would see the indicator, so a message for some of them has none. @param {string} what */
  #typing(what) {
    if (!this.#subject?.options?.to) this.actions.typing(what);
  }

  /** Whether it has chosen files or a running recording, which nothing stores yet. */
  get isBusy() {
    return this.#dialogs > 0 || this.#recorder !== null;
  }

  /** The message that the text replaces. */
  get edited() {
    return this.#subject?.edits;
  }

  get isEditing() {
    return Boolean(this.#subject?.edits);
  }

  focus() {
    this.input.focus({ preventScroll: true });
  }

  /** @param {boolean} withMouse */
  async #toggleEmoji(withMouse) {
    const { EmojiPicker } = await parts.emoji();
    this.#picker ??= new EmojiPicker(this.ui, this.emoji, (emoji) => this.insert(emoji));
    if (this.#picker.isOpen) this.#picker.close();
    else await this.#picker.open(withMouse);
  }

  /** Inserts text at the cursor. @param {string} text */
  insert(text) {
    const { selectionStart, selectionEnd } = this.input;
    this.input.setRangeText(text, selectionStart, selectionEnd, 'end');
    this.input.dispatchEvent(new Event('input'));
    if (this.input.selectionEnd === this.input.value.length) this.input.scrollTop = this.input.scrollHeight;
  }

  /** Fits the field to its text, and shows the button that belongs to it. */
  resize() {
    const el = this.input;
    // A form that shrinks during the measurement would scroll the messages.
    this.form.style.minHeight = `${this.form.offsetHeight}px`;
    el.style.height = 'auto';
    if (el.value && el.scrollHeight) el.style.height = `${Math.min(el.scrollHeight, 160)}px`;
    el.style.overflowY = el.value && el.scrollHeight > 160 ? 'auto' : 'hidden';
    this.form.style.minHeight = '';
    const empty = !el.value.trim();
    this.newline.hidden = empty;
    this.record.hidden = !empty || !this.ui.has('voice');
    this.send.hidden = !this.record.hidden;
  }

  /** @param {KeyboardEvent} e */
  #keydown(e) {
    if (isComposing(e)) return;
    if (this.mentions.keydown(e)) return;
    if (e.key === 'Enter' && !e.shiftKey && !e.altKey) {
      e.preventDefault();
      this.#submit();
    } else if (e.key === 'Escape' && this.#picker?.isOpen) {
      e.preventDefault();
      this.#picker.close();
    } else if (e.key === 'Escape' && this.#subject) {
      e.preventDefault();
      this.about(null);
      this.#announceSubject();
    } else if (e.key === 'Escape' && !this.input.value) {
      if (this.actions.leave()) e.preventDefault();
    } else if (e.key === 'ArrowUp' && !this.input.value && !this.#subject) {
      e.preventDefault();
      this.actions.editLast();
      if (this.#subject) this.#announceSubject();
    } else if (e.key === 'PageUp' && !e.shiftKey && !e.ctrlKey && this.input.scrollTop === 0) {
      e.preventDefault();
      this.ui.byId('log', HTMLElement).focus({ preventScroll: true });
    }
  }

  /** Screen readers read the field's description only when it gets the focus. */
  #announceSubject() {
    this.ui.announce(this.#subject?.title || (this.input.ariaLabel ?? ''));
  }

  #submit() {
    const { t, toast } = this.ui;
    const text = this.input.value.trim();
    if (!text) return;
    if (this.actions.obstacle()) return this.ui.announce(this.actions.obstacle());
    const content = { ...this.#subject?.fields, content: text, ...mentionFields([...this.mentions.users, ...(this.#subject?.alerts ?? [])]) };
    const size = new TextEncoder().encode(JSON.stringify(content)).length;
    if (size > CONTENT_LIMIT) {
      toast(t('compose.long', { size: bytes(size, this.ui.texts.locale), limit: bytes(CONTENT_LIMIT, this.ui.texts.locale) }));
      return;
    }
    const type = 'referMsg' in content ? 'RC:ReferenceMsg' : 'RC:TxtMsg';
    if (this.#subject?.edits) this.actions.edit(this.#subject.edits, this.#typed(this.#subject), this.actions.edited(content));
    else this.actions.send(this.#key, type, this.actions.outgoing(this.#key, type, content), this.#subject?.options);
    this.#picker?.close();
    this.mentions.setText('');
    this.about(null);
    this.actions.draft(this.#key, this.input.value, this.mentions.chosen);
  }

  /** Ends the reply in a conversation, because a file or a recording is sent as that. @param {string} key */
  #takeReply(key) {
    if (key === this.#key && this.isEditing && this.#subject?.options?.to) return { fields: {}, options: this.#subject.options };
    const reply = this.actions.reply(key);
    // A text that is typed already must not lose its audience.
    const staysOpen = reply?.options?.to && (key !== this.#key || (this.#aside?.text ?? this.input.value));
    if (!staysOpen) {
      if (reply && key === this.#key && !this.isEditing) this.about(null);
      else this.actions.keepReply(key, null);
    }
    return { fields: { ...reply?.fields, ...mentionFields(reply?.alerts ?? []) }, options: reply?.options };
  }

  // ---- files ----

  /** The caption is the end of the draft until it is sent, so it outlasts its dialog. @param {File[]} files */
  async #attach(files) {
    const key = this.#key;
    let kept = '';
    const keep = (/** @type {string} */ typed) => {
      const draft = this.actions.draftOf(key); // another tab can have changed it
      const start = draft.endsWith(kept) ? draft.slice(0, draft.length - kept.length) : draft;
      kept = start && typed ? `\n${typed}` : typed;
      this.actions.draft(key, start + kept, this.actions.mentions(key, draft));
    };
    this.#dialogs++;
    const { files: chosen, caption, texts, next } = await askFiles(this.ui, files, keep).finally(() => this.#dialogs--);
    if (chosen.length) keep(next);
    this.draftChanged(key, this.actions.draftOf(key));
    if (chosen.length) {
      const { fields, options } = this.#takeReply(key);
      this.actions.attach(key, chosen, { ...fields, ...(caption && { caption }) }, options);
      for (const content of texts) this.actions.send(key, 'RC:TxtMsg', { content }, options);
    }
    this.#focus.resume();
  }

  /** Sends pasted or dropped files. @param {Event} e @param {DataTransfer | null} data */
  #files(e, data) {
    // Office programs add a picture of the text that was copied.
    if (!data?.files.length || !this.ui.has('files') || (e.type === 'paste' && data.types.includes('text/html') && data.getData('text/plain').trim())) return;
    e.preventDefault();
    e.stopPropagation(); // the page around the chat may take files, too
    this.#attach([...data.files]);
  }

  #dropping() {
    const { t, byId } = this.ui;
    const zone = byId('thread', HTMLElement);
    const over = h('div', { class: 'drop', 'aria-hidden': 'true' });
    let depth = 0;
    const carries = (/** @type {DragEvent} */ e) => Boolean(this.#key && !this.form.hidden && this.ui.has('files') && e.dataTransfer?.types.includes('Files'));
    const leave = () => {
      depth = 0;
      over.remove();
    };
    zone.addEventListener('dragenter', (e) => {
      if (!carries(e)) return;
      depth++;
      setText(over, t('compose.drop'));
      zone.append(over);
    });
    zone.addEventListener('dragleave', (e) => {
      if (carries(e) && --depth <= 0) leave();
    });
    zone.addEventListener('dragover', (e) => {
      if (carries(e)) e.preventDefault();
    });
    zone.addEventListener('drop', (e) => {
      if (!carries(e)) return;
      e.preventDefault();
      leave();
      this.#files(e, e.dataTransfer);
    });
  }

  // ---- recordings ----

  async #startRecording() {
    const { t, byId, toast } = this.ui;
    const key = this.#key;
    const part = performance.now() > this.#sentAt + DOUBLE_CLICK && (await this.ui.attempt(parts.recorder()));
    if (!part || this.#recorder || key !== this.#key) return;
    const recorder = new part.Recorder(this.ui);
    this.#recorder = recorder;
    try {
      await recorder.start();
    } catch (e) {
      this.#recorder = null;
      toast(t(`record.${code(e) === 'unknown' ? 'failed' : code(e)}`));
      return;
    }
    if (this.#recorder !== recorder) return recorder.cancel(); // the conversation changed meanwhile
    this.form.classList.add('is-recording');
    this.recording.hidden = false;
    const note = byId('record-note', HTMLElement);
    const time = byId('record-time', HTMLElement);
    const bar = byId('record-bar', HTMLProgressElement);
    setText(note, '');
    const draw = () => {
      setText(time, this.ui.t.number(duration(recorder.seconds)));
      bar.value = recorder.fullness;
    };
    draw();
    recorder.addEventListener('full', () => {
      clearInterval(this.#ticker);
      this.form.classList.add('is-full');
      setText(note, t('record.full'));
    });
    this.#ticker = setInterval(() => {
      // No event tells that the page has hidden the chat with a style.
      if (this.recording.checkVisibility?.({ visibilityProperty: true }) === false) return this.interruptRecording();
      draw();
      this.#typing('RC:VcMsg');
    }, 200);
    byId('record-send', HTMLButtonElement).focus();
  }

  #sendRecording() {
    const { t, toast } = this.ui;
    const recorder = this.#recorder;
    if (!recorder) return;
    this.#sentAt = performance.now();
    try {
      const recording = recorder.finish();
      this.#endRecording();
      this.#queueRecording(this.#key, recording);
    } catch (e) {
      this.#endRecording();
      toast(t(`record.${code(e) === 'unknown' ? 'failed' : code(e)}`));
    }
  }

  /** Turns the microphone off. What it has recorded stays in its conversation as a message that is not sent. */
  interruptRecording() {
    if (!this.#recorder) return;
    const recording = this.#recorder.interrupt();
    this.#endRecording();
    if (recording) this.#queueRecording(this.#key, recording);
  }

  /** @param {string} key @param {import('../service/uploads.js').Recording} recording */
  #queueRecording(key, recording) {
    const { fields, options } = this.#takeReply(key);
    this.actions.record(key, recording, fields, options);
  }

  #endRecording() {
    clearInterval(this.#ticker);
    this.#recorder?.cancel();
    this.#recorder = null;
    this.recording.hidden = true;
    this.form.classList.remove('is-recording', 'is-full');
    this.#focus.resume();
  }
}
