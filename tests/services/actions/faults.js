/** Situations that need more than one action, by the names of their tests. Each takes the stage. */

import assert from 'node:assert/strict';
import {
  DISCUSSION,
  GROUP,
  MUTE_BO,
  MUTE_GROUP,
  api,
  command,
  create,
  frame,
  hosted,
  imported,
  operation,
  say,
} from './steps.js';

/** The notices that a muted user can cause in an hour. */
const MUTED_NOTICES = 10;

/** Repeats two changes that undo each other. Each has to succeed, but only the first ones have a notice. */
async function assertNoticesBounded(scene, where, changes) {
  for (let round = 0; round < MUTED_NOTICES; round += 1) await scene.run(...changes);
  const { messages } = await scene.run(frame('cy', 'history', { ...where, limit: 100 }));
  assert.equal(messages.filter(({ from }) => from === 'bo').length, MUTED_NOTICES);
}

/** The audit entries of the commands that `work` runs. */
async function entriesOf(stage, work) {
  const scene = await stage.scene();
  await work(scene);
  return scene.own(await stage.audit()).map(({ action, app, target }) => ({ action, app, target }));
}

export const FAULTS = {
  async 'the console causes events when it adds and removes members'(stage) {
    const scene = await stage.scene(
      ...create.hosted('bo'),
      operation('groups.add', { group: 'club', users: ['cy'] }),
      operation('groups.remove', { group: 'club', users: ['bo'] }),
    );
    await stage.eventsDelivered();
    const events = scene.own(stage.receiver.events('contacts')).map(({ event, userIds }) => `${event} ${userIds}`);
    assert.deepEqual(events, ['group.created ann', 'group.joined bo', 'group.joined cy', 'group.removed bo']);
  },

  async 'a removed admin of a discussion has a successor'(stage) {
    const scene = await stage.scene(...create.discussion('bo'), command('user remove', '--user ann'));
    assert.equal((await scene.run(frame('bo', 'members', DISCUSSION))).admin, 'bo');
    await scene.run(frame('bo', 'group_remove', { ...DISCUSSION, users: ['ann'] }));
  },

  async 'a removed user cannot become a manager'(stage) {
    const scene = await stage.scene(...create.hosted('bo'), command('user remove', '--user bo'));
    assert.equal((await scene.try(hosted('ann', 'managers', { users: ['bo'], on: true }))).code, 'not_found');
    assert.deepEqual((await scene.run(frame('ann', 'hosted', GROUP))).group.managers, []);
  },

  async 'a member cannot fill a muted group with notices'(stage) {
    const scene = await stage.scene(...create.hosted('bo', 'cy'), MUTE_GROUP);
    await assertNoticesBounded(scene, GROUP, [hosted('bo', 'leave'), hosted('bo', 'join', { link: 'LINK' })]);
  },

  async 'a muted owner cannot fill a group with notices'(stage) {
    const scene = await stage.scene(...create.hosted('bo', 'cy'), hosted('ann', 'transfer', { user: 'bo' }), MUTE_BO);
    await assertNoticesBounded(
      scene,
      GROUP,
      [true, false].map((on) => hosted('bo', 'managers', { users: ['cy'], on })),
    );
  },

  async 'a muted admin cannot fill a discussion with notices'(stage) {
    const invitations = [false, true].map((open) => frame('bo', 'group_set', { ...DISCUSSION, open }));
    const members = ['group_add', 'group_remove'].map((t) => frame('bo', t, { ...DISCUSSION, users: ['ann'] }));
    for (const mute of [MUTE_BO, MUTE_GROUP]) {
      const scene = await stage.scene(frame('bo', 'group_create', { name: 'Club', users: ['cy'] }), mute);
      await assertNoticesBounded(scene, DISCUSSION, [...invitations, ...members]);
    }
  },

  async 'a group with the id of a discussion does not keep moderators out of it'(stage) {
    const scene = await stage.scene(...create.discussion('bo'));
    await scene.try(frame('bo', 'group_add', { ...GROUP, users: ['bo'], name: 'Other' }));
    assert.equal((await scene.run(operation('groups.show', { group: 'club' }))).group.name, 'Club');
    assert.deepEqual((await scene.run(api('group/user/query', { groupId: 'club' }))).users, [
      { id: 'ann' },
      { id: 'bo' },
    ]);
    await scene.run(MUTE_BO);
    assert.equal((await scene.try(say('bo', DISCUSSION, 'hello'))).code, 'muted');
    await scene.run(api('group/quit', { groupId: 'club', userId: 'bo' }));
    assert.deepEqual((await scene.run(frame('ann', 'members', DISCUSSION))).users, ['ann']);
  },

  async 'the audit log has the app and the target of an app that the console creates'(stage) {
    const { key } = await stage.console.call('apps.create', { name: 'Shop' });
    const entry = (await stage.audit()).find(({ action, via }) => action === 'apps.create' && via === 'console');
    assert.deepEqual([entry.app, entry.target], [key, `key=${key}`]);
  },

  async 'the audit log has the app and the target of an app that a command creates'(stage) {
    const [entry] = await entriesOf(stage, (scene) => scene.command('app', 'create', '--name', 'Forum'));
    assert.equal(entry.action, 'apps.create');
    assert.equal(entry.target, `key=${entry.app}`);
  },

  async 'the audit log has the app and the target of an import'(stage) {
    const entries = await entriesOf(stage, (scene) => scene.run(imported('users', { userId: 'di' })));
    assert.deepEqual(entries, [{ action: 'migrate', app: 'test', target: 'table=users' }]);
  },

  async 'the audit log has the app and the target of a message that a command explains'(stage) {
    let id;
    const entries = await entriesOf(stage, async (scene) => {
      ({ id } = await scene.run(say('ann', { kind: 1, target: 'bo' }, 'hello')));
      await scene.command('why', id);
    });
    assert.deepEqual(entries, [{ action: 'messages.why', app: 'test', target: `id=${id}` }]);
  },
};
