/** Measures the processor time of a process and all its descendants, on Linux. */
import { readdirSync, readFileSync } from 'node:fs';

import { codeOf } from '../../src/common/util/thrown.ts';

const TICKS_PER_SECOND = 100;
const SAMPLE_MS = 250;

/** Includes the children that have ended and were waited for: fields 14 to 17 of stat(5). */
function ticksBelow(pid: string): number {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    const own = stat
      .slice(stat.lastIndexOf(')') + 2)
      .split(' ')
      .slice(11, 15);
    const children = readdirSync(`/proc/${pid}/task`).flatMap(
      (task) => readFileSync(`/proc/${pid}/task/${task}/children`, 'latin1').match(/\d+/g) ?? [],
    );
    return [...own.map(Number), ...children.map(ticksBelow)].reduce((sum, ticks) => sum + ticks);
  } catch (error) {
    if (codeOf(error) === 'ENOENT' || codeOf(error) === 'ESRCH') return NaN;
    throw error;
  }
}

/** Returns a function that stops the meter, and gives the seconds. */
export function startMeter(pid: number): () => number {
  let last = 0;
  let total = 0;
  const timer = setInterval(() => {
    const ticks = ticksBelow(`${pid}`);
    // A process has ended during the sample.
    if (Number.isNaN(ticks)) return;
    // The sum falls when a process is killed before its children, whose time must still count.
    total += Math.max(0, ticks - last);
    last = ticks;
  }, SAMPLE_MS);
  return () => {
    clearInterval(timer);
    return total / TICKS_PER_SECOND;
  };
}
