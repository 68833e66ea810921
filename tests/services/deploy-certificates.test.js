/** Certificates and keys as people save them: what `check` says, and what clients get. */

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { until } from '../support/wait.js';
import { accepts } from './support/machine.js';
import { served, withCertificates } from './support/certificates.js';

const BOM = '\ufeff';

test('files in all usual forms pass the check, and clients get the whole chain', async (t) => {
  const { machine, own, ca, key } = await withCertificates(t);
  const both = (change) => [change(own + ca), change(key)];
  const forms = {
    'byte order marks': [BOM + own + BOM + ca, BOM + key],
    'UTF-16 with CRLF': both((text) => Buffer.from(BOM + text.replaceAll('\n', '\r\n'), 'utf16le')),
    'UTF-16 after UTF-8': [Buffer.concat([Buffer.from(own), Buffer.from(BOM + ca, 'utf16le')]), key],
    'UTF-8 after UTF-16': [Buffer.concat([Buffer.from(BOM + own, 'utf16le'), Buffer.from(ca)]), key],
    'one file with comments': both(() =>
      Buffer.concat([Buffer.from([0x23, 0xd6, 0xa4, 10]), Buffer.from(`${key}subject=own\n${own}\n${ca}`)]),
    ),
    'files that were joined without a final line end': both(() => own.trim() + ca.trim() + key.trim()),
    'the authority first': [ca + own, key],
    'a key with parameters': [
      own + ca,
      machine.openssl('ecparam -name prime256v1') + machine.openssl('ec -in own.key'),
    ],
    'a key in DER': [own + ca, machine.openssl('pkey -in own.key -outform DER')],
  };
  for (const [name, [chain, secret]] of Object.entries(forms)) {
    machine.write('chain', chain);
    machine.write('key', secret);
    const { code, err } = await machine.run('check');
    assert.equal(code, 0, `${name}: ${err}`);
    await machine.start();
    assert.deepEqual(await served(machine), ['own', 'ca'], name);
    await machine.stop();
  }
  machine.write('chain', new X509Certificate(own).raw);
  await machine.succeeds('check');
});

test('check and serve name the same cause for files that cannot be used', async (t) => {
  const { machine, own, ca, key } = await withCertificates(t);
  const withoutLine = (text, number) => text.split('\n').toSpliced(number, 1).join('\n');
  const cases = [
    ['', key, /tls.certificate = chain: the file is empty/],
    [own, '\n', /tls.key = key: the file is empty/],
    [key, own, /no certificate, but a private key. Are the files swapped/],
    [own, machine.read('other.key'), /tls.key = key does not match tls.certificate = chain/],
    [own, machine.openssl('pkey -in own.key -aes128 -passout pass:word'), /is encrypted/],
    [own, machine.openssl('ec -in own.key -aes128 -passout pass:word'), /is encrypted/],
    [own, machine.openssl('pkey -in own.key -pubout'), /but a public key/],
    [own, machine.openssl('genrsa 1024'), /kind of key is not supported/],
    [own, key + machine.read('other.key'), /several private keys/],
    [own + ca.slice(0, 200), key, /is cut off or damaged/],
    ...['—–', '----', ''].map((dashes) => [own + ca.replaceAll('-----', dashes), key, /is cut off or damaged/]),
    [BOM + key, BOM + own, /but a private key. Are the files swapped/],
    [own, Buffer.from(BOM + own, 'utf16le'), /but a certificate. Are the files swapped/],
    [own, new X509Certificate(own).raw, /but a certificate. Are the files swapped/],
    [own, 'hello', /but other data. PEM files have/],
    [machine.openssl('crl2pkcs7 -nocrl -certfile own.pem'), key, /but a PKCS #7 bundle/],
    [machine.openssl('req -new -newhdr -key own.key -subj /CN=own'), key, /a request for a certificate/],
    [own + ca.replace(/^/gm, '\u00a0 '), key, /without indentation/],
    [own + ca.replaceAll('\n', ' '), key, /lines of their own/],
    [own, JSON.stringify(key), /lines of their own/],
    [own, withoutLine(key, 2), /is cut off or damaged/],
    [own + withoutLine(ca, 0), key, /is cut off or damaged/],
    [own + withoutLine(ca, 3), key, /is cut off or damaged/],
    [machine.openssl('req -new -key own.key -subj /CN=own'), key, /a request for a certificate/],
    [machine.openssl('pkcs12 -export -in own.pem -inkey own.key -passout pass:word'), key, /PKCS #12/],
    [own, machine.openssl('pkcs12 -export -in own.pem -inkey own.key -passout pass:word'), /PKCS #12/],
  ];
  for (const [chain, secret, cause] of cases) {
    machine.write('chain', chain);
    machine.write('key', secret);
    for (const command of ['check', 'serve']) {
      const { code, out, err } = await machine.run(command);
      assert.match(err, cause, command);
      assert.ok(code === 1 && !out.includes('is valid') && !err.includes(key.split('\n')[1]), out + err);
    }
  }
});

test('check refuses an expired certificate, and serve logs it', async (t) => {
  const { machine, key } = await withCertificates(t);
  machine.openssl('req -new -key own.key -subj /CN=own -out own.csr');
  machine.write('chain', machine.openssl('x509 -req -in own.csr -CA ca.pem -CAkey ca.key -days -1'));
  machine.write('key', key);
  assert.match((await machine.run('check')).err, /has expired on/);
  await machine.start();
  assert.match(machine.log, /ERROR.*has expired on/);
});

test('a valid certificate stays in use until the new one is valid', async (t) => {
  const { machine, own, key } = await withCertificates(t);
  machine.write('chain', own);
  machine.write('key', key);
  await machine.start();
  machine.write(
    'ca.cnf',
    '[ca]\ndefault_ca=own\n[own]\ndatabase=index\nserial=serial\npolicy=any\n[any]\ncommonName=supplied\n',
  );
  const renew = (name, seconds) => {
    const begins = new Date(Date.now() + seconds * 1000).toISOString().replace(/[-:T]|\.\d+/g, '');
    const signing = '-config ca.cnf -cert ca.pem -keyfile ca.key -md sha256 -rand_serial -outdir .';
    machine.write('index', '');
    machine.openssl(`req -new -key own.key -subj /CN=${name} -out next.csr`);
    machine.write('chain', machine.openssl(`ca -batch ${signing} -in next.csr -notext -days 9 -startdate ${begins}`));
    machine.process.kill('SIGHUP');
  };
  renew('late', 3600);
  await machine.logged('is not valid before');
  assert.deepEqual(await served(machine), ['own']);
  renew('soon', 3);
  await until(async () => (await served(machine))[0] === 'soon', 'the new certificate is served');
});

test('SIGHUP loads a certificate from a new path, and token registers names over TLS', async (t) => {
  const { machine, own, key } = await withCertificates(t);
  machine.write('chain', own);
  machine.write('key', key);
  await machine.start();
  machine.configure('tls.certificate = "other.pem"\ntls.key = "other.key"');
  machine.process.kill('SIGHUP');
  await machine.logged('TLS certificate loaded');
  assert.deepEqual(await served(machine), ['other']);
  assert.doesNotMatch(machine.log, /after a restart/);
  assert.equal((await machine.run('token', '--user', 'ann', '--name', '安 Ann')).err, '');
  assert.equal(await machine.metric('hongyan_api_requests_total{method="user/getToken"}'), 1);
  await machine.succeeds('check');
});

test('a SIGHUP while the node is starting is not lost', async (t) => {
  const { machine, own, key } = await withCertificates(t);
  machine.write('chain', own);
  machine.write('key', key);
  const started = machine.start();
  // The node listens before it opens its store.
  await until(() => accepts(machine.port), 'the node listens');
  machine.configure(
    'tls.certificate = "other.pem"\ntls.key = "other.key"',
    '[[apps]]\nkey = "added"\nsecret = "not-a-secret-but-another-test"',
  );
  machine.process.kill('SIGHUP');
  await started;
  await machine.logged('TLS certificate loaded');
  assert.deepEqual(await served(machine), ['other']);
  await until(async () => (await machine.run('token', '--user', 'ann')).err === '', 'the node accepts the new app');
});
