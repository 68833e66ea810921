/**
 * A user who means well, with the real SDK, in a second app that has the public policy with its default limits.
 *
 * All that this user sends has to arrive once and in order, without a further call. The model knows nothing of this
 * app.
 */

import { Hongyan } from '../../../sdk/js/hongyan.js';
import { memoryStorage } from '../../../sdk/js/storage.js';
import { newBrowser } from '../../../web/test/support/queue.js';
import { QUICK } from '../../support/sdk-client.js';
import { jwt } from '../../support/signing.js';
import { ifLate, until } from '../../support/wait.js';
import { TestWebSocket } from '../../support/websocket.js';
import { SITE, call, http } from '../clients/http.js';
import { HABITS, RECEIVERS, SELLERS } from './habits.js';
import { Line } from './line.js';

const OPTIONS = { WebSocket: TestWebSocket, node: 'home', device: 'phone', times: QUICK };
const tokenOf = (user) => jwt(SITE, user, { name: user });

export class Visit {
  /** @type {Hongyan} */
  client;
  /** The uploaded bytes, by link. */
  files = new Map();
  /** By receiver, the numbers of the messages in the order of the calls. */
  sent = new Map(RECEIVERS.map((receiver) => [receiver, []]));
  /** The errors with which the SDK has given up messages. */
  failures = [];
  hasWaited = false;
  /** What the tabs of the chat page share. */
  browser = newBrowser();
  #messages = 0;
  #storage = memoryStorage();
  #outage = Promise.resolve();

  constructor(user, line, transport) {
    Object.assign(this, { user, line, transport });
  }

  /** Starts a page, which finds what the previous one has stored. */
  async reload() {
    await this.client?.disconnect({ keepUnsent: true });
    const own = { url: this.line.url, storage: this.#storage, transports: [this.transport] };
    this.client = new Hongyan({ ...OPTIONS, ...own });
    this.client.addEventListener('unsent', ({ detail }) => this.failures.push(detail.error));
    this.client.addEventListener('delayed', () => (this.hasWaited = true));
    await this.client.connect(tokenOf(this.user));
  }

  /** The user goes on while the line is lost. */
  loseLine(deafMs, downMs) {
    this.#outage = this.#outage.then(() => this.line.lose(deafMs, downMs));
  }

  /** Returns the link of the file. */
  async upload(bytes, options) {
    const { url } = await this.client.upload(new Blob([bytes]), options);
    this.files.set(url, bytes);
    return url;
  }

  /** The number of the next message, which `target` expects from now on. */
  number(target) {
    this.#messages += 1;
    this.sent.get(target).push(this.#messages);
    return this.#messages;
  }

  /** Never rejects. Like a person, most callers do not wait for the answer. */
  send(target, type, content) {
    const number = this.number(target);
    return this.client
      .send({ kind: 1, target, type, content: { ...content, number } })
      .catch((error) => this.failures.push(error));
  }
}

/** Runs `work` with a session of `user`. */
async function asUser(node, user, work) {
  const client = new Hongyan({ ...OPTIONS, url: node.url, storage: memoryStorage() });
  try {
    await client.connect(tokenOf(user));
    return await work(client);
  } finally {
    await client.disconnect();
  }
}

/** Registers the other users of the app. */
export async function populateSite(step) {
  const node = step.node();
  const register = (user) => call(node, 'user/getToken', { userId: user, name: user }, SITE);
  await Promise.all([...RECEIVERS, ...SELLERS].map((user) => step.whileBusy(() => register(user))));
  await step.share(node);
}

/** @param {import('../random.js').Random} random @param {string[]} names */
function shuffled(random, names) {
  const ranked = names.map((name) => ({ name, rank: random.next() }));
  return ranked.sort((a, b) => a.rank - b.rank).map(({ name }) => name);
}

/**
 * Each habit once. Then the user writes until a message waits, because a slow machine may not have reached the limit,
 * and is interrupted again.
 */
async function play(visit, random, plan) {
  await visit.reload();
  for (const habit of plan) await HABITS[habit](visit, random);

  const write = () => visit.send(random.pick(RECEIVERS), 'RC:TxtMsg', { content: 'And another thing' });
  while (!visit.hasWaited && visit.failures.length === 0) await write();

  write();
  for (const habit of shuffled(random, ['reloads', 'loses the line'])) await HABITS[habit](visit, random);
}

/** Compares the history of a receiver, and the files in it, with what the user has sent. */
async function checkReceiver(step, visit, receiver) {
  const expected = visit.sent.get(receiver);
  const node = step.clientNode();
  let messages = [];
  await asUser(node, receiver, async (client) => {
    const isComplete = async () => {
      ({ messages } = await client.history(1, visit.user, { limit: 100 }));
      return visit.failures.length > 0 || messages.some(({ content }) => content.number === expected.at(-1));
    };
    await until(isComplete).catch(ifLate());
  });
  if (visit.failures.length > 0) throw visit.failures[0];

  const numbers = messages.map(({ content }) => content.number);
  if (`${numbers}` !== `${expected}`) throw new Error(`${receiver} at ${node} has ${numbers} instead of ${expected}`);

  for (const url of messages.flatMap(({ content }) => content.imageUri ?? [])) {
    const isRight = async () => (await http(node, 'GET', new URL(url).pathname)).bytes?.equals(visit.files.get(url));
    if (!(await until(isRight).catch(ifLate(false)))) throw new Error(`${node} does not serve the photo ${url}`);
  }
}

/** One visit of a new user, who has the whole budget. */
export async function visitSite(step) {
  const { random } = step;
  const node = step.clientNode();
  const visit = new Visit(`visitor-${step.number}`, await Line.to(node), random.pick(['ws', 'poll']));
  const plan = shuffled(random, Object.keys(HABITS));
  step.note(`${visit.user} at ${node} by ${visit.transport} ${plan.join(', ')}`);

  try {
    await until(play(visit, random, plan), 'the end of the visit');
    for (const receiver of RECEIVERS) await checkReceiver(step, visit, receiver);
    step.report.count(step.name);
  } catch (error) {
    step.violation('a well-meaning user is stopped, or a message does not arrive once and in order', `${error}`);
  } finally {
    await visit.client.disconnect();
    visit.line.close();
  }
}
