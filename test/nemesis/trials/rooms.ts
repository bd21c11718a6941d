/**
 * The frame of a program that tries several clusters, each in a room of its own (`../room.ts`).
 *
 *     outside ── a task ──► the same program, in a room
 *             ◄─ reports ──
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { setPriority } from 'node:os';
import { join } from 'node:path';

import { hasTool } from '../../support/processes/tools.ts';
import { clearLeftovers, clearRun, runDirOf } from '../leftovers.ts';
import { inRoom, noRoomReason } from '../room.ts';

const TASK = 'NEMESIS_TASK';

const TOOLS = ['iptables', 'nsenter', 'cc', 'fallocate'];

/** As servers take it as root. Clients that wait for a processor would measure that. */
const NICE = -10;

export interface Room<Report> {
  readonly dir: string;
  report(report: Report): Promise<void>;
}

/** Resolves when the room has ended; rejects if that was not because its task was done. */
export type Perform<Task, Report> = (task: Task, hear: (report: Report) => void) => Promise<void>;

export interface Program<Task, Report> {
  /** Whether all was well. */
  outside(perform: Perform<Task, Report>): Promise<boolean>;
  inside(task: Task, room: Room<Report>): Promise<void>;
}

/** Ends the process. Status 0: all was well; 1: it was not; 2: it cannot be tried here. */
export async function runProgram<Task, Report>(program: Program<Task, Report>): Promise<never> {
  const given = process.env[TASK];
  if (given === undefined) process.exit(await outside(program));
  const { task, dir } = JSON.parse(given) as { task: Task; dir: string }; // `perform` has written it.
  process.once('disconnect', () => process.exit(1));
  setPriority(NICE);
  const report = (one: Report): Promise<void> =>
    new Promise((resolve) => process.send?.(one, undefined, undefined, () => resolve()));
  await program.inside(task, { dir, report });
  process.exit(0);
}

async function outside<Task, Report>(program: Program<Task, Report>): Promise<number> {
  const lacking = TOOLS.filter((tool) => !hasTool(tool));
  const whyNot = noRoomReason() ?? (lacking.length > 0 ? `${lacking.join(', ')} not installed` : undefined);
  if (whyNot !== undefined) {
    console.error(`not here: ${whyNot}`);
    return 2;
  }
  clearLeftovers();
  process.once('exit', () => {
    for (const child of open) child.kill('SIGKILL');
    clearRun(runDirOf(process.pid));
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.once(signal, () => process.exit(130));
  return (await program.outside(perform)) ? 0 : 1;
}

let rooms = 0;
const open = new Set<ChildProcess>();

async function perform<Task, Report>(task: Task, hear: (report: Report) => void): Promise<void> {
  const dir = join(runDirOf(process.pid), `${(rooms += 1)}`);
  mkdirSync(dir, { recursive: true });
  const [command = '', ...args] = inRoom([process.execPath, ...process.execArgv, ...process.argv.slice(1)]);
  const child = spawn(command, args, {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    env: { ...process.env, [TASK]: JSON.stringify({ task, dir }) },
  });
  child.on('message', (report) => hear(report as Report)); // The room sends nothing else.
  open.add(child);
  const [status] = await once(child, 'close');
  open.delete(child);
  rmSync(dir, { recursive: true, force: true });
  if (status !== 0) throw new Error(`the room for ${JSON.stringify(task)} has ended with ${status}`);
}

/** Works the items off in their order, so many at a time. */
export async function sideBySide<Item>(
  items: readonly Item[],
  count: number,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  const waiting = [...items];
  const lane = async (): Promise<void> => {
    for (let item = waiting.shift(); item !== undefined; item = waiting.shift()) await work(item);
  };
  await Promise.all(Array.from({ length: count }, lane));
}
