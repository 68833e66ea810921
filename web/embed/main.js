/**
 * The page /embed: the element in the WebView of a phone app. That app is the *host*. See docs/embed.md.
 *
 * boot.js has found the host, and reports it if this script does not start.
 */

import { isSupported } from '../base/browsers.js';
import { HongyanChat } from '../element/element.js';
import { Bridge } from './bridge.js';
import { EmbeddedChat } from './chat.js';
import { handOverLinks } from './links.js';
import { keepFiles } from './register-worker.js';
import { followViewport } from './viewport.js';

/**
 * @typedef {object} Host
 * @property {(text: string) => void} postMessage
 * @property {(type: 'message', listener: (event: MessageEvent) => void) => void} [addEventListener]
 */

/** @type {{host: Host | null, receive?: (data: unknown) => void}} */
const hongyan = Reflect.get(window, 'hongyan');

/** Listens in all ways in which hosts send. @param {Host} host @param {(data: unknown) => void} receive */
function listen(host, receive) {
  hongyan.receive = receive;
  host.addEventListener?.('message', ({ data }) => receive(data));
  if (!('ReactNativeWebView' in window)) return;

  // React Native makes its own events, and dispatches them at the window (iOS) or the document (Android). The messages
  // of other windows come from the browser, and so are "trusted".
  const heard = (/** @type {Event} */ event) => {
    if (event instanceof MessageEvent && !event.isTrusted) receive(event.data);
  };
  addEventListener('message', heard, { capture: true });
}

/** @param {Host} host */
function start(host) {
  const element = new HongyanChat();
  // A proxy can serve the node below a path.
  element.setAttribute('url', new URL('.', location.href).href);

  /** @type {Bridge} */
  const bridge = new Bridge((text) => host.postMessage(text), {
    set: (values) => chat.set(values),
    call: (method, args) => chat.call(method, args),
  });
  const chat = new EmbeddedChat(element, bridge);

  handOverLinks(/** @type {ShadowRoot} */ (element.shadowRoot), (name, detail) => bridge.emit(name, detail));
  if (window.visualViewport) followViewport(element, window.visualViewport);
  keepFiles(element).catch(() => console.warn('Hongyan: without a service worker, /embed needs a network to start'));

  listen(host, (data) => bridge.receive(data));
  bridge.emit('loaded', {});
}

if (hongyan.host && isSupported()) start(hongyan.host);
