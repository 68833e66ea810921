/** The services of a page, connected as in chat/assembly.js, without its views. */

import { Changes } from '../../service/changes.js';
import { messaging } from '../../service/messaging.js';
import { Groups } from '../../service/groups.js';
import { Names } from '../../service/names.js';
import { Presence } from '../../service/presence.js';
import { Profile } from '../../service/profile.js';
import { Rooms } from '../../service/rooms.js';
import { Sync } from '../../service/sync.js';
import { settle } from './client.js';

/** `pace` 1 has no jitter, and 0 no pauses. */
export function servicesOf(
  client,
  store,
  { attention = () => 'away', isVisible = () => true, pace = 1, renewToken } = {},
) {
  const chat = messaging(client, store, attention, renewToken);
  const changes = new Changes(client, store);
  const names = new Names(client, store);
  const groups = new Groups(client, store, names);
  const rooms = new Rooms(client, store, { getItem: () => null, setItem() {} });
  const presence = new Presence(client, store);
  const profile = new Profile(client, store);
  const services = { client, store, chat, names, groups, rooms, profile };
  const sync = new Sync(services, { showsChat: isVisible, showsThread: isVisible }, pace);
  const stop = () => [sync, presence, changes, chat].forEach((service) => service.stop());
  return { ...services, sync, stop };
}

/** Logs in and loads the conversations. */
export async function logIn({ list }, token) {
  list.store.welcome(await list.client.connect(token));
  await list.refresh();
}

/** Moves the simulated clock of a test in steps, between which requests are answered. */
export async function pass(t, ms, step = 50) {
  await settle();
  for (let left = ms; left > 0; left -= step) {
    t.mock.timers.tick(Math.min(step, left));
    await settle();
  }
}
