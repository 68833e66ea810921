import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { DeviceNames } from '../device.js';
import { Store, memoryStorage } from '../storage.js';

/** The Web Locks of a browser, which all its tabs share. */
class FakeLocks {
  held = new Set();

  async request(name, { ifAvailable }, callback) {
    assert.equal(ifAvailable, true);
    if (this.held.has(name)) return callback(null);
    this.held.add(name);
    try {
      return await callback({ name });
    } finally {
      this.held.delete(name);
    }
  }
}

const settled = () => new Promise((resolve) => setImmediate(resolve));

for (const kind of ['Web Locks', 'leases']) {
  describe(`device names, locked with ${kind}`, () => {
    const browser = () => ({ local: memoryStorage(), locks: kind === 'leases' ? null : new FakeLocks() });
    const tab = ({ local, locks }, session = memoryStorage()) => ({ session, names: new DeviceNames(new Store(local, 'http://node'), session, locks) });

    test('two tabs have different names', async () => {
      const chrome = browser();
      const one = await tab(chrome).names.claim();
      const two = await tab(chrome).names.claim();
      assert.notEqual(one.name, two.name);
      one.release();
      two.release();
    });

    test('a reloaded tab keeps its name, even if another name is free', async () => {
      const chrome = browser();
      const other = await tab(chrome).names.claim();
      const { session, names } = tab(chrome);
      const before = await names.claim();
      other.release();
      before.release();
      await settled();
      const after = await tab(chrome, session).names.claim();
      assert.equal(after.name, before.name);
      after.release();
    });

    test('a duplicated tab gets another name, although it has a copy of the session storage', async () => {
      const chrome = browser();
      const { session, names } = tab(chrome);
      const original = await names.claim();
      const copy = memoryStorage();
      copy.setItem('hongyan:device', session.getItem('hongyan:device'));
      const duplicate = await tab(chrome, copy).names.claim();
      assert.notEqual(duplicate.name, original.name);
      original.release();
      duplicate.release();
    });

    test('a new tab takes the name of a closed one', async () => {
      const chrome = browser();
      const closed = await tab(chrome).names.claim();
      closed.release();
      await settled();
      const fresh = await tab(chrome).names.claim();
      assert.equal(fresh.name, closed.name);
      fresh.release();
    });
  });
}

test('a lease expires unless the page renews it', async (t) => {
  t.mock.timers.enable({ apis: ['Date', 'setInterval'], now: 1_000_000 });
  const local = memoryStorage();
  const names = () => new DeviceNames(new Store(local, 'http://node'), null, null);
  local.setItem('hongyan:devices', '["web-x"]');
  local.setItem('hongyan:lease:web-x', JSON.stringify({ by: 'a page that crashed', until: 1_150_000 }));
  assert.equal(await names().lock('web-x'), null);
  t.mock.timers.tick(150_000);
  const release = await names().lock('web-x');
  assert.equal(typeof release, 'function');
  t.mock.timers.tick(600_000);
  assert.equal(await names().lock('web-x'), null, 'renewed while the page lives');
  release();
  assert.equal(local.getItem('hongyan:lease:web-x'), null);
});

describe('Store', () => {
  test('separates users, devices and hosts', () => {
    const storage = memoryStorage();
    const store = new Store(storage, 'http://node:1');
    store.setCursor('a:b', 'c', 'C1');
    store.setCursor('a', 'b:c', 'C2');
    assert.equal(store.cursor('a:b', 'c'), 'C1');
    assert.equal(store.cursor('a', 'b:c'), 'C2');
    assert.equal(new Store(storage, 'http://node:2').cursor('a', 'b:c'), null);
  });

  test('returns the user of the last token, but does not store the token', () => {
    const storage = memoryStorage();
    const store = new Store(storage, 'http://node');
    assert.equal(store.userOf('secret', 'web'), null);
    store.setUser('secret', 'web', 'ann');
    assert.deepEqual([store.userOf('secret', 'web'), store.userOf('secret', 'other'), store.userOf('new', 'web')], ['ann', null, null]);
    assert.doesNotMatch(storage.getItem('hongyan:user:node:web'), /secret/);
  });

  test('limits the number of users whose received ids are stored', () => {
    const keys = new Map();
    const storage = { getItem: (key) => keys.get(key) ?? null, setItem: (key, value) => void keys.set(key, value), removeItem: (key) => void keys.delete(key) };
    const store = new Store(storage, 'http://node');
    for (let i = 0; i < 40; i += 1) store.setReceivedIds(`user:${i}`, 'web', [[0, `${i}:`], [8, 'x']]);
    assert.equal([...keys.keys()].filter((key) => /^hongyan:seen\d/.test(key)).length, 32);
    assert.equal(store.receivedIds('user:39', 'web')[0], '39:');
    assert.equal(store.receivedIds('user:0', 'web')[0], null);
  });

  test('ignores invalid values and write errors', () => {
    const storage = memoryStorage();
    const store = new Store(storage, 'http://node');
    store.setCursor('ann', 'web', 'C5');
    storage.setItem('hongyan:cursor:node:ann:web', '{"half');
    storage.setItem('hongyan:unsent:node:ann:web', '[null,{"t":"send"},{"key":"a"},{"key":"b","frame":{"t":"send"}}]');
    assert.equal(store.cursor('ann', 'web'), null);
    assert.deepEqual(store.unsent('ann', 'web'), [{ key: 'b', frame: { t: 'send' } }]);
    storage.setItem = () => {
      throw new Error('QuotaExceededError');
    };
    store.setCursor('ann', 'web', 'C6');
    store.setReceivedIds('ann', 'web', [[0, '1:']]);
    store.setNodes({ url: 'http://x' });
  });
});
