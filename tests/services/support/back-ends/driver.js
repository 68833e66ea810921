/** Runs one request of suite.js from each line of the input, with `hongyan/server`. */

import { Backend, CallError, WebhookError, messageText } from '../../../../sdk/js/server/index.js';
import { prove } from '../../../../sdk/js/server/proof.js';
import { linesOf } from '../../../support/lines.js';

const realNow = Date.now;
const realSetTimeout = setTimeout;

/** The seconds that the package wanted to wait during this request. */
let pauses = [];

globalThis.setTimeout = (callback, milliseconds, ...rest) => {
  if (!new Error().stack.includes('plain-api.js')) return realSetTimeout(callback, milliseconds, ...rest);
  pauses.push(milliseconds / 1000);
  return realSetTimeout(callback, 0);
};

async function runMethod(backend, { method, id, file, fields }) {
  const names = method.split('.');
  const owner = names.length > 1 ? backend[names[0]] : backend;
  const first = file === undefined ? id : Buffer.from(file, 'hex');
  const given = [first, fields].filter((value) => value !== undefined);
  return (await owner[names.at(-1)](...given)) ?? null;
}

const JOBS = {
  url: (backend) => backend.url,
  token: (backend, { userId, options }) => backend.token(userId, options),
  call: (backend, { path, fields, file }) =>
    backend.call(path, fields, file === undefined ? file : Buffer.from(file, 'hex')),
  method: runMethod,
  tokenAfter: async (backend, input) => {
    await runMethod(backend, input);
    return backend.token(input.id);
  },
  proof: (_, input) => prove(input.signer, input, input, input.nonce),
  webhook: (backend, { body, headers }) => backend.verifyWebhook(body, headers),
  text: (_, { message }) => messageText(message),
};

async function answer({ job, now, app: { timeout = 600, ...app }, ...input }) {
  Date.now = now ? () => now * 1000 : realNow;
  try {
    return { value: await JOBS[job](new Backend({ ...app, timeout: timeout * 1000 }), input) };
  } catch (error) {
    const { message, code, kind, reason } = error;
    if (error instanceof CallError) return { error: 'call', message, code, kind, reason };
    if (error instanceof WebhookError) return { error: 'webhook', message };
    if (error instanceof TypeError) return { error: 'argument', message };
    throw error;
  }
}

for await (const line of linesOf(process.stdin)) {
  pauses = [];
  console.log(JSON.stringify({ ...(await answer(JSON.parse(line))), pauses }));
}
