/** The test vectors that all packages for back ends share. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const SDK = join(import.meta.dirname, '../../../../sdk');
export const VECTORS = JSON.parse(readFileSync(join(SDK, 'back-end-vectors.json'), 'utf8'));
