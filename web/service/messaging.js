/**
 * Connects the services for conversations and their messages with each other.
 */

import { listen } from '../base/events.js';
import { keyOf, KIND } from '../model/conversation.js';
import { ConversationSettings } from './conversation-settings.js';
import { History } from './history.js';
import { List } from './list.js';
import { Permissions } from './permissions.js';
import { ReadMarks } from './read-marks.js';
import { Receiving } from './receiving.js';
import { Sending } from './sending.js';
import { Typing } from './typing.js';

/**
 * @param {import('../model/types.js').Client} client
 * @param {import('../model/store.js').Store} store
 * @param {() => import('./receiving.js').Attention} attention
 * @param {() => Promise<boolean>} [renewToken] see `Permissions`
 */
export function messaging(client, store, attention, renewToken) {
  const typing = new Typing(client, store);
  const permissions = new Permissions(client, store, renewToken);
  const marks = new ReadMarks(client, store);
  const list = new List(client, store, marks);
  const history = new History(client, store, list);
  const receiving = new Receiving(client, store, { list, typing }, attention);
  const sending = new Sending(client, store, { history, typing, permissions });
  const settings = new ConversationSettings(client, store, marks);

  listen(client, 'room', ({ target, slow_mode: seconds }) => {
    if (seconds !== undefined) permissions.setSlowMode(keyOf(KIND.room, target), seconds);
  });

  return {
    typing,
    permissions,
    marks,
    list,
    history,
    receiving,
    sending,
    settings,
    /** @param {string} key */
    open(key) {
      marks.opened();
      history.open(key);
    },
    stop() {
      typing.stop();
      permissions.stop();
    },
  };
}
