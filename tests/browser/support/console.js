/** `hongyan demo` with three regions, and an administrator in its console. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { NodeProcess } from '../../support/node-process.js';
import { assertAccessible } from './accessibility.js';
import { collectErrors, CONNECTION_ERRORS, newPage } from './browser.js';
import { weakContrasts } from './measure.js';
import { DESK, Person } from './person.js';
import { binary, Server } from './server.js';

const env = { PATH: process.env.PATH };

export class Demo extends NodeProcess {
  /** The addresses of the chat pages: eu, us and ap. @type {string[]} */
  origins = [];
  /** Calls the server API of the first node. */
  server = new Server();
  #data = '';

  /** @param {string[]} [flags] of `hongyan demo` */
  static async start(flags = []) {
    const demo = new Demo();
    await demo.#start(flags).catch(async (error) => {
      await demo.stop();
      throw error;
    });
    return demo;
  }

  async #start(flags) {
    await this.launch(binary, ['demo', '--port', '0', ...flags], { env }).started(() =>
      this.output.includes('Commands to type here'),
    );
    const { output } = this;
    this.origins = [...output.matchAll(/^ +\w+ +\w+-1 +(http:\S+)\//gm)].map(([, origin]) => origin);
    this.#data = /hongyan console --data (.+)/.exec(output)[1];
    const apps = await readFile(join(this.#data, 'apps.toml'), 'utf8');
    this.server.origin = this.origins[0];
    this.server.key = /^key = "(.*)"$/m.exec(apps)[1];
    this.server.secret = /^secret = "(.*)"$/m.exec(apps)[1];
  }

  /** A link to the console of the first node. @param {...string} flags of `hongyan console` */
  async link(...flags) {
    const { stdout } = await promisify(execFile)(binary, ['console', '--data', this.#data, ...flags], { env });
    return stdout.trim();
  }

  /** @param {string} command such as `cut us` */
  type(command) {
    this.process.stdin.write(`${command}\n`);
  }

  /** Ends the nodes and deletes their data. */
  async stop() {
    await this.drain();
  }
}

export class Admin extends Person {
  /**
   * Opens a link without using it.
   * @param {string} link
   * @param {import('playwright-core').BrowserContextOptions} [device]
   */
  static async arrive(link, device = DESK) {
    const admin = new Admin();
    admin.name = 'the administrator';
    admin.page = await newPage(Person.browser, {
      locale: 'en-GB',
      timezoneId: 'Europe/Berlin',
      colorScheme: 'light',
      ...device,
    });
    admin.context = admin.page.context();
    // The console explains refused operations itself.
    admin.faults = collectErrors(admin.page, [...CONNECTION_ERRORS, /\b4\d\d\b.*\/console\/api\//]);
    await admin.page.goto(link);
    return admin;
  }

  /** @param {string} link @param {import('playwright-core').BrowserContextOptions} [device] */
  static async login(link, device) {
    const admin = await Admin.arrive(link, device);
    await admin.page.locator('.entrance .primary').click();
    await admin.page.locator('.view').waitFor();
    return admin;
  }

  /** Opens a section of the navigation. @param {string} name */
  async open(name) {
    await this.page.getByRole('navigation', { name: 'Sections' }).getByRole('link', { name }).click();
    await this.page.locator('.side [aria-current]', { hasText: name }).waitFor();
  }

  /** Presses a button or follows a link of the view. @param {string} name */
  press(name) {
    const view = this.page.locator('main:not([inert])');
    return view
      .getByRole('button', { name, exact: true })
      .or(view.getByRole('link', { name, exact: true }))
      .click();
  }

  /** Answers the dialog with this title. @param {string} title @param {string} name of the button */
  async confirm(title, name) {
    const dialog = this.page.getByRole('dialog', { name: title });
    await dialog.getByRole('button', { name, exact: true }).click();
    await dialog.waitFor({ state: 'detached' });
  }

  /** Waits for a text in the view. @param {string} text */
  sees(text) {
    return this.page.locator('main:not([inert])').getByText(text).first().waitFor();
  }

  /**
   * Presses a button, and returns the text that the page offers as a file. Playwright gets no downloads from Firefox.
   * @param {string} name
   */
  async download(name) {
    await this.page.evaluate(() => {
      window.offered = new Promise((done) => {
        HTMLAnchorElement.prototype.click = () => {};
        URL.createObjectURL = (blob) => done(blob.arrayBuffer());
      });
    });
    await this.press(name);
    return this.page.evaluate(async () => new TextDecoder('utf-8', { ignoreBOM: true }).decode(await window.offered));
  }

  /** Invites a list, and returns the CSV file with the links. */
  async invite(lines, preview) {
    await this.open('Users');
    await this.press('Invite a list');
    await this.page.getByLabel('People').fill(lines.join('\n'));
    await this.sees(preview);
    await this.press('Create the invitations');
    await this.sees('invitations created');
    return this.download('Download CSV');
  }

  async openUser(name) {
    await this.open('Users');
    await this.page.getByLabel('Name or ID').fill(name);
    await this.press('Search');
    await this.sees('1 in total');
    await this.press(name);
    await this.sees('Connected now');
  }

  /** Lists the texts with too little contrast, in both themes. @param {string} name of what the page shows */
  async weakContrasts(name) {
    const found = [];
    const body = this.page.locator('body');
    for (const theme of ['dark', 'light']) {
      // Playwright cannot change the system's theme in Firefox.
      await body.evaluate(({ dataset }, chosen) => void (dataset.theme = chosen), theme);
      await this.shot(`console-${name}-${theme}`);
      found.push(...(await body.evaluate(weakContrasts)).map((fault) => `${name}, ${theme}: ${fault}`));
    }
    return found;
  }

  /**
   * Calls `shot`, and checks that axe-core finds nothing and that the page is not wider than the window.
   * @param {string} name
   */
  async inspect(name) {
    await this.shot(name);
    await assertAccessible(this.page, name);
    const excess = await this.page.evaluate(
      () => document.documentElement.scrollWidth - document.documentElement.clientWidth,
    );
    assert.equal(excess, 0, `${name}: the page is wider than the window`);
  }
}
