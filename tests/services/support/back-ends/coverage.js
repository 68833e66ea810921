/**
 * No plain call or field of the node's OpenAPI description is missing in a package.
 *
 * Each package passes the `methods` of the vectors. So it takes all fields if the vectors use all of them.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SDK, VECTORS } from './vectors.js';

/** The names of the properties of a schema. With `isDeep`, also those of the schemas within it. */
function propertyNames(description, schema, isDeep) {
  if (typeof schema !== 'object' || schema === null) return [];
  if (schema.$ref) {
    const target = schema.$ref
      .split('/')
      .slice(1)
      .reduce((parent, name) => parent[name], description);
    return propertyNames(description, target, isDeep);
  }

  const { properties = {}, items, additionalProperties, allOf = [], anyOf = [], oneOf = [] } = schema;
  const nested = isDeep ? [...Object.values(properties), items, additionalProperties] : [];
  const parts = [...allOf, ...anyOf, ...oneOf, ...nested];
  return [...Object.keys(properties), ...parts.flatMap((part) => propertyNames(description, part, isDeep))];
}

/** Each plain call, with the names of the fields of its request and its answer. */
function plainCalls(description) {
  const schemaOf = (body) => body?.content?.['application/json']?.schema;
  const calls = Object.entries(description.paths).filter(([route]) => route.startsWith('/api/'));

  return calls.map(([route, { post }]) => {
    const query = (post.parameters ?? []).filter((parameter) => parameter.in === 'query').map(({ name }) => name);
    const fields = [...query, ...propertyNames(description, schemaOf(post.requestBody), false)];
    // A package uses `tokensFrom` itself.
    const results = propertyNames(description, schemaOf(post.responses[200]), true);
    return { route, fields, results: results.filter((name) => name !== 'tokensFrom') };
  });
}

/** Finds `name: …` in all three languages, and `@property {…} name` in JSDoc. */
function declares(source, name) {
  return new RegExp(`\\b${name}"?\\??: |@property \\{.*\\} \\[?${name}\\b`).test(source);
}

export function testCoverage(name, types, options, site) {
  async function compare(app) {
    const calls = plainCalls(await (await fetch(`${app.node.url}/docs/openapi.json`)).json());
    const source = readFileSync(join(SDK, types), 'utf8');

    const routes = new Set(calls.map(({ route }) => route));
    assert.deepEqual(new Set(VECTORS.methods.map(({ route }) => route)), routes, 'the calls of the vectors');

    for (const { route, fields, results } of calls) {
      const vectors = VECTORS.methods.filter((vector) => vector.route === route);
      const sent = vectors.flatMap(({ body, query }) => Object.keys(body ?? query));
      assert.deepEqual(new Set(sent), new Set(fields), `the fields of ${route} in the vectors`);

      const isVoid = results.length === 0;
      assert.equal(vectors[0].isVoid ?? false, isVoid, `whether ${route} returns nothing`);
      const undeclared = results.filter((result) => !declares(source, result));
      assert.deepEqual(undeclared, [], `the results of ${route} that ${types} lacks`);
    }
  }

  site.test(`${name}: it has each plain call of the node, with all fields`, {}, compare, options);
}
