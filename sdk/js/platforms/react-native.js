/**
 * The SDK for React Native. docs/platforms.md describes it.
 *
 * Requests use `XMLHttpRequest`. React Native builds its `fetch` on that, and only `XMLHttpRequest` reports the
 * progress of an upload.
 */

import { AppState } from 'react-native';
import { AppClient } from './client.js';
import { isBrowser } from './globals.js';
import { Lifecycle } from './lifecycle.js';
import { functionsWithoutSession } from './without-session.js';

export * from './common.js';
export { loadStorage } from './async-storage.js';

/** @type {import('./client.js').Adapters | undefined} */
let adapters;

function getAdapters() {
  adapters ??= { WebSocket, request, lifecycle: followAppState(), files: { sendForm }, node: 'nearest' };
  return adapters;
}

export const { endPush, pushUser, singleRequest } = functionsWithoutSession(getAdapters);

export class Hongyan extends AppClient {
  /** @param {import('./client.js').Options & {storage: import('../storage.js').StorageLike}} options */
  constructor(options) {
    // React Native has no storage of its own. In memory, unsent messages would be lost when the app ends.
    const isUsable = options?.storage ? isSynchronous(options.storage) : isBrowser;
    if (!isUsable) {
      throw new TypeError('storage is missing or asynchronous. Pass the result of `await loadStorage(AsyncStorage)`');
    }
    super(options, getAdapters());
  }
}

/** @param {import('../storage.js').StorageLike} storage */
function isSynchronous(storage) {
  return typeof (/** @type {any} */ (storage.getItem('hongyan:probe'))?.then) !== 'function';
}

function followAppState() {
  const lifecycle = new Lifecycle();
  // An app that is `inactive` is still on the screen, for example behind a dialog of the system.
  const update = (/** @type {string | null} */ state) => lifecycle.setVisible(state !== 'background');
  update(AppState.currentState);
  AppState.addEventListener('change', update);
  return lifecycle;
}

/** @type {import('./requests.js').SendRequest} */
function request({ method, url, headers, body }, outcome) {
  const task = open(method, url, outcome);
  for (const [name, value] of Object.entries(headers)) task.setRequestHeader(name, value);
  task.send(body);
  return task;
}

/**
 * The platform reads the file from its `uri`, so it does not pass through JavaScript.
 * @type {import('./uploads.js').SendForm}
 */
function sendForm({ url, token, path, name, progress }, outcome) {
  const form = new FormData();
  form.append('token', token);
  const file = {
    uri: path.startsWith('/') ? `file://${path}` : path,
    name: name.replace(/[^\w.-]+/g, '_'), // React Native would send other characters with percent signs
    type: 'application/octet-stream', // Android needs one. The server detects the real type
  };
  form.append('file', /** @type {any} */ (file));
  const task = open('POST', url, outcome);
  task.upload.onprogress = ({ loaded, total }) => progress(loaded, total);
  task.send(form);
  return task;
}

/** @param {string} method @param {string} url @param {import('./requests.js').Outcome} outcome */
function open(method, url, { done, failed }) {
  const task = new XMLHttpRequest();
  task.onload = () => done({ status: task.status, text: task.responseText });
  // After an error, React Native puts its message into the response.
  task.onerror = task.ontimeout = () => failed(task.responseText || 'network error');
  task.open(method, url);
  return task;
}
