/**
 * The three packages for back ends, as interfaces.
 *
 * A request names a method and its arguments, such as `['users.put', ['ann'], { name: 'Ann' }]`. The names are those of
 * the package for Node.js. package.php and package.py read a request from each line of their input. For each, they print
 * a line with the answer or the error.
 */

import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Backend } from '../../../sdk/js/server/index.js';
import { KEY, SECRET } from '../../../tests/support/server-api.js';
import { DEADLINE } from '../../../tests/support/wait.js';

/** @typedef {import('./clients.js').Interface} Interface */
/** @typedef {[method: string, positional: unknown[], named?: object]} Request */

/** @type {Interface} */
const NODE = {
  name: 'Node.js package',
  async open({ site }) {
    /** @type {any} */
    const backend = new Backend({ url: site.node.url, key: KEY, secret: SECRET, timeout: DEADLINE });
    const call = (/** @type {Request} */ [method, positional, named]) => {
      const [first, second] = method.split('.');
      const values = method === 'files.upload' ? [Buffer.from(String(positional[0]))] : positional;
      const all = named ? [...values, named] : values;
      return second ? backend[first][second](...all) : backend[first](...all);
    };
    return { call };
  },
};

/** @param {string[]} words the interpreter and its arguments @param {string} url of the node */
function startInterpreter([program, ...words], url) {
  const env = { ...process.env, HY_URL: url, HY_KEY: KEY, HY_SECRET: SECRET };
  const child = spawn(program, words, { env, stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  // The next call reports both errors.
  child.on('error', () => child.stdout.push(null));
  child.stdin.on('error', () => {});

  const call = async (/** @type {Request} */ [method, positional, named = {}]) => {
    child.stdin.write(`${JSON.stringify([method, positional, named])}\n`);
    const line = await lines.next();
    if (line.done) throw new Error(`${program} is missing, or has ended`);

    const { answer, error } = JSON.parse(line.value);
    if (error !== undefined) throw new Error(error);
    return answer;
  };
  return { call, close: () => child.kill() };
}

/** @param {string} name @param {string[]} words @returns {Interface} */
function interpreted(name, words) {
  return {
    name,
    async open({ site }) {
      const { call } = await site.shared(name, () => startInterpreter(words, site.node.url));
      return { call };
    },
  };
}

export const PACKAGES = [
  NODE,
  // PHP's input is a socket, on which it would wait for only 60 s.
  interpreted('PHP package', ['php', '-d', 'default_socket_timeout=-1', join(import.meta.dirname, 'package.php')]),
  interpreted('Python package', ['python3', '-B', join(import.meta.dirname, 'package.py')]),
];

/** The packages for RongCloud's calls. A request is a path and its fields. @type {Interface[]} */
export const PACKAGES_FOR_RONGCLOUD = PACKAGES.map(({ name, open }) => ({
  name,
  async open(scene) {
    const client = await open(scene);
    return { call: (pathAndFields) => client.call(['call', pathAndFields]) };
  },
}));
