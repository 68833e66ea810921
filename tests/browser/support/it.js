/** A test with a timeout. If it hangs, it is reported by name, and the other tests still run. */

import * as node from 'node:test';
import { DEADLINE } from '../../support/wait.js';

const LIMIT = 3 * DEADLINE;

/** Takes the arguments of `it` of Node.js: a name, perhaps options, and a function. */
export function it(name, ...rest) {
  const test = rest.pop();
  return node.it(name, { timeout: LIMIT, ...rest[0] }, test);
}
