/** Builds the examples from the packed SDK, outside the checkout, and uses them with a real node. */

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { RealNode } from '../../support/real-node.js';
import { client, text } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';
import { launch } from '../support/browser.js';
import { it } from '../support/it.js';
import { copySdk } from '../support/sdk-copy.js';
import { binary } from '../support/server.js';

const root = join(import.meta.dirname, '../../..');
const folder = await mkdtemp(join(tmpdir(), 'hongyan-examples-'));
const KEY = 'test';
const SECRET = 'not-a-secret-but-long-enough-to-sign-tokens';
const node = new RealNode(binary, { HONGYAN_APPS: `${KEY}:${SECRET}` });
let browser;

async function run(directory, command, ...list) {
  try {
    return (await promisify(execFile)(command, list, { cwd: directory })).stdout;
  } catch (error) {
    assert.fail(`${command} ${list.join(' ')}\n${error.stdout}${error.stderr}`);
  }
}

const installed = {};
function install(name) {
  const directory = join(folder, 'examples', name);
  installed[name] ??= (async () => {
    await cp(join(root, 'examples', name), directory, {
      recursive: true,
      filter: (path) => !/(node_modules|package-lock\.json|bot-state)$/.test(path),
    });
    await run(directory, 'npm', 'install', '--prefer-offline', '--no-audit', '--no-fund');
    return directory;
  })();
  return installed[name];
}

const built = {};
/** Builds an example once, and returns the directory of its pages. */
function build(directory) {
  return (built[directory] ??= run(directory, 'npm', 'run', 'build').then(() => join(directory, 'dist')));
}

/** A web server for a single-page application: unknown paths return the start page. */
async function site(t, directory) {
  const server = createServer(async ({ url }, response) => {
    const isScript = /^[\w/-]+(\.[\w-]+)*\.js$/.test(url);
    response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html');
    response.end(
      await readFile(join(directory, isScript || url === '/element.html' ? url : 'index.html')).catch(() => ''),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const page = await browser.newPage();
  t.after(async () => {
    await page.close();
    server.close().closeAllConnections();
  });
  await page.goto(`http://127.0.0.1:${server.address().port}/`);
  return page;
}

async function connect(t, name) {
  const one = client(node);
  t.after(() => one.disconnect());
  await one.connect(await node.token(name));
  return one;
}

before(async () => {
  await mkdir(join(folder, 'sdk/js'), { recursive: true });
  await run(await copySdk(join(folder, 'sources')), 'npm', 'pack', '--pack-destination', join(folder, 'sdk/js'));
  await node.start();
  browser = await launch();
});

after(async () => {
  await browser?.close();
  await node.remove();
  await rm(folder, { recursive: true });
});

for (const name of ['react', 'vue']) {
  it(`the ${name} example shows history, sends and receives`, async (t) => {
    const directory = await install(name);
    const peer = await connect(t, `${name}-peer`);
    const token = await node.token(name);
    await peer.send(text('earlier', name));
    const page = await site(t, await build(directory));
    for (const [field, value] of Object.entries({ url: node.url, token, peer: peer.user }))
      await page.locator(`[name=${field}]`).fill(value);
    await page.click('button');
    const lines = () => page.$$eval('li', (items) => items.map((item) => item.textContent));
    await until(async () => (await lines()).length === 1, 'history is shown');
    await page.locator('[name=text]').fill('<b>hello</b>');
    await page.click('button');
    await until(() => peer.texts().includes('<b>hello</b>'), 'the message arrives');
    await peer.send(text('answer', name));
    await until(async () => (await lines()).length >= 3, 'the answer is shown');
    assert.deepEqual(await lines(), [`${name}-peer: earlier`, `${name}: <b>hello</b>`, `${name}-peer: answer`]);

    await page.goto(`${page.url()}element.html`);
    for (const [field, value] of Object.entries({ url: node.url, token }))
      await page.locator(`[name=${field}]`).fill(value);
    await page.click('button');
    await page.getByText('2 unread', { exact: true }).waitFor();
    await page.locator('.chat-open', { hasText: 'answer' }).click();
    await page.getByText('0 unread', { exact: true }).waitFor();
    await page.locator('#emoji').click(); // a part that is loaded on first use
    await page.getByLabel('Search emoji').fill('sunglasses'); // its list comes from the node
    await page.locator('.emoji button', { hasText: '😎' }).click();
    await page.locator('#send').click();
    await until(() => peer.texts().includes('😎'), 'the element sends');
  });
}

it('the react example sends a message that waits for the network, although the user has gone to another chat', async (t) => {
  const directory = await install('react');
  const peer = await connect(t, 'waiting-peer');
  const page = await site(t, await build(directory));
  let isOnline = false;
  await page.routeWebSocket('**/v1/ws', (socket) => (isOnline ? socket.connectToServer() : socket.close()));
  await page.route(`${node.url}/**`, (route) => route.abort());
  await page.reload();
  for (const [field, value] of Object.entries({ url: node.url, token: await node.token('roamer'), peer: peer.user }))
    await page.locator(`[name=${field}]`).fill(value);
  await page.click('button');

  await page.locator('[name=text]').fill('on my way');
  await page.click('button');
  await page.locator('[name=peer]').fill('somebody-else');
  await page.locator('[name=peer]').blur();
  isOnline = true;
  await until(() => peer.texts().includes('on my way'), 'the message arrives');
});

it('the component and the hook for React share one session, also while no chat is shown', async (t) => {
  const peer = await connect(t, 'badge-peer');
  const page = await site(t, await build(await install('react')));
  const sockets = [];
  page.on('websocket', (socket) => sockets.push(socket));
  await page.goto(`${page.url()}element.html`);
  for (const [field, value] of Object.entries({ url: node.url, token: await node.token('badge') }))
    await page.locator(`[name=${field}]`).fill(value);
  await page.click('button');
  await page.getByText('Nobody has written to you yet.').waitFor();

  await page.getByRole('button', { name: 'Home' }).click();
  assert.ok(await page.locator('hongyan-chat').isHidden());
  await peer.send(text('are you there?', 'badge'));
  await page.getByText('1 unread', { exact: true }).waitFor();
  await page.getByRole('button', { name: 'Inbox' }).click();
  await page.locator('.chat-open', { hasText: 'are you there?' }).click();
  await page.getByText('0 unread', { exact: true }).waitFor();
  assert.equal(sockets.length, 1);

  const order = await peer.send({ kind: 1, target: 'badge', type: 'app:Order', content: { id: 7 } });
  await page.getByRole('button', { name: 'Order 7' }).click();
  await peer.send(text('a change of the count renders the page again', 'badge'));
  await page.locator('.message', { hasText: 'a change of the count' }).waitFor();
  await page.getByRole('button', { name: 'Order 7 is on its way' }).waitFor();
  await peer.recall(order);
  await page.getByRole('button', { name: 'Order 7' }).waitFor({ state: 'detached' });
});

it('a server can render the components for React', async () => {
  const script = `
    import { Chat, ChatProvider, useUnread } from 'hongyan/react';
    import { createElement as h } from 'react';
    import { renderToString } from 'react-dom/server';
    const Badge = () => h('b', null, useUnread());
    console.log(renderToString(h(ChatProvider, { token: 'secret' }, h(Badge), h(Chat, { with: 'bo' }, 'a slot'))));`;
  const directory = await install('react');
  const printed = await run(directory, process.execPath, '--input-type=module', '-e', script);
  assert.equal(printed, '<b>0</b><div style="display:contents"></div><span hidden=""></span>\n');
  assert.match(await readFile(join(directory, 'node_modules/hongyan/dist/chat/react.js'), 'utf8'), /^"use client"/);
});

/** Checks a file of an example's project with TypeScript, the declarations of packages included. */
async function checkTypes(example, name, source) {
  const directory = await install(example);
  await writeFile(join(directory, name), source);
  const tsc = join(await install('react'), 'node_modules/.bin/tsc');
  const options = '--ignoreConfig --noEmit --strict --target es2022 --module esnext --moduleResolution bundler';
  await run(directory, tsc, ...options.split(' '), '--jsx', 'react-jsx', name);
}

it('the declarations type the tag for JSX and Vue, and need neither framework', async () => {
  await checkTypes(
    'react',
    'tag.tsx',
    `import 'hongyan/chat.js';
    import type { HongyanChat } from 'hongyan/chat.js';
    import { Chat } from 'hongyan/react';
    import { useRef } from 'react';
    const ref = useRef<HongyanChat>(null);
    <hongyan-chat ref={ref} key="a" className="wide" floating getToken={() => fetch('/')} onunread={(e) => e.detail.total + 1} />;
    <Chat ref={ref} chatTitle="Help" texts={{ close: 'Shut' }} onPerson={(e) => e.detail.user.length} />;
    // @ts-expect-error
    <hongyan-chat theme="pink" />;
    // @ts-expect-error
    <Chat onUnread={(e) => e.detail.user} />;`,
  );
  await checkTypes(
    'vue',
    'tag.ts',
    `import 'hongyan/chat.js';
    import type { GlobalComponents } from 'vue';
    type Props = InstanceType<GlobalComponents['hongyan-chat']>['$props'];
    ({ with: 'bo', onUnread: (e) => e.detail.total + 1 }) satisfies Props;
    // @ts-expect-error
    ({ theme: 'pink' }) satisfies Props;`,
  );
  await checkTypes('bot', 'tag.ts', `import 'hongyan/chat.js'; document.createElement('hongyan-chat').unread + 1;`);
});

it('the declarations type methods and events, and reject mistakes', async () => {
  const directory = await install('react');
  await writeFile(
    join(directory, 'types.ts'),
    `
    import { Hongyan, HongyanError, type Options } from 'hongyan';
    import { Hongyan as Minified } from 'hongyan/hongyan.min.js';
    import type { Actions, Renderer, Subject } from 'hongyan/chat.js';
    const options: Options = { url: 'https://im.example.com', node: 'home' };
    const client: Hongyan = new Minified(options);
    client.addEventListener('presence', ({ detail }) => detail.online satisfies boolean);
    client.addEventListener('kick', ({ detail }) => detail satisfies HongyanError);
    client satisfies EventTarget;
    (await client.history(1, 'bo')).messages[0].id satisfies string;
    const chat = document.createElement('hongyan-chat');
    chat.addEventListener('unread', ({ detail }) => detail.total satisfies number);
    chat.renderers = { 'app:Order': { render: ({ content }) => String(content.id) } satisfies Renderer };
    (await chat.send('hi', { with: 'bo' })).id satisfies string;
    chat.subject = { title: 'Road bike', link: '/bikes/7' } satisfies Subject;
    chat.prepare = ({ group }) => fetch('/chats/' + group);
    chat.actions = { message: [{ label: 'Save', run: ({ id }, { group }) => id + group, shows: ({ mine }) => mine }] } satisfies Actions;
    chat.actions = { composer: [{ label: 'Thanks', run: ({ group }) => chat.insert('Thanks, ' + group) }] };
    chat.getTranslation = ({ text, language }) => fetch('/translate/' + language, { method: 'POST', body: text });
    chat.getTranscript = async ({ url }) => ({ text: url });
    (await client.groups())[0].subject?.title satisfies string | undefined;
    (await client.members(3, 'bike')).peer satisfies string | undefined;
    // @ts-expect-error
    chat.subject = { text: 'no title' };
    // @ts-expect-error
    chat.actions = { conversation: [{ label: 'Close' }] };
    // @ts-expect-error
    chat.open({ user: 'bo' });
    // @ts-expect-error
    client.addEventListener('presence', ({ detail }) => detail.content);
    // @ts-expect-error
    client.addEventListener('mesage', ({ detail }) => detail);
    // @ts-expect-error
    client.send({ kind: 'private', target: 'bo', type: 'RC:TxtMsg', content: {} });
  `,
  );
  for (const [module, resolution] of [
    ['nodenext', 'nodenext'],
    ['esnext', 'bundler'],
  ]) {
    const options = [
      '--ignoreConfig',
      '--noEmit',
      '--strict',
      '--target',
      'es2022',
      '--module',
      module,
      '--moduleResolution',
      resolution,
    ];
    await run(directory, 'npx', '--no-install', 'tsc', ...options, 'types.ts');
  }
});

it('a server can import the element', async () => {
  const printed = await run(
    await install('bot'),
    process.execPath,
    '--input-type=module',
    '-e',
    "console.log(Object.keys(await import('hongyan/chat.js')).join())",
  );
  assert.equal(printed, 'HongyanChat\n');
});

it('each documented event has a type', async () => {
  const table = /^## Events[^]*?\n\n(\|[^]*?)\n\n/m.exec(
    await readFile(join(root, 'docs/sdk-reference.md'), 'utf8'),
  )[1];
  const documented = [...table.matchAll(/^\| `(\w+)`/gm)].map(([, name]) => name);
  const typed = [...(await readFile(join(root, 'sdk/js/events.js'), 'utf8')).matchAll(/@property .*\} (\w+)$/gm)].map(
    ([, name]) => name,
  );
  assert.ok(documented.includes('message'));
  assert.deepEqual(
    documented.filter((name) => !typed.includes(name)),
    [],
  );
});

it('the minified bundle works, and says that it lacks a url if another server hosts it', async (t) => {
  const directory = join(await install('bot'), 'node_modules/hongyan/dist');
  const page = await site(t, directory);
  const result = await page.evaluate(
    async ([url, token]) => {
      const { Hongyan } = await import('/hongyan.min.js');
      const lost = new Hongyan();
      const { code, message } = await lost.connect(token).catch((error) => error);
      const { user } = await new Hongyan({ url }).connect(token);
      return { code, advice: message.includes('new Hongyan({ url'), state: lost.state, user };
    },
    [node.url, await node.token('minified')],
  );
  assert.deepEqual(result, { code: 'no_url', advice: true, state: 'closed', user: 'minified' });
  const { Hongyan } = await import(pathToFileURL(join(directory, 'hongyan.min.js')));
  assert.throws(() => new Hongyan(), /url is missing/);
});

it('the bot answers once, although it is killed and loses its state', async (t) => {
  const directory = await install('bot');
  const withSecret = { HY_URL: node.url, HY_KEY: KEY, HY_SECRET: SECRET };
  const withToken = { HY_URL: node.url, HY_TOKEN: await node.token('bot') };
  let bot;
  const start = (env) =>
    (bot = spawn(process.execPath, ['bot.js'], { cwd: directory, env, stdio: ['ignore', 'ignore', 'inherit'] }));
  const kill = () => bot.kill('SIGKILL') && once(bot, 'exit');
  t.after(kill);
  const ann = await connect(t, 'ann');
  const questions = [];
  const ask = () => ann.send(text(`${questions.push(0)}`, 'bot'));
  const answered = () => until(() => ann.texts().length >= questions.length, 'all questions are answered');
  for (const losesState of [false, false, true, false]) {
    await ask();
    start(withSecret);
    await answered();
    await ask();
    await kill();
    if (losesState) await rm(join(directory, 'bot-state'), { recursive: true });
  }
  await ask();
  start(withToken);
  await answered();
  const { messages } = await ann.history(1, 'bot', { limit: 100 });
  const answers = messages.filter((message) => !message.mine).map((message) => message.content.content);
  assert.deepEqual(
    answers,
    questions.map((_, index) => `You wrote: ${index + 1}`),
  );
});
