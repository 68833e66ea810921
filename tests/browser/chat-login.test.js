/** The chat page without a network, and after its login has expired. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { connect, inspect, publish, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { enter, invited, logIn } from './support/logins.js';
import { DESK, Person, PHONE } from './support/person.js';
import { client } from '../support/sdk-client.js';
import { jwt } from '../support/signing.js';
import { until } from '../support/wait.js';

useChatPage(['--dev-login=false']);

const stored = (page) => page.evaluate('JSON.stringify([{ ...localStorage }, { ...sessionStorage }])');

/** Leaves a user at the login form, with a message, a file and a draft for Bo that the expiry has kept from being sent. */
async function expireWhileWriting(name) {
  const person = await Person.arrive(name, DESK);
  const { page } = person;
  const expired = jwt(Person.server, name, { iat: Math.floor(Date.now() / 1000) - 120, seconds: -60 });
  const valid = jwt(Person.server, name);

  // The page has the expired token from the start. Until the expiry, the node gets a valid one instead.
  let expire;
  let hasExpired = false;
  await page.routeWebSocket(/./, (socket) => {
    const node = socket.connectToServer();
    socket.onMessage((frames) => {
      if (hasExpired) node.send(frames);
      else if (!frames.includes('"t":"send"')) node.send(frames.replace(expired, valid));
    });
    expire = () => {
      hasExpired = true;
      return node.close();
    };
  });
  await page.route('**/v1/uploads**', (route) => (hasExpired ? route.fallback() : undefined));
  await page.reload();
  await enter(page, expired);

  await publish('bo', name, 'RC:TxtMsg', { content: 'a received secret' });
  await person.open('Bo');
  await person.say('an unsent secret');
  await page.locator('#file').setInputFiles({
    name: 'secret.txt',
    mimeType: 'text/plain',
    buffer: Buffer.from('a waiting file'),
  });
  await page.getByRole('dialog').getByRole('button', { name: 'Send' }).click();
  await person.message('secret.txt').waitFor();
  await page.locator('#input').fill('a secret draft');

  await expire();
  await page.getByText('This token has expired').waitFor();
  assert.doesNotMatch(await stored(page), /a received secret/);
  return person;
}

describe('the chat page with a token', () => {
  it('revokes the token of a logout without a network when the node is back', async (t) => {
    const eve = await invited('eve', { ...DESK, serviceWorkers: 'allow' });
    const { page } = eve;
    await eve.begin('nobody');
    const { token } = JSON.parse(await page.evaluate("localStorage.getItem('hongyan.login')"));
    await page.evaluate('navigator.serviceWorker.ready');
    await Person.server.kill();
    await eve.say('offline words');
    await page.locator('#logout').click();
    assert.match(await page.getByRole('dialog').textContent(), /have not been sent yet will be lost/);
    const reloaded = page.waitForEvent('load');
    await page.getByRole('dialog').getByRole('button', { name: 'Log out' }).click();
    await reloaded;

    await Person.server.up();
    await page.evaluate("dispatchEvent(new Event('online'))");
    await until(async () => !(await stored(page)).includes(token), 'the browser has no token');
    const thief = client({ url: Person.server.origin });
    t.after(() => thief.disconnect());
    await assert.rejects(thief.connect(token), { code: 'token_expired' });
  });

  it('keeps drafts, unsent messages and waiting files from an expiry to the next login of the user', async (t) => {
    const bo = await connect(t, 'bo');
    const fay = await expireWhileWriting('fay');
    await inspect(fay, 'expired-desk');
    await enter(fay.page, jwt(Person.server, 'fay'));
    await fay.marked('an unsent secret', 'Delivered');
    await fay.marked('secret.txt', 'Delivered');
    assert.equal(await fay.page.inputValue('#input'), 'a secret draft');
    const { messages } = await bo.history(1, 'fay');
    assert.deepEqual(
      messages.filter(({ mine }) => !mine).map(({ type }) => type),
      ['RC:TxtMsg', 'RC:FileMsg'],
    );
  });

  it('removes what an expired login has left when another user logs in, or at a logout', async (t) => {
    await connect(t, 'bo');
    const { page: shared } = await expireWhileWriting('gus');
    assert.match(await stored(shared), /an unsent secret/);
    await enter(shared, jwt(Person.server, 'hal'));
    assert.doesNotMatch(await stored(shared), /secret/);

    const { page } = await expireWhileWriting('ida');
    await Promise.all([page.waitForEvent('load'), page.locator('#login-leave').click()]);
    assert.doesNotMatch(await stored(page), /secret|hongyan\.login/);
  });

  it('opens without a network with its last state, and replaces that when the server is back', async () => {
    const cy = await logIn('cy', PHONE);
    await Person.server.token('di', 'Di Long');
    const {
      messageUIDs: [{ messageUID }],
    } = await publish('di', 'cy', 'RC:TxtMsg', { content: 'to be recalled' });
    await publish('di', 'cy', 'RC:TxtMsg', { content: 'see you at eight' });
    await cy.open('Di Long');
    await cy.message('at eight').waitFor();
    await cy.page.locator('#input').fill('on my');
    await cy.page.evaluate('navigator.serviceWorker.ready');
    const devtools = await cy.context.newCDPSession(cy.page);
    assert.deepEqual((await devtools.send('Page.getAppManifest')).errors, []);
    const { installabilityErrors } = await devtools.send('Page.getInstallabilityErrors');
    assert.deepEqual(
      installabilityErrors.filter(({ errorId }) => errorId !== 'in-incognito'),
      [],
    );
    await cy.page.goto('about:blank');
    await Person.server.api('message/recall', {
      fromUserId: 'di',
      targetId: 'cy',
      conversationType: '1',
      messageUID,
      sentTime: String(Date.now()),
    });
    await devtools.send('Network.clearBrowserCache');
    await Person.server.kill();

    await cy.page.goto(Person.server.origin);
    await cy.page.locator('#banner').waitFor();
    assert.deepEqual(await cy.texts(), ['to be recalled', 'see you at eight']);
    assert.deepEqual(
      [await cy.page.textContent('#peer-name'), await cy.page.inputValue('#input')],
      ['Di Long', 'on my'],
    );
    await cy.say('on my way');
    await inspect(cy, 'no-network-phone');

    await Person.server.up();
    await cy.page.evaluate("dispatchEvent(new Event('online'))");
    await cy.marked('on my way', 'Sent');
    await until(async () => (await cy.texts()).join() === 'see you at eight,on my way', 'the recall is shown');
    await cy.leave();
  });
});
