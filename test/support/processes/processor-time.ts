/** The processor time that processes take, as the system counts it. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';

import { codeOf } from '../../../src/common/util/thrown.ts';

/** Of Linux on everything that Node runs on. */
const TICKS_PER_SECOND = 100;

/** Adds up the first of these times: the user's and the system's of the process, and those of its ended children. */
function timesMsOf(pid: number, count: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  // The name, in brackets, may hold anything; behind it the times begin with the eleventh field.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (
    (fields.slice(11, 11 + count).reduce((sum, ticks) => sum + Number(ticks), 0) * 1_000) / TICKS_PER_SECOND
  );
}

/** In milliseconds, since it began; of all its threads, not of its children. */
export const processorMsOf = (pid: number): number => timesMsOf(pid, 2);

/** The same with all its descendants, also those that have ended. */
export function familyMsOf(pid: number): number {
  try {
    const children = readdirSync(`/proc/${pid}/task`).flatMap(
      (thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, 'latin1').match(/\d+/g) ?? [],
    );
    return children.reduce((sum, child) => sum + familyMsOf(Number(child)), timesMsOf(pid, 4));
  } catch (error) {
    if (!['ENOENT', 'ESRCH'].includes(codeOf(error))) throw error;
    // A thread or the whole process has ended meanwhile.
    return existsSync(`/proc/${pid}/task/${pid}/children`) ? familyMsOf(pid) : 0;
  }
}

/** In milliseconds, since the process began. The scheduler counts nanoseconds, so this also suits short spans. */
export const mainThreadMsOf = (pid: number): number =>
  Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, 'latin1')) / 1e6;

/** The same for all threads that the process has now. A thread's id serves as a process id. */
export const threadsMsOf = (pid: number): number =>
  readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + mainThreadMsOf(Number(thread)), 0);
