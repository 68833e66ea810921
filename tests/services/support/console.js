/** Two nodes with their commands, logins of the console, a receiver of webhooks, and an OpenID Connect provider. */

import assert from 'node:assert/strict';
import { createHash, generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { levelReached } from '../../support/admin.js';
import { open } from '../../support/frame-client.js';
import { binary, runCommand } from '../../support/node-process.js';
import { RealNode, environment } from '../../support/real-node.js';
import { Regions } from '../../support/regions.js';
import { until } from '../../support/wait.js';
import { Backend, SETTINGS } from './backend.js';
import { variables } from './files.js';

/** The account that runs the commands. */
export const OPERATOR = 'olga';

/** Sends exactly these headers. The response has `status`, `headers`, `text`, and `body` if it is JSON. */
export async function send(url, { method = 'POST', headers, body, from } = {}) {
  const [response] = await once(
    request(url, { method, headers, agent: false, localAddress: from }).end(body),
    'response',
  );
  const content = await text(response);
  const isJson = response.headers['content-type']?.startsWith('application/json');
  return {
    status: response.statusCode,
    headers: response.headers,
    text: content,
    body: isJson ? JSON.parse(content) : undefined,
  };
}

/** A caller of the console's routes at the address `base`. Without a token, it has no login. */
export class Caller {
  constructor(base, token, headers = {}) {
    Object.assign(this, { base, token, headers });
  }

  at(base) {
    return new Caller(base, this.token, this.headers);
  }

  /** Returns the response. Waits while the caller exceeds its rate. */
  async try(name, fields = {}) {
    const headers = {
      'content-type': 'application/json',
      ...(this.token && { 'hongyan-console-token': this.token }),
      ...this.headers,
    };
    return until(async () => {
      const response = await send(`${this.base}/console/api/${name}`, { headers, body: JSON.stringify(fields) });
      return response.status !== 429 && response;
    }, `the rate allows ${name}`);
  }

  async call(name, fields) {
    const response = await this.try(name, fields);
    assert.equal(response.status, 200, `${name}: ${response.text}`);
    return response.body;
  }

  /** Expects an error with this code, and returns its message. */
  async refused(name, fields, code) {
    const response = await this.try(name, fields);
    assert.equal(response.body?.code, code, `${name} ${JSON.stringify(fields)}: ${response.text}`);
    return response.body.message;
  }

  /** The rows of all pages of a list. */
  async rows(name, fields, list) {
    const rows = [];
    let after;
    do {
      const page = await this.call(name, { ...fields, after });
      rows.push(...page[list]);
      after = page.next;
    } while (after);
    return rows;
  }

  /** Uses a link up, and returns its login. */
  async useLink(link) {
    return new Caller(this.base, (await this.call('sign-in.link', { link })).token);
  }

  /** Creates a link with these fields, and returns its login. */
  async admit(fields) {
    return this.useLink((await this.call('logins.link', fields)).link);
  }
}

/** The commands of a node. */
class Commands {
  constructor(site, node) {
    this.site = site;
    this.flags = ['--data', node.data, '--listen', new URL(node.url).host, '--admin-listen', new URL(node.admin).host];
  }

  try(...words) {
    const env = { ...environment, ...this.site.settings, SUDO_USER: OPERATOR };
    return runCommand([...this.flags, ...words], env);
  }

  async run(...words) {
    const { code, out, err } = await this.try(...words);
    assert.equal(code, 0, `${words.join(' ')}: ${out}${err}`);
    return out.trimEnd();
  }

  /** Expects a failure whose message matches, and returns the exit code. */
  async fails(message, ...words) {
    const { code, out, err } = await this.try(...words);
    assert.notEqual(code, 0, `${words.join(' ')}: ${out}`);
    assert.match(err, message);
    return code;
  }

  async json(...words) {
    return JSON.parse(await this.run(...words, '--json'));
  }

  /** The objects of a list. */
  async rows(...words) {
    return (await this.run(...words, '--json'))
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line));
  }

  /** The secret of a new link to the console. */
  async link(...flags) {
    return (await this.run('console', ...flags)).split('#link=')[1];
  }
}

/** The nodes east and west. Each has `data`, `backend` and `commands`. */
export class Site extends Regions {
  constructor() {
    super(binary);
  }

  /** Changes settings. A node gets them when it starts. */
  configure(settings) {
    Object.assign(this.settings, variables(settings));
  }

  /** Returns the nodes once they can store logins. */
  async open(settings = {}) {
    this.settings = { ...SETTINGS };
    this.configure({ 'push.allow_hosts': '127.0.0.1', 'push.delay': 0.2, ...settings });
    await this.start();
    const nodes = [...this.nodes.values()];
    for (const node of nodes) {
      node.backend = new Backend(node);
      node.commands = new Commands(this, node);
      await levelReached(node);
    }
    return nodes;
  }

  async restart(node) {
    await node.kill();
    await node.start();
    await this.linked();
  }

  async close() {
    await Promise.all([...this.nodes.values()].map((node) => node.backend?.close()));
    await this.stop();
  }
}

/** One node without a cluster, with `backend` and `commands`. It settles much sooner than a `Site`. */
export async function singleNode() {
  const node = new RealNode(binary, SETTINGS);
  await node.start();
  node.backend = new Backend(node);
  node.commands = new Commands({ settings: SETTINGS }, node);
  await levelReached(node);
  return node;
}

/** A login with the role `all` at the admin address. */
export async function administrator(node, name = 'root') {
  return new Caller(node.admin).useLink(await node.commands.link('--name', name));
}

export function adminToken(node) {
  return JSON.parse(readFileSync(join(node.data, 'admin.json'), 'utf8')).token;
}

/** A request to a route for users. Returns the body. */
export async function post(node, path, fields) {
  return (await send(`${node.url}/v1/${path}`, { body: JSON.stringify(fields) })).body;
}

/** Accepts the invitation in a link. */
export function accept(node, link) {
  return post(node, 'sign-in/accept', { invitation: link.split('#invite=')[1], key: randomUUID() });
}

/** `welcome`, or the code with which the node refuses a user's token. */
export async function admission(node, token) {
  const { first, close } = await open(node.url, { token, device: randomUUID() });
  close();
  return first.code ?? first.t;
}

/**
 * A receiver of webhooks that admits every message. Unlike that of `webhooks.js`, it accepts the empty lists that
 * `webhooks.test` sends.
 */
export class Endpoint {
  /** Each has `hook`, `headers` and `body`. */
  requests = [];
  status = 200;
  #server = createServer(async (incoming, response) => {
    this.requests.push({
      hook: incoming.url.slice(1).split('?')[0],
      headers: incoming.headers,
      body: await text(incoming),
    });
    response.writeHead(this.status).end('{"pass":1}');
  });

  async start() {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    this.port = this.#server.address().port;
  }

  /** The settings of an app that sends these webhooks here. */
  settings(...hooks) {
    return Object.fromEntries(hooks.map((hook) => [`webhooks.${hook}`, `http://127.0.0.1:${this.port}/${hook}`]));
  }

  stop() {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}

/** An OpenID Connect provider on loopback, which confirms whatever a test claims. It accepts every client. */
export class Provider {
  #keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  #grants = new Map();
  /** Who has signed in last. */
  #subject = '';
  isUserInfoDown = false;
  /** The number of requests that `hold` has delayed. */
  held = 0;
  #holds = new Map();
  #server = createServer(async (incoming, response) => {
    const form = new URLSearchParams(await text(incoming));
    if (this.#holds.has(form.get('code'))) {
      this.held += 1;
      await this.#holds.get(form.get('code'));
    }
    const body = this.#respond(incoming.url, form);
    response.writeHead(body.error ? 400 : 200, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  });

  async start() {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    this.issuer = `http://127.0.0.1:${this.#server.address().port}`;
    return this;
  }

  #respond(path, form) {
    const { issuer } = this;
    if (path === '/keys') return { keys: [this.#keys.publicKey.export({ format: 'jwk' })] };
    if (path === '/token') return this.#exchange(form);
    if (path === '/userinfo') return this.isUserInfoDown ? { error: 'server_error' } : { sub: this.#subject };
    const endpoints = {
      authorization_endpoint: `${issuer}/authorize`,
      token_endpoint: `${issuer}/token`,
      jwks_uri: `${issuer}/keys`,
      userinfo_endpoint: `${issuer}/userinfo`,
    };
    return { issuer, ...endpoints, id_token_signing_alg_values_supported: ['ES256'] };
  }

  #exchange(form) {
    const { query, claims } = this.#grants.get(form.get('code')) ?? {};
    this.#grants.delete(form.get('code'));
    const challenge = createHash('sha256').update(form.get('code_verifier')).digest('base64url');
    if (query?.get('code_challenge') !== challenge) return { error: 'invalid_grant' };
    const now = Math.floor(Date.now() / 1000);
    const payload = {
      iss: this.issuer,
      aud: query.get('client_id'),
      nonce: query.get('nonce'),
      iat: now,
      exp: now + 600,
      ...claims,
    };
    const signed = [{ alg: 'ES256' }, payload]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.');
    const signature = sign('sha256', Buffer.from(signed), { key: this.#keys.privateKey, dsaEncoding: 'ieee-p1363' });
    this.#subject = claims.sub;
    return { token_type: 'Bearer', access_token: 'access', id_token: `${signed}.${signature.toString('base64url')}` };
  }

  /** Delays the exchanges of a code until the returned function is called. */
  hold(code) {
    let release;
    this.#holds.set(code, new Promise((resolve) => (release = resolve)));
    return release;
  }

  /** Takes the response that begins a sign-in, and returns the request that finishes it. */
  authorize({ url, flow }, claims) {
    const query = new URL(url).searchParams;
    const code = randomUUID();
    this.#grants.set(code, { query, claims });
    return { flow, state: query.get('state'), code };
  }

  stop() {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
