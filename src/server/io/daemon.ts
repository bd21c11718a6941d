/**
 * `daemonize yes`. Node cannot fork, so the program starts itself once more, in a session of its own.
 *
 * Unlike Redis, the command returns only when the server is ready, or with the exit status and output of a failed
 * start.
 */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

import { writeAll } from '../../common/io/log.ts';
import { say } from '../../common/io/process.ts';

const VARIABLE = 'PIAZZA_IS_DAEMON';

/** The environment variable that marks a process as the daemon. */
export const DAEMON_ENV = { [VARIABLE]: '1' };

/**
 * Whether this process is the daemon. Removes the mark so that children do not inherit it, and thus works only once.
 */
export function takeDaemonMark(): boolean {
  const isDaemon = process.env[VARIABLE] !== undefined;
  Reflect.deleteProperty(process.env, VARIABLE);
  return isDaemon;
}

/** Resolves with the exit status for this process. `input`: the configuration that has come on standard input. */
export function daemonize(input: Buffer | undefined): Promise<number> {
  const daemon = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], {
    detached: true,
    env: { ...process.env, ...DAEMON_ENV },
  });
  // If the daemon exits before reading its input, its exit status reports the failure.
  daemon.stdin.on('error', () => undefined).end(input);
  daemon.stderr.setEncoding('utf8').on('data', (text: string) => writeAll(2, text));
  return new Promise((resolve, reject) => {
    daemon.once('error', reject).once('close', (status) => resolve(status || 1));
    createInterface(daemon.stdout).on('line', (line) => {
      say(line);
      if (line.startsWith('ready ')) resolve(0);
    });
  });
}
