/** A job in the background has a low priority, so that it takes almost no processor time from real servers. */
import { existsSync, writeFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';

import { codeOf } from '../../src/common/util/thrown.ts';

const NICENESS = 10;

/** At that niceness, a job takes up to this many times longer beside busy ones. Its timeouts grow by as much. */
export const BACKGROUND_SLOWNESS = 20;

/** `pid` must lead a session. Linux divides the processors among sessions first, so that needs the priority, too. */
export function moveToBackground(pid: number): void {
  setPriority(pid, Math.max(NICENESS, getPriority(pid)));
  const session = `/proc/${pid}/autogroup`;
  try {
    if (existsSync(session)) writeFileSync(session, `${NICENESS}`);
  } catch (error) {
    // Linux allows users only ten such changes a second.
    if (codeOf(error) !== 'EAGAIN') throw error;
  }
}
