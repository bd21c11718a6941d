/** What somebody on call may find at three `piazza-server`, and what the console must say then. */
import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';

import { startArchiver } from '../../support/archive/programs.ts';
import type { Program } from '../../support/processes/program.ts';
import type { DiskKind } from '../disk.ts';
import { wrongClock } from '../faults/clock.ts';
import type { Server } from '../server.ts';
import { sicknesses, type SicknessName } from '../sicknesses.ts';
import type { Machines } from './machines.ts';
import { insist } from './pipeline.ts';

/** Who had which role before. The console is opened at `asked`, which stays well. */
export interface Cast {
  readonly machines: Machines;
  readonly master: Server;
  readonly replica: Server;
  readonly asked: Server;
}

/** Patterns, in which MASTER, REPLICA and ASKED stand for the names of these machines. */
export interface Situation {
  readonly options?: readonly string[];
  readonly disk?: DiskKind;
  readonly cause: (cast: Cast) => Promise<unknown>;
  readonly condition: string;
  readonly effect: string;
  readonly culprit: string;
  readonly advice: string;
  /** What a client of `asked` really gets for a write. */
  readonly write: string;
}

export const KEY = 'balance-of-alice';

const GOES_ON = { effect: 'reads and writes go on', write: 'OK' };

const sickening =
  (name: SicknessName, role: 'master' | 'replica') =>
  async (cast: Cast): Promise<unknown> =>
    sicknesses[name].strike(cast.machines, cast[role].id);

/** A write in each scrub interval makes it store a checkpoint. Then a letter of the key changes, in all versions of its page. */
async function damage({ machines, replica, asked }: Cast): Promise<void> {
  const tables = join(replica.spec.dir, 'piazza-server', 'slave', 'data.mdb');
  for (const text of [KEY, 'a-later-checkpoint'])
    await machines.until('in a checkpoint', async () => {
      await insist(asked.spec, [['SET', 'filler', text === KEY ? 'first' : text]]);
      return readFileSync(tables).includes(text) ? undefined : `${text} is not`;
    });
  const bytes = readFileSync(tables);
  const file = openSync(tables, 'r+');
  for (let at = bytes.indexOf(KEY); at >= 0; at = bytes.indexOf(KEY, at + 1))
    writeSync(file, 'd', at + KEY.length - 1);
  closeSync(file);
}

async function restartWithWrongClock({ machines, replica }: Cast): Promise<void> {
  await machines.stop(replica);
  replica.wear(wrongClock(-3_600));
  machines.start([replica]);
}

/** The archiver is away while more is written than the servers keep for it. */
async function leaveGap({ machines, asked }: Cast): Promise<void> {
  const places = ['--to', join(machines.dir, 'archive'), '--dir', join(machines.dir, 'spool')];
  const start = (): Program => startArchiver('--connect', `${asked.spec.host}:${asked.spec.port}`, ...places);
  const first = start();
  await machines.until('archived', async () =>
    (await machines.statusAt(asked))?.archive?.upTo ? undefined : first.tail,
  );
  await first.kill();
  for (let left = 60; left > 0; left -= 1)
    await insist(asked.spec, [['SET', 'large', `${left}`.repeat(500_000)]]);
  start();
}

export const situations = {
  'master-dead': {
    cause: ({ machines, master }) => machines.kill([master]),
    ...GOES_ON,
    condition: 'degraded',
    culprit: 'the master MASTER (died|was declared dead) at \\d\\d:\\d\\d.*, and (REPLICA|ASKED) took over',
    advice: 'start machine MASTER again',
  },
  'two-dead': {
    cause: ({ machines, master, replica }) => machines.kill([master, replica]),
    condition: 'unavailable',
    effect: 'commands fail here, and nothing fails over',
    culprit: 'there is no quorum \\(no answer from machine (MASTER|REPLICA), machine (MASTER|REPLICA)\\)',
    advice: 'start machine (MASTER|REPLICA), machine (MASTER|REPLICA), or mend the network',
    write: 'refused|unknown',
  },
  'sick-disk': {
    cause: sickening('fsync-200ms', 'master'),
    ...GOES_ON,
    condition: 'degraded',
    culprit: 'machine MASTER is sick: its disk is far slower than the others',
    advice: 'check its disk',
  },
  'sick-network': {
    cause: sickening('large-packets', 'replica'),
    ...GOES_ON,
    condition: 'degraded',
    culprit: 'machine REPLICA is sick: its network loses packets',
    advice: 'check its link and its MTU',
  },
  'wrong-clock': {
    cause: restartWithWrongClock,
    ...GOES_ON,
    condition: 'healthy',
    culprit: "machine REPLICA is sick: its clock disagrees with the other machines' clocks",
    advice: 'set its clock, and run NTP',
  },
  'damaged-replica': {
    options: ['--scrub-interval', '200'],
    cause: damage,
    ...GOES_ON,
    condition: 'healthy',
    culprit: 'machine REPLICA found damaged data at \\d\\d:\\d\\d, and was rebuilt from the others',
    advice: 'check its disk and its memory',
  },
  'full-disk': {
    disk: 'tmpfs',
    cause: sickening('nearly-full', 'master'),
    ...GOES_ON,
    condition: 'healthy',
    culprit: 'machine MASTER cannot be a master: its disk has [\\d.]+ MiB of',
    advice: 'free space on that disk',
  },
  'full-disks': {
    disk: 'tmpfs',
    cause: ({ machines }) =>
      Promise.all(machines.servers.map(async ({ id }) => sicknesses['nearly-full'].strike(machines, id))),
    condition: 'read-only',
    effect: 'writes fail with NOSPACE; reads and deletes go on',
    culprit: 'machine (MASTER|REPLICA|ASKED) refuses writes with NOSPACE: its disk has [\\d.]+ MiB of',
    advice: 'free space on that disk',
    write: 'NOSPACE',
  },
  oom: {
    cause: ({ asked }) =>
      insist(asked.spec, [
        ['SET', 'large', 'x'.repeat(2_000_000)],
        ['CONFIG', 'SET', 'maxmemory', '1mb'],
      ]),
    condition: 'read-only',
    effect: 'writes fail with OOM; reads and deletes go on',
    culprit: 'machine MASTER has reached maxmemory',
    advice: 'raise it with CONFIG SET maxmemory',
    write: 'OOM',
  },
  move: {
    // The first step of `piazza-client move-out`.
    cause: ({ asked }) => insist(asked.spec, [['PIAZZA', 'MOVE', 'FENCE', 'm1']]),
    condition: 'read-only',
    effect: 'writes fail with READONLY; reads go on',
    culprit: 'clients may only read: the move m1 is copying the data out',
    advice: 'if move-out has said "switch the applications now", do that',
    write: 'READONLY',
  },
  'archive-gap': {
    options: ['--log-keep', '1048576', '--backlog-size', '1048576'],
    cause: leaveGap,
    ...GOES_ON,
    condition: 'healthy',
    culprit:
      'a gap in the archive began at \\d\\d:\\d\\d.*: the next \\d+ s cannot be restored, but later moments can',
    advice: 'the log of piazza-archive says why',
  },
} as const satisfies Readonly<Record<string, Situation>>;

export type SituationName = keyof typeof situations;

export const SITUATION_NAMES = Object.keys(situations) as readonly SituationName[]; // They are its keys.
