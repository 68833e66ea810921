/** The bridge of /embed without a browser: its checks, its calls, and the events of links. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { anyJson } from '../../tests/support/any-json.js';
import { forSeeds } from '../../tests/support/random.js';
import { Bridge, MAX_OPEN_CALLS } from '../embed/bridge.js';
import { linkEvent } from '../embed/link-event.js';
import { decode, MAX_MESSAGE } from '../embed/messages.js';

const TOKEN = 'eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhbm4ifQ.c2VjcmV0';
const set = (values) => ({ v: 1, type: 'set', values });
const call = (method, ...args) => ({ v: 1, type: 'call', id: 1, method, args });

const GOOD = [
  set({ token: TOKEN, with: 'bo', group: null, disable: 'voice', accent: '#d36', functions: ['getToken'] }),
  set({ push: { service: 'apns', token: TOKEN, sandbox: true }, insets: { top: 47.5 }, disable: 'voice files' }),
  set({ subject: { title: 'Bike', link: 'https://shop.example/7' }, actions: { message: [{ id: 1, label: 'Save' }] } }),
  call('send', { type: 'app:Order', content: { constructor: 1 } }, { group: 'club' }),
  call('open'),
  { v: 1, type: 'result', id: 'a', error: { code: 'offline', message: 'no network' } },
];

function startBridge(target = {}) {
  const sent = [];
  const bridge = new Bridge((text) => sent.push(JSON.parse(text)), target);
  return { sent, bridge, receive: (message) => bridge.receive(JSON.stringify(message)) };
}

test('a good message is decoded as it is', () => {
  for (const message of GOOD) assert.deepEqual(decode(JSON.stringify(message)), message);
});

test('the error for a bad message names the field', () => {
  const cases = [
    [`{"token":${TOKEN}}`, /^the message is not valid JSON$/],
    [' '.repeat(MAX_MESSAGE + 1), /longer than 1000000/],
    ['['.repeat(50_000) + ']'.repeat(50_000), /must be an object/],
    [`{"a":${'['.repeat(40)}${']'.repeat(40)}}`, /deeper than 32/],
    ['{"v":1,"type":"set","values":{"texts":{"__proto__":{}}}}', /"__proto__"/],
    [{ v: 2, type: 'set' }, /^v 2 is unknown/],
    [{ v: 1, type: 'toString' }, /^type "toString" is unknown/],
    [{ ...set({}), token: TOKEN }, /^the message has the unknown field "token"/],
    [set({ url: 'https://other.example' }), /^values has the unknown field "url"/],
    [set({ constructor: 1 }), /unknown field "constructor"/],
    [set({ with: 'bo', room: 'show' }), /has with and room/],
    [set({ with: '' }), /^values\.with is empty/],
    [set({ disable: 'voice video' }), /^values\.disable\[1\] is "video", but must be one of/],
    [set({ push: { service: 'apns' } }), /^values\.push\.token must be/],
    [set({ subject: { title: 'a', link: 'javascript:1' } }), /^values\.subject\.link must be an HTTP/],
    [call('getClient'), /^method "getClient" is unknown/],
    [call('open', {}), /^args\[0\] must be an object with one of/],
    [call('back', 1), /^args must be a list of at most 0/],
  ];
  for (const [message, expected] of cases) {
    const { error } = decode(typeof message === 'string' ? message : JSON.stringify(message));
    assert.match(error?.message ?? 'accepted', expected);
  }
});

test('a bad value holds back no other, and a bad part no other part', () => {
  const cases = [
    [{ subject: { title: 'Bike', picture: '' } }, { subject: { title: 'Bike' } }, false],
    [{ chatPicture: '', theme: '', disable: ['voice'] }, { chatPicture: null, theme: null, disable: 'voice' }, false],
    [{ subject: { title: 'Bike', link: 'javascript:1' } }, { subject: { title: 'Bike' } }, true],
    [{ subject: { title: 'x'.repeat(129) } }, { subject: null }, true],
    [{ disable: 'video voice', insets: { top: '1', left: 2 } }, { disable: 'voice', insets: { left: 2 } }, true],
    [{ texts: JSON.parse('{"__proto__":{}}'), colour: 'red' }, { texts: null }, true],
    // These would delete the stored chats, and end the notifications.
    [{ offlineUser: 7, push: { service: 'apns' } }, {}, true],
    // Without an id, the element would show all conversations.
    [{ group: 7 }, { group: '' }, true],
    [{ with: 'bo', room: 'show' }, { with: '', room: '' }, true],
  ];
  for (const [given, expected, isReported] of cases) {
    const applied = [];
    const { sent, receive } = startBridge({ set: (values) => applied.push(values) });
    receive({ ...set({ ...given, token: TOKEN, visible: false }), id: 1 });

    assert.deepEqual(applied, [{ ...expected, token: TOKEN, visible: false }]);
    assert.deepEqual(
      sent.map(({ id, error }) => [id, error?.code]),
      [[1, isReported ? 'bad_message' : undefined]],
    );
  }
});

test('a damaged message is applied or refused once, its other values arrive, and no error has its token', () =>
  forSeeds(4000, (random) => {
    const { pick, value } = anyJson(random);
    const good = pick(GOOD);
    const message = structuredClone(good);
    const objectsIn = (one) => (one instanceof Object ? [one, ...Object.values(one).flatMap(objectsIn)] : []);
    const damaged = pick(objectsIn(message));
    damaged[pick([...Object.keys(damaged), TOKEN])] = pick([value(), TOKEN, undefined]);

    const applied = [];
    const never = new Promise(() => {});
    const { sent, receive } = startBridge({
      set: (values) => applied.push(values),
      call: (_, args) => applied.push(args) && never,
    });
    receive(message);

    const errors = sent.filter(({ error, detail }) => (error ?? detail)?.code === 'bad_message');
    if (message.type !== 'set' || applied.length === 0) assert.equal(applied.length + errors.length, 1);
    assert.ok(errors.length <= 1);
    assert.ok(!JSON.stringify(errors.map(({ error, detail }) => error ?? detail)).includes(TOKEN));
    if (applied.length === 0) return;
    if (message.type === 'call') return assert.equal(JSON.stringify(applied[0]), JSON.stringify(message.args ?? []));

    const isIntact = (key) => JSON.stringify(message.values[key]) === JSON.stringify(good.values[key]);
    const others = Object.keys(good.values).filter((key) => isIntact(key) && key !== 'with');
    for (const key of others) assert.deepEqual(applied[0][key], good.values[key]);
  }));

test('a bad result fails the call of the page, and gets no result', async () => {
  const { sent, bridge, receive } = startBridge();
  const asked = bridge.ask('getToken', []);
  receive({ v: 1, type: 'result', id: sent[0].id, token: TOKEN });

  await assert.rejects(asked, /unknown field "token"/);
  assert.deepEqual(
    sent.map(({ type }) => type),
    ['call', 'event'],
  );
});

test('the calls without a result are bounded', () => {
  const { sent, receive } = startBridge({ call: () => new Promise(() => {}) });
  for (let id = 0; id <= MAX_OPEN_CALLS; id++) receive({ ...call('open'), id });
  assert.deepEqual(
    sent.map(({ id, error }) => [id, error.code]),
    [[MAX_OPEN_CALLS, 'too_many_calls']],
  );
});

test('a host gets only harmless addresses and names of files', () => {
  for (const href of ['javascript:1', 'intent://a', 'file:///a', 'data:,a']) assert.equal(linkEvent(href, false), null);
  assert.deepEqual(linkEvent('tel:110', true), { name: 'link', detail: { url: 'tel:110' } });

  const nameOf = (name) => linkEvent(`https://im.example/f?${new URLSearchParams({ name })}`, true).detail.name;
  assert.deepEqual(['..', '../a\\b\u202e.txt', ''].map(nameOf), ['file', '_a_b_.txt', 'f']);
  assert.equal(nameOf(`${'a'.repeat(300)}.pdf`), `${'a'.repeat(56)}.pdf`);
});
