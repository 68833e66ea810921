/** What the chat page tells a sender about the app's masks. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { act, token, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';

useChatPage([], (server) => server.command('app', 'set', server.key, 'masks=phone,email,link:refuse'));

describe('the chat page in an app with masks', () => {
  it('says why a text was masked or refused', async () => {
    await token('bo');
    const ann = await Person.login('Ann', PHONE);
    await ann.begin('bo');
    const noted = (text, note) => ann.message(text).getByText(note).waitFor();

    await ann.say('Call me on 0171 3920012');
    await noted('Call me on •••', 'Part of your message was hidden. Phone numbers are not allowed here.');

    await ann.say('Write to me');
    await act(ann.message('Write to me'), 'Edit');
    await ann.page.locator('#input').fill('Write to ann@example.com');
    await ann.page.locator('#send').tap();
    await noted('Write to •••', 'Email addresses are not allowed here.');

    await ann.say('See example.com');
    await noted('See example.com', 'Links are not allowed here.');
    assert.doesNotMatch(String(await ann.texts()), /3920012|ann@/);
    await ann.shot('masks-phone');
  });
});
