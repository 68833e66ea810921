/** Writes the classic scripts of the npm package. Node.js takes its `.js` files for ES modules, so `require` needs `.cjs` copies. */

import { copyFileSync, writeFileSync } from 'node:fs';
import { rongIMLib } from './join.js';

const file = (/** @type {string} */ name) => new URL(`../${name}`, import.meta.url);

writeFileSync(file('RongIMLib.js'), rongIMLib());
for (const name of ['RongIMLib', 'RongEmoji', 'RongIMVoice']) copyFileSync(file(`${name}.js`), file(`${name}.cjs`));
