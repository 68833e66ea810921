/** The pure logic of the console: charts, the cluster, verdicts, settings and routes. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { periodOf, segmentsOf, timeTicks, valueTicks } from '../console/model/chart.js';
import { linksOf, linkTone, nodesOf, problemsOf } from '../console/model/cluster.js';
import { textIn } from '../console/model/content.js';
import { parseRoute, periodIn, routeAddress } from '../console/model/route.js';
import { changedSettings, settingText } from '../console/model/settings.js';
import { verdictOf } from '../console/model/verdict.js';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

test('a value axis has round steps, and covers the largest value', () => {
  assert.deepEqual(valueTicks(0, 1), [0, 1]);
  assert.deepEqual(valueTicks(3, 1), [0, 1, 2, 3]);
  assert.deepEqual(valueTicks(0.25, 0.1), [0, 0.1, 0.2, 0.3]);
  assert.deepEqual(valueTicks(1234, 1), [0, 500, 1000, 1500]);
  for (let max = 0.013; max < 1e13; max *= 1.37) {
    const ticks = valueTicks(max, 0.1);
    assert.ok(ticks.at(-1) >= max, String(max));
    assert.ok(ticks.length <= 5, String(max));
  }
});

test('a time axis has round local times', () => {
  assert.deepEqual(
    timeTicks(MINUTE, 61 * MINUTE, 0).map((at) => at / MINUTE),
    [15, 30, 45, 60],
  );
  assert.deepEqual(
    timeTicks(0, 24 * HOUR, -8 * 60).map((at) => at / HOUR),
    [4, 10, 16, 22],
  );
});

test('a chart begins at the first sample, but shows some minutes at least', () => {
  const start = (...times) =>
    periodOf({ from: 0, to: HOUR, step: 15_000, nodes: [{ samples: times.map((at) => ({ at })) }] }).from / MINUTE;
  assert.deepEqual([start(0), start(20 * MINUTE), start(HOUR), start()], [0, 20, 56, 56]);
});

test('a line ends at a gap and at a missing value', () => {
  const samples = [
    [0, 1],
    [10, 0],
    [40, 3],
    [50, null],
    [60, 5],
  ].map(([at, latency]) => ({ at, latency }));
  assert.deepEqual(segmentsOf(samples, 'latency', 10), [
    [
      [0, 1],
      [10, 0],
    ],
    [[40, 3]],
    [[60, 5]],
  ]);
});

test('the reports of two nodes show that a third is cut off', () => {
  const lost = { node: 'us-1', region: 'us', link: 'connecting' };
  const problems = [{ kind: 'no_link', text: 'no link to us-1' }];
  const report = (name, peer, items) => {
    const backlog = [{ node: 'us-1', items, more: false, seconds: items }];
    return {
      name,
      problems,
      status: { region: name.slice(0, 2), state: 'ready', nodes: [{ link: 'up', ...peer }, lost], backlog },
    };
  };
  const overview = {
    nodes: [
      report('eu-1', { node: 'ap-1', rtt_ms: 80, loss: 0.2 }, 7),
      report('ap-1', { node: 'eu-1', rtt_ms: 82, loss: 0 }, 0),
    ],
  };
  assert.deepEqual(
    nodesOf(overview).map(({ name, region, state }) => `${name} ${region} ${state}`),
    ['ap-1 ap ready', 'eu-1 eu ready', 'us-1 us unreachable'],
  );
  assert.deepEqual(
    linksOf(overview).map((link) => [link.from, link.to, linkTone(link), link.rtt, link.items]),
    [
      ['ap-1', 'eu-1', 'warn', 82, 0],
      ['ap-1', 'us-1', 'bad', undefined, 0],
      ['eu-1', 'us-1', 'bad', undefined, 7],
    ],
  );
  assert.deepEqual(problemsOf(overview), [
    { kind: 'no_link', concerned: ['us-1'], details: [{ text: 'no link to us-1', nodes: ['eu-1', 'ap-1'] }] },
  ]);
});

test('a node that has just died has a problem and no round trip', () => {
  const status = {
    region: 'eu',
    state: 'ready',
    nodes: [{ node: 'us-1', link: 'up', rtt_ms: 80, loss: 0 }],
    backlog: [],
  };
  const overview = { nodes: [{ name: 'eu-1', problems: [], status }] };
  assert.deepEqual(problemsOf(overview), [{ kind: 'silent_peer', concerned: ['us-1'], details: [] }]);
  assert.deepEqual(
    linksOf(overview).map(({ state, rtt }) => [state, rtt]),
    [['silent', undefined]],
  );
});

test('a problem names the node that it concerns', () => {
  const status = { region: 'eu', state: 'ready', nodes: [], backlog: [] };
  const concerned = (kind, text) =>
    problemsOf({ nodes: [{ name: 'eu-1', status, problems: [{ kind, text }] }] })[0].concerned;
  assert.deepEqual(concerned('no_link', 'no link to 10.0.0.2:7000: no answer'), ['10.0.0.2:7000']);
  assert.deepEqual(concerned('behind', 'us-1 lacks 5 items and is 12 s behind'), ['us-1']);
  assert.deepEqual(concerned('nodes_differ', 'us-1 lacks data of eu-1 for good'), ['us-1']);
  assert.deepEqual(concerned('overloaded', 'it is overloaded'), ['eu-1']);
  assert.deepEqual(concerned('clock', 'another node has sent a timestamp in the future'), []);
});

test('the verdict names the first thing that holds a message back', () => {
  const reason = ({ user, nodes = [{ name: 'eu', has: true }], isRecalled, ...receiver }) => {
    const why = {
      message: { isRecalled },
      nodes,
      receiver: { state: 'unread', sessions: [], push: [], user: { registered: 1, ...user }, ...receiver },
    };
    return verdictOf(why, 100).reason;
  };
  assert.equal(reason({}), 'offline');
  assert.equal(reason({ push: ['web'] }), 'offline_push');
  assert.equal(reason({ user: { bannedUntil: 99 } }), 'offline');
  assert.equal(reason({ user: { bannedUntil: 101 } }), 'banned');
  assert.equal(reason({ user: { bannedUntil: 101, isRemoved: true } }), 'removed');
  assert.equal(reason({ user: { isRemoved: true }, state: 'read' }), 'read');
  assert.equal(reason({ user: { registered: null } }), 'unregistered');
  assert.equal(reason({ sessions: [{ node: 'eu' }] }), 'connected');
  assert.equal(reason({ sessions: [{ node: 'us' }], nodes: [{ name: 'us', has: false }] }), 'not_replicated');
  assert.equal(reason({ nodes: [{ name: 'us', error: 'no link' }] }), 'unreachable');
  assert.equal(reason({ state: 'not_member' }), 'not_member');
  assert.equal(reason({ isRecalled: true }), 'recalled');
});

test('only changed settings are sent, with their types', () => {
  const settings = [
    { name: 'flag', type: 'flag', value: true },
    { name: 'number', type: 'number', value: 3, default: 5 },
    { name: 'list', type: 'list', value: ['a', 'b'] },
    { name: 'table', type: 'table', value: null, isHidden: true },
    { name: 'url', type: 'text', value: 'https://example.com', default: '' },
    { name: 'claim', type: 'text', value: 'name', default: 'name' },
    { name: 'fixed', type: 'text', value: 'x', isEditable: false },
  ].map((setting) => ({ isEditable: true, ...setting }));
  assert.deepEqual(
    changedSettings(settings, Object.fromEntries(settings.map((one) => [one.name, settingText(one)]))),
    {},
  );
  assert.deepEqual(changedSettings(settings, { number: '', list: 'a\n\n c', table: 'Key: a:b', url: '', claim: '' }), {
    flag: false,
    number: null,
    list: ['a', 'c'],
    table: { Key: 'a:b' },
    url: null,
    claim: '',
  });
});

test('a limit is sent as a number or a word, and an empty field resets it', () => {
  const changed = (type, value, text) =>
    changedSettings([{ name: 'key', type, value, default: value, isEditable: true }], { key: text });
  assert.deepEqual(changed('limit', 'auto', '0'), { key: 0 });
  assert.deepEqual(changed('limit', 30, 'unlimited'), { key: 'unlimited' });
  assert.deepEqual(changed('limit', 30, '1.5'), { key: '1.5' });
  assert.deepEqual(changed('limit', 30, ''), { key: null });
  assert.deepEqual(changed('limit', 30, '30'), {});
  assert.deepEqual(changed('count', 32, '5'), { key: 5 });
  assert.deepEqual(changed('count', 32, ''), { key: null });
});

test('a content is shown as its text or the address of its file, and other fields are not overlooked', () => {
  assert.deepEqual(textIn('RC:TxtMsg', '{"content":"<b>hi</b>"}'), { text: '<b>hi</b>', hasMore: false });
  assert.deepEqual(textIn('RC:TxtMsg', '{"content":"hi","extra":"rude"}'), { text: 'hi', hasMore: true });
  assert.deepEqual(textIn('RC:ImgMsg', '{"content":"/9j/4AAQ","imageUri":"/a.jpg"}'), {
    text: '/a.jpg',
    hasMore: true,
  });
  assert.equal(textIn('shop:order', '{"content":"hi"}'), undefined);
  for (const json of ['rude', 'null', '"rude"', '{"content":{"rude":1}}', '{"content":" ","extra":"rude"}'])
    assert.equal(textIn('RC:TxtMsg', json), undefined, json);
});

test('a route keeps any id, and a period includes its last minute', () => {
  const params = { app: 'shop', id: 'a&b=c?#/% +张' };
  assert.deepEqual(parseRoute(routeAddress('user', { ...params, empty: '' })), { name: 'user', params });
  assert.deepEqual(parseRoute('#link=secret'), { name: '', params: {} });
  const { since, until } = periodIn({ since: '2026-01-02T03:04', until: '2026-01-02T03:04' });
  assert.equal(until - since, MINUTE - 1);
  assert.deepEqual(periodIn({}), { since: undefined, until: undefined });
});
