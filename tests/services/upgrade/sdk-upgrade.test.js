/** The SDK of the last release with a node of this version. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { until } from '../../support/wait.js';
import { TestWebSocket } from '../../support/websocket.js';
import { PUBLIC, room } from '../support/apps.js';
import { mixedCluster, skip } from '../support/mixed-cluster.js';
import { to } from '../support/wire.js';

const SHOW = room('show');

/** Imports the SDK that a node serves, with the modules that it imports. */
async function servedSdk(t, node) {
  const directory = mkdtempSync(join(tmpdir(), 'hongyan-sdk-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'package.json'), '{"type":"module"}');

  const paths = new Set(['/sdk/hongyan.js']);
  for (const path of paths) {
    const response = await fetch(node.url + path);
    assert.equal(response.status, 200, path);
    const source = await response.text();
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), source);
    for (const [, name] of source.matchAll(/^(?:import|export|\}).* from '(\..*?)';/gm))
      paths.add(join(dirname(path), name));
  }
  return import(pathToFileURL(join(directory, 'sdk/hongyan.js')));
}

test('the SDK of the old release chats with a new node, with and without the policy', { skip }, async (t) => {
  const { west, shop, forum } = await mixedCluster(t, PUBLIC);
  const { Hongyan, VERSION } = await servedSdk(t, west);
  assert.equal(VERSION, (await west.status()).version);

  const connect = async (app, token, transport) => {
    const client = new Hongyan({ url: app.node.url, node: 'home', WebSocket: TestWebSocket, transports: [transport] });
    client.received = [];
    client.addEventListener('message', ({ detail }) => client.received.push(detail));
    t.after(() => client.disconnect());
    await client.connect(token);
    return client;
  };
  const text = (where, content) => ({ ...where, type: 'RC:TxtMsg', content: { content } });

  for (const app of [shop, forum]) {
    const [ann, bo] = [
      await connect(app, await app.token('ann'), 'ws'),
      await connect(app, await app.token('bo'), 'poll'),
    ];
    await app.createGroup('club', ['ann', 'bo']);
    await app.createRoom('show');
    for (const client of [ann, bo]) await client.joinRoom('show');

    for (const [there, back] of [
      [to('bo'), to('ann')],
      [to('club', 3), to('club', 3)],
      [SHOW, SHOW],
    ]) {
      const sent = await ann.send(text(there, 'hello'));
      const received = await until(() => bo.received.find(({ id }) => id === sent.id), 'bo has the message');
      await bo.react(received, '👍');
      await ann.edit(sent, { content: 'edited' });
      await ann.recall(await ann.send(text(there, 'wrong')));
      await bo.send(text(back, 'reply'));

      const { messages } = await bo.history(back.kind, back.target);
      assert.deepEqual(messages.map(({ content }) => content.content).sort(), ['edited', 'reply', undefined]);
    }
    assert.equal((await bo.users(['ann'])).get('ann').name, 'ANN');

    // A refusal with a code that it does not know ends neither the session nor later messages.
    const whispered = await ann.send({ ...text(to('club', 3), 'psst'), to: ['bo'] }).then(
      () => 'ok',
      ({ code }) => code,
    );
    assert.equal(whispered, app === forum ? 'policy_directed' : 'ok');
    await ann.send(text(to('bo'), 'bye'));
  }
});
