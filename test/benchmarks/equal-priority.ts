/**
 * Gives a foreign server the priority that Piazza takes by itself as root (`src/common/io/priority.ts`). Without it, a
 * comparison on shared processors would favour Piazza.
 */
import { readdirSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';

import { NICE } from '../../src/common/io/priority.ts';

export function giveEqualPriority(pid: number | undefined): void {
  if (pid === undefined || getPriority() > 0) return;
  const nice = Math.min(NICE, getPriority());
  try {
    // The main thread comes first, so that threads which it starts meanwhile inherit the priority.
    setPriority(pid, nice);
    for (const thread of readdirSync(`/proc/${pid}/task`)) setPriority(Number(thread), nice);
  } catch {
    // Without root or without Linux, Piazza keeps its priority too.
  }
}
