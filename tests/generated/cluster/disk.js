/** The disk of a node. With the right to mount, it is a file system of its own, which can be made full. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, readdirSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';

const SIZE_MIB = 3072;

/** The bytes of a file, or `undefined` if a node has just removed it. */
export function readIfPresent(path) {
  try {
    return readFileSync(path);
  } catch (error) {
    if (error.code === 'ENOENT') return undefined;
    throw error;
  }
}

/** The paths of all files below a directory that a node is changing. */
export function filesBelow(directory) {
  try {
    const entries = readdirSync(directory, { withFileTypes: true });
    return entries.flatMap((entry) => {
      const path = join(directory, entry.name);
      if (entry.isDirectory()) return filesBelow(path);
      return entry.isFile() ? [path] : [];
    });
  } catch (error) {
    if (error.code === 'ENOENT') return [];
    throw error;
  }
}

export class Disk {
  /** `mayFill`: whether the seed may want to fill it. */
  constructor(path, mayFill) {
    this.path = path;
    mkdirSync(path, { mode: 0o700 });
    this.canFill =
      mayFill && spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${SIZE_MIB}m,mode=700`, 'tmpfs', path]).status === 0;
  }

  /** Shrinks the file system until this many MiB are free. */
  fill(freeMib) {
    const { blocks, bfree, bsize } = statfsSync(this.path);
    this.#resize(Math.ceil(((blocks - bfree) * bsize) / 2 ** 20) + freeMib);
  }

  makeRoom() {
    this.#resize(SIZE_MIB);
  }

  #resize(mib) {
    execFileSync('mount', ['-o', `remount,size=${mib}m`, this.path]);
  }

  wipe() {
    for (const name of readdirSync(this.path)) rmSync(join(this.path, name), { recursive: true });
  }

  release() {
    if (this.canFill) spawnSync('umount', ['--lazy', this.path]);
  }
}
