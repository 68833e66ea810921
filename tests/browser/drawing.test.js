/**
 * After any event, the open chat equals one that is drawn anew from the same state. So no view misses a value, and no
 * change misses its drawing.
 *
 * A failure prints its seed and its events. `SEED=…` repeats it, `RUNS=…` sets the number of seeds, and `TEST_LONG=1`
 * runs more and longer ones.
 */

import assert from 'node:assert/strict';
import { isLong } from '../support/needs.js';
import { seeded } from '../support/random.js';
import { text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { connect, token, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Person } from './support/person.js';
import { EVENTS } from './support/random-events.js';
import { Visitor } from './support/site.js';

const { SEED, RUNS } = process.env;
const SEEDS = SEED ? [Number(SEED)] : Array.from({ length: Number(RUNS ?? (isLong ? 12 : 1)) }, (_, i) => i + 1);
/** In a round, each event happens once. */
const ROUNDS = isLong ? 3 : 1;
/** Refusals of an event that does not fit the state. */
const REFUSALS = ['not_member', 'not_allowed', 'not_found', 'blocked', 'muted'];

useChatPage([], (server) => server.command('app', 'set', server.key, 'link_previews=true'));

/** Runs in the page before its scripts. Finds the chat's texts and sockets, and counts the changes of its store, and the frames. */
function spy() {
  const spied = (window.spied = { changes: 0, sockets: [] });
  const { dispatchEvent } = EventTarget.prototype;
  EventTarget.prototype.dispatchEvent = function (event) {
    if (this?.revision) spied.texts = this;
    if (this?.threads && event.type === 'change') spied.changes++;
    return dispatchEvent.call(this ?? window, event);
  };
  window.WebSocket = class extends WebSocket {
    constructor(...parameters) {
      super(...parameters);
      spied.sockets.push(this);
      this.addEventListener('message', () => spied.changes++);
    }
  };
}

/**
 * Runs in the page. Returns the chat before and after all views are drawn anew, as they are for new texts. Returns null
 * if the state has changed meanwhile.
 */
async function drawAnew({ shadowRoot }) {
  const { spied } = window;
  // Timers run in their order, so this one follows the drawing that a change has asked for, also after a stall.
  const drawing = () => new Promise((resolve) => setTimeout(resolve, 15));
  const chat = shadowRoot.querySelector('#chat').parentElement;
  const drawn = () => [...chat.querySelectorAll('.chat-open, .avatar, .bubble')];

  function lines(node) {
    if (!(node instanceof Element)) return [node.data];
    // These follow a timer, or the decoding of a sound.
    if (node.matches('#banner-text, #toast, #announce, .wave path')) return [];
    const valueOf = ({ name, value }) => (name === 'class' ? [...node.classList].sort().join(' ') : value);
    const attributes = [...node.attributes].map((one) => `${one.name}="${valueOf(one)}"`);
    return [`<${node.localName} ${attributes.sort().join(' ')}>`, ...[...node.childNodes].flatMap(lines), '</>'];
  }

  let { changes } = spied;
  await drawing();
  if (changes !== spied.changes) return null;
  const open = lines(chat);
  const old = drawn();

  spied.texts.revision++;
  spied.texts.dispatchEvent(new Event('change'));
  ({ changes } = spied);
  await drawing();
  if (changes !== spied.changes) return null;
  const kept = old.filter((element) => element.checkVisibility()).map((element) => element.className);
  return { open, fresh: lines(chat), kept };
}

/** Ann has the element and a phone. She shares a group and a hosted group with Bo, who is her friend, and Cy. */
async function worldOf(t, seed) {
  const random = seeded(seed);
  const ids = ['ann', 'bo', 'cy'].map((name) => `${name}${seed}`);
  const [me, ...others] = await Promise.all(ids.map((id) => connect(t, id)));
  const [bo] = others;
  await bo.contacts.add(me.user);
  await me.contacts.add(bo.user);

  const group = `club${seed}`;
  await Person.server.api('group/create', [
    ['groupId', group],
    ['groupName', 'Club'],
    ...ids.map((id) => ['userId', id]),
  ]);
  const hosted = (await bo.hosted.create('Hike', { users: [ids[0], ids[2]] })).target;
  const places = [
    { kind: 3, target: group },
    { kind: 3, target: hosted },
    { kind: 1, target: bo.user },
  ];
  for (const place of places) await me.send({ ...text('Hi'), ...place });

  const body = `<hongyan-chat token="${await token(me.user)}" style="height: 600px"></hongyan-chat>`;
  const visitor = await Visitor.of(t, body, { head: `<script>(${spy})()</script>` });
  await visitor.page.locator('#tab-chats').waitFor();

  let words = 0;
  const pick = (list) => list[Math.floor(random() * list.length)];
  const w = { me, others, group, hosted, places, visitor, pick, word: () => `word${++words}` };
  await EVENTS.open(w);
  await visitor.page.locator('#log .bubble').first().waitFor();
  return w;
}

async function compare({ visitor }) {
  const { open, fresh, kept } = await until(() => visitor.run(drawAnew), 'the state rests');
  assert.deepEqual(kept, [], 'all views are drawn anew');
  assert.deepEqual(open, fresh, 'the open chat (+) equals a freshly drawn one (-)');
}

for (const seed of SEEDS) {
  it(`the open chat equals a freshly drawn one, SEED=${seed}`, async (t) => {
    const w = await worldOf(t, seed);
    const left = Array(ROUNDS)
      .fill([...Object.keys(EVENTS), 'open', 'open', 'details', 'setting', 'select'])
      .flat();
    const past = [];
    try {
      while (left.length) {
        const [name] = left.splice(w.pick([...left.keys()]), 1);
        past.push(name);
        await Promise.try(EVENTS[name], w).catch((e) => REFUSALS.includes(e.code) || Promise.reject(e));
        await compare(w);
      }
    } catch (e) {
      t.diagnostic(`SEED=${seed}, after: ${past.join(', ')}`);
      throw e;
    }
    assert.deepEqual(w.visitor.faults, []);
  });
}
