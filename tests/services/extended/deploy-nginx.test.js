/** The client's address behind a real nginx. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { needs } from '../../support/needs.js';
import { Machine } from '../support/machine.js';
import { opener } from '../support/proxy.js';

test(
  'behind nginx, the limits apply to each client, who cannot invent an address',
  { skip: needs('linux', 'nginx') },
  async (t) => {
    const machine = await Machine.create(t);
    const url = `https://127.0.0.1:${await machine.nginx()}`;
    const from = (last, headers) => ({ ca: machine.read('site.pem'), localAddress: `127.0.0.${last}`, headers });
    machine.configure('limits.sessions_per_address = 1\nsessions.drain_timeout = 0');
    await machine.start();
    let open = await opener(machine, url);
    assert.deepEqual([await open(from(2)), await open(from(3))], [200, 429]);
    await machine.logged('refused because of limits.sessions_per_address');
    assert.match(machine.log, /headers of a reverse proxy are ignored.*proxy.trusted/);
    await machine.stop();

    machine.configure('limits.sessions_per_address = 1\nproxy.trusted = ["127.0.0.1"]');
    await machine.start();
    open = await opener(machine, url);
    assert.deepEqual([await open(from(2)), await open(from(3)), await open(from(2))], [200, 200, 429]);
    for (const name of ['x-forwarded-for', 'x-real-ip', 'forwarded']) {
      assert.equal(await open(from(2, { [name]: name === 'forwarded' ? 'for=192.0.2.1' : '192.0.2.1' })), 429, name);
    }
    const direct = await opener(machine);
    assert.equal(await direct(from(2, { 'x-forwarded-for': '192.0.2.1' })), 429);
  },
);
