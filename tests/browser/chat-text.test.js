/** Formatted text in the chat page. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { text } from '../support/sdk-client.js';
import { connect, inspect, publish, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';

useChatPage();

const ANSWER = `## Plan
Use **bold**, *italic* and \`code\`. See [the bank](https://evil.example/login) <img src=x onerror=alert(1)> ![cat](http://127.0.0.1:9/cat.png)

1. First
   - inner
2. Second

> A quote

| Tea | Price |
| --- | ----: |
| Longjing | 12 |

\`\`\`js
const aVeryLongLine = ${'1 + '.repeat(40)}1;
\`\`\``;

describe('texts in the chat page', () => {
  it('draws Markdown in streamed and marked messages, also while they grow, and only code in others', async (t) => {
    const ann = await Person.login('Ann', PHONE);
    const bot = await connect(t, 'bot', 'Bot');
    await bot.send(text("## Not `a heading`, **no** https://example.com/wiki/Moore's_law", 'ann'));
    await ann.open('Bot');
    const tags = (message) =>
      message.locator('.text *').evaluateAll((all) => [...new Set(all.map((el) => el.localName))].sort().join(' '));
    assert.equal(await tags(ann.message('a heading')), 'a code');

    const stream = bot.stream({ kind: 1, target: 'ann' });
    const cut = ANSWER.indexOf('ld**');
    stream.append(ANSWER.slice(0, cut));
    await ann.page.locator('.unfinished strong', { hasText: 'bo' }).waitFor();
    assert.equal(await ann.page.locator('.unfinished .text').textContent(), 'PlanUse bo');
    await ann.page.evaluate(() => getSelection().selectAllChildren(document.querySelector('.unfinished .heading')));
    stream.append(ANSWER.slice(cut));
    await stream.finish();
    await ann.page.locator('.message:not(.unfinished) table').waitFor();
    assert.equal(await ann.page.evaluate(() => String(getSelection().getRangeAt(0))), 'Plan', 'what was drawn stays');
    await ann.page.reload();
    const answer = ann.message('Longjing');
    await answer.waitFor();
    assert.equal(await tags(answer), 'a bdi blockquote code div em li ol p pre span strong table td th tr ul');
    assert.match(
      await answer.textContent(),
      /the bank \(evil\.example\) <img src=x onerror=alert\(1\)> cat \(127\.0\.0\.1:9\)/,
    );
    await inspect(ann, 'markdown-phone');

    await publish('bot', 'ann', 'RC:TxtMsg', { content: '**marked**', format: 'markdown' });
    await publish('bot', 'ann', 'RC:StreamMsg', { content: '**streamed**' });
    await ann.page.locator('.message strong', { hasText: 'marked' }).waitFor();
    await ann.page.locator('.message strong', { hasText: 'streamed' }).waitFor();
    await ann.page.locator('#back').click();
    await ann.item('Bot').getByText('streamed', { exact: true }).waitFor();
    await ann.leave();
  });

  it('highlights only the first hundred mentions of a message', async () => {
    const mia = await Person.login('Mia');
    const content = `many ${'@Mia '.repeat(60)}\n\n`.repeat(2);
    const mentionedInfo = { type: 2, userIdList: ['mia'] };
    await publish('caller', 'mia', 'RC:TxtMsg', { content, format: 'markdown', mentionedInfo });
    await mia.open('caller');
    await mia.message('many').waitFor();
    assert.equal(await mia.message('many').locator('.mention').count(), 100);
    assert.equal((await mia.message('many').textContent()).match(/@Mia/g).length, 120);
    await mia.leave();
  });

  it('keeps the selection and the focus in a plain text that grows, ends and gets a reaction', async (t) => {
    const eli = await Person.login('Eli');
    const bot = await connect(t, 'writer', 'Writer');
    await bot.send(text('Hello', 'eli'));
    await eli.open('Writer');
    const stream = bot.stream({ kind: 1, target: 'eli', content: { format: 'plain' } });
    stream.append('See https://example.com/ and');
    const link = eli.message('See').getByRole('link');
    await link.evaluate((a) => {
      a.focus();
      getSelection().selectAllChildren(a);
    });

    stream.append(' **more**');
    await bot.react(await stream.finish(), '👍');
    await eli.message('**more**').locator('.reaction').waitFor();
    const kept = await link.evaluate((a) => [a === document.activeElement, String(getSelection())]);
    assert.deepEqual(kept, [true, 'https://example.com/']);
    await eli.leave();
  });
});
