/** The look of the chat: long texts on a narrow screen, right-to-left layout, and the contrast of the element. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { describe } from 'node:test';
import { connect, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { covered, misfits, tinted, weakContrasts } from './support/measure.js';
import { DESK, Person, PHONE } from './support/person.js';
import { furnish } from './support/scene.js';
import { Visitor } from './support/site.js';
import { tour } from './support/tour.js';
import { until } from '../support/wait.js';

useChatPage();

const NARROW = { ...PHONE, viewport: { width: 320, height: 640 }, deviceScaleFactor: 1 };
/** `TEST_LANGUAGES=de,ru` takes these through all screens instead. With `TEST_SHOTS=1`, each screen is saved. */
const LANGUAGES = process.env.TEST_LANGUAGES?.split(',') ?? ['pseudo'];
const ACCENTS = ['yellow', 'navy', 'grey', 'hotpink', 'white', 'black'];

const ENGLISH = JSON.parse(await readFile(new URL('../../web/texts/en.json', import.meta.url), 'utf8'));

/** Makes each word longer by three quarters, but keeps the parameters. */
function lengthen(text) {
  if (typeof text !== 'string')
    return Object.fromEntries(Object.entries(text).map(([key, one]) => [key, lengthen(one)]));
  return text.replace(/\{\w+\}|(\p{L}+)/gu, (all, word = '') => all + word.slice(0, Math.ceil(word.length * 0.75)));
}

/** The hint of a text area can neither wrap nor end in an ellipsis, so each language keeps it short. */
const PSEUDO = { ...lengthen(ENGLISH), 'compose.hint': 'Message' };

/** Opens a site with the chats of a new user. */
async function visit(t, user, attributes, device) {
  await furnish(t, user);
  const token = await Person.server.token(user, user);
  const visitor = await Visitor.of(t, `<hongyan-chat token="${token}" ${attributes}></hongyan-chat>`, { device });
  visitor.name = user;
  return visitor;
}

const measure = ({ page }, check) => page.locator('.frame').evaluate(check);

describe('at a width of 320 px', () => {
  for (const language of LANGUAGES) {
    it(`the floating chat has room for its texts and its close button: ${language}`, async (t) => {
      const isPseudo = language === 'pseudo';
      const visitor = await visit(t, language.toLowerCase(), `floating lang="${isPseudo ? 'en' : language}"`, NARROW);
      if (isPseudo) await visitor.run((chat, texts) => void (chat.texts = texts), PSEUDO);
      await visitor.page.locator('.shell-button').click();

      const found = [];
      for await (const screen of tour(visitor)) {
        const faults = [...(await measure(visitor, misfits)), ...(await measure(visitor, covered))];
        if ((await visitor.page.locator('.unfold').count()) > 0) faults.push('a short message is folded');
        found.push(...faults.map((fault) => `${screen}: ${fault}`));
      }
      assert.deepEqual(found, []);

      await visitor.run((chat, other) => {
        chat.setAttribute('with', other);
        chat.setAttribute('disable', 'header');
      }, `${visitor.name}-bo`);
      await visitor.page.locator('.conversation:has(.thread-head[hidden])').waitFor();
      await visitor.shot(`${visitor.name}-no header`);
      assert.deepEqual(await measure(visitor, covered), []);
      await visitor.leave();
    });
  }

  it('the login and the list of the chat page have room for each language', async () => {
    const ann = await Person.arrive('Ann', { ...NARROW, viewport: { width: 320, height: 480 } });
    const found = [];
    async function checkLanguages(screen) {
      const choice = ann.page.locator('[data-language]:visible');
      await choice.waitFor();
      for (const language of await choice.evaluate(({ options }) => [...options].map(({ value }) => value))) {
        await choice.selectOption(language);
        await ann.page.locator(`.frame:lang(${language})`).waitFor();
        await ann.shot(`${language}-page ${screen}`);
        found.push(...(await measure(ann, misfits)).map((fault) => `${language}, ${screen}: ${fault}`));
      }
    }

    await ann.page.locator('#login-go').click();
    await checkLanguages('login');
    await ann.page.locator('#login-input').fill('Ann');
    await ann.page.locator('#login-go').click();
    await ann.page.locator('#tab-contacts').waitFor();
    await checkLanguages('list');
    assert.deepEqual(found, []);
    await ann.leave();
  });
});

describe('in Arabic', () => {
  it('the layout and the arrows are mirrored', async (t) => {
    const visitor = await visit(t, 'amal', 'lang="en"', DESK);
    const { page } = visitor;
    await visitor.open('Hike');
    await page.locator('#input').fill('1');
    const isLeftOf = async (...selectors) => {
      const [one, other] = await Promise.all(selectors.map((selector) => page.locator(selector).last().boundingBox()));
      return one.x < other.x;
    };
    const isMirrored = (selector) => page.locator(selector).evaluate((el) => getComputedStyle(el).scale === '-1 1');
    const sides = async () => [
      await isLeftOf('#thread', '#side'),
      await isLeftOf('.mine .bubble', '.theirs .bubble'),
      await isLeftOf('.chat-time', '.chat-name'),
      await isLeftOf('#send', '#input'),
      await isMirrored('#back .icon'),
      await isMirrored('#send .icon'),
    ];

    await page.locator('.mine .bubble').last().waitFor();
    assert.deepEqual(await sides(), Array(6).fill(false));
    await visitor.run((chat) => void (chat.lang = 'ar'));
    await page.locator('.frame:lang(ar)').waitFor();
    await visitor.shot('arabic-desk');
    assert.deepEqual(await sides(), Array(6).fill(true));
    await visitor.leave();
  });

  it('most words decide the direction of a title and of what is forwarded, and a list has Arabic digits', async (t) => {
    const visitor = await visit(t, 'badr', 'lang="ar-EG"', DESK);
    const { page } = visitor;
    const sentence = 'Zoom لا يعمل عندي';
    const friend = await connect(t, 'badr-di', sentence);
    for (const content of [{ content: '1. شاي', format: 'markdown' }, { content: sentence }])
      await friend.send({ kind: 1, target: 'badr', type: 'RC:TxtMsg', content });
    await page.locator('.chat-name', { hasText: sentence }).click();
    const beginsAtRight = (element) => {
      const words = document.createTreeWalker(element, NodeFilter.SHOW_TEXT).nextNode();
      const [first, last] = ['Z', 'د'].map((letter) => {
        const range = new Range();
        range.setStart(words, words.data.indexOf(letter));
        range.setEnd(words, range.startOffset + 1);
        return range.getBoundingClientRect().x;
      });
      return first > last;
    };

    const digits = await page.locator('.markdown ol').evaluate((list) => getComputedStyle(list).listStyleType);
    await page.locator('.message .text', { hasText: sentence }).click({ button: 'right' });
    await page.locator('.menu .icon-forward').click();
    const shown = ['.chat-name', '#peer-name', '.dialog .quote'].map((one) => page.locator(one, { hasText: 'Zoom' }));
    const directions = await Promise.all(shown.map((one) => one.evaluate(beginsAtRight)));
    assert.deepEqual([digits, directions], ['arabic-indic', [true, true, true]]);
    await visitor.leave();
  });
});

describe('the colours of the element', () => {
  /** Sets accent and theme, and waits for the derived colours. */
  async function paint(visitor, accent, theme) {
    const derived = () => visitor.page.locator('.shell').getAttribute('style');
    const before = await derived();
    const isNew = await visitor.run(
      (chat, [colour, name]) => {
        const old = chat.style.getPropertyValue('--hongyan-accent');
        chat.style.setProperty('--hongyan-accent', colour);
        chat.setAttribute('theme', name);
        return old !== colour;
      },
      [accent, theme],
    );
    await visitor.page.locator(`.shell[data-theme="${theme}"]`).waitFor({ state: 'attached' });
    if (isNew) await until(async () => (await derived()) !== before, `the colours for ${accent}`);
  }

  it('have the contrast of WCAG AA with any accent, in both themes', async (t) => {
    const visitor = await visit(t, 'nia', '', DESK);
    const found = [];
    async function checkAccents(screen) {
      for (const accent of ACCENTS) {
        for (const theme of ['light', 'dark']) {
          await paint(visitor, accent, theme);
          const weak = await visitor.page.locator('.shell').evaluate(weakContrasts);
          found.push(...weak.map((fault) => `${screen}, ${accent}, ${theme}: ${fault}`));
        }
      }
    }

    for await (const screen of tour(visitor, ['conversation', 'new group', 'group'])) await checkAccents(screen);
    await visitor.run((chat) => chat.setAttribute('floating', ''));
    await visitor.page.locator('.shell-count').waitFor();
    await checkAccents('button');
    assert.deepEqual(found, []);
    await visitor.leave();
  });

  it('are only greys and the accent, whatever the attribute `look` says', async (t) => {
    const visitor = await visit(t, 'oli', 'look="default" style="--hongyan-accent: green"', DESK);
    await visitor.open('Hike');
    await visitor.page.locator('.mine .bubble').last().waitFor();
    assert.match(String(await measure(visitor, tinted)), /bubble-text/);

    for (const theme of ['light', 'dark']) {
      await paint(visitor, '#555', theme);
      assert.deepEqual(await measure(visitor, tinted), [], theme);
    }
    await visitor.leave();
  });
});
