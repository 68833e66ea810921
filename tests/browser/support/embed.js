/** Plays the phone app around `/embed`, with each of the transports in docs/embed.md. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../../support/wait.js';
import { collectErrors, CONNECTION_ERRORS, launchWithProfile, newPage } from './browser.js';
import { Person, PHONE } from './person.js';

/** Each runs before the page. The page's messages go to `toApp`, and `toPage` delivers those of the app. */
export const TRANSPORTS = {
  'React Native on iOS': `ReactNativeWebView = { postMessage: (text) => toApp(text) };
    toPage = (data) => window.dispatchEvent(new MessageEvent('message', { data }));`,
  'React Native on Android': `ReactNativeWebView = { postMessage: (text) => toApp(text) };
    toPage = (data) => document.dispatchEvent(new MessageEvent('message', { data }));`,
  Android: `HongyanHost = Object.assign(new EventTarget(), { postMessage: (text) => toApp(text) });
    toPage = (data) => HongyanHost.dispatchEvent(new MessageEvent('message', { data }));`,
  iOS: `webkit = { messageHandlers: { hongyan: { postMessage: (text) => toApp(text) } } };
    toPage = (text) => hongyan.receive(text);`,
};

export class App extends Person {
  name = 'the app';
  /** All that the page has sent. */
  messages = [];
  /** Answer the page's calls, by name. */
  functions = {};
  #lastId = 0;

  /** Opens `/embed` in a new WebView, and waits until it listens. */
  static async open({ transport, origin = Person.server.origin, ...device } = {}) {
    const app = await App.around(await newPage(Person.browser, { locale: 'en-GB', ...PHONE, ...device }), transport);
    await app.load(origin);
    return app;
  }

  /** Makes a page a WebView, which has loaded nothing yet. */
  static async around(page, transport = 'Android') {
    const app = Object.assign(new App(), { page, context: page.context() });
    app.faults = collectErrors(page, CONNECTION_ERRORS);
    await page.exposeFunction('toApp', (text) => app.#receive(JSON.parse(text)));
    await page.addInitScript(TRANSPORTS[transport]);
    return app;
  }

  async load(origin, query = '') {
    this.messages = [];
    await this.page.goto(`${origin}/embed${query}`);
    await this.event('loaded');
  }

  async #receive(message) {
    this.messages.push(message);
    if (message.type !== 'call') return;
    await this.post({ type: 'result', id: message.id, value: await this.functions[message.method](...message.args) });
  }

  post(message) {
    return this.page.evaluate((text) => void window.toPage(text), JSON.stringify({ v: 1, ...message }));
  }

  /** Sends a message with an id. Resolves with the value of its result, or rejects with the error. */
  async request(message) {
    const id = ++this.#lastId;
    const find = () => this.messages.find((one) => one.type === 'result' && one.id === id);
    await this.post({ ...message, id });
    await until(find, `the result of ${message.method ?? message.type}`);

    const { value, error } = find();
    if (error) throw Object.assign(new Error(error.message), error);
    return value;
  }

  set(values) {
    return this.request({ type: 'set', values });
  }

  call(method, ...args) {
    return this.request({ type: 'call', method, args });
  }

  /** The details of the events with this name so far. */
  events(name) {
    return this.messages.filter((one) => one.name === name).map(({ detail }) => detail);
  }

  /** Waits until the last event with this name has these fields, and returns its detail. */
  async event(name, fields = {}) {
    const matches = (detail) => detail && Object.entries(fields).every(([key, value]) => detail[key] === value);
    await until(() => matches(this.events(name).at(-1)), `${name} ${JSON.stringify(fields)}`);
    return this.events(name).at(-1);
  }

  /** Waits until a service worker has the files and the language. */
  async installed() {
    const hasFiles = async () => {
      const { active } = (await navigator.serviceWorker.getRegistration()) ?? {};
      const names = (await caches.keys()).filter((name) => name.includes('/embed '));
      const files = names.length === 1 ? await (await caches.open(names[0])).keys() : [];
      const used = performance
        .getEntriesByType('resource')
        .flatMap(({ name }) => /\/texts\/[\w-]+\.js/.exec(name) ?? []);
      const isKept = (file) => files.some(({ url }) => url.endsWith(file));
      return active?.state === 'activated' && ['/texts/en.js', ...used].every(isKept);
    };
    await until(() => this.page.evaluate(hasFiles), 'the worker has the files');
  }

  /** Waits until the WebView's storage has this text. */
  async stored(text) {
    const hasText = (wanted) => Object.values(localStorage).some((value) => value.includes(wanted));
    await until(() => this.page.evaluate(hasText, text), `the storage has "${text}"`);
  }
}

/** A phone keeps its WebView's storage when the app ends. */
export class Phone {
  #profile;
  #context;

  /** Ends the browser if it runs, and starts it with the same profile. Its page has loaded nothing yet. */
  async restart() {
    await this.#context?.close();
    this.#profile ??= await mkdtemp(join(tmpdir(), 'hongyan-phone-'));
    this.#context = await launchWithProfile(this.#profile, { ...PHONE, locale: 'en-GB' });
    return App.around(this.#context.pages()[0]);
  }

  async remove() {
    await this.#context?.close();
    if (this.#profile) await rm(this.#profile, { recursive: true, force: true });
  }
}
