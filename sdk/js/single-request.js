/** One request over HTTP, without a session (docs/requests.md). */

import { HongyanError } from './errors.js';

/** How long a request may take, ms. */
const TIMEOUT = 10_000;

/**
 * @typedef {object} SingleRequestOptions
 * @property {string} url `http(s)://host[:port][/path]` of a node
 * @property {string | null} [token] of the user. A `push_unregister` that names its `app` needs none
 * @property {typeof fetch} [fetch] default: the global one
 */

/**
 * Sends a request frame of docs/protocol.md once. After the errors `network` and `timeout`, the node may have carried
 * it out.
 *
 * @param {SingleRequestOptions} options
 * @param {{t: string} & Record<string, unknown>} frame
 * @returns {Promise<any>} the `ok` frame. Rejects with a `HongyanError`
 */
export async function singleRequest(options, frame) {
  if (!/^https?:\/\//.test(options?.url))
    throw new HongyanError('no_url', `url is ${JSON.stringify(options?.url)}, but must begin with http:// or https://`);
  const needsToken = !(frame?.t === 'push_unregister' && frame.app);
  if (needsToken && (typeof options.token !== 'string' || options.token === ''))
    throw new HongyanError('bad_token', 'the token is empty');
  if (typeof frame?.t !== 'string')
    throw new HongyanError('bad_frame', 'the frame must be an object with a type, such as {t: "unread"}');

  const { status, text } = await post(options, JSON.stringify(frame));
  const answer = parse(text);
  if (answer?.t === 'ok') return answer;
  if (answer?.t === 'err') throw HongyanError.fromFrame(answer);

  throw new HongyanError('network', `${options.url} has answered with the status ${status}, and without a frame`);
}

/** @param {SingleRequestOptions} options @param {string} body */
async function post({ url, token, fetch: send = fetch }, body) {
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(), TIMEOUT);
  try {
    const response = await send(`${url.replace(/\/+$/, '')}/v1/request`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...(token ? { authorization: `Bearer ${token}` } : {}) },
      body,
      signal: controller.signal,
    });
    return { status: response.status, text: await response.text() };
  } catch {
    if (controller.signal.aborted) throw new HongyanError('timeout', `${url} has not answered within ${TIMEOUT} ms`);
    throw new HongyanError('network', `the request to ${url} has failed`);
  } finally {
    clearTimeout(timer);
  }
}

/** @param {string} text */
function parse(text) {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}
