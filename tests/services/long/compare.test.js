/** The comparison with other servers, `scripts/compare.sh`: its clients, its tables and its chart. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT, find } from '../../../scripts/compare/brokers.js';
import { lacking, needs, program } from '../../support/needs.js';
import { binary } from '../../support/node-process.js';
import { DEADLINE } from '../../support/wait.js';

const SMALL = '--rounds 1 --seconds 0.3 --messages 0 --warmup 0 --pairs 3 --members 5 --sessions 5 --no-pin';
/** The comparison reads /proc. */
const notLinux = needs('linux');
const missing = (name) => notLinux || (!find(name) && lacking(`${name}: run scripts/compare/install.sh ${name}`));

function temporary(t) {
  const directory = mkdtempSync(join(tmpdir(), 'hongyan-compare-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

function compare(directory, options, ...more) {
  const flags = [
    ...`${SMALL} ${options}`.trim().split(' '),
    '--program',
    binary,
    '--brokers',
    `${binary}-broker-load`,
    '--data',
    directory,
    '--out',
    directory,
    ...more,
  ];
  return spawnSync(join(ROOT, 'scripts/compare.sh'), flags, { encoding: 'utf8', timeout: 2 * DEADLINE });
}

/** Runs a comparison in which exactly the servers in `expected` must deliver messages. */
function delivers(t, expected, ...more) {
  const directory = temporary(t);
  const servers = new Set(Object.values(expected).flat());
  const { status, stderr } = compare(directory, `--rows ${Object.keys(expected)} --servers ${[...servers]}`, ...more);
  assert.equal(status, 0, stderr);
  assert.deepEqual(readdirSync(directory).sort(), ['results.json', 'results.md', 'results.svg']);
  const { rounds } = JSON.parse(readFileSync(join(directory, 'results.json'), 'utf8'));
  for (const [row, [round]] of Object.entries(rounds)) {
    assert.deepEqual(Object.keys(round), expected[row]);
    for (const turn of Object.values(round)) assert.ok(turn.delivered > 0, JSON.stringify(turn));
  }
  return rounds;
}

test('Hongyan and the echo server deliver every load', { skip: notLinux }, (t) => {
  const rounds = delivers(t, {
    'one-8': ['hongyan', 'echo', 'batched-echo'],
    'two-1': ['hongyan'],
    poll: ['hongyan'],
    group: ['hongyan'],
  });
  assert.ok('store' in rounds['one-8'][0].hongyan.threads_us);
});

test(
  'a turn of Hongyan stores the requested messages, and ends with a complete search index',
  { skip: notLinux },
  (t) => {
    const [{ hongyan }] = delivers(
      t,
      { 'one-8': ['hongyan'] },
      '--messages',
      '4000',
      '--seconds',
      '1.2',
      '--pairs',
      '20',
    )['one-8'];
    assert.ok(hongyan.delivered >= 4000, JSON.stringify(hongyan));
    assert.ok(hongyan.unindexed <= 1024, JSON.stringify(hongyan));
    assert.ok(hongyan.deferred_cpu_us > 0, JSON.stringify(hongyan));
  },
);

test('a single message of two programs is measured beside an fsync', { skip: notLinux }, (t) => {
  const { single } = delivers(t, { single: ['hongyan', 'baseline'] }, '--baseline', binary);
  for (const turn of Object.values(single[0])) assert.ok(turn.fsync_us > 0, JSON.stringify(turn));
});

test('NATS delivers alone, with JetStream, as a cluster and to a group', { skip: missing('nats-server') }, (t) => {
  delivers(t, { 'one-8': ['nats', 'jetstream'], 'two-8': ['nats'], group: ['nats'] });
  // These messages are larger than a read.
  delivers(t, { 'one-8': ['nats'] }, '--tcp', '--size', '100000');
});

test('mosquitto delivers', { skip: missing('mosquitto') }, (t) => {
  delivers(t, { 'one-8': ['mosquitto'] });
  delivers(t, { 'one-8': ['mosquitto'] }, '--tcp', '--size', '100000');
});

test('Socket.IO delivers with long polling', { skip: missing('socket.io') }, (t) => {
  delivers(t, { poll: ['socket.io'] });
});

test('a turn that fails is reported, and the others run', { skip: notLinux }, (t) => {
  const { status, stdout } = compare(
    temporary(t),
    `--rows one-1 --servers baseline,echo --baseline ${program('false')}`,
  );
  assert.equal(status, 1);
  assert.match(stdout, /Failed:\*\* round 1, one-1, baseline: .*the server has ended/);
  assert.match(stdout, /\| WebSocket echo/);
  assert.doesNotMatch(stdout, /All messages were delivered/);
});

test('invalid options are explained', (t) => {
  for (const [options, reason] of [
    ['--rows one', /one-1, one-8/],
    ['--rounds 1.5', /integer/],
    ['--baseline /no/file', /does not exist/],
    ['--rows poll --servers nats', /none of these/],
  ]) {
    const { status, stderr } = compare(temporary(t), options);
    assert.equal(status, 2);
    assert.match(stderr, reason);
  }
});

const turn = (cpu, generator, deferred = 0) => ({
  per_second: 1e6 / cpu,
  cpu_us: cpu,
  deferred_cpu_us: deferred,
  threads_us: { store: cpu / 4 },
  server_cores: 0.8,
  generator_cores: generator,
  other_cores: 0,
  ack_us: { p50: 1 },
  delivery_us: { p50: 2000 },
  refused: {},
});

/** Writes the results of a run, and returns the options that read them. */
function from(directory, name, rounds, more = {}) {
  const results = {
    settings: { pairs: 1, members: 2, sessions: 1 },
    machine: '',
    versions: {},
    rounds,
    failures: [],
    ...more,
  };
  writeFileSync(join(directory, name), JSON.stringify(results));
  return ['--from', join(directory, name)];
}

test('ratios are calculated within a round, and a saturated load generator is marked', (t) => {
  const directory = temporary(t);
  const round = ([own, echo]) => ({ hongyan: turn(own, 0.5, own / 2), echo: turn(echo, 0.99), nats: turn(8, 0.85) });
  const rounds = {
    'one-1': [
      [10, 10],
      [40, 20],
      [30, 10],
    ].map(round),
    'two-1': [{ hongyan: turn(10, 0.5) }],
  };
  const text = compare(directory, '', ...from(directory, 'in.json', rounds)).stdout;
  for (const expected of [
    '| CPU to the echo | at most 2.3 | 1.00 / 2.00 / 3.00 | yes |',
    '| CPU during the load to the echo | at most 2.3 | 0.50 / 1.00 / 1.50 | yes |',
    '| CPU to the NATS cluster | at most 1.8 | | not measured |',
    '| 25,000 / 33,300 / 100,000 | 10.0 / 30.0 / 40.0 | 15.0 | 2.00 | 50 % | | |',
    '| 50,000 / 100,000 / 100,000 † | 10.0 / 10.0 / 20.0 | 0.00 | 2.00 | 99 % | 0.33 / 0.50 / 1.00 † | 1.00 / 2.00 / 3.00 |',
    '| 125,000 † |',
    '| store | 2.50 / 7.50 / 10.0 | 25 % | 133,000 |',
  ])
    assert.ok(text.includes(expected), `${expected} is not in ${text}`);
  assert.match(readFileSync(join(directory, 'results.svg'), 'utf8'), />100,000 †</);
});

test('runs are joined and written into the documentation, unless they differ or have failed', (t) => {
  const directory = temporary(t);
  const page = join(directory, 'performance.md');
  const original = readFileSync(join(ROOT, 'docs/performance.md'), 'utf8');
  writeFileSync(page, original);
  const first = from(directory, 'a.json', { 'one-1': [{ hongyan: turn(10, 0.5) }] });
  const second = { 'one-1': [{ hongyan: turn(20, 0.5) }], poll: [{ hongyan: turn(50, 0.5) }] };
  const publish = (more) =>
    compare(directory, '', ...first, ...from(directory, 'b.json', second, more), '--docs', directory).status;
  assert.equal(publish({ machine: 'another' }), 2);
  assert.equal(publish({ failures: ['a message was lost'] }), 1);
  assert.equal(readFileSync(page, 'utf8'), original);

  assert.equal(publish({}), 0);
  const text = readFileSync(page, 'utf8');
  assert.ok(text.includes('| 10.0 / 15.0 / 20.0 |'), text);
  assert.ok(text.includes('| Long polling, 1 in flight | Hongyan, fsync before ok | 20,000 |'), text);
  assert.doesNotMatch(text, /\| Two nodes, 1 in flight/);
  assert.ok(text.startsWith(original.slice(0, original.indexOf('<!-- The tables'))));
  assert.ok(text.endsWith(original.slice(original.indexOf('<!-- End of the tables'))));
  assert.match(readFileSync(join(directory, 'comparison.svg'), 'utf8'), />20,000</);
});
