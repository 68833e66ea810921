/** URLs of a real PostgreSQL server, compared with psql. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, copyFileSync, mkdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { after, before, describe, it } from 'node:test';
import { needs, postgresProgram } from '../../support/needs.js';
import { freePort } from '../../support/ports.js';
import { until } from '../../support/wait.js';
import { Machine } from '../support/machine.js';
import { POSTGRES_USER, initDatabase } from '../support/postgres.js';

const ACCESS = `local all all trust
hostssl all secure all trust
hostnossl all plain all trust
hostssl all signed all cert
hostssl all either all scram-sha-256
hostnossl all either all trust
host all known all scram-sha-256
host all admin all trust
`;

describe('store.url', { skip: needs('postgres', 'openssl') }, () => {
  let machine, port, server;

  const psql = (url, sql = 'select 1') =>
    new Promise((done) => {
      const options = { cwd: machine.directory, env: { HOME: machine.directory } };
      execFile(postgresProgram('psql'), ['-XwAtc', sql, url], options, (error, out) => done(error ? null : out.trim()));
    });
  const url = (login, query = '', host = 'localhost') =>
    `postgres://${login}@${host}:${port}/postgres${query && `?${query}`}`;
  const check = (value, ...settings) =>
    machine.run('check', ...[`store.url=${value}`, ...settings].flatMap((setting) => ['--set', setting]));

  async function serveWith(name, protocol = 'TLSv1.3') {
    server?.kill('SIGINT');
    await server?.ended;
    for (const [from, to] of [
      ['pem', 'crt'],
      ['key', 'key'],
    ]) {
      copyFileSync(machine.path(`${name}.${from}`), machine.path(`db/server.${to}`));
      chownSync(machine.path(`db/server.${to}`), POSTGRES_USER.uid ?? -1, POSTGRES_USER.gid ?? -1);
    }
    const settings = [
      'fsync=off',
      'ssl=on',
      `port=${port}`,
      'listen_addresses=127.0.0.1',
      `unix_socket_directories=${machine.path('db')}`,
      `ssl_ca_file=${machine.path('ca.pem')}`,
      `ssl_max_protocol_version=${protocol}`,
    ];
    server = machine.spawn(
      postgresProgram('postgres'),
      ['-D', 'db', ...settings.flatMap((setting) => ['-c', setting])],
      {
        ...POSTGRES_USER,
        stdio: 'ignore',
      },
    );
    server.stopSignal = 'SIGQUIT';
    await until(() => psql(url('admin')), 'the database runs');
  }

  async function likePsql(cases) {
    for (const [value, works] of cases) {
      const [ours, theirs] = await Promise.all([check(value), psql(value)]);
      assert.deepEqual([ours.code === 0, theirs === '1'], [works, works], `${value}: ${ours.err}`);
    }
  }

  before(async () => {
    [machine, port] = [await Machine.create(), await freePort()];
    chmodSync(machine.directory, 0o711);
    chmodSync(machine.path('hongyan.toml'), 0o600);
    mkdirSync(machine.path('db'), 0o700);
    await initDatabase(machine.path('db'), 'admin');
    machine.write('db/pg_hba.conf', ACCESS);
    machine.certificate('ca', '');
    machine.certificate('other', '');
    machine.certificate(
      'modern',
      '-CA ca.pem -CAkey ca.key -addext subjectAltName=DNS:localhost -addext basicConstraints=CA:FALSE',
    );
    // The two recipes of PostgreSQL's manual.
    machine.certificate('localhost', '');
    for (const [name, subject] of [
      ['manual', 'localhost'],
      ['client', 'signed'],
    ]) {
      machine.openssl(`req -new -nodes -newkey rsa:2048 -subj /CN=${subject} -keyout ${name}.key -out ${name}.csr`);
      machine.openssl(`x509 -req -in ${name}.csr -CA ca.pem -CAkey ca.key -out ${name}.pem`);
    }
    // Another authority with the same name.
    machine.openssl('req -x509 -key other.key -subj /CN=ca -out forged.pem');
    await serveWith('modern');
    const roles = ['secure', 'plain', 'signed', 'known', 'either'].map(
      (name) => `create role ${name} login superuser password 'p@ss/w?rd';`,
    );
    assert.ok(await psql(url('admin'), roles.join('')));
  });

  after(() => machine?.remove());

  it('prefers TLS by default, and does without if only that works', async () => {
    // Channel binding needs TLS, and the server would accept this user without.
    await likePsql([[url('known:p%40ss%2Fw%3Frd', 'channel_binding=require'), true]]);
    for (const value of [url('plain'), url('either'), url('either:wrong'), url('plain', 'sslnegotiation=direct')]) {
      const { code, err } = await check(value);
      assert.equal(code, 0, `${value}: ${err}`);
    }
  });

  it('accepts and refuses what psql does', async () => {
    await likePsql([
      [url('secure'), true],
      [url('secure', 'sslmode=disable'), false],
      [url('secure', 'sslmode=allow'), true],
      [url('plain', 'sslmode=prefer'), true],
      [url('plain', 'sslmode=require&sslrootcert=ca.pem'), false],
      [url('secure', 'sslmode=verify-full&sslrootcert=ca.pem'), true],
      [url('secure', 'sslmode=verify-full&sslrootcert=other.pem'), false],
      [url('secure', 'sslmode=verify-full&sslrootcert=ca.pem', '127.0.0.1'), false],
      [url('secure', 'sslmode=verify-ca&sslrootcert=ca.pem', '127.0.0.1'), true],
      [url('secure', 'sslmode=require&sslrootcert=ca.pem', '127.0.0.1'), true],
      [url('secure', 'sslmode=require&sslrootcert=other.pem'), false],
      [url('secure', 'sslmode=verify-ca'), false],
      [url('signed', 'sslmode=verify-full&sslrootcert=ca.pem&sslcert=client.pem&sslkey=client.key'), true],
      [url('signed', 'sslmode=verify-full&sslrootcert=ca.pem'), false],
      [url('known:p%40ss%2Fw%3Frd', 'sslrootcert=ca.pem&channel_binding=require'), true],
      [
        url(
          'admin',
          'target_session_attrs=primary&connect_timeout=10&keepalives_count=3&gssencmode=disable&options=-c%20jit%3Doff',
        ),
        true,
      ],
      [`postgresql:///postgres?host=${machine.path('db')}&port=${port}&user=admin&sslmode=require`, true],
      [`postgres://localhost/postgres?port=${port}&user=known&password=p@ss/w%3Frd`, true],
    ]);
  });

  it('accepts the certificates of the manual', async () => {
    for (const [name, authority, protocol] of [
      ['localhost', 'localhost.pem'],
      ['manual', 'ca.pem'],
      ['manual', 'ca.pem', 'TLSv1.2'],
    ]) {
      await serveWith(name, protocol);
      await likePsql([
        [url('secure', `sslmode=verify-full&sslrootcert=${authority}`), true],
        [url('secure', `sslmode=verify-full&sslrootcert=${authority}`, '127.0.0.1'), false],
        [url('secure', 'sslmode=verify-ca&sslrootcert=forged.pem'), false],
      ]);
      assert.equal((await check(url('secure', 'sslmode=require'), `store.ca=${authority}`)).code, 0, name);
    }
  });

  it('verifies with require, encrypts with store.ca, and reads a password that is not encoded', async () => {
    await serveWith('modern');
    assert.match((await check(url('secure', 'sslmode=require'))).err, /certificate/);
    assert.match((await check(url('admin'), 'store.ca=other.pem')).err, /certificate/);
    const { code, text } = await check(url('known:p@ss/w?rd'));
    assert.ok(code === 0 && !/p@ss|ss\/w/.test(text), text);
    machine.environment = {
      HONGYAN_STORE_URL_FILE: machine.write('url', `${url('admin')}\n`),
      HONGYAN_STORE_CA: 'ca.pem',
    };
    await machine.start();
    machine.environment = {};
    assert.equal(
      await psql(
        url('admin'),
        "select bool_and(ssl) from pg_stat_ssl join pg_stat_activity using (pid) where application_name = 'hongyan'",
      ),
      't',
    );
    await machine.stop();
  });

  it('names what is wrong, without the password', async () => {
    for (const [query, cause] of [
      ['sslmode=verify', /sslmode has to be/],
      ['sslmod=require', /no parameter sslmod/],
      ['sslcrl=list.pem', /sslcrl is not supported/],
      ['target_session_attrs=standby', /target_session_attrs has to be primary/],
      ['connect_timeout=soon', /connect_timeout is not allowed/],
      ['sslrootcert=ca.key', /sslrootcert = ca.key: the file contains no certificate/],
    ]) {
      const { code, text } = await check(url('known:hunter2', query));
      assert.ok(code === 1 && cause.test(text) && !text.includes('hunter2'), text);
    }
  });

  it('reaches the second server while the first hangs, and reports each', async (t) => {
    const hanging = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1');
    t.after(() => hanging.close());
    await once(hanging, 'listening');
    const first = `127.0.0.1:${hanging.address().port}`;
    assert.equal((await check(url('admin', '', `${first},127.0.0.1`))).code, 0);
    const { err } = await check(url('known:wrong', 'connect_timeout=3', `${first},127.0.0.1`));
    assert.match(
      err,
      new RegExp(
        `port ${hanging.address().port}: no response for 3 s; 127.0.0.1 port ${port}: password authentication failed`,
      ),
    );
  });
});
