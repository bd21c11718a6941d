/**
 * Programs that take the processors: what a machine has to do beside the servers that are tried.
 *
 * Each runs in a session of its own, as a program in another terminal does, and surely ends with this process.
 */
import { type ChildProcess, spawn } from 'node:child_process';

import { guardGroup } from './session.ts';

/** Makes a million objects and writes a part of them as text: half a second of work, some 90 MB. */
const WORK = 'const all=[];for(let i=0;i<1e6;i++)all.push({i});JSON.stringify(all.slice(0,1e5))';

const SCRIPTS = {
  /** Node programs that start, work and end, one after the other. */
  programs: 'while :; do "$1" -e "$2"; done',
  /** Loops that never wait. */
  loops: 'while :; do :; done',
} as const;

export type HogKind = keyof typeof SCRIPTS;

export class Hogs {
  readonly #leaders: readonly ChildProcess[];

  constructor(kind: HogKind, count: number) {
    this.#leaders = Array.from({ length: count }, () => {
      const args = ['-c', SCRIPTS[kind], 'hog', process.execPath, WORK];
      const leader = spawn('sh', args, { stdio: 'ignore', detached: true });
      guardGroup(leader);
      return leader;
    });
  }

  /** The process groups, by their leaders. */
  get pids(): readonly number[] {
    return this.#leaders.map(({ pid }) => pid ?? 0);
  }

  /** None of them runs any more when this resolves. */
  async stop(): Promise<void> {
    await Promise.all(this.#leaders.map(ended));
  }
}

function ended(leader: ChildProcess): Promise<void> {
  if (leader.pid === undefined || leader.exitCode !== null || leader.signalCode !== null)
    return Promise.resolve();
  const exit = new Promise<void>((resolve) => leader.once('exit', () => resolve()));
  process.kill(-leader.pid, 'SIGKILL');
  return exit;
}
