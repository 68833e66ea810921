/** Writes the classic scripts of the npm package. Node.js takes its `.js` files for ES modules, so `require` needs `.cjs` copies. */

import { copyFileSync, writeFileSync } from 'node:fs';
import { bundleRongIMLib } from './bundle.js';

const file = (/** @type {string} */ name) => new URL(`../${name}`, import.meta.url);

writeFileSync(file('RongIMLib.js'), await bundleRongIMLib());
for (const name of ['RongIMLib', 'RongEmoji', 'RongIMVoice']) copyFileSync(file(`${name}.js`), file(`${name}.cjs`));
