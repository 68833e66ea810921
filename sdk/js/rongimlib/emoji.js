/** RongEmoji.js as an ES module. */

import '../RongEmoji.js';

export const { RongIMEmoji } = /** @type {any} */ (globalThis).RongIMLib;

export default RongIMEmoji;
