/**
 * BullMQ through damage: workers in three processes do numbered jobs, while the tables of one machine after the other are damaged.
 *
 *   npm run demo -- damage [--jobs 10000] [--workers 3] [--damages 10] [--replication raft]
 *
 * Nobody repairs anything: a machine that ends is only started again, as systemd would. The next damage comes when the machine has set
 * its data aside and `/safez` is content. A job that is lost, failed or done twice ends the program with status 1.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { type Damage, damageText, inflict, setAsideIn } from '../nemesis/damage.ts';
import { scrubOptionsOf } from '../nemesis/scrub.ts';
import type { PiazzaServer } from '../support/processes/piazza-servers.ts';
import { endOf } from '../support/processes/program.ts';
import { masterOf } from './failovers.ts';
import { workOffJobs } from './jobs.ts';
import { passedMs, tell } from './tell.ts';

const { values } = parseArgs({
  options: {
    jobs: { type: 'string', default: '10000' },
    workers: { type: 'string', default: '3' },
    damages: { type: 'string', default: 'Infinity' },
    replication: { type: 'string' },
  },
});

const TABLES = 'piazza-server/slave/data.mdb';

/** A job that is done is never read again, so only the scrub finds damage in it. */
const JOB_KEY = /bull:demo:job-\d+/g;

const SCRUB_INTERVAL_MS = 2_000;

/** A damage may hit a page that is no longer in use. If it is not noticed by then, another one follows. */
const NOTICE_MS = 3 * SCRUB_INTERVAL_MS;

const HEAL_MS = 60_000;
const LOOK_MS = 100;

const KINDS = ['flip', 'zero-page', 'flip', 'cut'] as const;

let damages = 0;

/** In the record of some job, and in its older versions, which look the same. None before the first checkpoint. */
function damagesFor({ dir }: PiazzaServer): readonly Damage[] {
  const places = [...readFileSync(join(dir, TABLES), 'latin1').matchAll(JOB_KEY)];
  const chosen = places[Math.floor(Math.random() * places.length)]?.[0];
  const kind = KINDS[damages % KINDS.length] ?? 'flip';
  const all = places
    .filter(([key]) => key === chosen)
    .map(({ index: offset }): Damage => ({ kind, file: TABLES, offset, detail: 0 }));
  return kind === 'cut' ? all.slice(0, 1) : all;
}

async function restartIfEnded(server: PiazzaServer): Promise<void> {
  if (!server.program.isOver) return;
  tell(`${server.host} is started again: ${endOf(await server.program.ended)}`);
  await server.start();
}

async function areSafe(servers: readonly PiazzaServer[]): Promise<boolean> {
  const isSafe = (server: PiazzaServer): Promise<boolean> =>
    server.get('/safez').then(
      ({ status }) => status === 200,
      () => false,
    );
  return (await Promise.all(servers.map(isSafe))).every(Boolean);
}

async function strike(servers: readonly PiazzaServer[], progress: string): Promise<void> {
  const victim = servers[damages % servers.length] as PiazzaServer; // There are three.
  const role = (await masterOf(servers)) === victim ? 'the master' : 'the replica';
  const asideBefore = setAsideIn(victim.dir);
  const isNoticed = (): boolean => setAsideIn(victim.dir) !== asideBefore;
  const began = passedMs();
  tell(`${role} ${victim.host} is next; ${progress}`);
  for (let dueMs = began; !isNoticed() || !(await areSafe(servers)); await pause(LOOK_MS)) {
    if (passedMs() > began + HEAL_MS) throw new Error(`${victim.host} has not healed within ${HEAL_MS} ms`);
    await restartIfEnded(victim);
    const isDue = passedMs() >= dueMs && (await areSafe(servers)) && !isNoticed();
    const some = isDue ? damagesFor(victim) : [];
    if (some[0] === undefined) continue;
    tell(`  ${damageText(some[0])}${some.length > 1 ? `, and ${some.length - 1} more places` : ''}`);
    for (const damage of some) inflict(victim.dir, damage);
    dueMs = passedMs() + NOTICE_MS;
  }
  damages += 1;
  tell('  it has set its data aside, and is rebuilt: the cluster is safe');
}

await workOffJobs({
  jobs: Number(values.jobs),
  workers: Number(values.workers),
  options: [
    ...(await scrubOptionsOf('piazza-server', SCRUB_INTERVAL_MS)),
    ...(values.replication === undefined ? [] : ['--replication', values.replication]),
  ],
  faults: { name: 'healed machines', countMax: Number(values.damages) },
  strike,
});
