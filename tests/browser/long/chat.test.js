/** Further cases of the chat page on a desktop and on a phone. All tests use one server, so each has its own users. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { publishText } from '../../support/server-api.js';
import { useChatPage } from '../support/chat-page.js';
import { withStoppedClock } from '../support/clock.js';
import { it } from '../support/it.js';
import { DESK, Person, PHONE } from '../support/person.js';
import { drawn } from '../support/picture.js';
import { until } from '../../support/wait.js';

useChatPage();

/** Logs a user in whose page has a fake clock. @param {string} name */
async function loginWithClock(name) {
  const person = await Person.arrive(name, DESK);
  await person.page.clock.install();
  await person.page.reload();
  await person.enter();
  return person;
}

describe('the chat page', () => {
  it('lets users log in by name on a desktop and on a phone', async () => {
    const ann = await Person.arrive('Ann', DESK);
    await ann.page.getByLabel('Your name').waitFor();
    assert.equal(await ann.page.evaluate(() => document.activeElement?.id), 'login-input');
    await ann.shot('login-desk');
    await ann.page.getByRole('button', { name: 'Start chatting' }).click();
    await ann.page.getByText('Please enter a name.').waitFor();
    await ann.enter();
    await ann.page.getByText('No chats yet').or(ann.page.locator('.list-empty')).first().waitFor();
    assert.equal(await ann.page.textContent('#me-name'), 'Ann');
    await ann.shot('empty-desk');
    await ann.fits();

    const bo = await Person.arrive('Bo', PHONE);
    await bo.shot('login-phone');
    await bo.fits();
    await bo.enter();
    await bo.shot('empty-phone');
    await bo.fits();

    await ann.page.reload();
    await ann.page.locator('#chat').waitFor();
    assert.equal(await ann.page.textContent('#me-name'), 'Ann', 'the user is still logged in after a reload');
    await ann.page.locator('#logout').click();
    await ann.page.getByLabel('Your name').waitFor();
    assert.equal(await ann.page.inputValue('#login-input'), 'Ann', 'the name is remembered');
    await ann.leave();
    await bo.leave();
  });

  it('reports that the server is unreachable, and sends queued messages after its restart', async () => {
    const ann = await Person.login('Gina');
    const bo = await Person.login('Hugo', PHONE);
    await ann.begin('hugo');
    await ann.say('before');
    await bo.open('Gina');
    await bo.message('before').waitFor();
    await Person.server.kill();
    await ann.page.locator('#banner:not([hidden])').waitFor();
    await bo.page.locator('#banner:not([hidden])').waitFor();
    await ann.say('written meanwhile');
    await bo.say('here too');
    await ann.marked('meanwhile', 'Sending');
    await until(async () => (await ann.page.textContent('#peer-status')) === '', 'the online status is hidden');
    assert.equal(await ann.page.locator('.dot:visible').count(), 0);
    await ann.shot('offline-desk');
    await bo.shot('offline-phone');
    await Person.server.up();
    // Reconnects at once. The retry delay has grown since the server was killed.
    for (const one of [ann, bo]) await one.page.evaluate("dispatchEvent(new Event('online'))");
    await ann.page.locator('#banner').waitFor({ state: 'hidden' });
    await bo.message('written meanwhile').waitFor();
    await ann.message('here too').waitFor();
    await ann.marked('meanwhile', 'Read');
    await ann.page.locator('#peer-status', { hasText: 'online' }).waitFor();
    assert.equal(await bo.message('written meanwhile').count(), 1);
    assert.equal(await ann.message('here too').count(), 1);
    await ann.leave();
    await bo.leave();
  });

  it('finds chats by what the list shows, and people by name', async () => {
    const ann = await Person.login('Sue');
    const bo = await Person.login('Tom Tailor');
    await ann.begin('tom tailor');
    await ann.say('The tickets are in the drawer');
    await ann.begin('sue2');
    const search = ann.page.getByRole('searchbox', { name: 'Search' });
    const names = () => ann.page.locator('#list .chat-name').allTextContents();
    await search.fill('drawer');
    assert.deepEqual(await names(), ['Tom Tailor']);
    await search.press('Escape');
    await until(async () => (await names()).length === 2, 'both chats');
    await bo.page.getByRole('searchbox', { name: 'Search' }).fill('sue');
    await bo.page.locator('.chat-open', { hasText: 'Sue' }).first().click();
    await bo.message('drawer').waitFor();
    await ann.leave();
    await bo.leave();
  });

  it('shows two people without avatars, at the bottom, and a divider only above unread messages', async () => {
    const ann = await Person.login('Uma');
    const bo = await Person.login('Vic', PHONE);
    await ann.begin('vic');
    await ann.say('one');
    await bo.open('Uma');
    await bo.message('one').waitFor();
    const gap = await bo.page.evaluate(() => {
      const composer = /** @type {Element} */ (document.querySelector('#composer')).getBoundingClientRect();
      return (
        composer.top -
        /** @type {Element} */ (document.querySelector('.message:last-child')).getBoundingClientRect().bottom
      );
    });
    assert.ok(gap >= 0 && gap < 40, `the newest message is ${gap} px above the text field`);
    assert.equal(await bo.page.locator('.message .avatar').count(), 0);
    await ann.marked('one', 'Read');
    await ann.say('two');
    await bo.message('two').waitFor();
    assert.equal(await bo.page.locator('.divider').count(), 0, 'the user has read everything');
    await bo.page.locator('#back').tap();
    await ann.say('three');
    await until(async () => (await bo.item('Uma').locator('.badge').count()) === 1, 'an unread message');
    await bo.open('Uma');
    await bo.page.locator('.divider + .message', { hasText: 'three' }).waitFor();
    await ann.leave();
    await bo.leave();
  });

  it('reports at once that the network is gone', async () => {
    const ann = await loginWithClock('Will');
    await ann.begin('xena');
    // Without timers, the SDK sends no ping that would notice it.
    await withStoppedClock(ann.page, async () => {
      await Promise.all([ann.page.waitForEvent('requestfailed'), ann.context.setOffline(true)]);
      // A drawing follows its change after 10 ms, so the page gets half a second at most.
      let drawings = 50;
      await until(async () => {
        if (drawings-- > 0) await ann.page.clock.runFor(10);
        return ann.page.locator('#banner', { hasText: 'No connection' }).isVisible();
      }, 'the banner');
    });
    await ann.context.setOffline(false);
    await ann.page.locator('#banner').waitFor({ state: 'hidden' });
    await ann.leave();
  });

  it('loads pictures of other hosts only after a click', async () => {
    const ann = await Person.login('Yara');
    const picture = await drawn(ann.page);
    const requests = [];
    await ann.context.route('https://pictures.example/**', (route) => {
      requests.push(new URL(route.request().url()).pathname);
      return route.fulfill({ contentType: 'image/png', body: picture });
    });
    const publish = (/** @type {string} */ objectName, /** @type {object} */ content) =>
      Person.server.api('message/private/publish', {
        fromUserId: 'zoe',
        toUserId: 'yara',
        objectName,
        content: JSON.stringify(content),
      });
    await publish('RC:GIFMsg', { remoteUrl: 'https://pictures.example/cat.gif' });
    await publish('RC:ImgTextMsg', {
      title: 'Cats',
      content: 'All of them',
      imageUri: 'https://pictures.example/cats.png',
      url: 'https://example.com/',
    });
    await ann.open('zoe');
    const load = ann.page.getByRole('button', { name: 'Show photo' });
    await until(async () => (await load.count()) === 2, 'both messages');
    await ann.shot('remote-picture-desk');
    // A picture of the messages would be requested before this later one.
    await ann.page.locator('#log').evaluate((log) =>
      new Promise((onload) => {
        log.append(Object.assign(new Image(), { loading: 'lazy', src: 'https://pictures.example/marker.png', onload }));
      }).then(({ target }) => target.remove()),
    );
    assert.deepEqual(requests, ['/marker.png']);
    await load.first().click();
    await ann.page.locator('.photo img').waitFor();
    await until(
      () => ann.page.locator('.photo img').evaluate((img) => /** @type {HTMLImageElement} */ (img).naturalWidth > 0),
      'the picture is displayed',
    );
    assert.deepEqual(requests, ['/marker.png', '/cat.gif']);
    await ann.shot('loaded-picture-desk');
    await ann.leave();
  });

  it('opens a chat whose row changes during the click', async () => {
    const ann = await loginWithClock('Pressing');
    const write = (content) => publishText(Person.server, 'private', 'writer', 'pressing', content);
    // The message arrives during the press, and the page gets the time to draw it.
    const writeDuringPress = (content, press, release) =>
      withStoppedClock(ann.page, async () => {
        await press();
        await write(content);
        await until(async () => {
          await ann.page.clock.runFor(10);
          return ann.page.locator('#announce', { hasText: content }).count();
        }, 'the message is announced');
        await ann.page.clock.runFor(200);
        await release();
      });
    await Person.server.token('writer');
    await write('before');
    await ann.item('writer').hover();
    await writeDuringPress(
      'meanwhile',
      () => ann.page.mouse.down(),
      () => ann.page.mouse.up(),
    );
    await ann.message('meanwhile').waitFor();
    await ann.begin('nobody');
    await ann.item('writer').locator('.chat-open').focus();
    await writeDuringPress(
      'again',
      () => ann.page.keyboard.down(' '),
      () => ann.page.keyboard.up(' '),
    );
    await ann.message('again').waitFor();
    await ann.leave();
  });

  it('can be used with the keyboard alone', async () => {
    const ann = await Person.arrive('Mia', DESK);
    const { keyboard } = ann.page;
    const focus = () => ann.page.evaluate(() => document.activeElement?.id || document.activeElement?.className);
    await ann.page.getByLabel('Your name').waitFor();
    await keyboard.type('Mia');
    await keyboard.press('Enter');
    await ann.page.locator('#chat').waitFor();
    const bo = await Person.login('Ned');
    await ann.page.bringToFront();

    // Start a chat by name.
    await until(async () => {
      if ((await focus()) === 'new') return true;
      await keyboard.press('Tab');
      return false;
    }, 'the new chat button has the focus');
    await keyboard.press('Enter');
    await ann.page.getByRole('dialog', { name: 'New chat' }).locator('.person').first().waitFor();
    assert.equal(await ann.page.evaluate(() => document.activeElement?.getAttribute('aria-label')), 'Name or user ID');
    await ann.shot('new-chat-desk');
    await keyboard.press('Escape');
    await ann.page.locator('dialog').waitFor({ state: 'detached' });
    assert.equal(await focus(), 'new', 'the focus returns to the button');
    await keyboard.press('Enter');
    await ann.page.getByRole('dialog', { name: 'New chat' }).locator('.person').first().waitFor();
    await keyboard.type('ned');
    await keyboard.press('Enter');
    await until(async () => (await focus()) === 'input', 'the field has the focus');
    await keyboard.type('no mouse');
    await keyboard.press('Shift+Enter');
    await keyboard.type('was harmed');
    await keyboard.press('Enter');
    await ann.marked('no mouse', 'Delivered');
    await keyboard.type('second');
    await keyboard.press('Enter');
    await ann.marked('second', 'Delivered');

    // Select an emoji with the arrow keys.
    await keyboard.press('Shift+Tab');
    await keyboard.press('Shift+Tab');
    assert.equal(await focus(), 'emoji');
    await keyboard.press('Enter');
    await ann.page.getByRole('dialog', { name: 'Emoji' }).locator('button:focus').waitFor();
    await keyboard.press('ArrowRight');
    await keyboard.press('ArrowDown');
    await keyboard.press('Enter');
    await keyboard.press('Escape');
    assert.equal(await focus(), 'emoji');
    assert.notEqual(await ann.page.inputValue('#input'), '');
    await ann.page.locator('#input').fill('');

    // Recall a message.
    await until(async () => {
      if ((await focus()) === 'log') return true;
      await keyboard.press('Shift+Tab');
      return false;
    }, 'the messages have the focus');
    await ann.shot('focus-desk');
    await keyboard.press('ArrowUp');
    await keyboard.press('ArrowUp');
    await keyboard.press('Enter');
    await ann.page.getByRole('menu').waitFor();
    await ann.shot('keyboard-menu-desk');
    for (let i = 0; i < 4; i++) await keyboard.press('ArrowDown');
    await keyboard.press('Enter');
    await ann.page.locator('.line', { hasText: 'You recalled a message' }).waitFor();
    await keyboard.press('Escape');
    await until(async () => (await focus()) === 'input', 'Escape moves the focus to the input field');
    await keyboard.press('Escape');
    await until(async () => String(await focus()).includes('chat-open'), 'a second Escape moves it to the list');
    await keyboard.press('Enter');
    await until(async () => (await focus()) === 'input', 'Enter opens the chat');
    await ann.leave();
    await bo.leave();
  });

  it('is available in Chinese and English', async () => {
    const ann = await Person.arrive('Olga', DESK);
    await ann.page.locator('[data-language]:visible').selectOption('zh');
    await ann.page.getByLabel('你的名字').waitFor();
    assert.equal(await ann.page.evaluate(() => document.documentElement.lang.slice(0, 2)), 'zh');
    await ann.shot('login-zh-desk');
    await ann.page.getByLabel('你的名字').fill('Olga');
    await ann.page.getByRole('button', { name: '开始聊天' }).click();
    await ann.page.locator('#chat').waitFor();
    const bo = await Person.arrive('鸿雁', { ...PHONE, locale: 'zh-CN' });
    await bo.page.getByLabel('你的名字').fill('鸿雁');
    await bo.page.getByRole('button', { name: '开始聊天' }).tap();
    await bo.page.locator('#new').tap();
    await bo.page.locator('.person', { hasText: 'Olga' }).tap();
    await bo.say('云中谁寄锦书来，雁字回时，月满西楼。');
    await ann.open('鸿雁');
    await ann.message('锦书').waitFor();
    await ann.say('花自飘零水自流。一种相思，两处闲愁。');
    await bo.message('相思').waitFor();
    await ann.shot('chat-zh-desk');
    await bo.shot('chat-zh-phone');
    await bo.fits();
    await ann.page.reload();
    await ann.page.locator('#chat').waitFor();
    assert.equal(
      await ann.page.evaluate(() => document.documentElement.lang.slice(0, 2)),
      'zh',
      'the language is remembered',
    );
    await ann.page.locator('[data-language]:visible').selectOption('en');
    await ann.page.getByPlaceholder('Write a message').waitFor();
    await ann.page.locator('#peer-status', { hasText: 'online' }).waitFor();
    await ann.leave();
    await bo.leave();
  });

  it('has a dark theme', async () => {
    const ann = await Person.login('Pia', { ...DESK, colorScheme: 'dark' });
    const bo = await Person.login('Quin', { ...PHONE, colorScheme: 'dark' });
    await ann.begin('quin');
    await ann.say('Good night!');
    await bo.shot('list-dark-phone');
    await bo.open('Pia');
    await bo.say('Sleep well.');
    await ann.message('Sleep well').waitFor();
    await ann.shot('dark-desk');
    await bo.shot('dark-phone');
    await ann.leave();
    await bo.leave();
  });

  it('reports that another session of the same device has replaced it, and can reconnect', async () => {
    const ann = await Person.login('Rita');
    const device = await ann.page.evaluate(() => sessionStorage.getItem('hongyan:device'));
    const { token } = await ann.page.evaluate(() => JSON.parse(sessionStorage.getItem('hongyan.login') ?? '{}'));
    const hello = JSON.stringify({ t: 'hello', v: 1, token, device });
    assert.equal((await fetch(`${Person.server.origin}/v1/poll`, { method: 'POST', body: hello })).status, 200);
    const dialog = ann.page.getByRole('dialog');
    await dialog.waitFor();
    await ann.shot('replaced-desk');
    await dialog.getByRole('button').click();
    await ann.page.locator('#banner').waitFor({ state: 'hidden' });
    await ann.begin('rita2');
    await ann.say('still here');
    await ann.marked('still here', 'Sent');
    await ann.leave();
  });
});
