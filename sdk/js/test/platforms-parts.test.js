/**
 * The bundles for other platforms without a server, and their replacements of web APIs compared with those of Node.js.
 */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { until } from '../../../tests/support/wait.js';
import * as browserSdk from '../hongyan.js';
import { loadStorage } from '../platforms/async-storage.js';
import { decodeBase64, encodeBase64 } from '../platforms/base64.js';
import { SimpleAbortController, SimpleEvent, SimpleEventTarget } from '../platforms/event-target.js';
import { SimpleQuery, SimpleUrl } from '../platforms/url.js';
import { BUNDLES, bundlePlatform } from '../tools/platforms.js';
import { App, Phone } from './support/phone.js';
import { startReactNative, startUniApp, startWeChat } from './support/platform-apis.js';

const root = fileURLToPath(new URL('..', import.meta.url));

describe('the bundles', () => {
  const hermesc = {
    'linux x64': 'linux64-bin/hermesc',
    'darwin x64': 'osx-bin/hermesc',
    'darwin arm64': 'osx-bin/hermesc',
  }[`${process.platform} ${process.arch}`];

  test(
    'Hermes compiles that of React Native',
    { skip: !hermesc && 'hermes-compiler has no program for this system' },
    async (t) => {
      const directory = mkdtempSync(join(tmpdir(), 'hongyan-hermes-'));
      t.after(() => rmSync(directory, { recursive: true }));
      const [source, bytecode] = [join(directory, 'sdk.js'), join(directory, 'sdk.hbc')];
      writeFileSync(source, await bundlePlatform('dist/react-native.cjs'));
      const flags = ['-emit-binary', '-O', '-Wno-undefined-variable', '-Werror', '-out', bytecode];
      const { status, stderr } = spawnSync(
        join(root, 'node_modules/hermes-compiler/hermesc', hermesc),
        [...flags, source],
        { encoding: 'utf8' },
      );
      assert.equal(status, 0, stderr?.slice(0, 500));
      assert.ok(statSync(bytecode).size > 50_000);
    },
  );

  test('are those that package.json names, and have less than 150 kB', async () => {
    const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
    const named = [
      `./${manifest.miniprogram}/wechat.js`,
      ...['./wechat', './uni-app', './react-native', './react-native-chat'].map(
        (name) => manifest.exports[name].default,
      ),
    ];
    assert.deepEqual(
      named,
      Object.keys(BUNDLES).map((name) => `./${name}`),
    );
    assert.equal(manifest['react-native'], named[3]);
    assert.deepEqual(manifest.exports['.']['react-native'], manifest.exports['./react-native']);
    for (const name of Object.keys(BUNDLES)) assert.ok((await bundlePlatform(name)).length < 150_000, name);
  });

  test('have all exports of the browser SDK, need `url`, and add no global', async () => {
    const globalsOf = (app) => app.run('Object.getOwnPropertyNames(this)');
    const language = globalsOf(new App(new Phone()));
    const ofReactNative = ['WebSocket', 'XMLHttpRequest', 'FormData', 'URL', 'navigator', 'performance'];
    for (const [start, expected] of [
      [startWeChat, ['wx']],
      [startUniApp, ['uni']],
      [startReactNative, ofReactNative],
    ]) {
      const { app, sdk, options } = await start(new Phone());
      assert.deepEqual(
        Object.keys(browserSdk).filter((name) => !(name in sdk)),
        [],
      );
      assert.throws(() => new sdk.Hongyan(options), /url is missing/);
      assert.equal(new sdk.Hongyan({ ...options, url: 'https://im.example.com' }).state, 'idle');
      assert.equal(sdk.Hongyan.pushSupported, false);
      assert.deepEqual([...globalsOf(app)].filter((name) => !language.includes(name)).sort(), expected.sort());
    }
  });

  test('React Native refuses to keep unsent messages in memory only', async () => {
    const { sdk } = await startReactNative(new Phone());
    assert.throws(() => new sdk.Hongyan({ url: 'https://im.example.com' }), /storage is missing.*loadStorage/);
  });

  test('browsers load no adapter', async () => {
    const { metafile } = await build({
      absWorkingDir: root,
      entryPoints: ['hongyan.js'],
      bundle: true,
      format: 'esm',
      metafile: true,
      write: false,
    });
    assert.ok('driver.js' in metafile.inputs);
    assert.deepEqual(
      Object.keys(metafile.inputs).filter((name) => name.startsWith('platforms/')),
      [],
    );
  });
});

describe('the replacements', () => {
  test('base64 is that of `atob` and `btoa`', () => {
    for (let length = 0; length < 100; length += 1) {
      const bytes = randomBytes(length).toString('latin1');
      assert.equal(encodeBase64(bytes), btoa(bytes));
      assert.equal(decodeBase64(btoa(bytes)), bytes);
      assert.equal(decodeBase64(btoa(bytes).replace(/=/g, '')), bytes);
    }
    for (const invalid of ['A', 'AA=', 'A=AA', 'AA-_', '====']) {
      assert.throws(() => atob(invalid));
      assert.throws(() => decodeBase64(invalid), TypeError);
    }
  });

  test('addresses have the parts that `URL` finds', () => {
    const parts = ({ protocol, username, password, host, origin, pathname, search, hash }) => ({
      protocol,
      username,
      password,
      host,
      origin,
      pathname,
      search,
      hash,
    });
    const valid = [
      'http://a',
      'HTTPS://Im.Example.com:443/Chat/',
      'http://a:80',
      'https://a:80',
      'http://a:/',
      'http://127.0.0.1:08080/x',
      'http://[::1]:8080',
      'https://ann@a',
      'https://ann:secret@a/b',
      'https://:secret@a',
      'https://a?b@c',
      'https://a#b@c',
      'https://a/b@c',
      'https://a/?#',
      'https://a/b?c=d#e',
    ];
    for (const url of valid) assert.deepEqual(parts(new SimpleUrl(url)), parts(new URL(url)), url);
    for (const url of [
      '',
      'a',
      'http://',
      'ftp://a',
      'http://a:65536',
      'http://a:b',
      'http://a b',
      'http://a\\@b',
      'http://[::1',
    ]) {
      assert.throws(() => new SimpleUrl(url), TypeError, url);
    }
    const fields = { key: 'a b&c=d+鸿/?#', limit: '1' };
    assert.deepEqual(Object.fromEntries(new URLSearchParams(String(new SimpleQuery(fields)))), fields);
  });

  test('listeners are called like those of an `EventTarget`', () => {
    const calls = (Target, Event, Controller) => {
      const log = [];
      const target = new Target();
      const controller = new Controller();
      const listener = (name) => (event) => log.push(`${name} ${event.detail} ${event.target === target}`);
      const [twice, removed, added] = ['twice', 'removed', 'added'].map(listener);
      target.addEventListener('a', twice);
      target.addEventListener('a', twice);
      target.addEventListener('a', () => target.removeEventListener('a', removed));
      target.addEventListener('a', removed);
      target.addEventListener('a', listener('once'), { once: true });
      target.addEventListener('a', listener('signal'), { signal: controller.signal });
      target.addEventListener('a', { handleEvent: listener('object') });
      target.addEventListener('b', listener('other'));
      target.dispatchEvent(new Event('a', { detail: 1 }));
      controller.abort();
      target.addEventListener('a', added);
      target.addEventListener('a', listener('aborted'), { signal: controller.signal });
      target.dispatchEvent(new Event('a', { detail: 2 }));
      return [...log, controller.signal.reason.name];
    };
    assert.deepEqual(
      calls(SimpleEventTarget, SimpleEvent, SimpleAbortController),
      calls(EventTarget, CustomEvent, AbortController),
    );
  });

  test('the error of a listener is logged, and the next listener is called', (t) => {
    const logged = t.mock.method(console, 'error', () => {});
    const next = t.mock.fn();
    const target = new SimpleEventTarget();
    target.addEventListener('a', () => assert.fail('of the app'));
    target.addEventListener('a', next);
    target.dispatchEvent(new SimpleEvent('a'));
    assert.equal(logged.mock.calls[0].arguments[0].message, 'of the app');
    assert.equal(next.mock.callCount(), 1);
  });
});

describe('loadStorage', () => {
  /** `writes`: each key and value in the order of the calls. */
  function backendWith(entries = {}) {
    const backend = {
      writes: [],
      full: false,
      getAllKeys: async () => Object.keys(entries),
      getItem: async (key) => entries[key],
      removeItem: (key) => backend.setItem(key, null),
      async setItem(key, value) {
        if (backend.full) throw new Error('database or disk is full');
        backend.writes.push([key, value]);
      },
    };
    return backend;
  }

  test('reads only the keys of the SDK, and only once', async () => {
    const backend = backendWith({ 'hongyan:a': '1', other: '2' });
    const storage = await loadStorage(backend);
    assert.deepEqual([storage.getItem('hongyan:a'), storage.getItem('other')], ['1', null]);
    assert.equal(await loadStorage(backend), storage);
    storage.removeItem('hongyan:a');
    assert.deepEqual(backend.writes, [['hongyan:a', null]]);
  });

  test('skips values that were replaced, and writes an answer before the cursor of its question', async () => {
    const backend = backendWith();
    const storage = await loadStorage(backend);
    storage.setItem('hongyan:cursor:a', '1');
    storage.setItem('hongyan:cursor:a', '2');
    storage.setItem('hongyan:unsent:a', 'answer');
    storage.setItem('hongyan:cursor:a', '3');
    await until(() => backend.writes.length === 3);
    assert.deepEqual(
      backend.writes.map(([, value]) => value),
      ['1', 'answer', '3'],
    );
  });

  test('warns once while writes fail, and repeats them with the next change', async (t) => {
    const warned = t.mock.method(console, 'warn', () => {});
    const backend = Object.assign(backendWith(), { full: true });
    const storage = await loadStorage(backend);
    storage.setItem('hongyan:a', '1');
    storage.setItem('hongyan:b', '2');
    await new Promise(setImmediate);
    assert.equal(warned.mock.callCount(), 1);
    backend.full = false;
    storage.setItem('hongyan:c', '3');
    await until(() => backend.writes.length === 3);
    assert.deepEqual(
      backend.writes.map(([, value]) => value),
      ['1', '2', '3'],
    );
  });

  test('rejects if the storage does not respond, and can be called again', async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const backend = backendWith({ 'hongyan:a': '1' });
    t.mock.method(backend, 'getAllKeys', () => new Promise(() => {}), { times: 1 });
    const loading = loadStorage(backend);
    t.mock.timers.tick(10_000);
    await assert.rejects(loading, /has not responded/);
    assert.equal((await loadStorage(backend)).getItem('hongyan:a'), '1');
  });
});
