/** The processes below a server: it may do its work in a child, and a fault of the machine strikes them all. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';

interface Entry {
  readonly pid: number;
  readonly parent: number;
  readonly isRunning: boolean;
}

/** None where the system has no `/proc`. */
export function descendantsOf(pid: number): readonly number[] {
  const names = existsSync('/proc') ? readdirSync('/proc').filter((name) => /^\d+$/.test(name)) : [];
  const entries = names.flatMap((name) => entryOf(Number(name)) ?? []);
  const below = (parent: number): readonly number[] =>
    entries.filter((one) => one.parent === parent).flatMap((one) => [one.pid, ...below(one.pid)]);
  return below(pid);
}

/** An orphan that nobody has waited for stays listed, but holds no file or port once its last thread has ended. */
export const isRunning = (pid: number): boolean => entryOf(pid)?.isRunning === true;

/** One that has ended since it was listed needs no signal. */
export function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }
}

/** Counted from the field behind the program's name, as in proc(5). */
const THREADS_AT = 17;

function entryOf(pid: number): Entry | undefined {
  try {
    const line = readFileSync(`/proc/${pid}/stat`, 'latin1');
    const fields = line.slice(line.lastIndexOf(')') + 2).split(' ');
    return { pid, parent: Number(fields[1]), isRunning: fields[0] !== 'Z' || Number(fields[THREADS_AT]) > 1 };
  } catch {
    return undefined; // It has ended since it was listed.
  }
}
