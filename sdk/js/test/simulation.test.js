/**
 * Sessions over an unreliable network, under virtual time. Each test runs with many seeds. A failure prints
 * `SEED=…`, and `SEED=… npm test` replays it. extended/simulation.test.js runs most of the seeds.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { forSplitSeeds } from './support/split-seeds.js';
import { Page, Simulation, allCovered, nodes, onDisk, states } from './support/simulation.js';

const contents = (messages) => messages.map((message) => message.content.content);

test('over a bad network, every message arrives once and in order', async () => {
  await forSplitSeeds(200, (random) => {
    const simulation = new Simulation(random);
    const ann = new Page(simulation, 'ann', 'web-a');
    const bo = new Page(simulation, 'bo', 'web-b');
    const sent = { ann: [], bo: [] };
    for (let i = 0; i < 60; i += 1) {
      const [page, target] = random() < 0.5 ? [ann, 'bo'] : [bo, 'ann'];
      const id = `${page.user}-${i}`;
      simulation.at(random() * 60_000, () => {
        sent[page.user].push(id);
        page.send(id, target);
      });
    }
    simulation.run(60_000);
    simulation.faults = false;
    simulation.run(120_000);
    for (const [page, peer] of [[ann, 'bo'], [bo, 'ann']]) {
      assert.deepEqual(onDisk(simulation, page.user, page.user), sent[page.user], `${page.user}'s sends, on disk`);
      assert.deepEqual(contents(page.received), sent[peer], `messages that ${page.user} received`);
      assert.deepEqual([...page.answered.keys()].sort(), [...sent[page.user]].sort(), `answers to ${page.user}`);
      for (const [key, message] of page.answered) assert.equal(message.content?.content, key);
      assert.ok(allCovered(page), 'the stored cursor covers all entries');
    }
  });
});

for (const seconds of [5, 200]) {
  test(`messages stay in order if the server refuses some of them, and all for ${seconds} s`, async () => {
    await forSplitSeeds(100, (random) => {
      const simulation = new Simulation(random);
      simulation.faults = random() < 0.5;
      const ann = new Page(simulation, 'ann', 'web-a');
      const bo = new Page(simulation, 'bo', 'web-b');
      const outage = simulation.now + 3000;
      simulation.service.refuse = ({ t }) => {
        if (t !== 'send') return null;
        if (simulation.now > outage && simulation.now < outage + seconds * 1000) return { code: 'busy', retry_after: 5000 };
        return random() < 0.1 ? { code: random() < 0.5 ? 'busy' : 'rate_limited', retry_after: 10 } : null;
      };
      const sent = Array.from({ length: 60 }, (_, i) => `ann-${i}`);
      for (const key of sent) {
        simulation.run(random() * 200);
        ann.send(key, 'bo');
      }
      simulation.faults = false;
      simulation.run(400_000);
      assert.deepEqual(contents(bo.received), sent);
      const ids = bo.received.map(({ id }) => id);
      assert.deepEqual(ids, [...ids].sort(), 'the ids have the order of the sends');
    });
  });
}

test('a page that is reloaded at any time does not lose, repeat or reorder its messages', async () => {
  await forSplitSeeds(200, (random) => {
    const simulation = new Simulation(random);
    let ann = new Page(simulation, 'ann', 'web-a');
    const bo = new Page(simulation, 'bo', 'web-b');
    const pages = [ann];
    const sent = [];
    let loaded = [];
    simulation.run(5000);
    for (let i = 0; i < 30; i += 1) {
      simulation.at(random() * 30_000, () => {
        if (ann.session.user === null) return; // before the first `welcome`, unsent messages are not stored
        sent.push(`ann-${i}`);
        ann.send(`ann-${i}`, 'bo');
      });
    }
    for (let i = 0; i < 4; i += 1) {
      simulation.at(random() * 30_000, () => {
        loaded.push(ann.received.length);
        ann = ann.reload();
        pages.push(ann);
      });
    }
    for (let i = 0; i < 20; i += 1) simulation.at(random() * 30_000, () => bo.send(`bo-${i}`, 'ann'));
    simulation.run(30_000);
    simulation.faults = false;
    simulation.run(120_000);
    assert.deepEqual(onDisk(simulation, 'bo', 'ann'), sent, 'on disk');
    assert.deepEqual(contents(bo.received), sent, 'received by bo');
    const shown = pages.flatMap((page) => contents(page.received));
    const fromBo = shown.filter((text) => text.startsWith('bo'));
    assert.deepEqual(fromBo, onDisk(simulation, 'ann', 'bo'), 'each page continues from the cursor of the previous one');
    const reported = pages.flatMap((page) => [...page.answered.keys(), ...contents(page.sentEvents)]);
    assert.deepEqual(ann.session.outbox.unsent(), []);
    assert.equal(new Set(reported).size, reported.length, 'each send is reported once');
  });
});

test('a message that two nodes have stored reaches the page once', async () => {
  await forSplitSeeds(100, (random) => {
    const simulation = new Simulation(random);
    simulation.service.unaware = () => random() < 0.5;
    let ann = new Page(simulation, 'ann', 'web-a');
    const bo = new Page(simulation, 'bo', 'web-b');
    const phone = new Page(simulation, 'ann', 'phone');
    const sent = [];
    simulation.run(5000);
    for (let i = 0; i < 60; i += 1) {
      simulation.at(random() * 30_000, () => {
        if (ann.session.user === null || phone.storage.cursor === null) return; // a new device receives only unread messages
        sent.push(`ann-${i}`);
        ann.send(`ann-${i}`, 'bo');
      });
    }
    simulation.at(random() * 30_000, () => (ann = ann.reload()));
    simulation.run(30_000);
    simulation.faults = false;
    simulation.run(120_000);
    for (const page of [bo, phone]) {
      const shown = contents(page.received);
      assert.equal(new Set(shown).size, shown.length, 'no duplicates');
      assert.deepEqual([...shown].sort(), [...sent].sort(), 'no message is missing');
      const byId = [...page.received].sort((a, b) => (a.id < b.id ? -1 : 1));
      assert.deepEqual(contents(byId), sent, 'the ids have the order of the sends');
    }
  });
});

test('a backlog that exceeds the window is complete', async () => {
  await forSplitSeeds(40, (random) => {
    const simulation = new Simulation(random);
    simulation.service.page = 5;
    for (let i = 0; i < 200; i += 1) simulation.service.deliver('bo', 'ann', { content: `m${i}` });
    const ann = new Page(simulation, 'ann', 'web-a');
    simulation.at(500, () => ann.send('hello', 'bo'));
    simulation.run(60_000);
    simulation.faults = false;
    simulation.run(120_000);
    assert.deepEqual(contents(ann.received), Array.from({ length: 200 }, (_, i) => `m${i}`));
    assert.equal(ann.answered.get('hello').content.content, 'hello');
  });
});

test('in a chatroom, every message arrives once and in order, and also after a lost connection', async () => {
  await forSplitSeeds(200, (random) => {
    const simulation = new Simulation(random);
    const users = ['ann', 'bo', 'cy'];
    const pages = users.map((user) => new Page(simulation, user, `web-${user}`));
    const sent = { ann: [], bo: [], cy: [] };
    const join = (page) => page.input('request', { key: 1, frame: { t: 'room_join', target: 'live', count: 50 } });
    const say = (page) => {
      const { user } = page;
      sent[user].push(`${user}-${sent[user].length}`);
      page.send(sent[user].at(-1), 'live', 4);
    };
    simulation.run(5000);
    join(pages[0]);
    say(pages[0]);
    simulation.run(30_000);
    for (const page of pages.slice(1)) simulation.at(random() * 5000, () => join(page));
    // Each response to `room_join` can contain all 48 messages.
    for (let i = 0; i < 47; i += 1) {
      const page = pages[i % 3];
      simulation.at(5000 + random() * 60_000, () => say(page));
    }
    simulation.run(70_000);
    simulation.faults = false;
    simulation.run(120_000);
    for (const page of pages) {
      const shown = contents([...page.responses.get(1).messages, ...page.received]);
      for (const user of users) {
        if (user !== page.user) assert.deepEqual(shown.filter((text) => text.startsWith(user)), sent[user], `${user}'s messages, received by ${page.user}`);
      }
      assert.deepEqual([...page.answered.keys()].sort(), [...sent[page.user]].sort(), `answers to ${page.user}`);
      for (const [key, message] of page.answered) assert.equal(message.content?.content, key);
      assert.equal(page.received.filter(({ mine }) => mine).length, 0, `${page.user} does not receive its own messages`);
    }
  });
});

test('with 50 changes of nodes over a bad network, no message is lost, repeated or out of order', async () => {
  await forSplitSeeds(100, (random) => {
    const simulation = new Simulation(random).cluster({ east: 20, west: 40, north: 10 });
    const ann = new Page(simulation, 'ann', 'web-a');
    const bo = new Page(simulation, 'bo', 'web-b');
    const sent = { ann: [], bo: [] };
    for (let i = 0; i < 200; i += 1) {
      const [from, target] = random() < 0.5 ? [ann, 'bo'] : [bo, 'ann'];
      const id = `${from.user}-${i}`;
      simulation.at(random() * 200_000, () => {
        sent[from.user].push(id);
        from.send(id, target);
      });
    }
    for (let i = 0; i < 50; i += 1) {
      simulation.at(i * 4000 + random() * 4000, () => {
        const url = `http://${['east', 'west', 'north', 'nobody'][Math.floor(random() * 4)]}`;
        const how = random();
        if (how < 0.6) {
          for (const session of simulation.service.sessions) session.push([{ t: 'move', after: random() * 500, url: random() < 0.8 ? url : undefined }]);
        } else {
          for (const node of simulation.nodes.values()) node.delay = random() * 120;
          for (const one of [ann, bo]) one.input('wake', { networkChanged: true });
        }
        if (how > 0.9) {
          const name = ['east', 'west', 'north'][Math.floor(random() * 3)];
          simulation.down(name, random() < 0.5 ? 'refused' : 'silent');
          simulation.at(random() * 5000, () => (simulation.node(name).state = 'up'));
        }
      });
    }
    simulation.run(200_000);
    simulation.faults = false;
    simulation.run(120_000);
    for (const [one, peer] of [[ann, 'bo'], [bo, 'ann']]) {
      assert.deepEqual(onDisk(simulation, one.user, one.user), sent[one.user], `${one.user}'s sends, on disk`);
      assert.deepEqual(contents(one.received), sent[peer], `messages that ${one.user} received`);
      assert.deepEqual([...one.answered.keys()].sort(), [...sent[one.user]].sort(), `answers to ${one.user}`);
      for (const [key, message] of one.answered) assert.equal(message.content?.content, key);
      assert.ok(nodes(one).length >= 5, `${one.user} moved ${nodes(one).length} times`);
      assert.equal(states(one).includes('closed'), false);
      assert.ok(allCovered(one), 'the stored cursor covers all entries');
    }
  });
});

test('planned moves between working nodes do not change the state', async () => {
  await forSplitSeeds(50, (random) => {
    const simulation = new Simulation(random).cluster({ east: 20, west: 40 });
    simulation.faults = false;
    const ann = new Page(simulation, 'ann', 'web-a');
    const bo = new Page(simulation, 'bo', 'web-b');
    simulation.run(5000);
    const expected = Array.from({ length: 200 }, (_, i) => `m${i}`);
    expected.forEach((id, i) => simulation.at(i * 250 + random() * 250, () => ann.send(id, 'bo')));
    for (let i = 0; i < 50; i += 1) {
      simulation.at(i * 1000 + 500, () => {
        for (const session of simulation.service.sessions) session.push([{ t: 'move', after: random() * 100, url: i % 2 ? 'http://east' : 'http://west' }]);
      });
    }
    simulation.run(60_000);
    assert.deepEqual(contents(bo.received), expected);
    assert.deepEqual([...ann.answered.keys()], expected);
    for (const one of [ann, bo]) {
      assert.deepEqual(states(one), ['connecting', 'connected']);
      assert.ok(nodes(one).length >= 50, `${nodes(one).length}`);
    }
  });
});
