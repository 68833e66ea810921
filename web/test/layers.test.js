/** The imports of `web/` and `sdk/js` follow the layers in their ARCHITECTURE.md. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { test } from 'node:test';

const ROOT = join(import.meta.dirname, '../..');
/** Folders whose files are no modules of the product. */
const OTHER_FOLDERS = new Set(['test', 'tools', 'node_modules', 'dist', 'types']);

/**
 * From the top. A *unit* is a list of folders and files that can import each other, and those of lower layers. The
 * units of one layer are independent. `*` stands for the remaining files of the directory itself.
 */
const LAYERS = {
  web: [
    [['embed/']],
    [['app.js', 'preload.js', 'sw.js', 'page/'], ['element/'], ['console/']],
    [['chat/', 'actions.js']],
    [['view/']],
    [['service/']],
    [['model/']],
    [['language/']],
    [['base/', 'format.js', 'parts.js'], ['texts/'], ['styles/']],
  ],
  'sdk/js': [
    [['hongyan.js'], ['host/'], ['platforms/'], ['rongimlib/'], ['server/']],
    [['calls.js', 'calls/'], ['api/']],
    [['push/']],
    [['*']],
    [['storage/']],
  ],
};
/** What `web/` can import of the SDK. */
const INTERFACE = /^sdk\/js\/(host\/[\w-]+|calls)\.js$/;

/** Imports that are loaded with their module. Those of parts.js are not, and types are never loaded. */
const STATIC_IMPORT = /^(?:import|export)\s(?:[^;'"]*\sfrom\s)?'(\.[^']+)'/gm;
const ANY_IMPORT = /(?:from |import[ (])'(\.[^']+)'/g;

function modulesIn(directory) {
  return readdirSync(join(ROOT, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = `${directory}/${entry.name}`;
    if (entry.isDirectory()) return OTHER_FOLDERS.has(entry.name) ? [] : modulesIn(path);
    return path.endsWith('.js') ? [path] : [];
  });
}

const read = (path) => readFileSync(join(ROOT, path), 'utf8');

/** Pairs of an importing and an imported path. */
function importsIn(directory, pattern) {
  const importsOf = (path) => [...read(path).matchAll(pattern)].map(([, to]) => [path, posix.join(path, '..', to)]);
  return modulesIn(directory).flatMap(importsOf);
}

function placeOf(directory, path) {
  const [entry] = /^[^/]+\/?/.exec(posix.relative(directory, path));
  for (const name of entry.endsWith('/') ? [entry] : [entry, '*']) {
    for (const [depth, units] of LAYERS[directory].entries()) {
      const unit = units.find((names) => names.includes(name));
      if (unit) return { depth, unit };
    }
  }
  assert.fail(`${path} is in no layer`);
}

/** The two folders with one parent between which an import leads, or null. */
function siblingFolders(from, to) {
  const paths = [from.split('/'), to.split('/')];
  const length = paths[0].findIndex((name, index) => name !== paths[1][index]) + 1;
  if (paths.some((names) => names.length <= length)) return null;
  return paths.map((names) => names.slice(0, length).join('/'));
}

for (const directory of Object.keys(LAYERS)) {
  const imports = importsIn(directory, STATIC_IMPORT).filter(([, to]) => to.startsWith(directory));

  test(`imports of ${directory} point downwards`, () => {
    assert.ok(imports.length > 100);
    const wrong = imports.filter((paths) => {
      const [from, to] = paths.map((path) => placeOf(directory, path));
      return from.unit !== to.unit && from.depth >= to.depth;
    });
    assert.deepEqual(wrong, []);
  });

  test(`no folders of ${directory} import each other in a circle`, () => {
    const edges = imports.map(([from, to]) => siblingFolders(from, to)).filter(Boolean);
    const leadsTo = (start, goal) => {
      const reached = new Set([start]);
      for (const folder of reached) for (const [from, to] of edges) if (from === folder) reached.add(to);
      return reached.has(goal);
    };
    assert.deepEqual(
      edges.filter(([from, to]) => leadsTo(to, from)),
      [],
    );
  });
}

test('web uses only the interface of the SDK, also for types', () => {
  const imports = importsIn('web', ANY_IMPORT).filter(([, to]) => !to.startsWith('web/'));
  assert.ok(imports.length > 10);
  assert.deepEqual(
    imports.filter(([, to]) => !INTERFACE.test(to)),
    [],
  );
  assert.deepEqual(
    modulesIn('web').filter((path) => /\.driver\b|\bdriver\b[^;]*\} = /.test(read(path))),
    [],
  );
});

test('the SDK imports nothing of web', () => {
  assert.deepEqual(
    importsIn('sdk/js', STATIC_IMPORT).filter(([, to]) => !to.startsWith('sdk/js/')),
    [],
  );
});
