/** Groups with an owner on the chat page and in the element. All tests use one server, so each has its own users. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { publishText } from '../../support/server-api.js';
import { connect, inspect, useChatPage } from '../support/chat-page.js';
import { agree, configure, dialog, enter, login, notice, openPanel, press, shows, write } from '../support/contacts.js';
import { it } from '../support/it.js';
import { DESK, Person, PHONE } from '../support/person.js';
import { Visitor } from '../support/site.js';
import { until } from '../../support/wait.js';

useChatPage(['--set', 'files.reserve=16']);

const say = (client, target, content) => client.send({ kind: 3, target, type: 'RC:TxtMsg', content: { content } });

describe('hosted groups on the chat page', () => {
  it('are managed, transferred, left and dismissed', async (t) => {
    const [owner, emil, fay] = await Promise.all(['dora', 'emil', 'fay', 'gus'].map((id) => connect(t, id)));
    const { target } = await owner.hosted.create('Choir', { users: ['emil', 'fay'] });
    const dora = await login('Dora');
    await say(fay, target, 'Buy cheap watches');
    await dora.open('Choir');
    await dora.page.getByRole('button', { name: 'Contact info of Fay' }).click();
    await dialog(dora, 'Contact info').getByRole('switch', { name: 'Manager' }).waitFor();
    await inspect(dora, 'member-card-desk');
    await press(dialog(dora, 'Contact info'), 'Remove from the group');
    await agree(dora);
    await notice(dora, 'You removed Fay');

    const panel = await openPanel(dora);
    await press(panel, 'Add members');
    assert.equal(await dialog(dora, 'Add members').getByRole('checkbox', { name: 'Emil' }).isDisabled(), true);
    await dialog(dora, 'Add members').getByRole('checkbox', { name: 'Gus' }).click();
    await press(dialog(dora, 'Add members'), 'Add (1)');
    await press(panel, 'Managers');
    await dialog(dora, 'Managers').getByRole('checkbox', { name: 'Gus' }).click();
    await press(dialog(dora, 'Managers'), 'Save');
    await shows(panel.locator('.person-name, .tag'), ['Dora', 'Owner', 'Gus', 'Manager', 'Emil']);
    await press(panel, 'Permissions');
    await dialog(dora, 'Permissions').getByLabel('Who can invite').selectOption('All members');
    await dialog(dora, 'Permissions').getByLabel('Invited people').selectOption('Have to accept first');
    await dora.shot('permissions-desk');
    await press(dialog(dora, 'Permissions'), 'Save');
    await until(async () => (await emil.hosted.get(target)).permissions.consent, 'the permissions');

    assert.deepEqual(await emil.hosted.invite(target, ['fay']), { fay: 'approval' });
    await dora.page.locator('#tab-contacts .badge').waitFor();
    await press(panel, 'Leave group');
    await press(dialog(dora, 'Choose the new owner'), 'Emil');
    await agree(dora);
    await dora.page.getByText('No chats yet').waitFor();
    await shows(dora.page.locator('dialog, #tab-contacts .badge'), []);
    assert.equal((await emil.hosted.get(target)).role, 'owner');

    await emil.hosted.invite(target, ['dora']);
    await dora.page.locator('#tab-contacts').click();
    await press(dora.page.locator('#book'), 'Requests');
    await press(dialog(dora, 'Requests'), 'Accept: Emil, Invites you to “Choir”');
    await dialog(dora, 'Requests').getByText('Accepted').waitFor();
    await emil.hosted.transfer(target, 'dora');
    await dora.page.keyboard.press('Escape');
    await press(dora.page.locator('#book'), 'My groups');
    await press(dialog(dora, 'My groups'), 'Choir');
    await notice(dora, 'Emil made you the owner');
    await press(await openPanel(dora), 'Dismiss the group');
    await agree(dora);
    await dora.page.getByText('You are no longer a member of this group.').waitFor();
    assert.deepEqual(await emil.groups(), []);
    await dora.leave();
  });

  it('are joined with a link that survives the login, until it is replaced', async (t) => {
    const owner = await connect(t, 'hank');
    const { target } = await owner.hosted.create('Chess', { introduction: 'Tuesdays at <i>eight</i>' });
    await say(owner, target, 'Welcome');
    const hank = await login('Hank');
    await hank.open('Chess');
    await press(await openPanel(hank), 'Link to join');
    const field = dialog(hank, 'Link to join').getByRole('textbox');
    const link = await field.inputValue();
    await inspect(hank, 'link-desk');

    const iris = await Person.arrive('Iris', { ...PHONE, serviceWorkers: 'allow' });
    await iris.page.goto('about:blank');
    await iris.page.goto(link);
    await iris.page.locator('#login-input').waitFor();
    assert.equal(iris.page.url(), `${Person.server.origin}/`);
    await iris.page.reload();
    await iris.page.getByText('Log in to see the group').waitFor();
    await inspect(iris, 'login-join-phone');
    await enter(iris);
    const preview = dialog(iris, 'Join a group');
    await preview.getByText('Tuesdays at <i>eight</i>').waitFor();
    await preview.getByRole('textbox').fill('I play the Sicilian');
    await inspect(iris, 'join-phone');
    assert.equal((await owner.contacts.requests()).requests.length, 0, 'a preview tells the group nothing');
    await press(preview, 'Ask to join');

    await press(dialog(hank, 'Link to join'), 'Replace');
    await agree(hank);
    await until(async () => (await field.inputValue()) !== link, 'another link');
    for (let layers = 0; layers < 2; layers++) await hank.page.keyboard.press('Escape');
    await hank.page.locator('#tab-contacts').click();
    await press(hank.page.locator('#book'), 'Requests');
    await dialog(hank, 'Requests').getByText('I play the Sicilian').waitFor();
    await hank.shot('requests-desk');
    await press(dialog(hank, 'Requests'), 'Approve');
    await iris.item('Chess').waitFor();
    await iris.page.locator('#tab-contacts').tap();
    await press(iris.page.locator('#book'), 'Requests');
    await press(dialog(iris, 'Requests'), 'Sent');
    await shows(iris.page.locator('.request .person-name'), ['Chess']);
    await iris.page.goBack();
    await dialog(iris, 'Requests').waitFor({ state: 'hidden' });

    await owner.hosted.remove(target, ['iris']);
    await iris.page.evaluate((address) => location.assign(address), link);
    await preview.getByText('This link no longer works.').waitFor();
    for (const one of [hank, iris]) await one.leave();
  });

  it('show no pins from before joining, and never their id after their end', async (t) => {
    const [owner] = await Promise.all([connect(t, 'nora'), Person.server.token('otto', 'Otto')]);
    const { target } = await owner.hosted.create('Band', {
      introduction: 'We play jazz',
      permissions: { edit: 'members', consent: true },
    });
    await owner.hosted.pin(await say(owner, target, 'Old news'));
    await owner.hosted.invite(target, ['otto']);
    const otto = await login('Otto');
    await otto.page.locator('#tab-contacts').click();
    await press(otto.page.locator('#book'), 'Requests');
    await otto.page.locator('.request .person').click();
    await dialog(otto, 'Join a group').getByText('We play jazz').waitFor();
    await press(dialog(otto, 'Join a group'), 'Join the group');
    await otto.page.locator('#input').waitFor();
    await owner.hosted.pin(await say(owner, target, 'New tune'));
    await press(otto.page.locator('#pins'), 'All (1)');
    await shows(dialog(otto, 'Pinned messages').locator('.pin-text'), ['New tune']);
    await press(dialog(otto, 'Pinned messages'), 'Unpin');
    await dialog(otto, 'Pinned messages').getByText('No message is pinned.').waitFor();
    assert.equal((await owner.hosted.get(target)).pins.length, 1);
    await otto.page.keyboard.press('Escape');

    await press(await openPanel(otto), 'Group name');
    const form = dialog(otto, 'Group name');
    await form.getByRole('textbox').fill('  ');
    await otto.page.mouse.click(5, 5);
    await press(form, 'Save');
    await form.getByText('Enter a name.').waitFor();
    await write(otto, 'Big band');
    await otto.leave();

    await owner.hosted.dismiss(target);
    const later = await login('Otto');
    await later.item('Former group').locator('.chat-open').click();
    await notice(later, 'Nora dismissed the group');
    await shows(later.page.locator('#peer-name'), ['Big band']);
    await later.leave();
  });

  it('leave discussions and the plain groups of the back end as they are', async (t) => {
    configure(t, 'contacts.create_groups=false');
    const [jill] = await Promise.all([login('Jill'), Person.server.token('karl', 'Karl')]);
    await jill.page.locator('#new').click();
    await press(dialog(jill, 'New chat'), 'New group');
    await dialog(jill, 'New group').getByRole('checkbox', { name: 'Karl' }).click();
    await press(dialog(jill, 'New group'), 'Create (1)');
    await jill.page.locator('#peer-name button').click();
    await dialog(jill, 'Group info').getByText('Admin').waitFor();
    await press(dialog(jill, 'Group info'), 'Karl');
    await press(dialog(jill, 'Contact info'), 'Message');
    await shows(jill.page.locator('#peer-name'), ['Karl']);

    await Person.server.api('group/create', { userId: 'jill', groupId: 'book', groupName: 'Book club' });
    await publishText(Person.server, 'group', 'karl', 'book', 'Hi');
    await jill.open('Book club');
    await jill.page.locator('#peer-name button').click();
    await dialog(jill, 'Group info').getByText('1 member').waitFor();
    assert.equal(await jill.page.locator('.group-panel').count(), 0);
    await jill.leave();
  });
});

describe('hosted groups in the element', () => {
  it('are joined with a method, a pasted link or one in a message, under a strict Content Security Policy', async (t) => {
    const { origin } = Person.server;
    const policy = `default-src 'none'; script-src 'self' ${origin}; connect-src ${origin} ${origin.replace('http', 'ws')}; img-src 'self' ${origin}`;
    const owner = await connect(t, 'lena');
    const links = [];
    for (const name of ['Hikers', 'Cyclists', 'Rowers']) {
      const { target } = await owner.hosted.create(name, { permissions: { join: 'open', invite: 'members' } });
      links.push(`${origin}/#join=${target}&code=${(await owner.hosted.link(target)).link}`);
    }
    const body = `<hongyan-chat join-url="/community" token="${await Person.server.token('mona', 'Mona')}"></hongyan-chat>`;
    const mona = await Visitor.of(t, body, { policy, device: DESK });
    const { page } = mona;
    const confirm = async (name) => {
      await press(dialog(mona, 'Join a group'), 'Join the group');
      await shows(page.locator('#peer-name'), [name]);
    };
    await mona.event('ready');
    await assert.rejects(
      mona.run((chat) => chat.join('https://example.com/')),
      /a link to a group/u,
    );
    await mona.run((chat, link) => chat.join(link), links[0]);
    await mona.inspect('element-join');
    await confirm('Hikers');
    await press(await openPanel(mona), 'Link to join');
    assert.equal(
      await dialog(mona, 'Link to join').getByRole('textbox').inputValue(),
      links[0].replace(`${origin}/`, `${page.url()}community`),
    );
    for (let layers = 0; layers < 2; layers++) await page.keyboard.press('Escape');

    await page.locator('#new').click();
    await press(dialog(mona, 'New chat'), 'Join a group with a link');
    await write(mona, `Come along: ${links[1]}.`);
    await confirm('Cyclists');
    await owner.send({ kind: 1, target: 'mona', type: 'RC:TxtMsg', content: { content: links[2] } });
    await mona.open('Lena');
    await page.locator('.message a').click();
    await confirm('Rowers');

    await page.locator('#tab-contacts').click();
    await page.locator('#book').getByText('You have no friends here yet.').waitFor();
    await mona.inspect('element-book');
    await mona.run((chat) => chat.setAttribute('disable', 'contacts'));
    await page.locator('#tab-contacts').waitFor({ state: 'hidden' });
    await mona.item('Rowers').waitFor();
    assert.equal(await page.evaluate('document.adoptedStyleSheets.length'), 0);
    await mona.leave();
  });
});
