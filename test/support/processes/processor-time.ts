/** The processor time that processes take, as the system counts it. */
import { readFileSync } from 'node:fs';

/** Of Linux on everything that Node runs on. */
const TICKS_PER_SECOND = 100;

/** In milliseconds, since it began; of all its threads, not of its children. */
export function processorMsOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  // The name, in brackets, may hold anything; behind it the eleventh field is the user's time, the twelfth the system's.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return ((Number(fields[11]) + Number(fields[12])) * 1_000) / TICKS_PER_SECOND;
}

/** In milliseconds, since the process began. The scheduler counts nanoseconds, so this also suits short spans. */
export const mainThreadMsOf = (pid: number): number =>
  Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, 'latin1')) / 1e6;
