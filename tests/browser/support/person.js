/**
 * A user of the chat page. Set `Person.browser` and `Person.server` first.
 */

import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { CONNECTION_ERRORS, collectErrors, newPage } from './browser.js';

const shots = join(import.meta.dirname, '../shots');
export const DESK = { viewport: { width: 1280, height: 800 } };
export const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, deviceScaleFactor: 2 };

/** A desktop in the time zone where it is noon, so that the date does not change during a test. */
const hoursPastNoon = new Date().getUTCHours() - 12;
export const AT_NOON = { ...DESK, timezoneId: `Etc/GMT${hoursPastNoon < 0 ? '' : '+'}${hoursPastNoon}` };

/** Runs in the page: waits for its next rendering, which follows a change after 10 ms, and for the end of all transitions. */
async function settled() {
  await new Promise((done) => setTimeout(() => requestAnimationFrame(done), 20));
  await Promise.allSettled(document.getAnimations().filter((one) => one instanceof CSSTransition).map((one) => one.finished));
}

export class Person {
  /** @type {import('playwright-core').Browser} */
  static browser;
  /** @type {import('./server.js').Server} */
  static server;

  /** Opens the chat page without logging in. @param {string} name @param {import('playwright-core').BrowserContextOptions} device */
  static async arrive(name, device) {
    const person = new Person();
    person.name = name;
    person.page = await newPage(Person.browser, { locale: 'en-GB', timezoneId: 'Europe/Berlin', colorScheme: 'light', ...device });
    person.context = person.page.context();
    person.faults = collectErrors(person.page, CONNECTION_ERRORS);
    await person.page.goto(Person.server.origin);
    return person;
  }

  /** Opens the chat page and logs in. @param {string} name @param {import('playwright-core').BrowserContextOptions} [device] */
  static async login(name, device = DESK) {
    const person = await Person.arrive(name, device);
    await person.enter();
    return person;
  }

  /** Logs in by name. */
  async enter() {
    await this.page.getByLabel('Your name').fill(this.name);
    await this.page.getByRole('button', { name: 'Start chatting' }).click();
    await this.page.locator('#chat').waitFor();
  }

  /** Starts a chat with the user `id`, who may not exist yet. @param {string} id */
  async begin(id) {
    await this.page.locator('#new').click();
    const dialog = this.page.getByRole('dialog', { name: 'New chat' });
    await dialog.getByLabel('Name or user ID').fill(id);
    // The results of the search replace the suggestions, possibly between pressing and releasing the mouse.
    await dialog.locator(`[data-id="${id}"]`).or(dialog.getByRole('button', { name: 'Write anyway' })).dispatchEvent('click');
    await this.page.locator('#input').waitFor();
  }

  /** Opens a chat in the list. @param {string} name */
  async open(name) {
    await this.item(name).locator('.chat-open').click();
    await this.page.locator('#peer-name', { hasText: name }).waitFor();
  }

  /** The row of a chat in the list. @param {string} name */
  item(name) {
    return this.page.locator('.chat-item', { has: this.page.locator('.chat-name', { hasText: new RegExp(`^${name}$`) }) });
  }

  /** @param {string} text */
  async say(text) {
    await this.page.locator('#input').fill(text);
    await this.page.locator('#input').press('Enter');
  }

  /** The message with this text. @param {string} text */
  message(text) {
    return this.page.locator('.message', { hasText: text });
  }

  /** Waits for a message's mark. @param {string} text @param {'Sending' | 'Sent' | 'Delivered' | 'Read' | 'Not sent'} mark */
  marked(text, mark) {
    return this.message(text).getByRole('img', { name: mark, exact: true }).waitFor();
  }

  /** Texts of all messages of the open chat. @returns {Promise<string[]>} */
  texts() {
    return this.page.locator('.message .text').allTextContents();
  }

  /** Waits until the page has drawn its changes. With TEST_SHOTS=1, it then saves a screenshot in `shots/`. @param {string} name of the file */
  async shot(name) {
    await this.page.evaluate(settled);
    if (!process.env.TEST_SHOTS) return;
    await mkdir(shots, { recursive: true });
    await this.page.screenshot({ path: join(shots, `${name}.png`) });
  }

  /** Checks that no element extends beyond the right edge of the page, and that the page as a whole cannot scroll. */
  async fits() {
    const wide = await this.page.evaluate(() => {
      const width = document.documentElement.clientWidth;
      return [...document.querySelectorAll('body *')]
        .filter((el) => el.checkVisibility() && !el.closest('.sr-only, .emoji, pre > code, .table > table') && el.getBoundingClientRect().right > width + 1)
        .map((el) => `${el.tagName}.${el.className}`);
    });
    assert.deepEqual(wide, [], `${this.name}: elements beyond the right edge`);
    const excess = await this.page.evaluate(() => document.scrollingElement.scrollHeight - document.scrollingElement.clientHeight);
    assert.equal(excess, 0, `${this.name}: the page is higher than the window`);
  }

  async leave() {
    assert.deepEqual(this.faults, [], `${this.name}: errors in the page`);
    await this.context.close();
  }
}
