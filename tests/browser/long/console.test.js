/** The console with other settings, hostile names, a reader, another origin, and a region that fails. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, before, describe } from 'node:test';
import { launch, newPage } from '../support/browser.js';
import { Admin, Demo } from '../support/console.js';
import { it } from '../support/it.js';
import { DESK, Person, PHONE } from '../support/person.js';
import { Server } from '../support/server.js';

describe('the console', () => {
  let demo;
  let admin;

  before(async () => {
    Person.browser = await launch();
    demo = await Demo.start();
    for (const n of [10, 12, 14, 15]) await demo.server.token(`p${n}`, `Person ${n}`);
    admin = await Admin.login(await demo.link('--name', 'Ada'));
  });
  after(async () => {
    await Person.browser?.close();
    await demo?.stop();
  });

  it('it says so if people cannot find each other by name, and gives a new app the policy public', async (t) => {
    const server = await Server.start();
    t.after(() => server.remove());
    await server.stop();
    server.env.HONGYAN_GROUPS_USER_SEARCH = 'false';
    await server.up();
    const newcomer = await Admin.login(server.command('console'));
    await newcomer.sees('set groups.user_search = true');
    await newcomer.press('Invite a list');
    await newcomer.sees('One person on each line');
    await newcomer.sees('set groups.user_search = true');

    await newcomer.open('Apps');
    await newcomer.press('Create an app');
    const dialog = newcomer.page.getByRole('dialog');
    await dialog.getByLabel('Name of the app').fill('Shop');
    await dialog.getByLabel('App key').fill('shop');
    await newcomer.shot('console-new-app');
    await newcomer.confirm('Create an app', 'Create');
    assert.match(server.command('app', 'show', 'shop'), /policy\W+public/);
    await newcomer.page.reload();
    await newcomer.page.getByLabel('Policy', { exact: true }).selectOption('trusted');
    await newcomer.page.getByLabel('What users of a public app may do anyway').fill('lookup');
    await newcomer.page.getByLabel('Messages per minute').fill('20');
    await newcomer.press('Save');
    await newcomer.confirm('Shop', 'Save');
    assert.match(server.command('app', 'show', 'shop'), /sends_per_minute = 20/);
    await newcomer.sees('rules.allow has no effect');
    await newcomer.leave();
  });

  it('hostile names stay text, also in CSV', async () => {
    const markup = '<img src=x onerror=alert(1)>';
    const csv = await admin.invite(
      [`markup\t${markup}`, '@formula\t=HYPERLINK("x")', `${'w'.repeat(64)}\t\u202eevil`],
      '3 to invite',
    );
    assert.ok(csv.startsWith('\ufeff"User ID"'));
    assert.ok(csv.includes('\r\n"\'@formula","\'=HYPERLINK(""x"")"'), csv);
    await admin.page.setViewportSize(PHONE.viewport);
    await admin.inspect('console-invitations');
    await admin.page.setViewportSize(DESK.viewport);
    await admin.openUser(markup);
    await admin.press('Ban');
    await admin.confirm(`Ban ${markup} (markup)?`, 'Ban');
    await admin.sees('Banned until');
    assert.equal(await admin.page.locator('img:not(.logo)').count(), 0);
  });

  it('a reader gets no controls, and is signed out by a revocation', async () => {
    const reader = await Admin.login(await demo.link('--role', 'read', '--name', 'Rita'));
    await reader.open('Users');
    await reader.press('Person 10');
    await reader.sees('Connected now');
    assert.deepEqual(await reader.page.locator('main button:visible').allTextContents(), []);
    await admin.open('Access');
    await admin.press('Revoke: Rita');
    await admin.confirm('Revoke the access of Rita?', 'Revoke');
    await reader.page.goBack();
    await reader.sees('Your login has expired or was revoked.');
    await reader.leave();
  });

  it('a page of another origin can neither call nor frame it', async (t) => {
    const address = new URL('.', admin.page.url()).href;
    const token = await admin.page.evaluate("localStorage.getItem('hongyan.console.token:/console/')");
    assert.ok(token);
    const site = createServer((_, response) =>
      response.writeHead(200, { 'content-type': 'text/html' }).end(`<iframe src="${address}"></iframe>`),
    );
    await once(site.listen(0, '127.0.0.1'), 'listening');
    t.after(() => site.close().closeAllConnections());
    const page = await newPage(Person.browser, DESK);
    const requests = [];
    page.on('request', (request) => requests.push(request.url()));
    await page.goto(`http://127.0.0.1:${site.address().port}/`, { waitUntil: 'domcontentloaded' });

    const request = { method: 'POST', headers: { 'content-type': 'application/json', 'hongyan-console-token': token } };
    request.body = JSON.stringify({ app: demo.server.key, user: 'p12' });
    const send = (mode) =>
      page.evaluate(
        ([url, options]) =>
          fetch(url, options).then(
            ({ type }) => type,
            () => 'refused',
          ),
        [`${address}api/users.ban`, { ...request, mode }],
      );
    assert.equal(await send('cors'), 'refused');
    await send('no-cors');
    await admin.openUser('Person 12');
    await admin.sees('Active');
    assert.ok(requests.includes(address));
    assert.deepEqual(
      requests.filter((url) => url.endsWith('/console.js')),
      [],
    );
    await page.context().close();
  });

  it('a region fails and returns', async () => {
    const early = await Admin.login(await demo.link());
    await early.openUser('Person 15');
    demo.type('cut us');
    await admin.open('Overview');
    await admin.sees('Nodes that work: 2 of 3.');
    await admin.sees('A node cannot be reached: us-1');
    assert.match(await admin.page.locator('.map-node.bad').textContent(), /us-1.*Unreachable/);

    // This page was loaded before the cut.
    const [account] = (await early.download('Export')).split('\n');
    assert.equal(JSON.parse(account).userId, 'p15');
    await early.page.getByRole('dialog').getByText('No answer from us-1.').waitFor();
    await early.confirm('The export may be incomplete', 'Close');
    await early.press('Erase');
    await early.page.getByRole('dialog').getByRole('textbox').fill('p15');
    await early.confirm('Erase the data of Person 15 (p15)?', 'Erase');
    await early.confirm('The change has not reached all nodes', 'Close');
    await early.leave();

    await admin.openUser('Person 14');
    await admin.sees('No answer from us-1.');
    assert.doesNotMatch(await admin.page.locator('main').textContent(), /offline/);
    await admin.sees('No answer from us-1. An export or an erasure can miss');
    await admin.press('Remove');
    await admin.confirm('Remove Person 14 (p14)?', 'Remove');
    await admin.page.getByRole('dialog').getByText('There is no link to us-1. Sessions there continue').waitFor();
    await admin.confirm('The change has not reached all nodes', 'Close');
    await admin.open('Overview');
    await admin.sees('A node cannot be reached');
    demo.type('join us');
    await admin.inspect('console-overview');
    await admin.sees('All nodes work.');
    await admin.leave();
  });
});
