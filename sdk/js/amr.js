/**
 * Lets a node convert sound from and to AMR, for the chat page and RongIMVoice.js.
 *
 * Nodes also export `decode` and `decoder` at `/sdk/vendor/decode-amr/decode-amr.js`, with the interface of the package `@audio/decode-amr`.
 */

/** @typedef {{channelData: Float32Array[], sampleRate: number}} AudioData no channel if the clip contains no sound */

/** The pause before each round of attempts, ms. */
const PAUSES = [0, 1000, 2000, 4000];
/** Time until a response begins, ms. A node takes up to 30 s. */
const PATIENCE = 35_000;
/** The slowest transfer, bytes per ms. */
const SLOWEST = 2;
/** Statuses with which a node refuses the sound itself, so that another attempt cannot succeed. */
const FINAL = [400, 413, 422];
const WAV_HEADER = 44;
/** The position of the samples per second in that header. */
const WAV_RATE = 24;

/**
 * Calls a route below `/v1/voice/`. If a node is busy or unreachable, it tries the next one, and later all of them again.
 *
 * @param {string[]} nodes their addresses
 * @param {string} route
 * @param {Uint8Array<ArrayBuffer> | Int16Array<ArrayBuffer>} body
 * @param {AbortSignal} [signal]
 * @returns {Promise<Response>} a successful one
 * @throws {Error} with the `code` of the node, or `network`; and with `temporary`, if a later call can succeed
 */
export async function convert(nodes, route, body, signal) {
  let failure;
  for (const pause of PAUSES) {
    if (pause) await new Promise((resolve) => setTimeout(resolve, pause * (0.5 + Math.random())));
    for (const node of nodes) {
      const response = await post(`${node}/v1/voice/${route}`, body, signal);
      signal?.throwIfAborted();
      if (response?.ok) return response;
      const { msg, code = 'network' } = (await response?.json().catch(() => null)) ?? {};
      const reason = msg ?? (response ? `status ${response.status}` : `${node} is unreachable`);
      failure = Object.assign(new Error(`cannot convert the sound: ${reason}`), {
        code,
        temporary: !response || !FINAL.includes(response.status),
      });
      if (!failure.temporary) throw failure;
    }
  }
  throw failure;
}

/**
 * @param {string} url
 * @param {ArrayBufferView<ArrayBuffer>} body
 * @param {AbortSignal} [signal]
 * @returns {Promise<Response | null>} one that has arrived completely, or null
 */
async function post(url, body, signal) {
  if (signal?.aborted) return null;
  const request = new AbortController();
  signal?.addEventListener('abort', () => request.abort(), { once: true });
  /** @param {number} bytes */
  const limit = (bytes) => setTimeout(() => request.abort(), PATIENCE + bytes / SLOWEST);
  let timer = limit(body.byteLength);
  try {
    const response = await fetch(url, { method: 'POST', body, credentials: 'omit', signal: request.signal });
    clearTimeout(timer);
    timer = limit(Number(response.headers.get('content-length')));
    return new Response(await response.arrayBuffer(), { status: response.status });
  } catch {
    return null;
  } finally {
    clearTimeout(timer);
  }
}

/** Whether a WAV file of a node contains samples. @param {ArrayBuffer} wav */
export const hasSound = (wav) => wav.byteLength > WAV_HEADER;

/** The node that has served this module. */
const ownNode = () => import.meta.url.replace(/(\/assets\/[0-9a-f]{16})?\/sdk\/amr\.js$/, '');

/** @param {Uint8Array} file */
const isAmr = (file) => /^#!AMR(-WB)?\n/.test(String.fromCharCode(...file.subarray(0, 9)));

/** @returns {AudioData} */
const nothing = () => ({ channelData: [], sampleRate: 0 });

/** @param {ArrayBuffer} wav @param {number} [skipped] samples @returns {AudioData} */
function audioData(wav, skipped = 0) {
  const pcm = new Int16Array(wav, WAV_HEADER).subarray(skipped);
  if (!pcm.length) return nothing();
  return {
    channelData: [Float32Array.from(pcm, (sample) => sample / 0x8000)],
    sampleRate: new DataView(wav).getUint32(WAV_RATE, true),
  };
}

/** Decodes an AMR or AMR-WB file. @param {Uint8Array | ArrayBuffer} source @returns {Promise<AudioData>} */
export async function decode(source) {
  const file = new Uint8Array(source);
  if (!isAmr(file)) return nothing();
  return audioData(await (await convert([ownNode()], 'decode', file)).arrayBuffer());
}

/** Decodes a file in parts. Its interface is synchronous, so each part blocks the page while the node decodes the file so far. */
class Decoder {
  /** null after `free`. @type {Uint8Array<ArrayBuffer> | null} */
  #file = new Uint8Array(0);
  /** Samples that have been returned. */
  #returned = 0;

  /** @param {Uint8Array | ArrayBuffer} part @returns {AudioData} the sound that this part adds */
  decode(part) {
    if (!this.#file) throw new Error('the decoder has been freed');
    if (!part?.byteLength) return nothing();
    const file = Uint8Array.from([...this.#file, ...new Uint8Array(part)]);
    const sound = isAmr(file) ? audioData(decodeAtOnce(file), this.#returned) : nothing();
    this.#file = file;
    this.#returned += sound.channelData[0]?.length ?? 0;
    return sound;
  }

  flush() {
    return nothing();
  }

  free() {
    this.#file = null;
  }
}

/** @param {Uint8Array<ArrayBuffer>} file @returns {ArrayBuffer} a WAV file */
function decodeAtOnce(file) {
  const request = new XMLHttpRequest();
  request.open('POST', `${ownNode()}/v1/voice/decode`, false);
  // A synchronous request of a page can only return text. This character set keeps each byte in the low bits of a character.
  request.overrideMimeType('text/plain; charset=x-user-defined');
  request.send(file);
  if (request.status !== 200) throw new Error(`cannot convert the sound: ${request.responseText}`);
  return Uint8Array.from(request.responseText, (character) => character.charCodeAt(0)).buffer;
}

/** Creates a decoder for a file that arrives in parts. */
export async function decoder() {
  return new Decoder();
}
