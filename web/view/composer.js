/**
 * The field for new messages: text with mentions, emoji, files and recordings.
 */

import { byId, h, isComposing, setText, toast } from './dom.js';
import { toggleEmoji } from './emoji.js';
import { bytes, duration } from '../format.js';
import { t } from '../language.js';
import { textContent } from '../model/mentions.js';
import { CONTENT_LIMIT } from './media.js';
import { MentionList } from './mention-list.js';
import { Recorder, RecordError } from './recorder.js';
import { askFiles } from './send-files.js';

/**
 * The message that the user replies to or edits.
 *
 * @typedef {object} Subject
 * @property {string} title
 * @property {string} preview
 * @property {object} fields are added to the content
 * @property {string} [text] replaces the draft meanwhile
 * @property {(content: {content: string}) => void} [send] default: as a reply
 */

/**
 * @typedef {object} ComposerActions
 * @property {(type: string, content: any) => void} send
 * @property {(key: string, files: import('../service/uploads.js').Attachment[]) => void} attach
 * @property {(key: string, recording: import('../service/uploads.js').Recording) => void} record
 * @property {(what: string) => void} typing
 * @property {(key: string, draft: string) => void} draft
 * @property {() => import('./mention-list.js').Person[]} members whom the message can mention
 * @property {() => Promise<unknown>} loadMembers loads more of them, in a large group
 * @property {() => void} leave Escape was pressed in the empty field
 * @property {() => void} editLast the up arrow was pressed there
 * @property {(key: string) => Subject | null} reply what the draft of a conversation replies to
 * @property {(key: string, reply: Subject | null) => void} keepReply
 */

/** The button that starts a recording takes the place of the one that sends it, so it ignores clicks for this time, ms. */
const DOUBLE_CLICK = 500;

export class Composer {
  /** @type {Recorder | null} */
  #recorder = null;
  #key = '';
  /** @type {Subject | null} */
  #subject = null;
  /** The draft, while the field has the text of a subject. @type {string | null} */
  #aside = null;
  /** When the last recording was sent, by `performance.now()`. */
  #sentAt = -Infinity;
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #ticker;

  /** @param {ComposerActions} actions */
  constructor(actions) {
    this.actions = actions;
    this.form = byId('composer', HTMLFormElement);
    this.input = byId('input', HTMLTextAreaElement);
    this.file = byId('file', HTMLInputElement);
    this.emoji = byId('emoji', HTMLButtonElement);
    this.record = byId('record', HTMLButtonElement);
    this.send = byId('send', HTMLButtonElement);
    this.recording = byId('recording', HTMLElement);
    this.mentions = new MentionList(this.input, byId('emoji-place', HTMLElement), actions.members, actions.loadMembers);
    this.form.addEventListener('submit', (e) => {
      e.preventDefault();
      this.#submit();
    });
    this.input.addEventListener('keydown', (e) => this.#keydown(e));
    this.input.addEventListener('input', () => {
      this.#resize();
      if (this.#aside !== null) return;
      this.actions.draft(this.#key, this.input.value);
      if (this.input.value.trim()) this.actions.typing('RC:TxtMsg');
    });
    this.input.addEventListener('paste', (e) => this.#files(e, e.clipboardData));
    for (const [id, accept] of [['photo', 'image/*,video/*'], ['attach', '']]) {
      byId(id, HTMLButtonElement).addEventListener('click', () => Object.assign(this.file, { accept }).click());
    }
    this.file.addEventListener('change', () => {
      const files = [...(this.file.files ?? [])];
      this.file.value = '';
      if (files.length) this.#attach(files);
    });
    byId('subject-close', HTMLButtonElement).addEventListener('click', () => this.about(null));
    this.emoji.addEventListener('click', () => toggleEmoji(byId('emoji-place', HTMLElement), this.emoji, (e) => this.insert(e)));
    this.record.addEventListener('click', () => this.#startRecording());
    byId('record-discard', HTMLButtonElement).addEventListener('click', () => this.#endRecording());
    byId('record-send', HTMLButtonElement).addEventListener('click', () => this.#sendRecording());
    this.recording.addEventListener('keydown', (e) => {
      if (e.key !== 'Escape') return;
      e.stopPropagation();
      this.#endRecording();
    });
    this.#dropping();
    this.#resize();
  }

  /** Shows the draft of another conversation. @param {string} key @param {string} name @param {string} draft */
  open(key, name, draft) {
    this.input.setAttribute('aria-label', t('compose.label', { name }));
    if (key === this.#key) return;
    this.discardRecording();
    this.#key = key;
    this.#setSubject(this.actions.reply(key));
    this.input.value = draft;
    this.#resize();
  }

  /** Makes the next text a reply or an edit. @param {Subject | null} subject null: an ordinary message */
  about(subject) {
    this.#setSubject(subject);
    this.actions.keepReply(this.#key, subject?.send ? null : subject);
    this.#resize();
    this.focus();
  }

  /** @param {Subject | null} subject */
  #setSubject(subject) {
    const draft = this.#aside ?? this.input.value;
    this.#subject = subject;
    this.#aside = subject?.text === undefined ? null : draft;
    this.input.value = subject?.text ?? draft;
    byId('subject', HTMLElement).hidden = !subject;
    setText(byId('subject-title', HTMLElement), subject?.title ?? '');
    setText(byId('subject-text', HTMLElement), subject?.preview ?? '');
  }

  focus() {
    this.input.focus();
  }

  /** Inserts text at the cursor. @param {string} text */
  insert(text) {
    const { selectionStart, selectionEnd } = this.input;
    this.input.setRangeText(text, selectionStart, selectionEnd, 'end');
    this.input.dispatchEvent(new Event('input'));
  }

  #resize() {
    const el = this.input;
    el.style.height = 'auto';
    el.style.height = `${Math.min(el.scrollHeight, 160)}px`;
    el.style.overflowY = el.scrollHeight > 160 ? 'auto' : 'hidden';
    const empty = !el.value.trim();
    this.send.hidden = empty;
    this.record.hidden = !empty;
  }

  /** @param {KeyboardEvent} e */
  #keydown(e) {
    if (isComposing(e)) return;
    if (this.mentions.keydown(e)) return;
    if (e.key === 'Enter' && !e.shiftKey && !e.altKey) {
      e.preventDefault();
      this.#submit();
    } else if (e.key === 'Escape' && this.#subject) {
      this.about(null);
    } else if (e.key === 'Escape' && !this.input.value) {
      this.actions.leave();
    } else if (e.key === 'ArrowUp' && !this.input.value && !this.#subject) {
      e.preventDefault();
      this.actions.editLast();
    }
  }

  #submit() {
    const text = this.input.value.trim();
    if (!text) return;
    const content = { ...this.#subject?.fields, ...textContent(text, this.actions.members()) };
    const size = new TextEncoder().encode(JSON.stringify(content)).length;
    if (size > CONTENT_LIMIT) {
      toast(t('compose.long', { size: bytes(size), limit: bytes(CONTENT_LIMIT) }));
      return;
    }
    if (this.#subject?.send) this.#subject.send(content);
    else this.actions.send(this.#subject ? 'RC:ReferenceMsg' : 'RC:TxtMsg', content);
    this.input.value = '';
    this.about(null);
    this.actions.draft(this.#key, this.input.value);
  }

  // ---- files ----

  /** @param {File[]} files */
  async #attach(files) {
    const key = this.#key;
    const chosen = await askFiles(files);
    if (chosen.length) this.actions.attach(key, chosen);
    this.focus();
  }

  /** Sends pasted or dropped files. @param {Event} e @param {DataTransfer | null} data */
  #files(e, data) {
    // Office programs add a picture of the text that was copied.
    if (!data?.files.length || (e.type === 'paste' && data.types.includes('text/html') && data.getData('text/plain').trim())) return;
    e.preventDefault();
    this.#attach([...data.files]);
  }

  #dropping() {
    const zone = byId('thread', HTMLElement);
    const over = h('div', { class: 'drop', 'aria-hidden': 'true' });
    let depth = 0;
    const carries = (/** @type {DragEvent} */ e) => Boolean(this.#key && !this.form.hidden && e.dataTransfer?.types.includes('Files'));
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
    if (this.#recorder || performance.now() < this.#sentAt + DOUBLE_CLICK) return;
    const recorder = new Recorder();
    this.#recorder = recorder;
    try {
      await recorder.start();
    } catch (e) {
      this.#recorder = null;
      toast(t(`record.${e instanceof RecordError ? e.code : 'failed'}`));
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
      setText(time, duration(recorder.seconds));
      bar.value = recorder.fullness;
    };
    draw();
    recorder.addEventListener('full', () => {
      clearInterval(this.#ticker);
      this.form.classList.add('is-full');
      setText(note, t('record.full'));
    });
    this.#ticker = setInterval(() => {
      draw();
      this.actions.typing('RC:VcMsg');
    }, 200);
    byId('record-send', HTMLButtonElement).focus();
  }

  async #sendRecording() {
    const recorder = this.#recorder;
    if (!recorder) return;
    const [key, finished] = [this.#key, recorder.finish()];
    this.#sentAt = performance.now();
    this.#endRecording();
    try {
      this.actions.record(key, await finished);
    } catch (e) {
      toast(t(`record.${e instanceof RecordError ? e.code : 'failed'}`));
    }
  }

  /** Turns the microphone off, if it is on. */
  discardRecording() {
    if (this.#recorder) this.#endRecording();
  }

  #endRecording() {
    clearInterval(this.#ticker);
    this.#recorder?.cancel();
    this.#recorder = null;
    this.recording.hidden = true;
    this.form.classList.remove('is-recording', 'is-full');
    this.focus();
  }
}
