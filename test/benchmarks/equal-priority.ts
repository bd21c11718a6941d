/**
 * Gives a foreign server the priority that Piazza takes by itself as root (`src/common/io/priority.ts`). Without it, a
 * comparison on shared processors would favour Piazza.
 */
import { readdirSync, writeFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';

import { NICE } from '../../src/common/io/priority.ts';

/** `detached`: the server leads a session of its own, whose share is raised too. */
export function giveEqualPriority(pid: number | undefined, { detached = false } = {}): void {
  if (pid === undefined || getPriority() > 0) return;
  const nice = Math.min(NICE, getPriority());
  try {
    // The main thread comes first, so that threads which it starts meanwhile inherit the priority.
    setPriority(pid, nice);
    for (const thread of readdirSync(`/proc/${pid}/task`)) setPriority(Number(thread), nice);
    if (detached) writeFileSync(`/proc/${pid}/autogroup`, String(NICE));
  } catch {
    // Without root or without Linux, Piazza keeps its priority too.
  }
}
