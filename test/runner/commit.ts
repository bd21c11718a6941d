/** Chances that change with the commit, so that each commit tries something new, and a failure can be repeated. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';

/** A copy of the sources without their history always has the same chances. */
export function currentCommit(): string {
  const { status, stdout } = spawnSync('git', ['rev-parse', 'HEAD'], { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : 'unknown';
}

/** A number of 32 bits for one purpose. */
export const chanceOf = (commit: string, purpose: string): number =>
  createHash('sha256').update(`${commit} ${purpose}`).digest().readUInt32BE();
