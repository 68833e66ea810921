/**
 * Bundles the SDK for mini programs, uni-app and React Native.
 *
 * In these bundles, each module of the SDK imports the web globals from platforms/globals.js. Browsers therefore load
 * no replacement, and an app keeps its own globals.
 */

import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, transform } from 'esbuild';
import * as globals from '../platforms/globals.js';

const ROOT = resolve(fileURLToPath(new URL('..', import.meta.url)));

/**
 * By their path in the package. package.json names them.
 * @type {Record<string, {entry: string, format: 'cjs' | 'esm'}>}
 */
export const BUNDLES = {
  // WeChat's "build npm" copies this directory as it is. Bundlers take the ES module.
  'dist/miniprogram/wechat.js': { entry: 'platforms/wechat.js', format: 'cjs' },
  'dist/wechat.js': { entry: 'platforms/wechat.js', format: 'esm' },
  'dist/uni-app.js': { entry: 'platforms/uni-app.js', format: 'esm' },
  'dist/react-native.cjs': { entry: 'platforms/react-native.js', format: 'cjs' },
  'dist/react-native-chat.cjs': { entry: 'platforms/react-native-chat.js', format: 'cjs' },
};

const GLOBALS = JSON.stringify(resolve(ROOT, 'platforms/globals.js'));
const IMPORT = `import { ${Object.keys(globals).join(', ')}, realm as globalThis } from ${GLOBALS};`;
/** The directories whose modules also run in browsers. */
const SHARED = ['.', 'api', 'push', 'storage'].map((name) => resolve(ROOT, name));

/** Properties that get short names. Only the SDK uses them, and they are neither stored nor sent. */
const INTERNAL_PROPERTIES = `addDevice addMessage awaitedUser bytesInFlight catchingUp connectionLost emitClickInAddress
  endLeftovers explainsReplaced failingSince hasMessage hasNewId hasSentHello helloAt isChained isOutdated isUntried
  mayBeStored measureAt nextDelay outbox pendingInput receivedIds setCursor setNodes setReceivedIds setUnsent takeByKeys
  takeRequests transportName unsentRecords wasRefused welcomed`;

/** @type {import('esbuild').Plugin} */
const importGlobals = {
  name: 'import-globals',
  setup(bundler) {
    bundler.onLoad({ filter: /\.js$/ }, async ({ path }) => {
      return SHARED.includes(dirname(path)) ? { contents: IMPORT + (await readFile(path, 'utf8')) } : undefined;
    });
  },
};

/** @param {string} name a key of `BUNDLES` @returns {Promise<string>} the text of that file */
export async function bundlePlatform(name) {
  const { entry, format } = BUNDLES[name];
  // Metro transforms all code for React Native. Webpack 4, which uni-app has with Vue 2, parses nothing after 2019.
  const target = name.includes('react-native') ? 'es2020' : 'es2019';
  const { outputFiles } = await build({
    absWorkingDir: ROOT,
    entryPoints: [entry],
    bundle: true,
    minify: true,
    mangleProps: new RegExp(`^(${INTERNAL_PROPERTIES.split(/\s+/).join('|')})$`),
    format,
    target,
    external: ['react', 'react-native', 'react-native-webview'],
    define: { 'import.meta.url': 'undefined' },
    plugins: [importGlobals],
    write: false,
  });

  // The first pass minifies each module alone. A second one joins their statements.
  return (await transform(outputFiles[0].text, { minify: true, format, target })).code;
}
