/** Foreign programs that tests use where they are installed: run to their end, with a bound. */
import { spawn, spawnSync } from 'node:child_process';

import { withoutCertificates } from './environment.ts';

export interface ToolEnd {
  readonly status: number | undefined;
  readonly out: string;
  readonly err: string;
}

export interface ToolRun {
  /** Goes to its standard input, which is then closed. */
  readonly input?: string | Buffer;
  /** A run that takes longer hangs: it is ended, and has failed. 0: no bound. */
  readonly withinMs?: number;
}

const RUN_MS_MAX = 300_000;

export const hasTool = (name: string): boolean => spawnSync(name, ['--version']).error === undefined;

/** Whether strace may change what the system answers to other processes; not everywhere where it is installed. */
export const canTrace = (): boolean => spawnSync('strace', ['-f', '-o', '/dev/null', 'true']).status === 0;

/** `out` has one character for each byte. */
export function runTool(
  name: string,
  args: readonly string[],
  { input = '', withinMs = RUN_MS_MAX }: ToolRun = {},
): Promise<ToolEnd> {
  return new Promise((resolve, reject) => {
    const child = spawn(name, args, { env: withoutCertificates(), timeout: withinMs, killSignal: 'SIGKILL' });
    let out = '';
    let err = '';
    child.stdout.on('data', (chunk: Buffer) => (out += chunk.toString('latin1')));
    child.stderr.on('data', (chunk: Buffer) => (err += chunk.toString('utf8')));
    child.once('error', reject);
    child.once('close', (status) => resolve({ status: status ?? undefined, out, err }));
    // A tool that ends early does not read the rest.
    child.stdin.on('error', () => undefined);
    child.stdin.end(input);
  });
}

/** Runs a tool in the way a shell would: fails unless it ended with 0. Answers with what it printed. */
export async function toolOutput(name: string, args: readonly string[], run: ToolRun = {}): Promise<string> {
  const { status, out, err } = await runTool(name, args, run);
  if (status !== 0)
    throw new Error(`${name} ${args.join(' ')} ended with ${status ?? 'a signal'}: ${out}${err}`);
  return out;
}

/** For strace: changes each flush of the logs in these directories. A slave flushes with a write, so other files are left alone. */
export function changingFlushes(dirs: readonly string[], how: string): readonly string[] {
  const paths = dirs.flatMap((dir) =>
    Array.from({ length: 16 }, (_, number) => `--trace-path=${dir}/log.${number}`),
  );
  return [
    '-f',
    '-qq',
    '--output=/dev/null',
    '--trace=fdatasync,pwrite64',
    `--inject=fdatasync,pwrite64:${how}`,
    ...paths,
  ];
}
