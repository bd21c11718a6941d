/** Single damages in chosen places of one machine's files. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';

import type { Answer } from '../../../judge/history.ts';
import { type Damage, damageText, filesIn, inflict, PAGE_BYTES, setAsideIn } from '../../damage.ts';
import { delayFlushes } from '../../flushes.ts';
import type { Server } from '../../server.ts';
import { backupThrough } from '../audit.ts';
import { bytesOf, TABLES, untilCheckpointed } from '../checkpoints.ts';
import { withMaster } from '../failovers.ts';
import type { Machines } from '../machines.ts';
import { secondsText } from '../options.ts';
import { ask, askAll, insist } from '../pipeline.ts';
import { Writers } from '../writers.ts';
import { demand, type Scenario } from './scenario.ts';

const BALANCE = '1000000';
const KEYS = Array.from({ length: 2_000 }, (_, at) => `balance:${`${at}`.padStart(4, '0')}`);
const KEY = 'balance:1000';

const SLAVE = 'piazza-server/slave';

/** In a page of LMDB: twice the number of its records. */
const COUNT_AT = 20;

const WRITES_MIN = 500;
const SLOW_START_FLUSH_MS = 400;
const READY_MS = 30_000;

/** The scrub passes over small data twice in that time. */
const NOTICED_MS = 60_000;

/** Returns the master of `KEY` and its followers. All have started since the checkpoint, so no cache has the keys. */
async function withColdKeys(machines: Machines): Promise<readonly [Server, Server]> {
  await insist(
    machines.othersThan()[0].spec,
    KEYS.map((key) => ['SET', key, BALANCE]),
  );
  await untilCheckpointed(machines, KEYS);
  await machines.kill();
  machines.start();
  await machines.untilSafe();
  const [master, follower = machines.othersThan(master)[0]] = await machines.membersOf(KEY);
  return [master, follower];
}

function damage(machines: Machines, server: Server, one: Damage): void {
  machines.tell(`${server.id}: ${damageText(one)}`);
  inflict(server.spec.dir, one);
}

/** All of them, since pages that are no longer in use have the same bytes. */
function placesOf(server: Server, text: string): readonly number[] {
  const bytes = bytesOf(server, TABLES);
  const places: number[] = [];
  for (let at = bytes.indexOf(text); at !== -1; at = bytes.indexOf(text, at + 1)) places.push(at);
  demand(places.length > 0, `the tables of ${server.id} do not have ${text}`);
  return places;
}

const flipAt = (offset: number, detail = 0, file = TABLES): Damage => ({
  kind: 'flip',
  file,
  offset,
  detail,
});

const pagesOf = (server: Server, text: string): readonly number[] => [
  ...new Set(placesOf(server, text).map((at) => at - (at % PAGE_BYTES))),
];

function flipValue(machines: Machines, server: Server): void {
  const bytes = bytesOf(server, TABLES);
  for (const at of placesOf(server, KEY))
    damage(machines, server, flipAt(bytes.indexOf(BALANCE, at + KEY.length)));
}

/** The highest bit that is set, so that the page seems to have fewer records. */
function flipCount(machines: Machines, server: Server): void {
  const bytes = bytesOf(server, TABLES);
  for (const page of pagesOf(server, KEY))
    damage(machines, server, flipAt(page + COUNT_AT, 31 - Math.clz32(bytes[page + COUNT_AT] || 1)));
}

function demandBalances(replies: readonly Answer[], where: string): void {
  const wrong = replies.filter((reply) => reply !== BALANCE);
  demand(
    wrong.length === 0,
    `${wrong.length} of ${KEYS.length} keys are wrong ${where}, such as ${wrong[0]}`,
  );
}

const READS = KEYS.map((key) => ['GET', key]);

const auditBalances = async ({ id, spec }: Server): Promise<void> =>
  demandBalances(await insist(spec, READS), `through ${id}`);

const walThenRestart: Scenario = {
  name: 'wal-bit-and-restart-of-all',
  isForEveryShape: true,
  play: async (machines) => {
    const [master, victim = machines.othersThan(master)[0]] = await machines.membersOf(KEY);
    const writers = new Writers(machines.servers);
    await machines.until('written to', async () =>
      writers.acknowledged.size < WRITES_MIN ? 'too few writes' : undefined,
    );
    await machines.kill();
    await writers.stop();
    const tables = bytesOf(victim, TABLES);
    const fresh = [...writers.acknowledged.keys()].filter((key) => !tables.includes(key));
    const key = fresh[Math.floor(fresh.length / 10)];
    const segments = filesIn(victim.spec.dir).filter((file) => file.startsWith(`${SLAVE}/log.`));
    const file = segments.find((one) => key !== undefined && bytesOf(victim, one).includes(key));
    if (key === undefined || file === undefined) throw new Error('no write is in the WAL alone: try again');
    damage(machines, victim, flipAt(bytesOf(victim, file).indexOf(key), 0, file));
    const sound = machines.othersThan(victim);
    const undos = sound.map(({ id }) => delayFlushes(machines.dir, id, SLOW_START_FLUSH_MS));
    machines.start();
    await Promise.all(sound.map((server) => server.served(READY_MS)));
    for (const undo of undos) undo();
    await machines.untilSafe();
    await writers.audit(master);
    return `all ${writers.acknowledged.size} acknowledged writes are there`;
  },
};

const keyName: Scenario = {
  name: 'key-bit-at-master',
  isForEveryShape: true,
  play: async (machines) => {
    const [master, follower] = await withColdKeys(machines);
    for (const at of placesOf(master, KEY)) damage(machines, master, flipAt(at + KEY.length - 1, 6));
    const read = await ask(follower.spec, 'GET', KEY);
    demand(read.kind !== 'answer' || read.answer === BALANCE, `GET gives ${JSON.stringify(read)}`);
    const raised = await ask(follower.spec, 'INCRBY', KEY, '5');
    demand(raised.kind !== 'answer' || raised.answer === 1_000_005, `INCRBY gives ${JSON.stringify(raised)}`);
    await machines.untilSafe();
    await machines.kill([master]);
    const [balance] = await insist(follower.spec, [['GET', KEY]]);
    const due = { answer: ['1000005'], refused: [BALANCE], unknown: [BALANCE, '1000005'] }[raised.kind];
    demand(due.includes(String(balance)), `after a failover the balance is ${balance}`);
    return `GET: ${read.kind}; INCRBY: ${raised.kind}; after a failover the balance is ${balance}`;
  },
};

/** Whatever meets the damage first may heal it, so each has a cluster of its own. */
const leafCount = (
  name: string,
  meet: (machines: Machines, follower: Server) => Promise<string>,
): Scenario => ({
  name: `leaf-count-then-${name}`,
  isForEveryShape: true,
  play: async (machines) => {
    const [master, follower] = await withColdKeys(machines);
    flipCount(machines, master);
    const seen = await meet(machines, follower);
    await machines.untilSafe();
    await auditBalances(follower);
    return seen;
  },
});

const leafCounts = [
  leafCount('reads', async (_, { spec }) => {
    const replies = (await askAll(spec, READS)).flatMap((one) => (one.kind === 'answer' ? [one.answer] : []));
    demandBalances(replies, 'right after the damage');
    return `${replies.length} right values, ${KEYS.length - replies.length} errors`;
  }),
  leafCount('backup', async (machines, follower) => {
    const dumped = await backupThrough(machines, follower);
    if (dumped !== undefined)
      demandBalances(
        KEYS.map((key) => dumped.get(key)?.value ?? null),
        'in a backup that succeeded',
      );
    return dumped === undefined ? 'the backup failed' : 'the backup is complete';
  }),
  leafCount('rebuild', async (machines, follower) => {
    await machines.kill([follower]);
    rmSync(join(follower.spec.dir, SLAVE), { recursive: true });
    machines.start();
    await machines.untilSafe();
    await withMaster(machines, follower, () => auditBalances(follower));
    return 'the rebuilt replica has every key';
  }),
];

const walHead: Scenario = {
  name: 'wal-head-and-deleted-keys',
  isForEveryShape: true,
  play: async (machines) => {
    const [master, victim] = await withColdKeys(machines);
    const deleted = KEYS.slice(0, 101);
    await machines.stop(victim);
    // A start may have begun another segment. None is to be readable.
    for (const file of filesIn(victim.spec.dir).filter((one) => one.startsWith(`${SLAVE}/log.`)))
      damage(machines, victim, flipAt(50, 0, file));
    await insist(
      master.spec,
      deleted.map((key) => ['DEL', key]),
    );
    machines.start();
    await machines.untilSafe();
    await withMaster(machines, victim, async () => {
      const found = await insist(victim.spec, READS);
      const back = found.slice(0, deleted.length).filter((reply) => reply !== null);
      demand(back.length === 0, `${back.length} of ${deleted.length} deleted keys are back`);
      demandBalances(found.slice(deleted.length), `at ${victim.id}`);
    });
    return `${deleted.length} keys stay deleted`;
  },
};

const unreadValue: Scenario = {
  name: 'value-bit-that-nobody-reads',
  isForEveryShape: true,
  play: async (machines) => {
    const [, victim] = await withColdKeys(machines);
    flipValue(machines, victim);
    const began = performance.now();
    const whyNot = async (): Promise<string | undefined> =>
      setAsideIn(victim.spec.dir) === '' ? 'nothing is set aside' : undefined;
    await machines.until('noticed', whyNot, NOTICED_MS);
    const noticedMs = performance.now() - began;
    await machines.untilSafe();
    await withMaster(machines, victim, () => auditBalances(victim));
    return `noticed after ${secondsText(noticedMs)}, and healed`;
  },
};

const valueThenDeath: Scenario = {
  name: 'value-bit-and-dead-master',
  isForEveryShape: true,
  play: async (machines) => {
    const [master, victim] = await withColdKeys(machines);
    const [third] = machines.othersThan(master, victim);
    flipValue(machines, victim);
    await machines.kill([master]);
    const began = performance.now();
    const [heir] = await machines.membersOf(KEY);
    await auditBalances(third);
    await insist(third.spec, [['SET', KEY, BALANCE]]);
    const tookMs = performance.now() - began;
    machines.start();
    await machines.untilSafe();
    return `${heir === victim ? 'the damaged' : 'the sound'} follower took over; reads and a write within ${secondsText(tookMs)}`;
  },
};

const atStart = (name: string, damagesOf: (victim: Server) => readonly Damage[]): Scenario => ({
  name,
  isForEveryShape: true,
  play: async (machines) => {
    const [, victim] = await withColdKeys(machines);
    await machines.stop(victim);
    for (const one of damagesOf(victim)) damage(machines, victim, one);
    machines.start();
    await machines.untilSafe();
    await withMaster(machines, victim, () => auditBalances(victim));
    const signals = machines.exits.flatMap(({ signal }) => signal ?? []);
    demand(signals.length === 0, `it healed, but a start ended with ${signals.join(', ')}`);
    return 'it healed, and has every key';
  },
});

export const damageScenarios: readonly Scenario[] = [
  walThenRestart,
  keyName,
  ...leafCounts,
  walHead,
  unreadValue,
  valueThenDeath,
  atStart('zeroed-page-at-start', (victim) =>
    pagesOf(victim, KEY).map((offset) => ({ kind: 'zero-page', file: TABLES, offset, detail: 0 })),
  ),
  atStart('cut-tables-at-start', (victim) => [
    { kind: 'cut', file: TABLES, offset: bytesOf(victim, TABLES).length / 2, detail: 0 },
  ]),
];
