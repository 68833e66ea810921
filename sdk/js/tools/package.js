/** Writes the classic scripts of the npm package. Node.js takes its `.js` files for ES modules, so `require` needs `.cjs` copies. */

import { copyFileSync, cpSync, writeFileSync } from 'node:fs';
import { bundleRongIMLib } from './bundle.js';

const file = (/** @type {string} */ name) => new URL(`../${name}`, import.meta.url);

writeFileSync(file('RongIMLib.js'), await bundleRongIMLib());
for (const name of ['RongIMLib', 'RongEmoji', 'RongIMVoice']) copyFileSync(file(`${name}.js`), file(`${name}.cjs`));

// A page that loads RongIMVoice.js without a bundler cannot resolve the name of a dependency.
cpSync(new URL('.', import.meta.resolve('@audio/decode-amr')), file('dist/decode-amr/'), { recursive: true });
