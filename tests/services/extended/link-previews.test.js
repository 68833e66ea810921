/** What nodes fetch for previews of links, and what they never contact. All servers are those of the test. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { gzipSync } from 'node:zlib';
import { isolate } from '../../calls/support/isolate.js';
import { Nodes } from '../../support/configured-nodes.js';
import { needs } from '../../support/needs.js';
import { client } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';
import { LinkedSites } from '../support/linked-sites.js';

const skip = needs('linux', 'namespaces', 'ip', 'openssl', 'setpriv');
if (!skip) isolate();

const fromRoot = (path) => readFileSync(new URL(`../../../${path}`, import.meta.url));
const PNG = fromRoot('web/icon-192.png');
const NONE = { code: 'not_found', message: 'there is no preview of this link' };
const PROXY_VARIABLES = ['http_proxy', 'https_proxy', 'all_proxy', 'no_proxy'].flatMap((name) => [
  name,
  name.toUpperCase(),
]);
const MAX_BYTES = 512 * 1024;

const body = (bytes, headers) => (response) =>
  response.writeHead(200, { 'content-type': 'text/html', ...headers }).end(bytes);
const redirect = (location) => (response) => response.writeHead(302, { location, 'set-cookie': 'seen=1' }).end();
const withPicture = (url) => body(`<title>Geese</title><meta property="og:image" content="${url}">`);
const gzipped = (text) => body(gzipSync(text), { 'content-encoding': 'gzip' });

/** Links whose server exists, and that no node may contact. */
const FORBIDDEN = [
  'http://site.test/page',
  'https://site.test:8443/page',
  'https://ann:secret@site.test/page',
  'https://intranet.test/page',
  'https://loopback.test/page',
  'https://mixed.test/page',
  'https://localhost/page',
  'https://10.9.0.10/page',
  'https://0x0a.9.0.10/page',
  'https://[::ffff:10.9.0.10]/page',
  'https://machine.test/page',
  'https://[::ffff:11.0.1.1]/page',
  'https://east.test/page',
  'https://west.test/page',
  'https://alias.test/page',
];

describe('previews of links', { skip }, () => {
  const sites = new LinkedSites();
  const nodes = new Nodes();
  const clients = [];
  /** West has a proxy. */
  let east, west;
  let ann, bo;
  /** It waits beside the other tests. */
  let unanswered;

  async function connect(node, id) {
    // The SDK pings the public addresses of the nodes. The test would count these pings as fetches of a node.
    const one = client(node, { times: { measureDelay: 3_600_000 } });
    clients.push(one);
    await one.connect(await node.token(id));
    return one;
  }

  const ask = (user, url) => user.linkPreview(1, 'zoe', url);

  function served(path, respond) {
    sites.paths[path] = respond;
    return `https://site.test${path}`;
  }

  before(async () => {
    await sites.start();
    served('/page', body('<title>Geese</title>'));
    served('/picture', body(PNG));

    nodes.app = { link_previews: true };
    [east, west] = await nodes.start(2, {}, { 'search.enabled': false }, (all) => {
      for (const node of all) {
        node.settings['mesh.public_url'] = `https://${node.name}.test`;
        node.environment = Object.fromEntries(PROXY_VARIABLES.map((name) => [name, undefined]));
        Object.assign(node.environment, { SSL_CERT_FILE: sites.authority, HONGYAN_LOG: 'debug' });
      }
      all[1].environment.HTTPS_PROXY = 'http://127.0.0.1:3128';
    });
    [ann, bo] = [await connect(east, 'ann'), await connect(west, 'bo')];

    const silent = served('/silent', (response) =>
      response.writeHead(200, { 'content-type': 'text/html' }).write('<title>'),
    );
    unanswered = ask(await connect(east, 'cy'), silent).catch((error) => error);
    await until(() => sites.requests.length === 1, 'the request that gets no end');
  });

  after(async () => {
    await Promise.all(clients.map((one) => one.disconnect()));
    await nodes.remove();
    sites.stop();
  });

  it('has the title, the description and the bytes of the picture', async () => {
    served('/pictures/geese.png?w=600&h=400', body(PNG));
    const url = served('/birds/geese', gzipped(fromRoot('crates/features/previews/src/page/tests/utf-8.html')));
    assert.deepEqual(await ask(ann, url), {
      url,
      title: 'Wild geese & their routes 🪿',
      text: 'From Siberia to Poyang Lake – in 20 days.',
      picture: PNG.toString('base64'),
    });

    const inGbk = body(Buffer.from('<title>\xba\xe8\xd1\xe3</title>', 'latin1'), {
      'content-type': 'Text/HTML; Charset=GBK',
    });
    assert.equal((await ask(ann, served('/gbk', inGbk))).title, '鸿雁');
  });

  it('follows three redirects, without cookies or a referrer', async () => {
    served('/1', redirect('https://other.test/page'));
    for (const hops of [2, 3, 4]) served(`/${hops}`, redirect(`/${hops - 1}`));

    assert.equal((await ask(ann, 'https://site.test/3')).title, 'Geese');
    const names = new Set(sites.requests.flatMap(({ headers }) => Object.keys(headers)));
    assert.deepEqual([...names].sort(), ['accept', 'accept-encoding', 'host', 'user-agent']);
    await assert.rejects(ask(ann, 'https://site.test/4'), NONE);
  });

  it('contacts no private address, no node and no other port: not for a link, a redirect or a picture', async () => {
    for (const user of [ann, bo]) {
      for (const url of FORBIDDEN) {
        sites.connections.length = 0;
        await assert.rejects(ask(user, url), NONE, url);
        await assert.rejects(ask(user, served('/away', redirect(url))), NONE, url);
        assert.equal((await ask(user, served('/pictured', withPicture(url)))).picture, undefined, url);
        assert.deepEqual(sites.connections, ['11.0.0.10:443', '11.0.0.10:443'], url);
      }
    }
  });

  it('gives a proxy the checked address, not the name', async () => {
    sites.tunnels.length = 0;
    assert.equal((await ask(bo, 'https://other.test/page')).title, 'Geese');
    assert.deepEqual(sites.tunnels, ['11.0.0.11:443']);
  });

  it('uses 512 kB of a page after unpacking, and only whole bitmaps of that size', async () => {
    const late = (spaces) => `${' '.repeat(spaces)}<title>Geese</title>`;
    assert.equal((await ask(ann, served('/early', gzipped(late(MAX_BYTES - 20))))).title, 'Geese');
    await assert.rejects(ask(ann, served('/late', gzipped(late(MAX_BYTES)))), NONE);

    const endless = (response) =>
      response.writeHead(200, { 'content-type': 'text/html' }).write(late(0) + late(2 * MAX_BYTES));
    assert.equal((await ask(ann, served('/endless', endless))).title, 'Geese');

    const pictureOf = async (bytes) =>
      (await ask(ann, served('/pictured', withPicture(served('/file', body(bytes)))))).picture;
    const padded = (length) => Buffer.concat([PNG], length);
    assert.equal(await pictureOf(padded(MAX_BYTES)), padded(MAX_BYTES).toString('base64'));
    assert.equal(await pictureOf(padded(MAX_BYTES + 1)), undefined);
    assert.equal(await pictureOf('<svg xmlns="http://www.w3.org/2000/svg"/>'), undefined);
  });

  it('has one error for all causes', async () => {
    const links = [
      'https://site.test/missing',
      'https://unknown.test/page',
      'https://uncertified.test/page',
      served('/json', body('<title>Geese</title>', { 'content-type': 'application/json' })),
      served('/untitled', body('<p>Geese')),
      served('/broken', (response) => response.destroy()),
    ];
    for (const url of links) await assert.rejects(ask(ann, url), NONE, url);
  });

  it('applies sensitive words to what it has fetched', async () => {
    await east.api('sensitiveword/add', { word: 'darn', replaceWord: '***' });
    await east.api('sensitiveword/add', { word: 'casino' });
    assert.equal((await ask(ann, served('/mild', body('<title>darn geese</title>')))).title, '*** geese');
    await assert.rejects(ask(ann, served('/strong', body('<title>A casino</title>'))), NONE);
  });

  it('fetches two previews of a user at a time, and 300 a day', async () => {
    const di = await connect(east, 'di');
    const held = [];
    const url = served('/held', (response) => held.push(response));
    const answers = [1, 2, 3].map(() => ask(di, url));
    await until(() => held.length >= 2, 'two requests');
    await ask(ann, 'https://site.test/page');
    assert.equal(held.length, 2);

    served('/held', sites.paths['/page']);
    for (const response of held) sites.paths['/page'](response);
    await Promise.all(answers);

    for (let count = 3; count < 300; count++) await assert.rejects(ask(di, 'https://site.test:8443/page'), NONE);
    await assert.rejects(ask(di, url), { code: 'full' });
    await ask(ann, url);
  });

  it('gives up on a page that does not end, and logs no link', async () => {
    const { code, message } = await unanswered;
    assert.deepEqual({ code, message }, NONE);

    assert.ok((await east.metric('hongyan_link_previews_total{outcome="forbidden"}')) > 0);
    for (const { log } of [east, west]) {
      assert.match(log, /DEBUG/);
      assert.doesNotMatch(log, /site\.test|intranet|geese/i);
    }
  });
});
