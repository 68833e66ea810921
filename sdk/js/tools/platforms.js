/**
 * Bundles the SDK for mini programs, uni-app and React Native.
 *
 * In these bundles, each module of the SDK imports the web globals from platforms/globals.js. Browsers therefore load
 * no replacement, and an app keeps its own globals.
 */

import { readFile } from 'node:fs/promises';
import { dirname, relative, resolve } from 'node:path';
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

/** A private member of a class, where it is used or declared. */
const PRIVATE_MEMBER = /(?<=\.|^ +(?:(?:static|async|get|set) )*\*?)#(\w+)/gm;

/**
 * Turns private members into properties, which then get short names. For the targets of these bundles, each would
 * otherwise become a `WeakMap`. The module is part of the name, so that a subclass does not share them.
 *
 * @param {string} source
 * @param {string} path
 */
function withoutPrivateMembers(source, path) {
  const module = relative(ROOT, path).replaceAll(/\W/g, '_');
  return source.replaceAll(PRIVATE_MEMBER, (_, name) => `private_${module}_${name}`);
}

/** @type {import('esbuild').Plugin} */
const adaptModules = {
  name: 'adapt-modules',
  setup(bundler) {
    bundler.onLoad({ filter: /\.js$/ }, async ({ path }) => {
      const source = withoutPrivateMembers(await readFile(path, 'utf8'), path);
      return { contents: SHARED.includes(dirname(path)) ? IMPORT + source : source };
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
    mangleProps: /^private_/,
    format,
    target,
    external: ['react', 'react-native', 'react-native-webview'],
    define: { 'import.meta.url': 'undefined' },
    plugins: [adaptModules],
    write: false,
  });

  // The first pass minifies each module alone. A second one joins their statements.
  return (await transform(outputFiles[0].text, { minify: true, format, target })).code;
}
