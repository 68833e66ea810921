/**
 * Ports for programs that tests start later, or start several times.
 *
 * A port that the system has chosen can go to another socket as soon as it is closed. These ports are below the range from which the system
 * chooses. A process reserves one by binding the UDP port `COUNT` above it until it exits. The Rust tests do the same in `ports.rs`.
 */

import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

const FIRST = 21_000;
const COUNT = 3000;

const udp = (port) => createSocket('udp4').bind(port, '127.0.0.1');
const tcp = (port) => createServer().listen(port, '127.0.0.1');

/** Whether a new socket has got its port. Closes it if not. */
async function isBound(socket) {
  try {
    await once(socket, 'listening');
    return true;
  } catch (error) {
    socket.close();
    if (error.code === 'EADDRINUSE') return false;
    throw error;
  }
}

async function isUnused(probe) {
  if (!(await isBound(probe))) return false;
  await once(probe.close(), 'close');
  return true;
}

/** @returns {Promise<number>} a port that is free for TCP and UDP, and that no other test gets while this process runs */
export async function freePort() {
  const start = randomInt(COUNT);
  for (let i = 0; i < COUNT; i += 1) {
    const port = FIRST + ((start + i) % COUNT);
    const reservation = udp(port + COUNT);
    if (!(await isBound(reservation))) continue;
    reservation.unref();
    if ((await isUnused(tcp(port))) && (await isUnused(udp(port)))) return port;
  }
  throw new Error(`all ports from ${FIRST} to ${FIRST + COUNT - 1} are in use`);
}
