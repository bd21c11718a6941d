/** What an operator meets: a cloned machine, dead replicas beside spare ones, a starved host, and a death during a backup. */
import { cpSync, existsSync, readdirSync, statSync } from 'node:fs';
import { setPriority } from 'node:os';
import { join } from 'node:path';

import { decodeEvents } from '../../../../src/common/message/admin.ts';

import { Hogs } from '../../../support/processes/hogs.ts';
import { pause } from '../../../support/processes/program.ts';
import { backupThrough } from '../audit.ts';
import { endText, HTTP_PORT, type Machines } from '../machines.ts';
import { secondsText } from '../options.ts';
import { insist } from '../pipeline.ts';
import { NO_REPLY, Writers } from '../writers.ts';
import { demand, type Scenario } from './scenario.ts';

/** A refusal must last. */
const CLONE_STARTS = 3;
const CLONE_MS = 10_000;
const READY_MS = 30_000;

const clone: Scenario = {
  name: 'clone-of-the-master',
  play: async (machines) => {
    const [master] = await machines.membersOf('key');
    const [other] = machines.othersThan(master);
    await insist(other.spec, [['SET', 'key', 'value']]);
    const spare = machines.spareFor(master);
    cpSync(master.spec.dir, spare.spec.dir, { recursive: true });
    const ends: string[] = [];
    for (let starts = 1; starts <= CLONE_STARTS; starts += 1) {
      spare.start();
      await spare.served(READY_MS);
      const end = await spare.endWithin(CLONE_MS);
      ends.push(end === undefined ? 'keeps trying' : `ends with ${endText(end)}`);
      const { slaves = [] } = (await machines.statusAt(other)) ?? {};
      demand(
        !slaves.some(({ address }) => address.includes(spare.spec.host)),
        `the clone was accepted at its start ${starts}`,
      );
      demand(
        machines.exits.length === 0,
        `${machines.exits[0]?.id} has ended at the clone's start ${starts}`,
      );
      await spare.kill();
    }
    await machines.untilSafe();
    demand((await machines.membersOf('key'))[0] === master, 'the original is no longer master');
    return `the original stays master; the clone ${[...new Set(ends)].join(', then ')}`;
  },
};

const SECOND_REPLICA_MS = 15_000;

const spares: Scenario = {
  name: 'two-replicas-dead-beside-spares',
  setup: { count: 5 },
  play: async (machines) => {
    const [master, ...followers] = await machines.membersOf('key');
    await insist(master.spec, [['SET', 'key', 'value']]);
    await machines.kill(followers);
    const began = performance.now();
    const whyNot = async (): Promise<string | undefined> => {
      const living = (await machines.membersOf('key')).filter(({ isUp }) => isUp);
      return living.length >= 2 ? undefined : 'there is one replica';
    };
    await machines.until('on two machines', whyNot, SECOND_REPLICA_MS);
    await insist(master.spec, [['SET', 'key', 'other']]);
    return `a second replica, and a write, after ${secondsText(performance.now() - began)}`;
  },
};

const HOGS = 20;

/** Loading three programs takes four seconds of a processor, of which they get a tenth. No rule of the cluster acts before that. */
const LOAD_MS = 120_000;

async function untilLoaded(machines: Machines): Promise<number> {
  const whyNot = async (): Promise<undefined> => {
    for (const { spec } of machines.servers)
      await (await fetch(`http://${spec.host}:${HTTP_PORT}/healthz`)).text();
  };
  await machines.until('loaded', whyNot, LOAD_MS);
  return performance.now();
}

const starved: Scenario = {
  name: 'start-on-a-starved-host',
  isAlone: true,
  startsThem: true,
  // A server that is started with `nice` takes no priority. The room's own is -10.
  setup: { prefix: ['nice', '-n', '11'] },
  play: async (machines) => {
    const hogs = new Hogs('loops', HOGS);
    for (const pid of hogs.pids) setPriority(pid, 0);
    // This process is in the servers' session, and would take most of their one share of the processors.
    machines.lookMs = 2_000;
    const began = performance.now();
    machines.start();
    const loadedAt = await untilLoaded(machines)
      .then((at) => machines.untilSafe().then(() => at))
      .finally(() => hogs.stop());
    const [loadMs, formMs] = [loadedAt - began, performance.now() - loadedAt];
    const [events] = await insist(machines.othersThan()[0].spec, [['PIAZZA', 'EVENTS']]);
    const deaths = decodeEvents(String(events))?.filter(({ kind }) => kind === 'declared-dead') ?? [];
    demand(deaths.length === 0, `living slaves were declared dead ${deaths.length} times`);
    return `beside ${HOGS} busy loops, loaded in ${secondsText(loadMs)} and safe ${secondsText(formMs)} later`;
  },
};

const LARGE = Array.from({ length: 4_000 }, (_, at) => `large:${at}`);
const BACKUP_VALUE = 'v'.repeat(10_000);
const BATCH = 50;

/** So much of the backup is written when its owner dies. */
const UNDER_WAY_BYTES = 2_000_000;

/** The file has another name until it is complete. */
const backupBytesIn = ({ dir }: Machines): number =>
  readdirSync(dir)
    .filter((name) => name.includes('backup.rdb'))
    .reduce((sum, name) => sum + (statSync(join(dir, name), { throwIfNoEntry: false })?.size ?? 0), 0);

const KILLS = 5;

async function killDuringBackup(machines: Machines): Promise<string> {
  const [master] = await machines.membersOf('key');
  const survivors = machines.othersThan(master);
  const writers = new Writers(survivors);
  const through = survivors[Math.floor(Math.random() * survivors.length)] ?? survivors[0];
  const backup = backupThrough(machines, through);
  const dueBytes = UNDER_WAY_BYTES * (1 + Math.random() * 9);
  for (let isOver = false; !isOver && backupBytesIn(machines) < dueBytes;)
    isOver = await Promise.race([backup.then(() => true), pause(2).then(() => false)]);
  const [bytes, killedAt] = [backupBytesIn(machines), performance.now()];
  const isLate = existsSync(join(machines.dir, 'backup.rdb'));
  await machines.kill([master]);
  const dumped = await backup;
  demand(!isLate && bytes >= dueBytes, 'the backup was over before the kill');
  for (const { spec } of survivors) await insist(spec, [['SET', 'key', 'afterwards']]);
  await writers.stop();
  const pauseMs = writers.pauseBetween(killedAt, performance.now());
  demand(!writers.failures.some(({ why }) => why === NO_REPLY), 'a client of a survivor got no answer');
  demand(
    dumped === undefined || LARGE.every((key) => dumped.get(key)?.value === BACKUP_VALUE),
    'the backup lacks keys',
  );
  await writers.audit(through);
  const outcome = dumped === undefined ? 'failed' : 'complete';
  const errors = writers.failuresBetween(killedAt, Infinity);
  return [
    `at ${(bytes / 1e6).toFixed(0)} MB: ${outcome}`,
    `a pause of ${secondsText(pauseMs)}`,
    ...errors,
  ].join(', ');
}

const deathsInBackup: Scenario = {
  name: 'masters-die-during-backups',
  play: async (machines) => {
    const [{ spec }] = await machines.membersOf('key');
    for (let at = 0; at < LARGE.length; at += BATCH)
      await insist(
        spec,
        LARGE.slice(at, at + BATCH).map((key) => ['SET', key, BACKUP_VALUE]),
      );
    const seen: string[] = [];
    while (seen.length < KILLS) {
      machines.start();
      await machines.untilSafe();
      seen.push(await killDuringBackup(machines));
    }
    return `every client got its answer; ${seen.join('; ')}`;
  },
};

export const operationScenarios: readonly Scenario[] = [clone, spares, deathsInBackup, starved];
