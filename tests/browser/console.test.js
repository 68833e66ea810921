/** The console, as a new administrator uses it: without a terminal after the first link. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, before, describe } from 'node:test';
import { launch, newPage } from './support/browser.js';
import { Admin, Demo } from './support/console.js';
import { it } from './support/it.js';
import { DESK, Person, PHONE } from './support/person.js';
import { Server } from './support/server.js';

describe('the console', () => {
  let demo;
  let admin;

  before(async () => {
    Person.browser = await launch();
    demo = await Demo.start();
  });
  after(async () => {
    await Person.browser?.close();
    await demo?.stop();
  });

  /** Invites a list, and returns the CSV file with the links. */
  async function invite(lines, preview) {
    await admin.open('Users');
    await admin.press('Invite a list');
    await admin.page.getByLabel('People').fill(lines.join('\n'));
    await admin.sees(preview);
    await admin.press('Create the invitations');
    await admin.sees('invitations created');
    return admin.download('Download CSV');
  }

  async function openUser(name) {
    await admin.open('Users');
    await admin.page.getByLabel('Name or ID').fill(name);
    await admin.press('Search');
    await admin.sees('1 in total');
    await admin.press(name);
    await admin.sees('Connected now');
  }

  /** Accepts the invitation of a user in a CSV file. */
  async function accept(csv, id) {
    Person.server = { origin: new RegExp(`^"${id}",.*"(http[^"]+)"`, 'm').exec(csv)[1] };
    const person = await Person.arrive(id, DESK);
    await person.page.getByRole('button', { name: 'Accept the invitation' }).click();
    await person.page.locator('#chat').waitFor();
    return person;
  }

  it('a link works once, and only its button uses it', async () => {
    const link = await demo.link('--name', 'Ada');
    const other = await Admin.arrive(link, { ...PHONE, locale: 'zh-CN', colorScheme: 'dark' });
    await other.sees('链接仅可使用一次');
    assert.doesNotMatch(await other.page.evaluate('location.href'), /link=/);
    admin = await Admin.login(link);
    await other.press('登录');
    await other.sees('链接已被使用');
    await other.inspect('console-sign-in');
    await other.leave();
  });

  it('30 pasted people are invited, and one of them is removed later', async () => {
    const people = Array.from({ length: 30 }, (_, n) => `Person ${n + 10}\tp${n + 10}`);
    const csv = await invite(['Name\tUser ID', ...people, people[0]], '30 to invite, 2 skipped');
    assert.equal(new Set(csv.match(/http[^"]+#invite=[^"]+/g)).size, 30);
    const employee = await accept(csv, 'p39');
    await employee.page.locator('#me-name', { hasText: 'Person 39' }).waitFor();

    await openUser('Person 39');
    await admin.inspect('console-user');
    await admin.press('Remove');
    await admin.confirm('Remove Person 39 (p39)?', 'Remove');
    await employee.page.locator('#chat').waitFor({ state: 'hidden' });
    await employee.context.close();
    await admin.page.reload();
    await admin.sees('This person was removed');
  });

  it('a taken id gets a link only after a confirmation, and keeps its name', async () => {
    await admin.open('Users');
    await admin.press('Invite a person');
    await admin.page.getByLabel('User ID').fill('p20');
    await admin.page.getByLabel('Name (optional)').fill('Newcomer');
    await admin.confirm('Invite a person', 'Create the link');
    assert.doesNotMatch(await admin.page.content(), /#invite=/);
    await admin.confirm('This ID belongs to Person 20 (p20)', 'Same person: create a link');
    await admin.confirm('Invitation for Person 20 (p20)', 'Close');

    const csv = await invite(['p21, Newcomer', 'p39', 'n1', 'n2'], '4 to invite');
    assert.match(csv, /^"p21","Person 21","This ID belongs to Person 21",""/m);
    await admin.sees('restore them first');
    await admin.press('New links for the existing users');
    await admin.confirm('New links for 1 existing user?', 'Create new links');
    await admin.sees('3 invitations created');
    await admin.press('Users');
    await admin.confirm('Leave without the links?', 'Cancel');
    assert.match(await admin.download('Download CSV'), /^"p21","Person 21","Existing user","http/m);

    await openUser('Person 22');
    await admin.press('New invitation');
    await admin.page.getByRole('button', { name: 'Create the link' }).click();
    await admin.page.getByRole('button', { name: 'Close' }).click();
  });

  it('it says so if people cannot find each other by name, and gives a new app edition 2', async (t) => {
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
    assert.match(server.command('app', 'show', 'shop'), /api_edition\W+2/);
    await newcomer.page.reload();
    const edition = newcomer.page.getByLabel('Server API edition');
    assert.equal(await edition.inputValue(), '2');
    await edition.selectOption('1');
    await newcomer.press('Save');
    await newcomer.confirm('Shop', 'Save');
    assert.match(server.command('app', 'show', 'shop'), /api_edition\W+1/);
    await newcomer.leave();
  });

  it('it says why a message has not arrived', async () => {
    await demo.server.api('user/blacklist/add', { userId: 'p13', blackUserId: 'p10' });
    const blocked = {
      fromUserId: 'p10',
      toUserId: 'p13',
      objectName: 'RC:TxtMsg',
      content: '{"content":"Hi"}',
      verifyBlacklist: '1',
    };
    await demo.server.api('message/private/publish', blocked);
    await demo.server.api('message/private/publish', {
      fromUserId: 'p10',
      toUserId: 'p11',
      objectName: 'RC:TxtMsg',
      content: '{"content":"Lunch?"}',
    });
    await admin.open('Messages');
    await admin.page.getByLabel('Sender').fill('p10');
    await admin.page.getByLabel('Receiver').fill('p11');
    await admin.press('Search');
    await admin.sees('The receiver has blocked the sender.');
    await admin.press('Trace');
    await admin.sees('It waits, because the receiver is offline.');
    await admin.sees('eu-1 has accepted it');
    assert.doesNotMatch(await admin.page.content(), /Lunch/);
    await admin.press('Show the content');
    await admin.sees('Lunch?');
    await admin.open('Audit log');
    await admin.sees('messages.content');
  });

  it('a group gets an owner and a manager, loses its announcement, and is dismissed', async () => {
    await admin.open('Apps');
    await admin.page.getByLabel('Contacts and hosted groups', { exact: true }).selectOption('On');
    await admin.page.getByLabel('Custom fields of profiles').fill('team');
    await admin.press('Save');
    await admin.confirm('Change the settings of', 'Save');
    await demo.server.api('group/create', { groupId: 'club', groupName: 'Club', userId: 'p30' });
    await demo.server.api('group/join', { groupId: 'club', groupName: 'Club', userId: 'p31' });
    await admin.open('Groups');
    await admin.press('Club');
    await admin.press('Choose an owner');
    await admin.page.getByLabel('ID of a member').fill('p30');
    await admin.confirm('Choose an owner for Club (club)', 'Choose an owner');
    await admin.sees('The owner approves');

    await demo.server.api('entrust/group/profile/update', {
      groupId: 'club',
      groupProfile: '{"announcement":"<b>Cheap</b> watches"}',
    });
    await demo.server.api('entrust/group/member/set', { groupId: 'club', userId: 'p31', nickname: 'Goose' });
    await admin.press('Make owner: Person 31 (p31)');
    await admin.confirm('Make Person 31 (p31) the owner?', 'Make owner');
    await admin.press('Make manager: Person 30 (p30)');
    await admin.confirm('Make Person 30 (p30) a manager?', 'Make manager');
    await admin.page.getByRole('row', { name: /p30 Manager/ }).waitFor();
    await admin.page.getByRole('row', { name: /p31 Owner Goose/ }).waitFor();
    await admin.sees('<b>Cheap</b> watches');
    await admin.inspect('console-hosted-group');
    await admin.press('Clear texts');
    await admin.confirm('Clear the texts of Club (club)?', 'Clear texts');
    await admin.sees('This group has no announcement');
    await admin.press('Dismiss the group');
    await admin.confirm('Dismiss Club (club)?', 'Dismiss the group');
    await admin.page.getByRole('heading', { name: 'Groups' }).waitFor();
    await admin.open('Audit log');
    await admin.sees('Clear the texts of a group');
  });

  it('the page of a user shows the profile and the friends', async () => {
    await demo.server.api('user/profile/set', {
      userId: 'p30',
      userProfile: '{"location":"Rome","gender":2}',
      userExtProfile: '{"team":"Sales"}',
    });
    await demo.server.api('friend/add', { userId: 'p30', targetId: 'p31', optType: '2' });
    await openUser('Person 30');
    for (const text of ['Rome', 'Female', 'Sales', 'Friends (1)']) await admin.sees(text);
    await admin.press('Person 31');
    await admin.page.getByRole('link', { name: 'Person 30' }).waitFor();
  });

  it('hostile names stay text, also in CSV', async () => {
    const markup = '<img src=x onerror=alert(1)>';
    const csv = await invite(
      [`markup\t${markup}`, '@formula\t=HYPERLINK("x")', `${'w'.repeat(64)}\t\u202eevil`],
      '3 to invite',
    );
    assert.ok(csv.startsWith('\ufeff"User ID"'));
    assert.ok(csv.includes('\r\n"\'@formula","\'=HYPERLINK(""x"")"'), csv);
    await admin.page.setViewportSize(PHONE.viewport);
    await admin.inspect('console-invitations');
    await admin.page.setViewportSize(DESK.viewport);
    await openUser(markup);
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
    await openUser('Person 12');
    await admin.sees('Active');
    assert.ok(requests.includes(address));
    assert.deepEqual(
      requests.filter((url) => url.endsWith('/console.js')),
      [],
    );
    await page.context().close();
  });

  it('a region fails and returns', async () => {
    demo.type('cut us');
    await admin.open('Overview');
    await admin.sees('Nodes that work: 2 of 3.');
    await admin.sees('A node cannot be reached: us-1');
    assert.match(await admin.page.locator('.map-node.bad').textContent(), /us-1.*Unreachable/);

    await openUser('Person 14');
    await admin.sees('No answer from us-1.');
    assert.doesNotMatch(await admin.page.locator('main').textContent(), /offline/);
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
