/**
 * The OpenAPI document, as a validator of JSON Schema reads it. A debug build also compares the responses of all other
 * tests with the declarations, from which the document is generated.
 */

import Ajv from 'ajv/dist/2020.js';
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { binary } from '../support/node-process.js';
import { RealNode } from '../support/real-node.js';
import { callPlain } from '../support/server-api.js';
import { Backend, SETTINGS } from './support/backend.js';
import { apiUpload, assertContent } from './support/files.js';

const node = new RealNode(binary, { ...SETTINGS, HONGYAN_FILES_RESERVE: '16' });
const backend = new Backend(node);
const ajv = new Ajv({ strictSchema: false, validateFormats: false });
let description;

before(async () => {
  await node.start();
  description = await (await fetch(`${node.url}/docs/openapi.json`)).json();
  ajv.addSchema(description, 'api');
});
after(() => node.remove());

const operation = (path) => description.paths[`/${path}.json`].post;

/** Follows a reference within the document. */
function resolve(object) {
  if (!object.$ref) return object;
  const [, , section, name] = object.$ref.split('/');
  return description.components[section][name];
}

const responseSchema = (path, status = 200) =>
  resolve(operation(path).responses[status]).content['application/json'].schema;

/** What is wrong with a value. Empty if it is valid. */
function problems(schema, value) {
  return ajv.validate(`api${schema.$ref}`, value) ? '' : ajv.errorsText();
}

test('the example of each response is valid', () => {
  const calls = Object.entries(description.paths);
  assert.ok(calls.length > 150);

  for (const [path, { post }] of calls) {
    const { schema, example } = post.responses[200].content['application/json'];
    assert.equal(problems(schema, example), '', path);
  }
});

test('errors have the response of their HTTP status, which lists their code', async () => {
  const stranger = new Backend(node, 'unknown:secret');
  for (const [caller, path, expected] of [
    [backend, 'user/info', 400],
    [stranger, 'user/info', 401],
    [backend, 'friend/get', 404],
  ]) {
    const { status, ...body } = await caller.try(path, { userId: 'nobody' });
    assert.equal(status, expected);
    assert.equal(problems(responseSchema(path, status), body), '');
    assert.ok(resolve(operation(path).responses[status]).description.includes(`\`${body.code}\``));
  }
});

test('a plain call has a strict request, the proof, and its own errors', async () => {
  const { requestBody, responses, security } = description.paths['/api/users/put'].post;
  assert.deepEqual(Object.keys(security[0]), ['App-Key', 'Hongyan-Proof']);

  const isValid = ajv.compile(requestBody.content['application/json'].schema);
  assert.equal(isValid({ id: 'cy', name: null }), true);
  assert.equal(isValid({ id: 'cy', nickname: 'Cy' }), false);

  const schemaOf = (status) => resolve(responses[status]).content['application/json'].schema;
  assert.equal(problems(schemaOf(200), await callPlain(node, 'users/put', { id: 'cy' })), '');
  const { status, error, message } = await callPlain(node, 'users/put', {}).catch((failure) => failure);
  assert.equal(problems(schemaOf(status), { error, message }), '');
  assert.match(resolve(responses[status]).description, /`invalid`/);
});

test('an object with free keys is a map, whatever keys its example has', async () => {
  await backend.register(['ann', 'bo']);
  const { messageUID: msgUID } = await backend.send('ann', 'bo', 'An order');
  const message = { msgUID, userId: 'ann', conversationType: 1, targetId: 'bo' };
  await backend.call('message/expansion/set', { ...message, extraKeyVal: { colour: 'red' } });
  await backend.call('user/tag/set', { userId: 'bo', tags: ['vip'] });

  for (const [path, fields, name, key] of [
    ['message/expansion/query', { msgUID }, 'extraContent', 'colour'],
    ['user/tags/get', { userIds: ['bo'] }, 'result', 'bo'],
  ]) {
    const response = await backend.call(path, fields);
    assert.deepEqual(Object.keys(response[name]), [key]);
    assert.equal(problems(responseSchema(path), response), '');
    assert.match(problems(responseSchema(path), { ...response, [name]: { other: 1 } }), /other must be/);
  }
});

test('a call that takes `pageToken` declares where the next one is', () => {
  const paged = Object.keys(description.paths)
    .filter((url) => url.endsWith('.json'))
    .map((url) => url.slice(1, -'.json'.length))
    .filter((path) => operation(path).requestBody?.content['application/json']?.schema.properties.pageToken);
  assert.ok(paged.includes('user/unread/query'));

  for (const path of paged) {
    const { properties } = resolve(responseSchema(path));
    assert.equal((properties.pageToken ?? properties.next)?.type, 'string', path);
  }
});

test('an upload that follows the document stores the file', async () => {
  const { parameters, requestBody } = operation('file/upload');
  assert.deepEqual(
    parameters.map((parameter) => `${parameter.name} in ${parameter.in}`),
    ['name in query', 'userId in query'],
  );
  assert.deepEqual(Object.keys(requestBody.content), ['multipart/form-data']);
  const { required, properties } = requestBody.content['multipart/form-data'].schema;
  assert.equal(properties[required[0]].format, 'binary');

  const bytes = Buffer.from('The content');
  const form = new FormData();
  form.append(required[0], new Blob([bytes]));
  const response = await apiUpload(node, { name: 'note.txt' }, form);

  assert.equal(problems(responseSchema('file/upload'), response), '');
  assert.equal(response.name, 'note.txt');
  await assertContent(response.url, bytes);
});

test('in a form, objects are JSON text', () => {
  const fields = Object.entries(description.paths).flatMap(([path, { post }]) => {
    const form = post.requestBody?.content['application/x-www-form-urlencoded']?.schema;
    return Object.entries(form?.properties ?? {}).map(([name, schema]) => ({ name: `${path} ${name}`, schema }));
  });

  for (const { name, schema } of fields) assert.match((schema.items ?? schema).type, /^(string|integer)$/, name);
  const audience = fields.find(({ name }) => name === '/push.json audience');
  assert.equal(audience.schema.contentMediaType, 'application/json');
});
