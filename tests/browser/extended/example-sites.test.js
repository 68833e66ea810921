/** The marketplace, the help desk and the live room, each started with the command of its guide. */

import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { existsSync } from 'node:fs';
import { after, afterEach, before, describe } from 'node:test';
import { cardOf } from '../../../sdk/js/hongyan.js';
import { Backend } from '../../../sdk/js/server/index.js';
import { needs } from '../../support/needs.js';
import { client, text } from '../../support/sdk-client.js';
import { passes, until } from '../../support/wait.js';
import { launch } from '../support/browser.js';
import { act } from '../support/chat-page.js';
import { agree, shows } from '../support/contacts.js';
import { ExampleSite, claimsOf } from '../support/example-site.js';
import { it } from '../support/it.js';
import { END, mockModel } from '../support/mock-model.js';
import { PHONE, Person } from '../support/person.js';
import { choose } from '../support/public.js';

const GROUP = 3;

before(async () => (Person.browser = await launch()));
afterEach(() => Promise.all(Person.browser.contexts().map((context) => context.close())));
after(() => Person.browser?.close());

const tokenOf = async (session) => (await session.post('/chat/token')).text;
const statusOf = async (session, path) => (await session.post(path)).status;

async function membersOf(site, groupId) {
  const { users } = await site.node.api('group/user/query', { groupId });
  return users.map(({ id }) => id.replace(/^visitor-.*/, 'visitor')).sort();
}

/** The SDK with the token that the site gives to this session. */
async function connect(t, site, session) {
  const one = client({ url: site.node.origin });
  t.after(() => one.disconnect());
  await one.connect(await tokenOf(session));
  return one;
}

/** Signs out in one tab, and expects that the chat of another tab ends. */
async function signOutBesideAnotherTab(site, path, account) {
  const person = await site.visit(path, account);
  const other = await person.context.newPage();
  await other.goto(site.origin + path);
  const stateOf = (page) => page.locator('hongyan-chat').evaluate((chat) => chat.state);
  for (const page of [person.page, other]) await until(async () => (await stateOf(page)) === 'connected', 'a session');
  await other.locator('.frame').waitFor();

  await person.page.getByRole('button', { name: 'Sign out' }).click();
  await person.page.getByText('Sign in as').first().waitFor();
  await other.locator('.frame').waitFor({ state: 'detached' });
  assert.notEqual(await stateOf(other), 'connected');
}

describe('the live room', () => {
  let site;
  before(async () => (site = await ExampleSite.start('live-room')));
  after(() => site?.drain());

  it('a visitor watches, signs in and writes in slow mode, and a moderator deletes the message', async () => {
    const [visitor, ann] = await Promise.all([site.visit('/', undefined, PHONE), site.visit('/', 'ann')]);
    await ann.say('Welcome');
    await visitor.message('Welcome').waitFor();
    assert.equal(await visitor.page.locator('#input').isVisible(), false);

    await visitor.page.getByRole('button', { name: 'Sign in as Bo to write' }).click();
    await visitor.page.getByText('Slow mode: one message every 5 s').waitFor();
    await visitor.page.getByPlaceholder('Ask the cook').waitFor();
    await visitor.say('Buy followers');

    await act(ann.message('Buy followers'), 'Delete for everyone');
    await agree(ann);
    await visitor.message('Buy followers').waitFor({ state: 'detached' });
    await Promise.all([visitor.leave(), ann.leave()]);
  });

  it('signing out ends the chat of another tab', () => signOutBesideAnotherTab(site, '/', 'cy'));

  it('the role decides what a token allows', async () => {
    const scopeOf = async (account) => claimsOf(await tokenOf(await site.session(account))).scope;
    assert.deepEqual(await scopeOf(), { rooms: { show: 'read' } });
    assert.deepEqual(await scopeOf('bo'), { rooms: { show: 'write' } });
    assert.deepEqual(await scopeOf('ann'), { rooms: { show: 'moderate' } });
    assert.equal((await fetch(`${site.origin}/chat/token`, { method: 'POST' })).status, 403);
  });

  it('the command refuses a port that is in use', async () => {
    const PORT = new URL(site.origin).port;
    await assert.rejects(ExampleSite.start('live-room', { PORT }), /Choose another one with the variable PORT/);
  });

  it('the command leaves neither a server nor data', async () => {
    assert.ok(existsSync(site.config));
    await site.drain();
    assert.equal(existsSync(site.config), false);
    await assert.rejects(fetch(site.origin));
    await assert.rejects(fetch(site.node.origin));
  });
});

describe('the marketplace', { skip: needs('php') }, () => {
  let site;
  before(async () => (site = await ExampleSite.start('marketplace', { MAIL_DELAY: '0.1' })));
  after(() => site?.drain());

  /** Calls a webhook of the site as a node does, and returns the status. */
  async function deliverEvent(path, event, { secret = site.node.secret, age = 0 } = {}) {
    const { id } = event;
    const body = JSON.stringify([event]);
    const time = Math.floor(Date.now() / 1000) - age;
    const signature = createHmac('sha256', secret).update(`${id}.${time}.${body}`).digest('base64');
    const headers = { 'webhook-id': id, 'webhook-timestamp': time, 'webhook-signature': `v1,old v1,${signature}` };
    return (await fetch(site.origin + path, { method: 'POST', headers, body })).status;
  }

  it('a buyer asks about a listing, and the seller gets a mail and answers', async () => {
    const question = '<b>Is it new?</b>';
    const ann = await site.visit('/listing?listing=1', 'ann', PHONE);
    await ann.page.getByText('Do you have a question about this item?').waitFor();
    assert.deepEqual(await membersOf(site, 'listing-1-ann'), []);

    await ann.say(question);
    await ann.page.locator('#peer-name', { hasText: 'Bo' }).waitFor();

    const bo = await site.visit('/mail', 'bo');
    await until(async () => (await bo.page.reload()) && bo.page.locator('article').count(), 'Bo has a mail');
    await shows(bo.page.locator('article b'), ['Ann has written to you about “Road bike”']);
    await shows(bo.page.locator('article pre'), [question]);

    await bo.page.getByRole('link', { name: 'Messages 1' }).waitFor();
    await ann.say('And the tyres?');
    await bo.page.getByRole('link', { name: 'Messages 2' }).click();
    await bo.page.getByRole('heading', { name: 'Buying and selling' }).waitFor();
    await bo.page.locator('.chat-item', { hasText: 'Ann' }).filter({ hasText: 'Road bike' }).click();
    await bo.say('Almost');
    await ann.message('Almost').waitFor();

    await ann.page.locator('#peer-name').click();
    await shows(ann.page.locator('main h2'), ['Road bike', 'Guitar']);
    await Promise.all([ann.leave(), bo.leave()]);
  });

  it('a buyer makes an offer, which only the seller can accept', async () => {
    const [bo, ann] = await Promise.all([site.visit('/listing?listing=5', 'bo'), site.visit('/inbox', 'ann')]);
    await bo.page.getByLabel('Your price in €').fill('20');
    await bo.page.getByRole('button', { name: 'Make an offer' }).click();
    const offer = 'I offer €20 for “Desk lamp”.';
    await bo.message(offer).getByRole('button', { name: 'Accept', disabled: true }).waitFor();

    await ann.page.locator('.chat-item', { hasText: offer }).click();
    await ann.message(offer).getByRole('button', { name: 'Accept' }).click();
    for (const person of [ann, bo]) {
      await person.message(offer).getByText('Offer accepted').waitFor();
      assert.equal(await person.page.getByRole('button', { name: 'Decline' }).count(), 0);
    }
    await Promise.all([ann.leave(), bo.leave()]);
  });

  it('an offer needs a buyer and a price, and the first decision counts', async (t) => {
    const [nobody, ann, bo] = await Promise.all([site.session(), site.session('ann'), site.session('bo')]);
    const offer = async (session, amount) => (await session.post('/chat/offer?listing=6', { amount })).status;
    assert.equal(await offer(nobody, '10'), 401);
    assert.equal(await offer(ann, '10'), 403);
    assert.equal(await offer(bo, '-1'), 400);
    assert.equal(await offer(bo, '10'), 303);

    const seller = await connect(t, site, ann);
    const stored = async () => (await seller.history(GROUP, 'listing-6-bo')).messages.find(cardOf);
    const message = await until(stored, 'the offer');
    await seller.answer(message, { button: 'decline' });
    await until(async () => cardOf(await stored()).closed, 'the offer is closed');

    const card = { id: message.id, conversation: 'listing-6-bo' };
    const late = { event: 'card.answered', id: 'late', button: 'accept', data: cardOf(message).data, card };
    assert.equal(await deliverEvent('/chat/answered', late, { secret: 'another' }), 401);
    assert.equal(await deliverEvent('/chat/answered', late), 200);
    assert.equal(cardOf(await stored()).note, 'Offer declined');
  });

  it('signing out ends the chat of another tab', () => signOutBesideAnotherTab(site, '/inbox', 'cy'));

  it('only a buyer who has signed in begins a conversation, and only about a listing', async (t) => {
    const [nobody, bo, cy] = await Promise.all([site.session(), site.session('bo'), site.session('cy')]);
    assert.equal(await statusOf(nobody, '/chat/token'), 401);
    assert.equal(await statusOf(nobody, '/chat/prepare?listing=2'), 401);
    assert.equal(await statusOf(bo, '/chat/prepare?listing=2'), 403);
    assert.equal(await statusOf(cy, '/chat/prepare?listing=9'), 404);
    assert.equal(await statusOf(cy, '/chat/prepare?listing=2'), 200);
    assert.deepEqual(await membersOf(site, 'listing-2-cy'), ['bo', 'cy']);

    await assert.rejects((await connect(t, site, cy)).send(text('Hello', 'ann')), { code: 'out_of_scope' });
  });

  it('only a signed and recent event causes a mail, and a repeated one no second mail', async () => {
    function deliver(id, words, options) {
      const event = { id, user: 'cy', subject: { title: 'Camera' }, message: { from: 'ann', text: words } };
      return deliverEvent('/chat/unread', event, options);
    }

    assert.equal(await deliver('1', 'Wrong secret', { secret: 'another' }), 401);
    assert.equal(await deliver('2', 'Too old', { age: 600 }), 401);
    assert.equal(await deliver('3', 'First'), 200);
    assert.equal(await deliver('3', 'Repeated'), 200);
    assert.equal(await deliver('4', ''), 200);

    const page = await (await site.session('cy')).get('/mail');
    const texts = [...page.text.matchAll(/<pre>(.*)<\/pre>/g)].map(([, words]) => words);
    assert.deepEqual(texts.sort(), ['First', '[A picture or a file]']);
  });
});

describe('the help desk', () => {
  const HANDED_OVER = 'An agent will answer you here soon.';
  const reader = new EventEmitter();
  const requests = [];
  let model;
  let site;

  async function* answer(request) {
    requests.push(request);
    switch (request.messages.at(-1).content) {
      case 'When does it arrive?':
        yield 'Within three';
        await once(reader, 'has seen the beginning');
        yield* [' working days.', END];
        break;
      case 'Hello':
        await once(reader, 'has written again');
        yield* ['Good morning!', END];
        break;
      case 'Is order 17 lost?':
        await once(reader, 'has recalled');
        throw new Error('the model is down');
      case 'Can I return it?':
        yield* ['Within 30 days.', END];
        break;
      case 'Can I return a cake?':
        yield* ['You can return any item, unless', { finish_reason: 'length' }];
        break;
      default:
        throw new Error('the model is down');
    }
  }

  before(async () => {
    model = await mockModel(answer);
    site = await ExampleSite.start('help-desk', { MODEL_URL: model.url, MODEL: 'small', MODEL_KEY: 'key' });
  });
  after(() => Promise.all([site?.drain(), model?.stop()]));

  const hasMembers = (desk, ticket, members) =>
    until(passes(async () => assert.deepEqual(await membersOf(desk, ticket), members)));

  /** A visitor without a browser writes. Returns the visitor's session, client and ticket. */
  async function ask(t, desk, question) {
    const session = await desk.session();
    const visitor = await connect(t, desk, session);
    const ticket = `ticket-${visitor.user}`;
    assert.equal(await statusOf(session, '/tickets'), 200);
    const message = await visitor.send(text(question, ticket, { kind: GROUP }));
    return { session, visitor, ticket, message };
  }

  it('the assistant streams an answer and hands over, and an agent takes and closes the ticket', async () => {
    const [visitor, ann] = await Promise.all([site.visit('/'), site.visit('/', 'ann')]);
    const ticket = await visitor.page.locator('hongyan-chat').getAttribute('group');
    await visitor.page.locator('hongyan-chat [part=button]').click();
    await visitor.page.getByText('Hello! How can we help?').waitFor();
    assert.deepEqual(await membersOf(site, ticket), []);

    await visitor.say('When does it arrive?');
    await visitor.message('Within three').waitFor();
    reader.emit('has seen the beginning');
    await visitor.message('Within three working days.').waitFor();

    await shows(visitor.page.locator('#peer-name'), ['Summit Support']);
    assert.equal(
      await visitor.page
        .getByText(/Ticket \w{4}/)
        .filter({ visible: true })
        .count(),
      0,
    );

    await visitor.page.getByRole('link', { name: 'Returns' }).click();
    await visitor.page.getByRole('heading', { name: 'Returns' }).waitFor();
    const askForAgent = visitor.page.getByRole('button', { name: 'Talk to a person' });
    await askForAgent.click();
    await hasMembers(site, ticket, ['ann', 'bo', 'visitor']);
    await askForAgent.waitFor({ state: 'detached' });

    await visitor.message(HANDED_OVER).waitFor();

    // The queue shows the question, although the request for an agent and the notice are newer.
    await ann.page.locator('.chat-item', { hasText: 'When does it arrive?' }).click();
    await ann.message('Within three working days.').waitFor();
    await choose(ann, 'Take this ticket');
    await hasMembers(site, ticket, ['ann', 'visitor']);
    await visitor.page.locator('.bubble', { hasText: HANDED_OVER }).waitFor({ state: 'detached' });
    await ann.say('How can I help?');
    await visitor.message('How can I help?').waitFor();

    await choose(ann, 'Close this ticket');
    await visitor.message('This ticket is closed.').waitFor();
    await hasMembers(site, ticket, ['assistant', 'visitor']);

    const [{ path, headers, model: name, messages }, ...further] = requests;
    assert.deepEqual([path, headers.authorization, name], ['/v1/chat/completions', 'Bearer key', 'small']);
    assert.match(messages[0].content, /three working days/);
    assert.deepEqual(further, []);
    await Promise.all([visitor.leave(), ann.leave()]);
  });

  it('signing out ends the chat of another tab', () => signOutBesideAnotherTab(site, '/', 'bo'));

  it('if the model fails, the agents get the ticket. One of them takes it, and only that one closes it', async (t) => {
    const { session: visitor, ticket } = await ask(t, site, 'Is anybody there?');
    await hasMembers(site, ticket, ['ann', 'bo', 'visitor']);

    const [take, close] = [`/tickets/${ticket}/take`, `/tickets/${ticket}/close`];
    const agents = await Promise.all([site.session('ann'), site.session('bo')]);
    assert.equal(await statusOf(visitor, take), 403);
    assert.equal(await statusOf(visitor, close), 403);
    assert.equal(await statusOf(agents[0], '/tickets'), 403);
    assert.equal(await statusOf(agents[0], '/tickets/unknown/take'), 409);

    const statuses = await Promise.all(agents.map((agent) => statusOf(agent, take)));
    assert.deepEqual(statuses.toSorted(), [200, 409]);
    const [winner, loser] = statuses[0] === 200 ? agents : agents.toReversed();
    assert.equal(await statusOf(visitor, '/tickets'), 200);
    assert.deepEqual(await membersOf(site, ticket), [statuses[0] === 200 ? 'ann' : 'bo', 'visitor']);

    assert.equal(await statusOf(loser, close), 409);
    assert.equal(await statusOf(winner, close), 200);
    assert.equal(await statusOf(winner, close), 200);
    assert.deepEqual(await membersOf(site, ticket), ['assistant', 'visitor']);
  });

  async function lastTexts(visitor, ticket, count) {
    const { messages } = await visitor.history(GROUP, ticket, { limit: count });
    return messages.map(({ content }) => content.content);
  }

  it('a question that comes before the first word of an answer gets its own answer', async (t) => {
    const { visitor, ticket } = await ask(t, site, 'Hello');
    await until(() => reader.listenerCount('has written again'), 'the model has the first message');
    await visitor.send(text('Can I return it?', ticket, { kind: GROUP }));
    reader.emit('has written again');

    // Only the newest answer keeps its card.
    const texts = ['Can I return it?', 'Good morning!', 'Hello', 'Within 30 days.'];
    await until(
      passes(async () => {
        const shown = (await visitor.history(GROUP, ticket)).messages.filter((message) => !message.recalled);
        assert.equal(cardOf(shown.pop())?.text, 'Do you need more help?');
        assert.deepEqual(shown.map(({ content }) => content.content).sort(), texts);
      }),
    );
    const turns = requests.at(-1).messages.slice(1);
    assert.deepEqual(
      turns.map(({ content }) => content),
      ['Hello', 'Good morning!', 'Can I return it?'],
    );
  });

  it('after an answer that was cut off, the agents get the ticket, and the log names the limit', async (t) => {
    const { visitor, ticket } = await ask(t, site, 'Can I return a cake?');
    await hasMembers(site, ticket, ['ann', 'bo', 'visitor']);

    const texts = ['You can return any item, unless', HANDED_OVER];
    assert.deepEqual((await lastTexts(visitor, ticket, 2)).sort(), texts.sort());
    assert.match(site.log, /limit of 2000 tokens \(MODEL_MAX_TOKENS\)/);
  });

  const rowOf = (agent, ticket) => agent.page.locator(`.chat-item[data-key$="${ticket}"]`);

  it('a handover alerts the agents, and the queue shows the question until it is recalled', async (t) => {
    const bo = await site.visit('/', 'bo');
    await bo.page.getByText('Queue', { exact: true }).click(); // a page is silent before the first click
    await bo.page.evaluate(() => {
      OscillatorNode.prototype.start = () => (globalThis.hasSounded = true);
      OscillatorNode.prototype.stop = () => {};
    });
    // The first of two tickets shows that the chat is connected.
    await rowOf(bo, (await ask(t, site, 'Is anybody there?')).ticket).waitFor();

    const { visitor, ticket, message } = await ask(t, site, 'Where is parcel 4711?');
    const row = rowOf(bo, ticket);
    await row.getByText('Where is parcel 4711?').waitFor();
    await shows(row.locator('.badge'), ['1, 1 unread message']);
    await bo.page.waitForFunction(() => globalThis.hasSounded);

    await visitor.recall({ ...message, kind: GROUP, target: ticket });
    await row.getByText(HANDED_OVER, { exact: true }).waitFor();
    await bo.page.reload();
    await row.getByText(HANDED_OVER, { exact: true }).click();
    await bo.message(HANDED_OVER).getByText('Message recalled').waitFor();
    assert.equal(await bo.page.getByText('parcel 4711').count(), 0);
    await bo.leave();
  });

  it('the question of an erased visitor is gone, and taking the ticket deletes the reply to it', async (t) => {
    const { visitor, ticket } = await ask(t, site, 'Where is parcel 0815?');
    await hasMembers(site, ticket, ['ann', 'bo', 'visitor']);
    const bo = await site.session('bo');
    const agent = await connect(t, site, bo);
    const served = async () => JSON.stringify([await agent.groups(), await agent.history(GROUP, ticket)]);
    assert.match(await served(), /"referMsg":\{"content":"Where is parcel 0815/);

    await new Backend({ url: site.node.origin, key: site.node.key, secret: site.node.secret }).users.erase(
      visitor.user,
    );
    await until(passes(async () => assert.doesNotMatch(await served(), /parcel 0815/)));
    assert.match(await served(), /referMsg/);
    assert.equal(await statusOf(bo, `/tickets/${ticket}/take`), 200);
    assert.doesNotMatch(await served(), /referMsg/);
  });

  it('a question that is recalled before the handover does not stop it', async (t) => {
    const { visitor, ticket, message } = await ask(t, site, 'Is order 17 lost?');
    await until(() => reader.listenerCount('has recalled'), 'the model has the question');
    await visitor.recall({ ...message, kind: GROUP, target: ticket });
    reader.emit('has recalled');

    await hasMembers(site, ticket, ['ann', 'bo', 'visitor']);
    const { messages } = await visitor.history(GROUP, ticket);
    assert.ok(messages.some(({ content }) => content?.content === HANDED_OVER));
    assert.doesNotMatch(JSON.stringify(messages), /order 17/);
  });

  it('without a model, the agents get each ticket', async (t) => {
    const plain = await ExampleSite.start('help-desk');
    t.after(() => plain.drain());

    const { ticket } = await ask(t, plain, 'When does it arrive?');
    await hasMembers(plain, ticket, ['ann', 'bo', 'visitor']);
    assert.doesNotMatch(plain.log, /cannot answer/);
  });
});
