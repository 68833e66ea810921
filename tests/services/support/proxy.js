/** Requests with the options of a proxy, or of a client behind one. */

import http from 'node:http';
import https from 'node:https';
import { once } from 'node:events';

export async function send(url, options = {}, body = undefined) {
  const request = (url.startsWith('https') ? https : http).request(url, {
    agent: false,
    method: body ? 'POST' : 'GET',
    ...options,
  });
  const [response] = await once(request.end(body), 'response');
  return { status: response.statusCode, headers: response.headers, text: `${Buffer.concat(await response.toArray())}` };
}

/** A function that opens a session with options of a request, and returns the status. */
export async function opener(machine, url = machine.url) {
  const token = await machine.token('ann');
  let devices = 0;
  return async (options) =>
    (await send(`${url}/v1/poll`, options, JSON.stringify({ t: 'hello', v: 1, token, device: `d${devices++}` })))
      .status;
}
