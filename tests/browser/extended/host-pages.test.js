/** `<hongyan-chat>` in the layouts of real pages, and beside their libraries. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { isReactive, ref } from '@vue/reactivity';
import { Phone } from '../../../sdk/js/test/support/phone.js';
import { startUniApp } from '../../../sdk/js/test/support/platform-apis.js';
import { publish, say, useChatPage } from '../support/chat-page.js';
import { it } from '../support/it.js';
import { Person, PHONE } from '../support/person.js';
import { Visitor } from '../support/site.js';
import { until } from '../../support/wait.js';

useChatPage();

const chat = async (user, attributes) =>
  `<hongyan-chat token="${await Person.server.token(user, user)}" ${attributes}></hongyan-chat>`;

describe('in a host page, the element', () => {
  it('fits into narrow columns, and has a width where the page gives it none', async (t) => {
    const layouts = [
      '<div style="display: flex"><div style="flex: 1">CHAT</div></div>',
      '<div style="display: grid; grid-template-columns: 1fr"><div>CHAT</div></div>',
      '<table width="100%"><tr><td>CHAT</table>',
      '<div class="row g-0"><div class="col">CHAT</div></div>',
      '<div style="display: inline-block">CHAT</div>',
    ];
    const body = layouts.join('').replaceAll('CHAT', '<hongyan-chat></hongyan-chat>');
    const { page } = await Visitor.of(t, `<div style="width: 328px">${body}</div>`, {
      device: PHONE,
      head: '<link rel="stylesheet" href="/bootstrap.css">',
    });
    await page.locator('.shell-notice').last().waitFor();
    const sizes = await page
      .locator('.shell-panel')
      .evaluateAll((all) => all.map((one) => [one.offsetWidth > 320 && one.offsetWidth <= 328, one.offsetHeight]));
    assert.deepEqual(
      sizes,
      layouts.map(() => [true, 600]),
    );
  });

  it('works and scrolls beside Lenis and an old Array.from', async (t) => {
    await Person.server.token('bo', 'Bo');
    const lenis = readFileSync(new URL('../node_modules/lenis/dist/lenis.min.js', import.meta.url), 'utf8');
    const old = 'const { from } = Array; Array.from = (list) => from(list ?? [])';
    const body = `${await chat('ann', 'with="bo"')}<p style="height: 3000px"></p><script>${lenis}\n;new Lenis({ autoRaf: true });${old}</script>`;
    const { page } = await Visitor.of(t, body);
    // A chat that gets more than a screenful at once shows the first message, not its end.
    await page.locator('.log-empty').waitFor();
    for (let n = 0; n < 5; n++) {
      await say('bo', 'ann', `${'line\n'.repeat(8)}end ${n}`);
      await page.locator('#rows').getByText(`end ${n}`).waitFor();
    }
    const log = page.locator('#log');
    const top = () => log.evaluate((element) => element.scrollTop);
    await log.hover();
    await until(
      () => log.evaluate((of) => of.scrollHeight - of.scrollTop - of.clientHeight < 2),
      'the chat shows its end',
    );
    // The browser finds the target of a wheel in the frame that it has painted.
    await page.screenshot();
    const before = await top();
    await page.mouse.wheel(0, -200);
    await until(async () => (await top()) < before - 100, 'the chat scrolls');
  });

  it('has the title of a chatroom, and warns of a chat with nobody', async (t) => {
    const visitor = await Visitor.of(t, await chat('cy', 'room="r-17" room-title="年会直播"'), {
      expected: [/unknown_user/],
    });
    await visitor.page.locator('#peer-name', { hasText: '年会直播' }).waitFor();
    const warning = visitor.page.waitForEvent('console', (line) => /unknown_user.*"undefined"/.test(line.text()));
    await visitor.run((element) => element.open({ with: 'undefined' }));
    await warning;
  });

  it('suggests a member who is loaded after the @ was typed', async (t) => {
    await Person.server.token('u7', 'Zoe');
    await Person.server.api('group/create', { groupId: 'late', groupName: 'Late', userId: 'di' });
    const { page } = await Visitor.of(t, await chat('di', 'group="late"'));
    await page.locator('#input').pressSequentially('@Zo');
    await Person.server.api('group/join', { groupId: 'late', userId: 'u7' });
    await page.locator('#mentions').getByText('Zoe').waitFor();
  });

  it('crops a long screenshot, and warns of a video without a type', async (t) => {
    await Person.server.token('bo', 'Bo');
    const visitor = await Visitor.of(t, await chat('ed', 'with="bo"'));
    const { page } = visitor;
    const content = await page.evaluate(
      () => Object.assign(document.createElement('canvas'), { width: 40, height: 480 }).toDataURL().split(',')[1],
    );
    await publish('bo', 'ed', 'RC:ImgMsg', { content });
    await until(async () => (await page.locator('.photo img').boundingBox())?.width === 170, 'a wide preview');
    await page.locator('#file').setInputFiles({
      name: 'IMG_1.MOV',
      mimeType: 'application/octet-stream',
      buffer: Buffer.from('\0\0\0\x14ftypqt  '),
    });
    await page.locator('.photo-dialog [role=status]', { hasText: /video/i }).waitFor();
  });
});

test('Vue makes no proxy of the client for uni-app', async () => {
  const { Hongyan } = (await startUniApp(new Phone())).sdk;
  const client = ref(new Hongyan({ url: 'http://127.0.0.1:1' }));
  assert.equal(client.value.state, 'idle');
  assert.equal(isReactive(ref(client.value.contacts).value), false);
});
