/** What a call survives. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { needs } from '../../support/needs.js';
import { until } from '../../support/wait.js';
import { labForTests, skip, tokenOf } from '../support/lab.js';
import { Lan } from '../support/network.js';
import { call, hangUp, routeOf, talk } from '../support/person.js';
import { RELAY_SETTINGS } from '../support/relay.js';

/** The shortest lifetime of credentials that a node accepts. */
const LIFETIME_SECONDS = 60;

const lab = labForTests();

/** Moves a person behind a new NAT, and waits until the call goes on. */
async function move(person, other, conditions) {
  person.computer.join(await Lan.create(conditions));
  await talk(person, other);
}

/** Shows that signals still arrive: the other side learns of a muted microphone. */
async function mute(person, other) {
  await person.run(({ call }) => call.setMicrophone(false));
  await until(() => other.run(({ call }) => !call.remote.microphone), 'the other side knows of the mute');
}

for (const mover of ['chromium', 'firefox']) {
  for (const role of ['caller', 'callee']) {
    test(`the ${role} in ${mover} changes the network twice`, { skip }, async () => {
      await lab.oneLan();
      const [node] = await lab.nodes({ settings: RELAY_SETTINGS });
      const people = await lab.pair(node);
      const [ann, bo] = mover === 'chromium' ? people : people.reverse();
      await (role === 'caller' ? call(ann, bo) : call(bo, ann));

      await move(ann, bo);
      assert.equal(await routeOf(bo), 'relayed');
      await move(ann, bo, { blocksUdp: true });
      await hangUp(ann, bo);
    });
  }
}

// A restart can pair a new candidate with an old one of the side that has stayed. That is a race, so they move often.
for (const dialler of ['chromium', 'firefox']) {
  test(
    `${dialler} dials, and the two sides take turns at changing the network`,
    { skip: skip || needs('python3') },
    async () => {
      const line = { delay: 25 };
      await lab.twoLans(line);
      const [node] = await lab.nodes({ app: { policy: 'public' }, settings: RELAY_SETTINGS });
      const people = await lab.pair(node);
      const [ann, bo] = dialler === 'chromium' ? people : people.reverse();
      await call(ann, bo);

      for (let turn = 0; turn < 4; turn += 1) {
        await move(bo, ann, line);
        await move(ann, bo, line);
      }
      await hangUp(ann, bo);
    },
  );
}

test('a call that has outlived its credentials survives a change of network', { skip }, async () => {
  await lab.twoLans();
  const settings = { ...RELAY_SETTINGS, 'turn.lifetime': LIFETIME_SECONDS };
  const [node] = await lab.nodes({ app: { policy: 'public' }, settings });
  const [ann, bo] = await lab.pair(node);
  await call(ann, bo);

  await sleep((LIFETIME_SECONDS + 5) * 1000);
  await talk(ann, bo);
  await move(bo, ann);
  await hangUp(ann, bo);
});

for (const role of ['caller', 'callee']) {
  test(`a call survives the loss of the ${role}'s node, and then a change of network`, { skip }, async () => {
    await lab.twoLans();
    const nodes = await lab.nodes({ count: 2, settings: RELAY_SETTINGS });
    const [ann, bo] = await lab.pair(nodes[0], { sdk: { node: 'nearest' } });
    await (role === 'caller' ? call(ann, bo) : call(bo, ann));

    const nodeOfAnn = () => ann.run(({ client }) => client.node.name);
    const lost = await nodeOfAnn();
    await nodes.find(({ name }) => name === lost).kill();
    await talk(ann, bo);
    await until(async () => (await nodeOfAnn()) !== lost, 'Ann is at the other node');

    await move(ann, bo);
    await mute(ann, bo);
    await hangUp(bo, ann);
  });
}

test('a call survives the renewal of both tokens', { skip }, async () => {
  await lab.twoLans();
  const [node] = await lab.nodes({ settings: RELAY_SETTINGS });
  const [ann, bo] = await lab.pair(node);
  await call(ann, bo);

  for (const person of [ann, bo]) {
    await person.run((person, token) => void (person.nextToken = token), tokenOf(person.user));
    assert.equal(await person.run(({ client }) => client.renewToken()), true);
  }
  await talk(ann, bo);
  await mute(bo, ann);
  await hangUp(ann, bo);
});

test('a call survives the expiry of a token', { skip }, async () => {
  await lab.twoLans();
  const [node] = await lab.nodes({ settings: RELAY_SETTINGS });
  const bo = await lab.person(lab.firefox, node);
  const claims = { seconds: 30, scope: { private: true, calls: true } };
  const ann = await lab.person(lab.chromium, node, { claims });
  await ann.run((person, token) => {
    person.nextToken = token;
    person.client.addEventListener('renewed', () => (person.isRenewed = true));
  }, tokenOf(ann.user));
  await call(ann, bo);

  await until(() => ann.run(({ isRenewed }) => isRenewed), 'the token has expired and is renewed');
  await talk(ann, bo);
  await mute(ann, bo);
  await hangUp(bo, ann);
});

test('a page can call after the credentials of its previous call have expired', { skip }, async () => {
  await lab.twoLans();
  const [node] = await lab.nodes({ settings: { ...RELAY_SETTINGS, 'turn.lifetime': LIFETIME_SECONDS } });
  const [ann, bo] = await lab.pair(node);
  await call(ann, bo);
  await hangUp(ann, bo);

  await sleep((LIFETIME_SECONDS + 5) * 1000);
  await call(ann, bo);
  assert.equal(await routeOf(ann), 'relayed');
  await hangUp(bo, ann);
});
