/**
 * Tests of the chat page on a desktop and on a phone. All tests use one server, so each has its own users.
 * TEST_SHOTS=1 saves screenshots in `shots/`, for visual checks.
 */

import assert from 'node:assert/strict';
import { after, afterEach, before, describe } from 'node:test';
import { launch } from './support/browser.js';
import { withStoppedClock } from './support/clock.js';
import { it } from './support/it.js';
import { DESK, Person, PHONE } from './support/person.js';
import { Server } from './support/server.js';
import { until } from '../support/wait.js';

/** @type {import('playwright-core').Browser} */
let browser;
/** @type {Server} */
let server;

before(async () => {
  server = await Server.start();
  browser = await launch();
  Object.assign(Person, { browser, server });
});

after(async () => {
  await browser?.close();
  await server?.remove();
});

afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));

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

  it('shows messages, unread counts, read marks and typing', async () => {
    const ann = await Person.login('Cleo');
    const bo = await Person.login('Dan', PHONE);
    await ann.begin('dan');
    await ann.page.getByText('Say hello to Dan.').waitFor();
    await ann.shot('first-desk');
    await ann.say('Hello Dan, are you coming to the harbour tonight?');
    await ann.marked('harbour', 'Delivered');
    await ann.say('It starts at eight.');

    const badge = bo.item('Cleo').locator('.badge');
    await until(async () => (await badge.textContent())?.startsWith('2'), 'two unread messages');
    assert.equal(await bo.page.title(), '(2) Hongyan');
    await bo.shot('unread-phone');
    await bo.fits();
    await bo.open('Cleo');
    await ann.marked('harbour', 'Read');
    await ann.marked('at eight', 'Read');
    assert.deepEqual(await bo.texts(), ['Hello Dan, are you coming to the harbour tonight?', 'It starts at eight.']);
    await bo.shot('divider-phone');

    await bo.page.locator('#input').pressSequentially('Yes!');
    await ann.page.locator('#peer-status', { hasText: 'typing' }).waitFor();
    await ann.shot('typing-desk');
    await bo.page.locator('#send').tap();
    await ann.message('Yes!').waitFor();
    await until(async () => !(await ann.page.textContent('#peer-status'))?.includes('typing'), 'typing ends');
    assert.equal(await ann.page.textContent('#peer-status'), 'online');
    await bo.say('I bring the boat 🚣 and 三明治, see https://example.com/harbour?tonight=1 for the way there.\n\nA second line, then.');
    await ann.message('三明治').locator('a').waitFor();
    await ann.say('Good.');
    await bo.message('Good.').waitFor();
    await ann.shot('conversation-desk');
    await bo.shot('conversation-phone');
    await bo.fits();

    await bo.page.locator('#back').tap();
    await bo.item('Cleo').waitFor();
    await ann.say('One more thing');
    await until(async () => (await badge.textContent())?.startsWith('1'), 'one unread message');
    await bo.page.locator('#logout').tap();
    await bo.page.getByLabel('Your name').waitFor();
    await until(async () => (await ann.page.textContent('#peer-status')) === 'offline', 'offline');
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
      return composer.top - /** @type {Element} */ (document.querySelector('.message:last-child')).getBoundingClientRect().bottom;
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
      await ann.context.setOffline(true);
      await ann.page.locator('#banner', { hasText: 'No connection' }).waitFor();
    });
    await ann.context.setOffline(false);
    await ann.page.locator('#banner').waitFor({ state: 'hidden' });
    await ann.leave();
  });

  it('supports emoji, photos and recalls', async () => {
    const ann = await Person.login('Eva');
    const bo = await Person.login('Finn', PHONE);
    await ann.begin('finn');
    await ann.say('look');
    await bo.open('Eva');

    await ann.page.locator('#emoji').click();
    await ann.page.getByRole('dialog', { name: 'Emoji' }).waitFor();
    await ann.shot('emoji-desk');
    await ann.page.locator('.emoji button', { hasText: '😎' }).click();
    await ann.page.keyboard.press('Escape');
    assert.equal(await ann.page.inputValue('#input'), '😎');
    await ann.page.locator('#send').click();
    await bo.message('😎').waitFor();
    await bo.page.locator('#emoji').tap();
    await bo.page.locator('.emoji').waitFor();
    await bo.shot('emoji-phone');
    await bo.fits();
    await bo.page.locator('#emoji').tap();

    const picture = await drawn(ann.page);
    await ann.page.setInputFiles('#file', { name: 'hill.png', mimeType: 'image/png', buffer: picture });
    const dialog = ann.page.getByRole('dialog', { name: 'Send this photo?' });
    await dialog.locator('img').waitFor();
    await ann.shot('photo-desk');
    await dialog.getByRole('button', { name: 'Send' }).click();
    const photo = bo.page.locator('.bubble-image img');
    await photo.waitFor();
    assert.ok(await photo.evaluate((img) => /** @type {HTMLImageElement} */ (img).decode().then(() => true)));
    await ann.shot('picture-desk');
    await bo.shot('picture-phone');
    await bo.page.locator('.photo').tap();
    await bo.page.locator('dialog.viewer img').waitFor();
    await bo.shot('viewer-phone');
    await bo.page.keyboard.press('Escape');

    await ann.say('this was a mistake');
    await bo.message('a mistake').waitFor();
    await ann.marked('a mistake', 'Read');
    await ann.message('a mistake').hover();
    await ann.shot('hover-desk');
    await ann.message('a mistake').getByRole('button', { name: 'Message actions' }).click();
    await ann.shot('menu-desk');
    await ann.page.getByRole('menuitem', { name: 'Recall' }).click();
    await ann.page.locator('.line', { hasText: 'You recalled a message' }).waitFor();
    await bo.page.locator('.line', { hasText: 'Eva recalled a message' }).waitFor();
    assert.equal(await bo.message('a mistake').count(), 0);
    await ann.page.getByRole('button', { name: 'Edit again' }).click();
    assert.equal(await ann.page.inputValue('#input'), 'this was a mistake');
    await ann.shot('recall-desk');
    await bo.fits();
    await ann.leave();
    await bo.leave();
  });

  it('loads pictures of other hosts only after a click', async () => {
    const ann = await Person.login('Yara');
    const picture = await drawn(ann.page);
    const requests = [];
    await ann.context.route('https://pictures.example/**', (route) => {
      requests.push(new URL(route.request().url()).pathname);
      return route.fulfill({ contentType: 'image/png', body: picture });
    });
    const publish = (/** @type {string} */ objectName, /** @type {object} */ content) => server.api('message/private/publish',
      { fromUserId: 'zoe', toUserId: 'yara', objectName, content: JSON.stringify(content) });
    await publish('RC:GIFMsg', { remoteUrl: 'https://pictures.example/cat.gif' });
    await publish('RC:ImgTextMsg', { title: 'Cats', content: 'All of them', imageUri: 'https://pictures.example/cats.png', url: 'https://example.com/' });
    await ann.open('zoe');
    const load = ann.page.getByRole('button', { name: 'Show photo' });
    await until(async () => (await load.count()) === 2, 'both messages');
    await ann.shot('remote-picture-desk');
    // A picture of the messages would be requested before this later one.
    await ann.page.locator('#log').evaluate((log) => new Promise((onload) => {
      log.append(Object.assign(new Image(), { loading: 'lazy', src: 'https://pictures.example/marker.png', onload }));
    }).then(({ target }) => target.remove()));
    assert.deepEqual(requests, ['/marker.png']);
    await load.first().click();
    await ann.page.locator('.photo img').waitFor();
    await until(() => ann.page.locator('.photo img').evaluate((img) => /** @type {HTMLImageElement} */ (img).naturalWidth > 0), 'the picture is displayed');
    assert.deepEqual(requests, ['/marker.png', '/cat.gif']);
    await ann.shot('loaded-picture-desk');
    await ann.leave();
  });

  it('reports that the server is unreachable, and sends queued messages after its restart', async () => {
    const ann = await Person.login('Gina');
    const bo = await Person.login('Hugo', PHONE);
    await ann.begin('hugo');
    await ann.say('before');
    await bo.open('Gina');
    await bo.message('before').waitFor();
    await server.kill();
    await ann.page.locator('#banner:not([hidden])').waitFor();
    await bo.page.locator('#banner:not([hidden])').waitFor();
    await ann.say('written meanwhile');
    await bo.say('here too');
    await ann.marked('meanwhile', 'Sending');
    await until(async () => (await ann.page.textContent('#peer-status')) === '', 'the online status is hidden');
    assert.equal(await ann.page.locator('.dot:visible').count(), 0);
    await ann.shot('offline-desk');
    await bo.shot('offline-phone');
    await server.up();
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

  it('marks refused messages and can send them again', async () => {
    const ann = await Person.login('Ida');
    const bo = await Person.login('Jon');
    await ann.begin('jon');
    await ann.say('hello');
    await bo.open('Ida');
    await bo.page.locator('#options').click();
    await bo.page.getByRole('menuitem', { name: 'Block Ida' }).click();
    await bo.page.getByRole('dialog').getByRole('button', { name: 'Block Ida' }).click();
    await bo.page.locator('#notice', { hasText: 'You have blocked Ida' }).waitFor();
    await ann.say('can you hear me?');
    await ann.marked('hear me', 'Not sent');
    await ann.shot('blocked-desk');
    await bo.page.locator('#notice').getByRole('button', { name: 'Unblock' }).click();
    await bo.page.locator('#notice').waitFor({ state: 'hidden' });
    await bo.say('I can');
    await ann.message('I can').waitFor();
    assert.deepEqual(await ann.texts(), ['hello', 'can you hear me?', 'I can'], 'the message stays where it was');
    await ann.message('hear me').getByRole('button', { name: 'Try again' }).click();
    await bo.message('hear me').waitFor();
    await ann.leave();
    await bo.leave();
  });

  it('loads older messages when the user scrolls up', async () => {
    const ann = await Person.login('Kai');
    const bo = await Person.login('Lea');
    for (let i = 1; i <= 90; i++) {
      await server.api('message/private/publish', { fromUserId: 'lea', toUserId: 'kai', objectName: 'RC:TxtMsg', isIncludeSender: '1', content: JSON.stringify({ content: `line ${i}` }) });
    }
    const badge = ann.item('Lea').locator('.badge');
    await until(async () => (await badge.textContent())?.startsWith('90'), '90 unread messages');
    await ann.open('Lea');
    await ann.shot('long-desk');
    // The page shows the first unread message. The button scrolls to the newest one.
    await ann.page.locator('#pill').click();
    await ann.page.locator('.message').last().getByText('line 90', { exact: true }).waitFor();
    await bo.open('Kai');
    await bo.page.locator('.message').last().getByText('line 90', { exact: true }).waitFor();
    await until(async () => {
      await bo.page.locator('#log').evaluate((log) => log.scrollTo(0, 0));
      return (await bo.texts())[0] === 'line 1';
    }, 'the first line');
    assert.deepEqual(await bo.texts(), Array.from({ length: 90 }, (_, i) => `line ${i + 1}`));
    await until(async () => (await badge.count()) === 0, 'read to the end');
    await ann.leave();
    await bo.leave();
  });

  it('opens a chat whose row changes during the click', async () => {
    const ann = await loginWithClock('Pressing');
    const write = (content) => server.api('message/private/publish', { fromUserId: 'writer', toUserId: 'pressing', objectName: 'RC:TxtMsg', content: JSON.stringify({ content }) });
    // The message arrives during the press, and the page gets the time to draw it.
    const writeDuringPress = (content, press, release) => withStoppedClock(ann.page, async () => {
      await press();
      await write(content);
      await until(async () => {
        await ann.page.clock.runFor(10);
        return ann.page.locator('#announce', { hasText: content }).count();
      }, 'the message is announced');
      await ann.page.clock.runFor(200);
      await release();
    });
    await server.token('writer');
    await write('before');
    await ann.item('writer').hover();
    await writeDuringPress('meanwhile', () => ann.page.mouse.down(), () => ann.page.mouse.up());
    await ann.message('meanwhile').waitFor();
    await ann.begin('nobody');
    await ann.item('writer').locator('.chat-open').focus();
    await writeDuringPress('again', () => ann.page.keyboard.down(' '), () => ann.page.keyboard.up(' '));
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
    await ann.page.getByRole('dialog', { name: 'Emoji' }).waitFor();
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
    await ann.page.locator('[data-language]:visible').click();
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
    assert.equal(await ann.page.evaluate(() => document.documentElement.lang.slice(0, 2)), 'zh', 'the language is remembered');
    await ann.page.locator('[data-language]:visible').click();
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
    assert.equal((await fetch(`${server.origin}/v1/poll`, { method: 'POST', body: hello })).status, 200);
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

/** Draws a PNG image of 1200 × 800 pixels. @param {import('playwright-core').Page} page */
async function drawn(page) {
  const base64 = await page.evaluate(() => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 1200, height: 800 });
    const ctx = /** @type {CanvasRenderingContext2D} */ (canvas.getContext('2d'));
    const sky = ctx.createLinearGradient(0, 0, 0, 800);
    sky.addColorStop(0, '#6fb1e0');
    sky.addColorStop(1, '#fbe3c0');
    ctx.fillStyle = sky;
    ctx.fillRect(0, 0, 1200, 800);
    for (let i = 0; i < 4; i++) {
      ctx.fillStyle = `hsl(${150 + i * 12} 30% ${52 - i * 10}%)`;
      ctx.beginPath();
      ctx.moveTo(0, 800);
      for (let x = 0; x <= 1200; x += 10) ctx.lineTo(x, 420 + i * 80 + Math.sin(x / (140 - i * 20) + i) * 60);
      ctx.lineTo(1200, 800);
      ctx.fill();
    }
    return canvas.toDataURL('image/png').split(',')[1];
  });
  return Buffer.from(base64, 'base64');
}
