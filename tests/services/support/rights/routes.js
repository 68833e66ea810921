/**
 * What each HTTP route for clients needs. The policy refuses none of them; public-files.test.js has its rules for
 * uploads.
 */

import { PAGE } from '../devices.js';
import { PNG } from '../files.js';

const NOTHING = '';

/**
 * The routes that take a user's token, in the header or in the body.
 *
 * A row has the rights that the route needs, the route, and what the request contains. With these rights, the response
 * is a success or the error `answer`. Without them, it is `out_of_scope` or the error `otherwise`.
 */
// prettier-ignore
export const routes = ({ token, upload, abandoned, code }) => [
  ['mailbox', 'GET /v1/files'],
  ['uploads', 'POST /v1/uploads',             { body: { name: 'b.png', size: PNG.length } }],
  ['uploads', 'POST /v1/uploads/token'],
  ['uploads', 'GET /v1/uploads',              { query: '?key=unknown', answer: 'not_found' }],
  ['uploads', 'GET /v1/uploads/{id}',         { id: upload }],
  ['uploads', 'POST /v1/uploads/{id}/finish', { id: upload }],
  ['uploads', 'DELETE /v1/files/{id}',        { id: upload }],
  ['uploads', 'DELETE /v1/uploads/{id}',      { id: abandoned }],

  // A new device would get a token without a scope, so no JWT adds one.
  [NOTHING,   'POST /v1/devices/list',        { body: { token } }],
  ['sign-in', 'POST /v1/devices/status',      { body: { token, code }, otherwise: 'not_allowed' }],
  ['sign-in', 'POST /v1/devices/confirm',     { body: { token, code, allow: false }, otherwise: 'not_allowed' }],
  ['sign-in', 'POST /v1/devices/offer',       { body: { token, url: PAGE }, otherwise: 'not_allowed' }],
  ['sign-in', 'POST /v1/devices/sign-out',    { body: { token, id: '0' }, answer: 'device_unknown', otherwise: 'not_allowed' }],
  [NOTHING,   'POST /v1/sign-out',            { body: { token } }],
];

/** The routes that begin a session. The test begins one at each. RongCloud's `/websocket` also takes long polling. */
export const SESSION_ROUTES = ['/v1/ws', '/v1/poll', '/v1/request', '/websocket'];

/** The routes that no user's token opens, by what they take instead. */
export const OTHER_ROUTES = {
  'the secret of a session, whose rights apply': [
    '/v1/poll/{id}',
    '/v1/poll/{id}/next',
    '/v1/poll/{id}/exchange',
    '/pullmsg.js',
  ],
  'an upload token': ['/putb64/', '/mkblk/', '/mkfile/'],
  'a signed link': [
    'GET /v1/files/{id}',
    'HEAD /v1/files/{id}',
    'PUT /v1/uploads/{id}/parts/{id}',
    '/v1/logs/{id}/{id}',
  ],
  'an invitation or a code': ['/v1/sign-in/invitation', '/v1/sign-in/accept', '/v1/devices/request'],
  'a sign-in at a provider': ['/v1/sign-in/begin', '/v1/sign-in/finish'],
  'local mode': ['/v1/dev/login', '/v1/dev/users'],
  'nothing': [
    ...['/v1/mode', '/v1/nodes', '/v1/ping'],
    ...['/v1/voice/decode', '/v1/voice/levels', '/v1/voice/encode'],
    ...['/navi.js', '/cometnavi.js', '/v2/navi.json', '/ping'],
  ],
};
