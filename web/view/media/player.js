/**
 * Plays voice messages, one at a time.
 */

import { playable } from './codec.js';
import { players } from './players.js';
import { audioType, fromBase64 } from '../sniff.js';

/** @typedef {import('../ui.js').Ui} Ui */
/** @typedef {{data: string, url: string}} Clip base64, or the address of a file */

/** @typedef {'broken' | 'unreachable'} Failure `unreachable`: another attempt can succeed */

/** Larger files are streamed by the browser, and have no waveform, bytes. */
const FETCH_LIMIT = 4_000_000;

/**
 * The bytes of a clip. null: only the browser's player can load it, because it is on another host, is too large, or the
 * request was refused.
 *
 * @param {Ui} ui
 * @param {Clip} clip
 */
export async function clipBytes(ui, { data, url }) {
  const { links } = ui;
  if (data || !links.isOwnFile(url)) return fromBase64(data);
  const response = await fetch(links.fileUrl(url), { credentials: 'omit' });
  if (response.ok && Number(response.headers.get('content-length') ?? Infinity) <= FETCH_LIMIT)
    return new Uint8Array(await response.arrayBuffer());
  await response.body?.cancel();
  return null;
}

/**
 * Whether a clip has a format that the page can play, as far as that is known without loading it.
 * @param {Clip} clip
 */
export function canPlay({ data, url }) {
  if (!data) return url !== '';
  const bytes = fromBase64(data);
  const type = bytes ? audioType(bytes) : '';
  return type === 'audio/amr' || (type !== '' && new Audio().canPlayType(type) !== '');
}

/** Emits `change` when its state or position changes. */
class Player extends EventTarget {
  /** Key of the current message, or ''. */
  key = '';
  playing = false;
  /** Why messages could not be played, by their key. @type {Map<string, Failure>} */
  failed = new Map();
  /** By the key of the message. @type {Map<string, number[]>} */
  waveforms = new Map();
  #audio = new Audio();
  #loading = false;
  /** Grows with each load and each stop, so that an earlier load has no effect. */
  #turn = 0;

  /** @param {Ui} ui */
  constructor(ui) {
    super();
    this.ui = ui;
    ui.signal.addEventListener('abort', () => this.stop());
    for (const name of ['timeupdate', 'play', 'pause', 'ended', 'error']) {
      this.#audio.addEventListener(name, () => {
        if (this.#loading) return; // the event belongs to the previous clip
        this.playing = !this.#audio.paused && !this.#audio.ended;
        if (name === 'ended' || name === 'error') this.#end(name === 'error' ? 'broken' : null);
        else this.dispatchEvent(new Event('change'));
      });
    }
  }

  /** Seconds played. */
  get position() {
    return this.#loading ? 0 : this.#audio.currentTime;
  }

  /** Plays or pauses a clip. @param {string} key @param {Clip} clip */
  async toggle(key, clip) {
    if (this.key === key && this.playing) this.stop();
    else await this.play(key, clip);
  }

  /** @param {string} key @param {Clip} clip @param {number} [from] seconds; default: where it has paused */
  async play(key, clip, from) {
    const isLoaded = this.key === key && !this.#loading;
    if (!isLoaded && !(await this.#load(key, clip))) return;
    if (from !== undefined) this.#audio.currentTime = from;
    await this.#audio.play().catch((error) => {
      // The `error` event reports a broken clip. Safari can also refuse because the tap was before the download.
      // The clip stays loaded then, so the next tap plays it.
      if (error.name !== 'NotAllowedError') return;
      this.playing = false;
      this.dispatchEvent(new Event('change'));
    });
  }

  /**
   * @param {string} key
   * @param {Clip} clip
   * @returns {Promise<boolean>} false: it has failed, or the user has chosen something else
   */
  async #load(key, clip) {
    const turn = ++this.#turn;
    this.#audio.pause();
    this.failed.delete(key);
    Object.assign(this, { key, playing: true });
    this.#loading = true;
    this.dispatchEvent(new Event('change'));

    // Without a `file`, the browser's player gets the address of the clip, if there is one.
    let isTemporary = false;
    const file = await clipBytes(this.ui, clip)
      .then((bytes) => bytes && playable(this.ui, bytes))
      .catch((e) => {
        isTemporary = e?.temporary === true;
        return null;
      });
    if (turn !== this.#turn) return false;
    if (isTemporary || (!file && !clip.url)) {
      this.#end(isTemporary ? 'unreachable' : 'broken');
      return false;
    }

    URL.revokeObjectURL(this.#audio.src);
    this.#audio.src = file ? URL.createObjectURL(file) : this.ui.links.fileUrl(clip.url);
    this.#loading = false;
    return true;
  }

  /** @param {Failure | null} failure */
  #end(failure) {
    if (failure && this.key) this.failed.set(this.key, failure);
    Object.assign(this, { key: '', playing: false });
    this.#loading = false;
    this.dispatchEvent(new Event('change'));
  }

  stop() {
    this.#turn++;
    if (this.#loading) this.#end(null);
    this.#audio.pause();
  }
}

/** The only player of a chat. @param {Ui} ui */
export function player(ui) {
  const instance = /** @type {Player | undefined} */ (players.get(ui.frame)) ?? new Player(ui);
  players.set(ui.frame, instance);
  return instance;
}
