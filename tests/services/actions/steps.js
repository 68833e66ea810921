/**
 * A step is one call of an entry point. Its arguments name the users ann, bo, cy and di and the group club, which each
 * scene replaces with its own ids. Words in capitals stand for results of earlier steps, such as MESSAGE and LINK.
 */

import { UNKNOWN_USERS, file } from '../support/migrate.js';
import { callPlain } from '../../support/server-api.js';
import { RongClient, encode } from '../support/rong-client.js';
import { newId } from '../support/wire.js';

class Step {
  /** The documented differences from the effects of its row. */
  differences = [];
  /** The steps that it runs first. */
  earlier = [];

  /** `call` takes a scene, and returns `isDone` and the `answer`. */
  constructor(via, name, call) {
    Object.assign(this, { via, name, call });
  }

  get entryPoint() {
    return `${this.via} ${this.name}`;
  }

  but(...differences) {
    return Object.assign(new Step(), this, { differences: [...this.differences, ...differences] });
  }
}

/** A request of a client. It does not use the device whose frames the scene records. */
export function frame(user, t, fields = {}) {
  return new Step('frame', t, async (scene) => {
    const device = await scene.device(user);
    scene.values.NEW_ID = newId();
    scene.values.CURSOR = device.frames.findLast(({ cursor }) => cursor)?.cursor;
    const request = { ...scene.fill(fields), t };
    const answer = await device.ask(request);
    if (answer.target) scene.values.club = answer.target;
    if (answer.link) scene.values.LINK = answer.link;
    if (answer.requests) scene.values.REQUEST = answer.requests[0]?.id;
    if (t === 'piece') scene.values.CID = request.id;
    if (t === 'send' && answer.id) {
      Object.assign(scene.values, { CID: request.id, MESSAGE: answer.id, TIME: Math.floor(answer.at / 1000) });
    }
    return { isDone: answer.t === 'ok', answer };
  });
}

/** A request of ann, with a token that also moderates the chatroom club. Only a `PublicStage` can sign it. */
export function moderator(t, fields) {
  return new Step('frame', t, async (scene) => {
    const scope = scene.fill({ all: true, rooms: { club: 'moderate' } });
    scene.tokens.moderator ??= await scene.stage.sign(scene.values.ann, { scope });
    return frame('moderator', t, fields).call(scene);
  });
}

function protobuf(fields) {
  const inner = ([tag, value]) => [tag, typeof value === 'object' ? protobuf(value) : value];
  return encode(Object.fromEntries(Object.entries(fields).map(inner)));
}

function vendor(method, topic, target, fields) {
  return new Step('topic', topic, async (scene) => {
    scene.vendorClient ??= await RongClient.connect(scene.stage.node.url, scene.tokens.bo, { pulls: false });
    const { status, body } = await scene.vendorClient[method](topic, scene.fill(target), protobuf(scene.fill(fields)));
    return { isDone: status === 0, answer: { status, body: `${body}` } };
  });
}

/** Calls of bo in RongCloud's protocol. `crates/rongcloud/src/schema.rs` has the numbers of the fields. */
export const publish = (topic, target, fields) => vendor('publish', topic, target, fields);
export const query = (topic, target, fields) => vendor('query', topic, target, fields);

export function api(path, fields) {
  return new Step('api', path, async (scene) => {
    const answer = await scene.stage.backend.try(path, scene.fill(fields));
    if (answer.messageUID) scene.values.MESSAGE = answer.messageUID;
    return { isDone: answer.code === 200, answer };
  });
}

/** A plain call, such as `users/put`. */
export function plainCall(name, fields) {
  return new Step('api', `api/${name}`, async (scene) => {
    const { node, backend } = scene.stage;
    try {
      const answer = await callPlain(node, name, scene.fill(fields), { app: backend });
      if (name === 'messages/send') scene.values.MESSAGE = answer.id;
      return { isDone: true, answer };
    } catch (failure) {
      if (!failure.status) throw failure;
      return { isDone: false, answer: { error: failure.error, message: failure.message } };
    }
  });
}

export function operation(name, fields) {
  return new Step('console', name, async (scene) => {
    const { status, body } = await scene.stage.console.try(name, { app: 'test', ...scene.fill(fields) });
    return { isDone: status === 200, answer: body };
  });
}

export function command(name, flags) {
  return new Step('command', name, (scene) =>
    scene.command(...`${name} --app test ${scene.fill(flags)}`.trim().split(' ')),
  );
}

/** Allows unknown users, so that the node decides about a row with a removed one. */
export function imported(table, ...rows) {
  return new Step('command', `migrate ${table}`, (scene) =>
    scene.command('migrate', table, '--app', 'test', file(scene.stage.node, scene.fill(rows)), ...UNKNOWN_USERS),
  );
}

/** The console's operation and the command for an action on bo. */
export function operator(verb, flags = '') {
  return [operation(`users.${verb}`, { user: 'bo' }), command(`user ${verb}`, `--user bo ${flags}`)];
}

/** Runs `steps` before `last`, as one step. */
export function after(steps, last) {
  const step = new Step(last.via, last.name, async (scene) => {
    await scene.run(...steps);
    return last.call(scene);
  });
  return Object.assign(step, { earlier: steps });
}

export const all = (steps, ...differences) => steps.map((step) => step.but(...differences));

export const PRIVATE = { kind: 1, target: 'cy' };
export const DISCUSSION = { kind: 2, target: 'club' };
export const GROUP = { kind: 3, target: 'club' };

export const say = (user, where, content, more) =>
  frame(user, 'send', { id: 'NEW_ID', type: 'RC:TxtMsg', content: { content }, ...where, ...more });

/** A request about the hosted group, such as `hosted_remove`. */
export const hosted = (user, verb, fields) => frame(user, `hosted_${verb}`, { target: 'club', ...fields });

/** The steps that create the group with ann and these users. Ann is its owner or admin. */
export const create = {
  ordinary: (...users) => [api('group/create', { groupId: 'club', groupName: 'Club', userId: ['ann', ...users] })],
  discussion: (...users) => [frame('ann', 'group_create', { name: 'Club', users })],
  hosted: (...users) => [
    frame('ann', 'hosted_create', { id: 'NEW_ID', name: 'Club', users, set: { permissions: { join: 'open' } } }),
    hosted('ann', 'link'),
  ],
};

export const MUTE_BO = api('group/user/gag/add', { groupId: 'club', userId: 'bo', minute: 60 });
export const MUTE_GROUP = api('group/ban/add', { groupId: 'club' });
export const REMOVE_BO = operation('users.remove', { user: 'bo' });
