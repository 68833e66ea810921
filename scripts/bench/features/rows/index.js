/** All rows: each feature with each interface that has it. */

import { COMMAND, CONSOLE, POLLING, RONGCLOUD_SDK, SIGNED_HTTP, SINGLE_REQUEST, WEBSOCKET } from '../clients.js';
import { PACKAGES, PACKAGES_FOR_RONGCLOUD } from '../packages.js';
import { COMMANDS, JOBS } from './commands.js';
import { OPERATIONS } from './console.js';
import { MESSAGE_FRAMES } from './message-frames.js';
import { PEOPLE_FRAMES } from './people-frames.js';
import { PLAIN_CALLS } from './plain-calls.js';
import { RONGCLOUD_CALLS } from './rongcloud-calls.js';
import { ROUTES } from './routes.js';
import { TOPICS } from './topics.js';

/** @typedef {import('./feature.js').Feature} Feature */
/** @typedef {import('../clients.js').Interface} Interface */
/** @typedef {{ feature: Feature, via: Interface }} Row */

/** @param {Feature[]} features @param {Interface[]} interfaces @returns {Row[]} */
function rowsOf(features, interfaces) {
  return features.flatMap((feature) => (feature.via ?? interfaces).map((via) => ({ feature, via })));
}

const requests = [
  ...rowsOf([...MESSAGE_FRAMES, ...PEOPLE_FRAMES], [WEBSOCKET, POLLING, SINGLE_REQUEST]),
  ...rowsOf(ROUTES, []),
  ...rowsOf(TOPICS, [RONGCLOUD_SDK]),
  ...rowsOf(PLAIN_CALLS, PACKAGES),
  ...rowsOf(RONGCLOUD_CALLS, [SIGNED_HTTP, ...PACKAGES_FOR_RONGCLOUD]),
  ...rowsOf(OPERATIONS, [CONSOLE]),
  ...rowsOf(COMMANDS, [COMMAND]),
];

/** Reads come first, because writes add as much to the small installation as to the large one. */
export const ROWS = [
  ...requests.filter(({ feature }) => !feature.writes),
  ...requests.filter(({ feature }) => feature.writes),
  ...rowsOf(JOBS, [COMMAND]),
];

/** @param {Row} row */
export const labelOf = ({ feature, via }) => `${feature.name} (${via.name})`;
