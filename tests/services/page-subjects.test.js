/** The services of the chat page with a real node: a group about a thing, from its first message on. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { binary } from '../support/node-process.js';
import { RealNode } from '../support/real-node.js';
import { passes, until } from '../support/wait.js';
import { deviceOf, loadPage, openIn } from './support/page-state.js';

const BIKE = { kind: 3, target: 'bike' };
const KEY = '3:bike';

test('the first message creates the group, and both pages follow its subject, people and remark', async (t) => {
  const node = new RealNode(binary);
  const pages = [];
  t.after(() => Promise.all(pages.map((page) => page.close())).finally(() => node.remove()));
  await node.start();
  for (const name of ['Ann', 'Sam']) {
    const { token } = await node.api('user/getToken', { userId: name.toLowerCase(), name });
    pages.push(await loadPage(deviceOf(node, 'page'), token));
  }
  const [ann, sam] = pages;
  const shows = ({ store }, expected) =>
    until(
      passes(() => {
        const { name, about } = store.people.peer(BIKE);
        assert.deepEqual([name, about], expected);
      }),
    );

  const fields = new URLSearchParams('groupId=bike&userId=ann&userId=sam&title=Road+bike');
  ann.store.people.propose({
    key: KEY,
    subject: { title: 'A bike' },
    prepare: () => node.api('group/prepare', fields),
  });
  openIn(ann, KEY);
  await until(() => ann.store.thread(KEY).loaded);
  await shows(ann, ['A bike', undefined]);
  assert.equal((await node.api('group/subject/get', { groupId: 'bike' })).subject, null);

  ann.chat.sending.send('RC:TxtMsg', { content: 'Is it still there?' });
  await shows(ann, ['Sam', 'Road bike']);
  await shows(sam, ['Ann', 'Road bike']);
  await until(() => sam.store.unread === 1 && sam.store.people.isOnline('ann'));

  await until(() => ann.store.people.group(KEY).total === 2);
  ann.chat.typing.send();
  await until(() => sam.store.typists(KEY).includes('ann'));

  await node.api('group/join', { groupId: 'bike', userId: 'cy' });
  await node.api('group/remarks/set', { groupId: 'bike', userId: 'sam', remark: 'Buyer one' });
  await shows(sam, ['Buyer one', 'Road bike']);
  await shows(ann, ['Road bike', undefined]);
});
