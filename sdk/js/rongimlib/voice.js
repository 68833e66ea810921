/** RongIMVoice.js as an ES module. */

import '../RongIMVoice.js';

export const { RongIMVoice } = /** @type {any} */ (globalThis).RongIMLib;

export default RongIMVoice;
