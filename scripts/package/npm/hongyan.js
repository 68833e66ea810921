#!/usr/bin/env node
// Replaces this process with the program, so signals, the exit status and the parent process need no forwarding.

import { join } from 'node:path';

const program = join(import.meta.dirname, 'hongyan');
process.execve(program, [program, ...process.argv.slice(2)], process.env);
