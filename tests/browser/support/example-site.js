/** Runs an example site with the command of its guide, and visits it. Set `Person.browser` first. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { KEEP_ALIVE, NodeProcess, binary } from '../../support/node-process.js';
import { freePort } from '../../support/ports.js';
import { CONNECTION_ERRORS, collectErrors, newPage } from './browser.js';
import { DESK, Person } from './person.js';
import { Server } from './server.js';

const RUN = join(import.meta.dirname, '../../../examples/run.sh');

export class ExampleSite extends NodeProcess {
  /** Only for calls of the server API. The command runs the node. */
  node = new Server();

  /** @param {string} name @param {Record<string, string>} [settings] environment variables */
  static async start(name, settings = {}) {
    const site = new ExampleSite();
    const ports = { PORT: await freePort(), HY_PORT: await freePort() };
    const env = { PATH: process.env.PATH, HY_PROGRAM: binary, HONGYAN_SESSIONS_HELLO_TIMEOUT: KEEP_ALIVE };
    site.launch(RUN, [name], { env: { ...env, ...ports, ...settings } });
    try {
      site.origin = await site.started(() => /^Open (.*)\/$/m.exec(site.log)?.[1]);
    } catch (error) {
      await site.drain();
      throw error;
    }

    site.config = join(/log: +(.*)/.exec(site.log)[1], '../hongyan.toml');
    const [, secret] = /^secret = "(.*)"/m.exec(readFileSync(site.config, 'utf8'));
    Object.assign(site.node, { origin: `http://127.0.0.1:${ports.HY_PORT}`, key: name, secret });
    return site;
  }

  /** Opens a page in a new browser profile, signed in to `account` if there is one. */
  async visit(path, account, device = DESK) {
    const person = new Person();
    person.name = account ?? 'the visitor';
    person.page = await newPage(Person.browser, { locale: 'en-GB', ...device });
    person.context = person.page.context();
    person.faults = collectErrors(person.page, CONNECTION_ERRORS);

    if (account) {
      const { cookies } = await this.session(account);
      await person.context.addCookies([...cookies].map(([name, value]) => ({ name, value, url: this.origin })));
    }
    await person.page.goto(this.origin + path);
    return person;
  }

  /** A session without a browser, signed in to `account` if there is one. */
  async session(account) {
    const cookies = new Map();
    const request = async (method, path, body) => {
      const cookie = [...cookies].map((pair) => pair.join('=')).join('; ');
      const response = await fetch(this.origin + path, { method, body, headers: { cookie }, redirect: 'manual' });
      for (const line of response.headers.getSetCookie()) cookies.set(.../^(.*?)=(.*?);/.exec(line).slice(1));
      return { status: response.status, text: await response.text() };
    };

    await request('GET', '/');
    if (account) assert.equal((await request('POST', '/sign-in', new URLSearchParams({ account }))).status, 303);
    return {
      cookies,
      get: (path) => request('GET', path),
      post: (path, form) => request('POST', path, form && new URLSearchParams(form)),
    };
  }
}

/** The claims of a JWT. @param {string} token */
export const claimsOf = (token) => JSON.parse(Buffer.from(token.split('.')[1], 'base64url'));
