#!/usr/bin/env node
// Replaces this process with the program, so signals, the exit status and the parent process need no forwarding.

import { spawn } from 'node:child_process';
import { join } from 'node:path';

/** Sends SIGTERM to the process `$2` when `$1` has ended. It ends with either of them. */
const WATCH = 'while kill -0 "$2"; do kill -0 "$1" || { kill "$2"; exit; }; sleep 1; done';

// npx passes a signal only to its shell. dash then ends without passing it on.
const { npm_lifecycle_event: event, npm_lifecycle_script: script = '' } = process.env;
if (event === 'npx' && /^['"]?hongyan['"]?$/.test(script)) {
  spawn('/bin/sh', ['-c', WATCH, 'sh', String(process.ppid), String(process.pid)], { stdio: 'ignore' });
}

const program = join(import.meta.dirname, 'hongyan');
process.execve(program, [program, ...process.argv.slice(2)], process.env);
