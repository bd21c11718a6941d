/**
 * Runs the process of a job within a bound, and ends whatever it leaves behind.
 *
 * Programs under test see no PIAZZA_ variable of the caller's: their settings come from the tests alone.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

import { guardGroup } from '../support/processes/session.ts';
import { startMeter } from './processor-meter.ts';

/** The output is read to its end, unless something that the process has left behind holds the pipe open. */
const LAST_WORDS_MS = 1_000;

interface ChildOptions {
  /** After this time the process is stuck. */
  readonly boundMs: number;
  readonly env?: NodeJS.ProcessEnv;
}

export interface End {
  /** Includes its descendants. Only Linux tells it. */
  readonly processorSeconds: number | undefined;
  /** The exit status, or the name of the signal. */
  readonly status: number | string;
  readonly isStuck: boolean;
  readonly output: string;
}

/** npm's `--ignore-scripts` is meant for the runner's own build. A job that inherited it would skip its builds, too. */
const withoutOurs = (environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries(environment).filter(
      ([name]) => !name.startsWith('PIAZZA_') && name !== 'npm_config_ignore_scripts',
    ),
  );

export async function runChild([program, ...args]: readonly string[], options: ChildOptions): Promise<End> {
  // Linux divides the processors among sessions first. In a session of its own, a job cannot crowd out the others.
  const child = spawn(program, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...withoutOurs(process.env), ...options.env },
    detached: true,
  });
  guardGroup(child);
  const stopMeter =
    process.platform === 'linux' && child.pid !== undefined ? startMeter(child.pid) : undefined;

  let output = '';
  const streams = [child.stdout, child.stderr];
  for (const stream of streams) stream.setEncoding('utf8').on('data', (text: string) => (output += text));
  const closed = new Promise((resolve) => child.once('close', resolve));

  const bound = setTimeout(() => child.kill('SIGKILL'), options.boundMs);
  const [status, signal] = await once(child, 'exit').finally(() => clearTimeout(bound));
  const processorSeconds = stopMeter?.();

  await Promise.race([closed, sleep(LAST_WORDS_MS, undefined, { ref: false })]);
  for (const stream of streams) stream.destroy();
  return { status: status ?? signal, isStuck: child.killed, output, processorSeconds };
}
