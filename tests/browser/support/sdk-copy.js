/** Building the npm package rewrites files in sdk/js. Tests run at the same time, so each builds in its own copy. */

import { cp, symlink } from 'node:fs/promises';
import { join, relative } from 'node:path';

const root = join(import.meta.dirname, '../../..');
const NOT_A_SOURCE = /node_modules|^sdk\/js\/(test|dist|types|RongIMLib\.js|[^/]*\.(cjs|tgz))$/;

/** Copies the sources of the package into a directory, and returns the path of its sdk/js. @param {string} directory */
export async function copySdk(directory) {
  const filter = (/** @type {string} */ path) => !NOT_A_SOURCE.test(relative(root, path));
  for (const part of ['sdk/js', 'web']) await cp(join(root, part), join(directory, part), { recursive: true, filter });

  await symlink(join(root, 'sdk/js/node_modules'), join(directory, 'sdk/js/node_modules'));
  return join(directory, 'sdk/js');
}
