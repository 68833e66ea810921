/** Reads cards and the records of calls, and converts voice clips. It needs neither a client nor the code of calls. */

export { readRecord } from '../calls/record.js';
export { answerOf, answerTo, cardOf } from '../cards.js';
export { convert, hasSound } from '../convert-sound.js';
export { previewOf } from '../previews.js';
