/** The chat page and both SDKs over HTTPS: behind the shipped nginx site and its variants, and directly with HTTP/2. */

import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { Machine } from '../../services/support/machine.js';
import { needs } from '../../support/needs.js';
import { launch } from '../support/browser.js';
import { it } from '../support/it.js';
import { Person } from '../support/person.js';

const subPath = (site) =>
  site.replace(/location \/ \{(\s+proxy_pass)/, 'location /im/ {$1').replace('Prefix ""', 'Prefix /im');
const withoutUpgrade = (site) => site.replace(/.*proxy_set_header (Upgrade|Connection).*\n/g, '');
const keepingPath = (site) => site.replace(/(proxy_pass \S+)\/;/, '$1;');

before(async () => {
  // The option of a context does not apply to the script of a service worker.
  Person.browser = await launch(['--ignore-certificate-errors']);
});
after(() => Person.browser.close());

/** Two people log in with tokens and chat. Returns the page of one. */
async function chat(t, machine, base) {
  Person.server = { origin: `${base}/` };
  const people = [];
  for (const name of ['ann', 'bo']) {
    const person = await Person.arrive(name, { ignoreHTTPSErrors: true, serviceWorkers: 'allow' });
    t.after(() => person.context.close());
    await person.page.getByLabel('Access token').fill(await machine.token(name));
    await person.page.getByLabel('Access token').press('Enter');
    await person.page.locator('#chat').waitFor();
    people.push(person);
  }
  const [ann, bo] = people;
  await ann.begin('bo');
  await ann.say('over HTTPS');
  await bo.open('ann');
  await bo.message('over HTTPS').waitFor();
  assert.deepEqual([...ann.faults, ...bo.faults], []);
  return ann.page;
}

/** Connects with each SDK, without naming the node. */
async function connectSdks(page, base, token) {
  await page.goto(`${base}/v1/nodes`);
  await page.addScriptTag({ url: `${base}/sdk/RongIMLib.js` });
  return page.evaluate(
    async ([base, token]) => {
      const { Hongyan } = await import(`${base}/sdk/hongyan.js`);
      const { RongIMClient } = globalThis.RongIMLib;
      RongIMClient.init('test');
      const old = new Promise((onSuccess, onError) =>
        RongIMClient.connect(token, { onSuccess, onError, onTokenIncorrect: onError }),
      );
      return [(await new Hongyan().connect(token)).user, await old];
    },
    [base, token],
  );
}

for (const [name, path, change, transport] of [
  ['the shipped site', '', undefined, 'websocket'],
  ['a sub-path', '/im', subPath, 'websocket'],
  [
    'a sub-path that stays in requests, without WebSocket',
    '/im',
    (site) => keepingPath(withoutUpgrade(subPath(site))),
    'polling',
  ],
]) {
  it(`behind nginx: ${name}`, { skip: needs('nginx') }, async (t) => {
    const machine = await Machine.create(t);
    machine.configure('origins = ["https://other.example"]\nproxy.trusted = ["127.0.0.1"]');
    await machine.start();
    const base = `https://127.0.0.1:${await machine.nginx(change)}${path}`;
    const page = await chat(t, machine, base);
    assert.equal(await machine.metric(`hongyan_sessions{transport="${transport}"}`), 2);
    assert.deepEqual(await connectSdks(page, base, await machine.token('cy')), ['cy', 'cy']);
  });
}

it('without a proxy, the page loads over HTTP/2 and uses a WebSocket', async (t) => {
  const machine = await Machine.create(t);
  machine.certificate('own');
  machine.configure('tls = { certificate = "own.pem", key = "own.key" }');
  await machine.start();
  const page = await chat(t, machine, `https://127.0.0.1:${machine.port}`);
  assert.equal(await page.evaluate(() => performance.getEntriesByType('navigation')[0].nextHopProtocol), 'h2');
  assert.equal(await machine.metric('hongyan_sessions{transport="websocket"}'), 2);
});
