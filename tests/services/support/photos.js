/** Photos in messages, for the tests of files that end with their messages. */

import assert from 'node:assert/strict';
import { job } from '../../support/admin.js';
import { until } from '../../support/wait.js';
import { PNG, at, download } from './files.js';

/** Uploads a picture of a connected user, and returns its link. */
export async function upload(app, user, size = PNG.length) {
  const { url, code } = await app.upload(user.token, 'photo.png', Buffer.concat([PNG], size));
  return url ?? assert.fail(code);
}

/** Sends a link. Returns the fields with which requests name the message. */
export function post(user, where, link, type = 'RC:ImgMsg', field = 'imageUri') {
  return user.say(where, '', { type, content: { [field]: link } });
}

export const recall = (user, { kind, target, cid }) => user.ok({ t: 'recall', kind, target, cid });

/** Sends a link and recalls it, without waiting in between for more than the answer. */
export async function postAndRecall(user, where, link, type, field) {
  await recall(user, await post(user, where, link, type, field));
}

/** The status of a link at each running node. */
export function statuses(app, link) {
  const nodes = app.site.nodes.filter((node) => node.running);
  return Promise.all(nodes.map(async (node) => (await download(at(node, link))).status));
}

/** Waits until a link has this status at all running nodes. */
export function becomes(app, link, wanted) {
  const hasStatus = async () => (await statuses(app, link)).every((status) => status === wanted);
  return until(hasStatus, `the link returns ${wanted}`);
}

/** Asserts that links still work after the nodes have ended a file whose message was recalled later. */
export async function assertAlive(app, ...links) {
  const witness = await app.connect('witness');
  const link = await upload(app, witness);
  await app.site.settled();
  await postAndRecall(witness, { kind: 1, target: 'witness' }, link);
  await becomes(app, link, 410);
  await app.site.settled();

  for (const link of links) assert.deepEqual(new Set(await statuses(app, link)), new Set([200]), link);
}

/** Lets each running node delete the bytes that are due. The first run only notes which nodes are linked. */
export async function sweep(site) {
  for (const node of site.nodes.filter((node) => node.running)) {
    await job(node, 'file_expiry').run();
    assert.equal((await job(node, 'file_expiry').run()).error, null);
  }
}
