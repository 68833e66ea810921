/** What `hongyan migrate` requests from other hosts: the history query, and linked files. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { describe, test } from 'node:test';
import { job } from '../support/admin.js';
import { unlessLong } from '../support/needs.js';
import { until } from '../support/wait.js';
import { history } from './support/backend.js';
import { start } from './support/features.js';
import { MIB, assertContent, download } from './support/files.js';
import { DAY, file, line, migrate } from './support/migrate.js';

const NOW = Date.now();

/** A server on loopback that records the paths of its requests. */
async function serve(t, respond) {
  const paths = [];
  const server = createServer(async (request, response) => {
    paths.push(request.url);
    respond(request, response, `${Buffer.concat(await request.toArray())}`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return { paths, host: `127.0.0.1:${server.address().port}` };
}

async function texts(node, userId, targetId) {
  const all = [];
  for (let startTime = 0; ;) {
    const { data } = await node.backend.call('v3/message/private/query', {
      userId,
      targetId,
      startTime,
      endTime: NOW + DAY,
      pageSize: 100,
    });
    if (data.length === 0) return all;
    all.push(...data.map(({ content }) => JSON.parse(content).content));
    startTime = data.at(-1).msgTime;
  }
}

const importWithFiles = (node, { host }, lines) =>
  migrate(node, 'messages', [file(node, lines), '--url', node.url, '--private-files-from', host]);

const contents = async (bo) => (await bo.history(1, 'ann')).messages.map(({ content }) => content);

const recall = (node, messageUID) =>
  node.backend.call('message/recall', {
    fromUserId: 'ann',
    targetId: 'bo',
    conversationType: 1,
    messageUID,
    sentTime: 1,
  });

const ends = (link) => until(async () => (await download(link)).status === 410, 'the end of the link');

describe('the sources of hongyan migrate', { concurrency: true }, () => {
  test('the query pages through periods and equal times, within the rate limit', async (t) => {
    const { node } = await start(t);
    // Seven messages share each time, so pages end within one.
    const sent = Array.from({ length: 700 }, (_, n) => ({
      fromUserId: n % 2 ? 'ann' : 'bo',
      messageUID: `ID-${n}`,
      msgTime: NOW - 50 * DAY + Math.floor(n / 7) * (DAY >> 1),
      objectName: 'RC:TxtMsg',
      content: JSON.stringify({ content: `${n}` }),
    }));
    const times = [];
    const vendor = await serve(t, (request, response, body) => {
      const { targetId, startTime, endTime, includeStart, pageSize } = JSON.parse(body);
      const answer = (status, json) => response.writeHead(status).end(JSON.stringify(json));
      if (request.headers['app-key'] !== 'old-key') return answer(401, { code: 1001, errorMessage: 'wrong key' });
      if (times.push(performance.now()) === 3) return answer(429, { code: 1008 });
      if (targetId === 'nobody' || startTime - endTime > 14 * DAY)
        return answer(400, { code: 1002, errorMessage: 'bad parameter' });
      const matching = sent.filter(
        ({ msgTime }) => msgTime >= endTime && (includeStart ? msgTime <= startTime : msgTime < startTime),
      );
      answer(200, { code: 200, data: matching.reverse().slice(0, pageSize) });
    });
    const list = file(node, ['type,userId,targetId', '1,ann,nobody', 'private,ann,bo']);
    const from = [list, '--from', `http://${vendor.host}`, '--since', `${NOW - 60 * DAY}`, '--rate', '50'];
    const unclear = file(node, ['type,userId,targetId,ended_at', 'private,ann,bo,']);
    assert.match((await migrate(node, 'messages', from.with(0, unclear), 1)).text, /"ended_at"[^]*Nothing was changed/);
    assert.equal(vendor.paths.length, 0);
    const refused = await migrate(node, 'messages', from.slice(0, 3), 1);
    assert.match(refused.text, /covers the time since \d{4}-.*--since/);
    assert.match(refused.text, /code 1001: "wrong key". The import stops here/);
    assert.equal(vendor.paths.length, 1);
    const { text, counts } = await migrate(node, 'messages', [...from, '--from-key', 'old-key'], 1);
    assert.deepEqual(counts, { imported: 700, failed: 1 });
    assert.match(text, /:2: .* code 1002/);
    assert.ok(times.at(-1) - times[0] >= (times.length - 2) * 20);
    assert.deepEqual(
      await texts(node, 'bo', 'ann'),
      sent.map((_, n) => `${n}`),
    );
  });

  test('a recall holds if it comes while the file of its message is copied', async (t) => {
    const { node } = await start(t);
    const host = await serve(t, async (_, response) => {
      await node.backend.call('message/recall', {
        fromUserId: 'ann',
        targetId: 'bo',
        conversationType: 1,
        messageUID: 'secret',
        sentTime: 1,
      });
      response.end('bytes');
    });
    const log = file(node, [
      line('secret', NOW - DAY, { content: { content: 'secret', imageUri: `http://${host.host}/` } }),
    ]);
    await migrate(node, 'messages', [log, '--url', node.url, '--private-files-from', host.host]);
    assert.deepEqual(await history(await node.backend.connect('bo'), 1, 'ann'), ['(recalled)']);
  });

  test('a copied file ends with its last message, and is copied again for a further one', async (t) => {
    const { node, users } = await start(t);
    const host = await serve(t, ({ url }, response) => response.end(url));
    const photo = (id, n, path) =>
      line(id, NOW - DAY + n, { classname: 'RC:ImgMsg', content: { imageUri: `http://${host.host}/${path}` } });
    const run = (...lines) => importWithFiles(node, host, lines);
    const bo = await users.connect(node, 'bo');
    const links = async () => (await contents(bo)).map((content) => content?.imageUri);

    await run(photo('first', 0, 'twice'), photo('second', 1, 'twice'), photo('third', 2, 'once'));
    const [twice, , once] = await links();
    await recall(node, 'first');
    await recall(node, 'third');
    await ends(once);
    await assertContent(twice, Buffer.from('/twice'));

    await run(line('recall', NOW - DAY + 3, { classname: 'RC:RcCmd', content: { messageUId: 'second' } }));
    await ends(twice);

    await run(photo('fourth', 4, 'twice'));
    await assertContent((await links()).at(-1), Buffer.from('/twice'));
  });

  test('a copy also ends with a quote or a message of a custom class, and not before', async (t) => {
    const { node, users } = await start(t);
    const host = await serve(t, ({ url }, response) => response.end(url));
    const link = (path) => `http://${host.host}/${path}`;
    const quote = { content: 'Look', objName: 'RC:ImgMsg', referMsg: { imageUri: link('quoted') } };
    const lines = [
      line('photo', NOW - DAY, { classname: 'RC:ImgMsg', content: { imageUri: link('shared') } }),
      line('card', NOW - DAY + 1, { classname: 'App:Card', content: { picture: link('shared') } }),
      line('quote', NOW - DAY + 2, { classname: 'RC:ReferenceMsg', content: quote }),
    ];
    await importWithFiles(node, host, lines);
    const [, card, quoting] = await contents(await users.connect(node, 'bo'));

    await recall(node, 'photo');
    await recall(node, 'quote');
    await ends(quoting.referMsg.imageUri);
    await assertContent(card.picture, Buffer.from('/shared'));

    await recall(node, 'card');
    await ends(card.picture);
  });

  test(
    'copies stay if their messages are older than what an earlier retention has deleted',
    { skip: unlessLong },
    async (t) => {
      const second = (1 / 86_400).toFixed(8);
      const { node, users } = await start(t, {
        settings: () => ({ 'retention.messages': second, 'retention.unsent': 0 }),
      });
      const host = await serve(t, ({ url }, response) => response.end(url));
      await (
        await users.connect(node, 'ann')
      ).send({ kind: 1, target: 'bo', type: 'RC:TxtMsg', content: { content: 'expires' } });
      const before = await users.connect(node, 'bo');
      await until(async () => {
        await job(node, 'retention').run();
        return (await contents(before)).length === 0;
      }, 'the deletion');
      await node.kill();
      node.group.settings['retention.messages'] = 0;
      await node.start();

      const photo = (_, n) => {
        const content = { imageUri: `http://${host.host}/${n}` };
        return line(`photo${n}`, NOW - DAY + n, {
          targetId: `user${Math.floor(n / 100)}`,
          classname: 'RC:ImgMsg',
          content,
        });
      };
      const last = line('last', NOW - DAY + 900, {
        classname: 'RC:ImgMsg',
        content: { imageUri: `http://${host.host}/last` },
      });
      await importWithFiles(node, host, [...Array.from({ length: 900 }, photo), last]);
      // Its end shows that the node has checked the earlier files.
      const [{ imageUri }] = await contents(await users.connect(node, 'bo'));
      await recall(node, 'last');
      await ends(imageUri);

      for (let n = 0; n < 9; n++) {
        const { messages } = await (await users.connect(node, `user${n}`)).history(1, 'ann', { limit: 100 });
        assert.equal(messages.length, 100);
        for (const { content } of messages) assert.equal((await download(content.imageUri)).status, 200);
      }
    },
  );

  test('an edit of an imported message ends the copies that it omits, in any field', async (t) => {
    const { node, users } = await start(t);
    const host = await serve(t, ({ url }, response) => response.end(url));
    const link = (path) => `http://${host.host}/${path}`;
    await importWithFiles(node, host, [
      line('photo', NOW - DAY, { classname: 'RC:ImgMsg', content: { imageUri: link('photo'), extra: link('extra') } }),
      line('card', NOW - DAY + 1, { classname: 'App:Card', content: { picture: link('card') } }),
    ]);
    const [photo, card] = await contents(await users.connect(node, 'bo'));
    const edit = (msgUID, content) =>
      node.backend.call('message/private/modify', { fromUserId: 'ann', targetId: 'bo', msgUID, content });

    await edit('photo', { ...photo, name: 'Renamed' });
    await edit('card', { title: 'No picture' });
    await ends(card.picture);
    await assertContent(photo.extra, Buffer.from('/extra'));
  });

  test(
    'copies end with their messages after an import was interrupted and repeated',
    { skip: unlessLong },
    async (t) => {
      const { node, users } = await start(t);
      const host = await serve(t, ({ url }, response) => response.end(url));
      const pictures = Array.from({ length: 20 }, (_, n) => `http://${host.host}/${n}`);
      const card = (_, n) => line(`card${n}`, NOW - DAY + n, { classname: 'App:Card', content: { pictures } });
      const lines = Array.from({ length: 100 }, card);
      const bo = await users.connect(node, 'bo');

      const interrupted = Promise.allSettled([importWithFiles(node, host, lines)]);
      await until(async () => (await contents(bo)).length > 0, 'the first message');
      await node.kill();
      await node.start();
      await interrupted;
      await importWithFiles(node, host, lines);

      const [{ pictures: copies }] = await contents(await users.connect(node, 'bo'));
      for (let n = 0; n < lines.length; n++) await recall(node, `card${n}`);
      for (const copy of copies) await ends(copy);
    },
  );

  test('a verification finds files that were imported with another --url', async (t) => {
    const { node } = await start(t);
    const host = await serve(t, (_, response) => response.end('bytes'));
    const log = file(node, [line('photo', NOW - DAY, { content: { imageUri: `http://${host.host}/` } })]);
    await migrate(node, 'messages', [log, '--url', node.url, '--private-files-from', host.host]);
    await migrate(node, 'messages', [log, '--verify', '--url', node.url]);
    const { text } = await migrate(node, 'messages', [log, '--verify', '--url', `${node.url}/other`], 1);
    assert.match(text, /another address/);
  });

  test('a files.public_url that leads elsewhere gets a warning, and fails a verification', async (t) => {
    const host = await serve(t, ({ url }, response) => response.end(url));
    const { node } = await start(t, { settings: () => ({ 'files.public_url': `http://${host.host}` }) });
    const log = file(node, [line('photo', NOW - DAY, { content: { imageUri: `http://${host.host}/` } })]);
    const setting = ['--set', `files.public_url=http://${host.host}`];
    const words = [log, ...setting, '--url', node.url, '--private-files-from', host.host];
    assert.match((await migrate(node, 'messages', words)).text, /warning: .* answers with 200/);
    assert.match((await migrate(node, 'messages', [...words, '--verify'], 1)).text, /failed: .* other bytes/);
  });

  test('a verification does not take a login page for a copied file', async (t) => {
    const { node } = await start(t);
    const host = await serve(t, ({ url }, response) => {
      if (url.startsWith('/v1/files/')) response.writeHead(302, { location: '/login' }).end();
      else response.writeHead(url === '/v1/ping' ? 204 : 200).end(url);
    });
    const log = file(node, [line('photo', NOW - DAY, { content: { imageUri: `http://${host.host}/` } })]);
    const words = [log, '--url', `http://${host.host}`, '--private-files-from', host.host];
    await migrate(node, 'messages', words);
    assert.match((await migrate(node, 'messages', [...words, '--verify'], 1)).text, /copied file returns other bytes/);
  });

  test('a verification finds links that lead to another installation', async (t) => {
    const [{ node }, { node: other }] = await Promise.all([start(t), start(t)]);
    const host = await serve(t, (_, response) => response.end('bytes'));
    const log = file(node, [line('photo', NOW - DAY, { content: { imageUri: `http://${host.host}/` } })]);
    const words = [log, '--url', other.url, '--private-files-from', host.host];
    await migrate(node, 'messages', words);
    assert.match((await migrate(node, 'messages', [...words, '--verify'], 1)).text, /copied file answers with 404/);
    await other.stop();
    assert.match((await migrate(node, 'messages', [...words, '--verify'], 1)).text, /failed: .* may not lead/);
  });

  test('files are copied once, and only from listed hosts that pass the guard', async (t) => {
    const { node, users } = await start(t, { settings: () => ({ 'files.max_size': 1 }) });
    const other = await serve(t, (_, response) => response.end('secret'));
    let isDown = true;
    const host = await serve(t, ({ url }, response) => {
      const location = { '/moved': '/report', '/away': `http://${other.host}/` }[url];
      if (location) return response.writeHead(302, { location }).end();
      if (url === '/large') return response.write(Buffer.alloc(MIB + 1), () => response.end());
      response.writeHead({ '/gone': 404, '/down': isDown ? 403 : 200 }[url] ?? 200).end(`bytes of ${url}`);
    });
    const link = (path) => `http://${host.host}/${path}`;
    const links = [
      ...['report', 'report', 'moved', 'gone', 'large', 'down', 'away'].map(link),
      `http://${other.host}/`,
    ];
    const lines = links.map((fileUrl, n) =>
      line(`${n}`, NOW - DAY + n, { classname: 'RC:FileMsg', content: { name: '报告.txt', fileUrl } }),
    );
    const input = [file(node, [...lines, line(link('text'), NOW - 1, { msgUID: 'text' })]), '--url', node.url];

    const elsewhere = file(node, [line('x', NOW - DAY, { content: { imageUri: 'https://files.invalid/a' } })]);
    assert.match((await migrate(node, 'messages', [elsewhere, '--dry-run'])).text, /1 links to files.invalid are kept/);
    const guarded = await migrate(
      node,
      'messages',
      [file(node, [lines[0]]), '--url', node.url, '--files-from', host.host],
      1,
    );
    assert.match(guarded.text, /does not have a public address/);
    const dry = await migrate(node, 'messages', [...input, '--private-files-from', host.host, '--dry-run']);
    assert.deepEqual([dry.counts, host.paths], [{ 'would be imported': 9, 'files would be copied': 6 }, []]);
    const first = await migrate(node, 'messages', [...input, '--private-files-from', host.host], 1);
    assert.deepEqual(first.counts, { imported: 7, 'files copied': 2, 'imported without their files': 2, failed: 2 });
    isDown = false;
    const second = await migrate(
      node,
      'messages',
      [...input, '--private-files-from', host.host, '--files-from', other.host],
      1,
    );
    assert.deepEqual(second.counts, { imported: 1, 'already there': 7, 'files copied': 1, failed: 1 });
    assert.deepEqual([other.paths, host.paths.filter((path) => path === '/report').length], [[], 2]);

    const { messages } = await (await users.connect(node, 'bo')).history(1, 'ann');
    const [report, again, moved, gone, large, down, unlisted, text] = messages.map(
      ({ content }) => content.fileUrl ?? content.content,
    );
    assert.deepEqual(
      [again, gone, large, unlisted, text],
      [report, link('gone'), link('large'), links[7], link('text')],
    );
    for (const [url, path] of [
      [report, '/report'],
      [moved, '/report'],
      [down, '/down'],
    ])
      await assertContent(url, Buffer.from(`bytes of ${path}`));
    assert.deepEqual(
      (await node.backend.call('file/query', { userId: 'ann' })).files.map(({ name }) => name),
      Array(3).fill('报告.txt'),
    );
    await node.backend.call('user/erase', { userId: 'ann' });
    assert.equal((await download(report)).status, 410);
  });
});
