/** What a PostgreSQL database contains. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { postgresProgram } from '../../support/needs.js';
import { marksIn } from './features.js';

/** Runs a client of PostgreSQL. */
export async function run(name, ...words) {
  return (await promisify(execFile)(postgresProgram(name), words, { maxBuffer: 1 << 28 })).stdout;
}

export async function marksInDump(database) {
  const dump = (await run('pg_dump', database)).replace(/\\\\x([0-9a-f]+)/g, (_, hex) =>
    Buffer.from(hex, 'hex').toString('latin1'),
  );
  return marksIn(Buffer.from(dump, 'latin1'));
}
