/**
 * Restarts the program in the same process (execve). The pid stays the same, so a parent or service manager notices
 * nothing. To the rest of the cluster it looks like a crash and a new start.
 */
import { readdirSync, writeSync } from 'node:fs';

import { wallNow } from './clock.ts';
import { type Call, native } from './native.ts';
import { startPrompt } from './priority.ts';

/** The environment variable that lists the times of recent restarts, in milliseconds since 1970. */
const VARIABLE = 'PIAZZA_RESTARTS';

/**
 * The maximum number of restarts within `PERIOD_MS`. A server restarts to discard corrupted data and rebuild it from
 * other replicas. A disk that corrupts data more often than this needs an operator.
 */
const RESTARTS_MAX = 3;
const PERIOD_MS = 600_000;

const F_SETFD = 2;
const FD_CLOEXEC = 1;

/** Inputs that the first start has consumed, and that a restart needs again. */
export interface Inheritance {
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** The bytes that were read from standard input. */
  readonly input?: Buffer | undefined;
  /** The file descriptors that must stay open, in addition to 0, 1 and 2. */
  readonly descriptors?: readonly number[];
}

type Execute = (
  path: string,
  args: readonly (string | undefined)[],
  env: readonly (string | undefined)[],
) => number;

export const hasRestarted = (): boolean => process.env[VARIABLE] !== undefined;

/** Returns only if the restart fails, with the reason. */
export function restartInPlace({ env, input, descriptors = [] }: Inheritance): string {
  const now = Math.floor(wallNow());
  const recent = (process.env[VARIABLE]?.split(',') ?? []).map(Number).filter((at) => now - at < PERIOD_MS);
  if (recent.length >= RESTARTS_MAX) return `it has done so ${RESTARTS_MAX} times in ten minutes`;
  const koffi = native();
  if (koffi === undefined) return 'that needs Linux and the package koffi';
  const library = koffi.load('');
  const find = (definition: string): Call => library.func(definition) as Call; // The cast matches the C declaration.
  if (input !== undefined && !putOnInput(find, input)) return `system error ${koffi.errno()}`;
  keepOnly(find, [0, 1, 2, ...descriptors]);
  const variables = Object.entries({ ...process.env, ...env, [VARIABLE]: [...recent, now].join() });
  const args = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const execute = library.func('int execve(const char *, const char **, const char **)') as Execute; // As above.
  return startPrompt(() => {
    // Each list ends with a null pointer.
    execute(process.execPath, [...args, undefined], [...variables.map((pair) => pair.join('=')), undefined]);
    return `system error ${koffi.errno()}`;
  });
}

/** Makes `input` the standard input. The file is in memory only, since it may hold passwords. */
function putOnInput(find: (definition: string) => Call, input: Buffer): boolean {
  const file = find('int memfd_create(void *, uint)')(Buffer.from('input\0'), 0);
  if (file < 0 || writeSync(file, input, 0, input.length, 0) < input.length) return false;
  return find('int dup2(int, int)')(file, 0) === 0;
}

/**
 * Lets exactly the `kept` descriptors survive execve. Node marks even 0 to 2 as close-on-exec, and LMDB does not mark
 * its file.
 */
function keepOnly(find: (definition: string) => Call, kept: readonly number[]): void {
  const control = find('int fcntl(int, int, int)');
  for (const fd of readdirSync('/proc/self/fd').map(Number))
    control(fd, F_SETFD, kept.includes(fd) ? 0 : FD_CLOEXEC);
}
