/**
 * Takes the screenshots of docs/interactive.md and of its Chinese version. It needs fonts for Chinese and emoji.
 *
 *     node screenshots-interactive.js          all
 *     node screenshots-interactive.js card     or: poll, replies, link-preview
 */

import { join } from 'node:path';
import { client } from '../support/sdk-client.js';
import { launch } from './support/browser.js';
import { backend } from './support/cards.js';
import { act } from './support/chat-page.js';
import { AT_NOON, Person } from './support/person.js';
import { Server } from './support/server.js';
import { Visitor } from './support/site.js';

const LINK = 'https://example.com/fractions';
const FOREIGN_TEXT = 'Merci, à lundi !';

const LANGUAGES = [
  {
    folder: 'docs',
    locale: 'en-GB',
    names: { ann: 'Ann', bo: 'Bo', tom: 'Tom' },
    title: 'Fractions',
    card: { closed: 'Friday at four?', note: 'Booked', open: 'Monday at five?', yes: 'Accept', no: 'Decline' },
    pinned: 'We meet in room 12',
    poll: { question: 'When?', options: ['Monday', 'Friday'] },
    question: 'Which pages are for Monday?',
    replies: ['Pages 12 to 14', 'Thank you!'],
    preview: { title: 'Fractions in pictures', text: 'Halves, thirds and quarters, with twenty exercises.' },
    translate: 'Translate',
    translation: 'Thanks, see you on Monday!',
  },
  {
    folder: 'docs/zh-CN',
    locale: 'zh-CN',
    names: { ann: '小安', bo: '小波', tom: '唐老师' },
    title: '分数入门',
    card: { closed: '周五四点上课可以吗？', note: '已预约', open: '周一五点上课可以吗？', yes: '接受', no: '拒绝' },
    pinned: '上课地点：12 号教室',
    poll: { question: '哪天上课？', options: ['周一', '周五'] },
    question: '周一要交哪几页作业？',
    replies: ['第 12 到 14 页', '谢谢老师！'],
    preview: { title: '图解分数', text: '二分之一、三分之一和四分之一，附练习题。' },
    translate: '翻译',
    translation: '谢谢，周一见！',
  },
];

/** Runs in the page: returns a JPEG of three quarters of a circle, in base64. */
function drawPie() {
  const canvas = Object.assign(document.createElement('canvas'), { width: 160, height: 160 });
  const pen = canvas.getContext('2d');
  pen.fillStyle = '#fdf0d5';
  pen.fillRect(0, 0, 160, 160);

  pen.fillStyle = '#e07a3f';
  pen.moveTo(80, 80);
  pen.arc(80, 80, 58, 0, 1.5 * Math.PI);
  pen.fill();
  return canvas.toDataURL('image/jpeg').split(',')[1];
}

/** Each scene has a conversation of its own, which Ann has open in `page`. `send` is a call of the back end. */
const SCENES = {
  'card': {
    size: { width: 560, height: 440 },
    async play({ words: { card }, page, send, conversation }) {
      const buttons = [
        { id: 'yes', label: card.yes, style: 'primary' },
        { id: 'no', label: card.no },
      ];
      const { id } = await send({ from: 'tom', text: card.closed, card: { buttons } });
      await page.getByRole('button', { name: card.yes }).click();
      await page.locator('.mine', { hasText: card.yes }).waitFor();
      await backend().cards.close({ conversation, id, note: card.note });
      await send({ from: 'tom', text: card.open, card: { buttons } });
      await page.getByText(card.open).first().waitFor();
    },
  },

  'poll': {
    size: { width: 560, height: 490 },
    async play({ words, page, send, conversation, bo }) {
      const { id } = await send({ from: 'tom', text: words.pinned });
      await backend().pins.add({ conversation, id });
      const poll = await send({ from: 'tom', poll: words.poll });
      await bo.vote({ kind: 3, target: conversation, id: poll.id }, [0]);
      await page.locator('.poll-option').first().click();
    },
  },

  'replies': {
    size: { width: 820, height: 580 },
    async play({ words, page, send }) {
      const { id } = await send({ from: 'bo', text: words.question });
      await send({ from: 'tom', text: words.replies[0], replyTo: id });
      await send({ from: 'ann', text: words.replies[1], replyTo: id });
      await page.getByRole('button', { name: /^2 (replies|条回复)$/ }).click();
      await page.locator('.replies').getByText(words.replies[1]).waitFor();
    },
  },

  'link-preview': {
    size: { width: 560, height: 480 },
    async play({ words, page, conversation, bo }) {
      // Bo writes the preview himself, so the node fetches nothing.
      const preview = { url: LINK, ...words.preview, picture: await page.evaluate(drawPie) };
      const say = (content) => bo.send({ kind: 3, target: conversation, type: 'RC:TxtMsg', content });
      await say({ 'content': LINK, 'hy:preview': preview });
      await say({ content: FOREIGN_TEXT });

      await page.locator('hongyan-chat').evaluate((chat, text) => {
        chat.getTranslation = () => text;
      }, words.translation);
      await act(page.locator('.message', { hasText: FOREIGN_TEXT }), words.translate);
      await page.getByText(words.translation, { exact: true }).waitFor();
    },
  },
};

async function take(name, words) {
  const { size, play } = SCENES[name];
  const conversation = `${name}-${words.locale}`;
  const hongyan = backend();
  await Promise.all(Object.entries(words.names).map(([id, shown]) => hongyan.users.put(id, { name: shown })));
  const members = { ann: 'write', bo: 'write', tom: 'write' };
  await hongyan.conversations.put(conversation, { title: words.title, members });

  using cleanup = new DisposableStack();
  const bo = client({ url: Person.server.origin });
  await bo.connect(hongyan.token('bo'));
  cleanup.defer(() => bo.disconnect());

  const style = `width: ${size.width}px; height: ${size.height}px`;
  const body = `<hongyan-chat token="${hongyan.token('ann')}" group="${conversation}" lang="${words.locale}" style="${style}"></hongyan-chat>`;
  const device = { ...AT_NOON, locale: words.locale };
  const { page } = await Visitor.of({ after: (close) => cleanup.defer(close) }, body, { device });
  await page.locator('#input').waitFor();

  const send = (fields) => hongyan.messages.send({ conversation, ...fields });
  await play({ words, page, send, conversation, bo });
  await page.mouse.move(0, 0);
  // Votes and receipts arrive after the messages.
  await page.waitForTimeout(2_000);
  const path = join(import.meta.dirname, '../..', words.folder, `${name}.png`);
  await page.locator('hongyan-chat').screenshot({ path });
  await page.close();
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(SCENES);
Person.browser = await launch();
Person.server = await Server.start(['--set', 'dev_login=false']);
try {
  Person.server.command('app', 'set', Person.server.key, 'link_previews=true');
  for (const words of LANGUAGES) {
    for (const name of names) await take(name, words);
  }
} finally {
  await Person.server.remove();
  await Person.browser.close();
}
