/**
 * Writes the examples of "Test your site" in one language into the working directory, and runs the command that the
 * page gives for them. `scripts/test-packages.sh` has installed the packages there.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';

const [heading] = process.argv.slice(2);
const page = readFileSync(new URL('../../docs/testing.md', import.meta.url), 'utf8');
const section = page.split(/^## /m).find((text) => text.startsWith(`${heading}\n`));
assert.ok(section, `the page has no section ${heading}`);

// A comment at the beginning of an example names its file.
const examples = [...section.matchAll(/^```(?:js|php|python)\n(.*?)^```/gms)].map(([, code]) => code);
assert.notEqual(examples.length, 0);
for (const code of examples) writeFileSync(/^(?:\/\/|#) (\S+)$/m.exec(code)[1], code);

const [, command] = /Run it with `(.+?)`/.exec(section);
try {
  execFileSync('sh', ['-c', command], { encoding: 'utf8' });
} catch (error) {
  console.error(error.stdout);
  process.exitCode = 1;
}
