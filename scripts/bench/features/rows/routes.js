/** New sessions, and the HTTP routes for files. */

import { PNG } from '../../../../tests/services/support/files.js';
import { Device } from '../../../../tests/support/frame-client.js';
import {
  POLLING,
  PollingSession,
  RONGCLOUD_SDK,
  WEBSOCKET,
  connectAsRongCloud,
  fetchOk,
  ownSteps,
} from '../clients.js';
import { PAGE, PHOTOGRAPHER } from '../fill.js';
import { read, write } from './feature.js';

/** @typedef {import('../scene.js').Scene} Scene */

const HTTP = { via: [ownSteps('HTTP')], user: PHOTOGRAPHER };

/** A request with the user's token. @param {Scene} s @param {string} method @param {string} path @param {object} [body] */
async function request({ site, me }, method, path, body) {
  const headers = { authorization: `Bearer ${await site.token(me)}` };
  return (await fetchOk(site.node.url + path, { method, headers, body: JSON.stringify(body) })).json();
}

/** @param {Scene} s @returns {Promise<{ id: string, url: string }>} */
async function upload(s) {
  const { id, parts } = await request(s, 'POST', '/v1/uploads', { name: 'photo.png', size: PNG.length });
  await (await fetchOk(new URL(parts[0].url, s.site.node.url), { method: 'PUT', body: PNG })).arrayBuffer();
  return { id, ...(await request(s, 'POST', `/v1/uploads/${id}/finish`)) };
}

/** @param {Scene} s @param {{ url: string }} file */
async function download(s, { url }) {
  return (await fetchOk(new URL(url, s.site.node.url))).arrayBuffer();
}

/** @param {Scene} s */
async function resume({ site, me }) {
  (await site.connect(me, 'websocket')).close();
}

/** @param {Scene} s */
async function connectNewDevice(s) {
  (await Device.connect(s.site.node, s.me, { device: s.unique(), token: await s.site.token(s.me) })).close();
}

/** @param {import('../clients.js').Interface} via @returns {import('./feature.js').Options} */
const session = (via) => ({ via: [ownSteps(via.name)], calls: 3, setUp: resume });

// prettier-ignore
export const ROUTES = [
  read('a session that resumes', resume, session(WEBSOCKET)),
  read('a session that resumes', async (s) => (await PollingSession.open(s)).close(), session(POLLING)),
  read('a session', async (s) => (await connectAsRongCloud(s)).close(), session(RONGCLOUD_SDK)),
  read('a session of a new device, with all unread messages', connectNewDevice, { ...session(WEBSOCKET), calls: 1 }),

  read('files: list', (s) => request(s, 'GET', `/v1/files?limit=${PAGE}`), { ...HTTP, page: 'files' }),
  read('files: download', download, { ...HTTP, setUp: upload }),
  write('files: upload', upload, HTTP),
  write('files: delete', (s, { id }) => request(s, 'DELETE', `/v1/files/${id}`), { ...HTTP, prepare: upload }),
];
