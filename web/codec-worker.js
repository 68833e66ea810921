/**
 * Decodes and encodes AMR for view/codec.js. Each codec is loaded when it is first needed.
 *
 * Requests are `{id, name, input}`. Responses are `{id, output}` or `{id, error}`.
 */

/** A variable, because the address differs from the path in the repository. */
const DECODER = './sdk/vendor/decode-amr/decode-amr.js';

/** The encoder adds itself to this object, which stands for the rest of its library. @type {any} */
const library = {};
Object.assign(Object, { 'Recorder-Core-Export': library });

const jobs = {
  /** @param {Uint8Array} file */
  async decode(file) {
    const { channelData, sampleRate } = await (await import(DECODER)).default(file);
    if (!channelData.length) throw new Error('the clip contains no sound');
    return { samples: channelData[0], rate: sampleRate };
  },

  /** @param {{pcm: Int16Array, kbits: number}} input 8,000 samples per second, and the bit rate */
  async encode({ pcm, kbits }) {
    await import('./vendor/encode-amr/beta-amr-engine.js');
    return new Blob(['#!AMR\n', library.AMR.GetEncoder(kbits).encode(pcm)]);
  },
};

addEventListener('message', async ({ data: { id, name, input } }) => {
  try {
    postMessage({ id, output: await jobs[/** @type {keyof typeof jobs} */ (name)](input) });
  } catch (error) {
    postMessage({ id, error: String(error) });
  }
});
