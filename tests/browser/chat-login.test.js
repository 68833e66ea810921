/** The chat page without a network. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { inspect, publish, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { logIn } from './support/logins.js';
import { Person, PHONE } from './support/person.js';
import { until } from '../support/wait.js';

useChatPage(['--dev-login=false']);

describe('the chat page with a token', () => {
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
