import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkDefaultUrl, defaultUrl } from '../home.js';
import { Hongyan } from '../hongyan.js';

test('the default url is that of the node that has served the SDK', () => {
  for (const [module, url] of [
    ['https://im.example.com/sdk/hongyan.js', 'https://im.example.com'],
    ['https://example.com:8443/a/im/sdk/hongyan.js?v=2', 'https://example.com:8443/a/im'],
    ['https://example.com/im/assets/0a1b2c3d/sdk/hongyan.js', 'https://example.com/im'],
    ['https://example.com/assets/index-B2c.js', 'https://example.com'],
  ])
    assert.equal(defaultUrl(module), url);
});

test('outside a page, a missing url is an error', () => {
  for (const module of [undefined, 'file:///app/hongyan.js', 'blob:https://example.com/1'])
    assert.throws(() => defaultUrl(module), /url is missing/);
  assert.throws(() => new Hongyan(), /url is missing/);
});

test('a default url is given up only if another web server responds', async () => {
  const check = async (status) =>
    (await checkDefaultUrl('http://127.0.0.1', async () => (status ? { status } : Promise.reject(new Error()))))?.code;
  for (const status of [200, 404]) assert.equal(await check(status), 'no_url');
  for (const status of [0, 204, 429, 502, 503]) assert.equal(await check(status), undefined);
});
