/** The requests and routes that the server's source has. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '../../../..');

/** The text of some files, without their tests. */
const read = (...paths) =>
  paths.map((path) => readFileSync(join(ROOT, path), 'utf8').split('mod tests {')[0]).join('\n');

/** The first group of each match. */
function matches(text, pattern) {
  const found = [...text.matchAll(pattern)].map((match) => match[1]);
  assert.notEqual(found.length, 0, `nothing matches ${pattern}`);
  return found;
}

/** The texts that the arms of a `match` name. */
const arms = (text) => matches(text, /"(\w+)"(?= =>| \| ")/g);

export function frameTypes() {
  return arms(read('crates/edge/src/protocol/requests.rs', 'crates/edge/src/protocol/contacts.rs'));
}

export function vendorTopics() {
  const source = read(...['topics', 'sending', 'adapter'].map((name) => `crates/rongcloud/src/${name}.rs`));
  return [...arms(source), ...matches(source, /topic == "(\w+)"/g), ...matches(source, /topic, .*"(\w+)"\)/g)];
}

/** The routes of files, which are arms such as `("DELETE", ["uploads" | "files", id])`, with their methods. */
function fileRoutes() {
  const texts = (list) => [...list.matchAll(/"(\w+)"/g)].map((match) => match[1]);
  const found = read('crates/features/files/src/routes.rs').matchAll(/^ +\(("[A-Z]+".*?), \[(.*?)\]\) =>/gm);

  return [...found].flatMap(([, methods, path]) => {
    let routes = texts(methods).map((method) => `${method} /v1`);
    for (const segment of path.split(', ')) {
      const choices = segment.startsWith('"') ? texts(segment) : ['{id}'];
      routes = routes.flatMap((route) => choices.map((choice) => `${route}/${choice}`));
    }
    return routes;
  });
}

/** The routes for clients. Each variable segment is `{id}`. */
export function clientRoutes() {
  const below = (directory) =>
    readdirSync(join(ROOT, directory), { recursive: true }).map((name) => join(directory, name));
  const source = read(...[...below('crates'), ...below('src')].filter((path) => /(?<!tests)\.rs$/.test(path)));
  const polls = matches(read('crates/edge/src/transport/poll_routes.rs'), /Some\(\(sid, "(\w+)"\)\) =>/g);
  const [uploadPrefixes] = matches(read('crates/features/files/src/vendor.rs'), /has_prefix = \[(.*?)\]/g);

  return [
    ...matches(source, /\.route\(\s*"(\/v\d+\/.*?)"/g).map((path) => path.replace(/\{\w+\}/g, '{id}')),
    ...matches(source, /\.route\(\s*&format!\("\{start\}(.*?)"/g),
    ...['', ...polls.map((suffix) => `/${suffix}`)].map((suffix) => `/v1/poll/{id}${suffix}`),
    ...matches(uploadPrefixes, /"(.*?)"/g).map((prefix) => `/${prefix}`),
    ...fileRoutes(),
  ];
}
