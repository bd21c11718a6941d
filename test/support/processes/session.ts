/**
 * Programs in sessions of their own.
 *
 * Linux first shares the processors out among sessions, then among the processes of each: a program that is started in another
 * terminal gets as much as everything together that runs in this one.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';

/** Reads until we close the pipe or are gone, whichever way; then nothing of the group is left. */
const GUARD = 'read -r _; kill -s KILL -- "-$1"';

/** Kills the process group of a child, spawned with `detached`, when the child ends or this process does, even by SIGKILL. */
export function guardGroup(child: ChildProcess): void {
  if (child.pid === undefined) return;
  const guard = spawn('sh', ['-c', GUARD, 'guard', `${child.pid}`], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  // It may have ended before us.
  guard.stdin.on('error', () => undefined);
  child.once('exit', () => guard.stdin.end());
}

const AUTOGROUP = '/proc/self/autogroup';

/** The greatest weight that there is, 87 times the usual one. */
const FIRST = '-20';

/**
 * Lets this session have the processors before others, where the system allows it: a client that waits for a processor itself
 * would measure that. The reply takes it back, and so does every end but SIGKILL.
 */
export function goFirst(): () => void {
  let before = '0';
  try {
    before = /nice (-?\d+)/.exec(readFileSync(AUTOGROUP, 'latin1'))?.[1] ?? before;
    writeFileSync(AUTOGROUP, FIRST);
  } catch {
    // Not Linux, or not root: the client then shares as everybody does.
    return () => undefined;
  }
  const goBack = (): void => writeFileSync(AUTOGROUP, before);
  // A signal would end the process without its `exit`.
  const leave = (): void => process.exit(130);
  process.once('exit', goBack).once('SIGINT', leave).once('SIGTERM', leave);
  return () => {
    process.off('exit', goBack).off('SIGINT', leave).off('SIGTERM', leave);
    goBack();
  };
}
