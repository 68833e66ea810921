/** A test with a timeout. If it hangs, it is reported by name, and the other tests still run. */

import * as node from 'node:test';

const LIMIT = 90_000;

/** @param {string} name @param {(t: node.TestContext) => Promise<void>} test */
export const it = (name, test) => node.it(name, { timeout: LIMIT }, test);
