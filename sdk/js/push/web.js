/**
 * The browser's part of Web Push: its permission, the service worker, and the *subscription* at the browser's push
 * service. A browser has one subscription per service worker, and all tabs share it.
 */

import { HongyanError } from '../errors.js';

export function pushSupported() {
  return (
    typeof navigator !== 'undefined' &&
    'serviceWorker' in navigator &&
    'PushManager' in globalThis &&
    'Notification' in globalThis
  );
}

export function isPermitted() {
  return pushSupported() && Notification.permission === 'granted';
}

/**
 * Checks the option `serviceWorker`, and adds its default.
 * @param {ServiceWorkerRegistration | string | undefined} option
 * @param {string} url of the node
 */
export function serviceWorkerOf(option, url) {
  if (!pushSupported())
    throw new HongyanError('not_supported', 'this browser has no Web Push, or the page does not use https');

  const worker = option ?? `${url}/sdk/push-worker.js`;
  if (typeof worker === 'string' && new URL(worker, location.href).origin !== location.origin) {
    throw new TypeError(
      `serviceWorker must be a script of this site that contains: importScripts("${url}/sdk/push-worker.js")`,
    );
  }
  return worker;
}

/** @param {ServiceWorkerRegistration | string} worker or the URL of its script */
export async function startWorker(worker) {
  const registration = typeof worker === 'string' ? await navigator.serviceWorker.register(worker) : worker;
  await activated(registration);
  return registration;
}

/**
 * Returns the browser's subscription. It makes a new one if the existing one has the endpoint `dead`, or has another
 * server's key.
 *
 * @param {PushManager} pushManager
 * @param {string} key the server's public key, base64url
 * @param {string} [dead] an endpoint that its service has given up
 */
export async function subscribe(pushManager, key, dead) {
  const binary = atob(key.replaceAll('-', '+').replaceAll('_', '/'));
  const applicationServerKey = Uint8Array.from(binary, (character) => character.charCodeAt(0));

  const existing = await pushManager.getSubscription();
  if (existing) {
    const subscribedKey = new Uint8Array(existing.options.applicationServerKey ?? new ArrayBuffer(0));
    if (existing.endpoint !== dead && subscribedKey.join() === applicationServerKey.join()) return existing;
    await existing.unsubscribe();
  }
  return pushManager.subscribe({ userVisibleOnly: true, applicationServerKey });
}

/**
 * Waits until a service worker runs, which `subscribe` requires.
 * @param {ServiceWorkerRegistration} registration
 * @returns {Promise<void>}
 */
function activated({ active, installing, waiting }) {
  const worker = installing ?? waiting;
  if (active || !worker) return Promise.resolve();
  return new Promise((resolve, reject) => {
    worker.addEventListener('statechange', () => {
      if (worker.state === 'activated') resolve();
      if (worker.state === 'redundant') reject(new HongyanError('not_supported', 'the service worker has failed'));
    });
  });
}
