/** Group calls across two nodes. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { needs } from '../../support/needs.js';
import { until } from '../../support/wait.js';
import { callGroup, groupOf, leave, meet } from '../support/group.js';
import { labForTests, skip } from '../support/lab.js';
import { Lan } from '../support/network.js';

const lab = labForTests();

/** A group whose members are behind two NATs. By default, all its calls are relayed. */
async function lesson(count, { line, policy = 'public' } = {}) {
  await lab.twoLans(line);
  const nodes = await lab.nodes({ count: 2, app: { policy } });
  const people = await lab.people(count, nodes);
  return { group: await groupOf(nodes, people), people };
}

test('four people hear and see each other, and a fifth gets the seat of one who leaves', { skip }, async () => {
  const { group, people } = await lesson(5);
  const [ann, bo, cy, di, ed] = people;
  await callGroup(group, ann, bo, cy, di);

  await ed.join().catch(() => {});
  await ed.endsWith('full');

  await leave(ann);
  await meet(bo, cy, di);
  await ed.join();
  await meet(bo, cy, di, ed);
  await leave(bo, cy, di, ed);
});

test('eight people hear each other', { skip }, async () => {
  const { group, people } = await lesson(8);
  const [caller, ...others] = people;

  for (const person of people) await person.run((person) => person.useCheapSound());

  await caller.ring(group, [], { video: false });
  for (const person of others) {
    await person.join({ video: false });
    await until(() => person.run(({ call }) => call.participants.every(({ state }) => state === 'connected')));
  }

  // All send all the time. They listen in turns, because two cores cannot also play the 56 streams.
  for (const person of people) {
    await person.receives(
      people.filter((other) => other !== person),
      { video: false },
    );
    await person.run((person) => person.stopListening());
  }
  await leave(...people);
});

test('a call has direct and relayed connections, and survives a change of address', { skip }, async () => {
  const { group, people } = await lesson(3, { policy: 'trusted' });
  await callGroup(group, ...people);

  const areRelayed = (await people[0].paths()).map(({ local, remote }) => [local, remote].includes('relay'));
  assert.deepEqual(areRelayed.sort(), [false, true]);

  lab.firefox.computer.join(await Lan.create({ admits: 'https' }));
  await meet(...people);
  await leave(...people);
});

test('three people meet if each line delays packets and loses 5 %', { skip: skip || needs('python3') }, async () => {
  const { group, people } = await lesson(3, { line: { delay: 50, loss: 0.05 } });
  await callGroup(group, ...people);
  await leave(...people);
});
