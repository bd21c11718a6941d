/**
 * Three `piazza-server` get 5,000 writes a second, of all types. In each round a new archive begins, and the master is killed in the
 * middle of its base backup. The last archive goes on through a minute without the bucket, a kill of its archiver, and a second one.
 *
 *   npm run nemesis -- archive-bases [--rounds 20] [--s3 minio|PATH/weed]
 *
 * Every client must get its reply, and every archive must pass `verify`. At the end all is flushed: in Redis, the dump
 * from before must have the `DEBUG DIGEST` of a backup. Without `--s3` the archives are directories.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { LargeStore } from '../../benchmarks/large-store.ts';
import { digestOfDump, writeEveryType } from '../../support/archive/contents.ts';
import {
  archiveOutput,
  BUCKET,
  intervalsOf,
  S3Server,
  startArchiver,
  untilArchived,
} from '../../support/archive/programs.ts';
import { removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { pause, type Program, programFile, until } from '../../support/processes/program.ts';
import { redis8 } from '../../support/processes/real-redis.ts';
import { toolOutput } from '../../support/processes/tools.ts';

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '20' }, s3: { type: 'string' } },
});

const WRITES_A_SECOND = 5_000;
const WRITERS = 5;
const BATCH = 100;
const OUTAGE_MS = 60_000;

const dir = mkdtempSync(join(tmpdir(), 'piazza-archive-'));
const s3 = values.s3 === undefined ? undefined : new S3Server(values.s3);
const [servers] = await Promise.all([startPiazzaServers(3), s3?.start()]);
const sentinels = servers.map(({ host, sentinelPort: port }) => ({ host, port }));
const addresses = servers.map(({ host, port }) => `${host}:${port}`).join();
const redis = new Redis({ name: 'mymaster', sentinels, maxRetriesPerRequest: null }).on(
  'error',
  () => undefined,
);
const tally = { written: 0, refused: 0, longestMs: 0 };
let isOver = false;

const placeOf = (round: number): readonly string[] =>
  s3 === undefined ? [join(dir, `archive-${round}`)] : [`s3://${BUCKET}/${round}`, '--endpoint', s3.endpoint];

const start = (round: number, spool = `spool-${round}`): Program =>
  startArchiver('--connect', addresses, '--dir', join(dir, spool), '--to', ...placeOf(round));

const hasSaid = (archiver: Program, args: string): boolean =>
  archiver.errors.some((line) => line.includes(args));

const below = (bound: number): number => Math.floor(Math.random() * bound);

const WRITES: readonly ((name: number, value: number) => readonly (string | number)[])[] = [
  (name, value) => ['SET', `string ${name}`, value, 'EX', 100_000],
  (name) => ['INCR', `counter ${name}`],
  (name, value) => ['SETRANGE', `paged ${name % 4}`, value * 100, 'changed'],
  (name, value) => ['HSET', `hash ${name}`, value, name],
  (name, value) => ['HEXPIRE', `hash ${name}`, 100_000, 'FIELDS', 1, value],
  (name, value) => ['RPUSH', `list ${name}`, value, value],
  (name) => ['LPOP', `list ${name}`],
  (name, value) => ['SADD', `set ${name}`, value],
  (name, value) => ['ZINCRBY', `sorted ${name}`, 0.5, value],
  (name, value) => ['XADD', `stream ${name}`, 'MAXLEN', 300, '*', 'field', value],
  (name, value) => ['PFADD', `distinct ${name % 4}`, value],
  (name, value) => ['DEL', `string ${name}`, `set ${value}`],
];

async function keepWriting(): Promise<void> {
  const everyMs = (1_000 * WRITERS * BATCH) / WRITES_A_SECOND;
  for (let dueAt = Date.now(); !isOver; dueAt = Math.max(dueAt + everyMs, Date.now() - 1_000)) {
    await pause(Math.max(0, dueAt - Date.now()));
    const sentAt = Date.now();
    const batch = Array.from({ length: BATCH }, (_, at) =>
      WRITES[at % WRITES.length](below(100), below(1_000)),
    );
    const replies = await Promise.allSettled(
      batch.map(([name, ...args]) => redis.call(String(name), ...args)),
    );
    for (const { status } of replies) tally[status === 'fulfilled' ? 'written' : 'refused'] += 1;
    tally.longestMs = Math.max(tally.longestMs, Date.now() - sentAt);
  }
}

/** Resolves with whether the kill came in the middle of the base backup. */
async function killMasterDuringBase(archiver: Program): Promise<boolean> {
  const named = await servers[0].namedMaster();
  const master = servers.find(({ host }) => named.startsWith(`${host}:`));
  await until('begun', () => hasSaid(archiver, 'a base backup begins'), { now: () => archiver.tail });
  await pause(200 + below(300));
  const isInMiddle = !hasSaid(archiver, 'base backup is complete');
  await master.kill();
  await redis.incr('rounds');
  await master.start();
  await until('complete', () => hasSaid(archiver, 'base backup is complete'), {
    withinMs: 120_000,
    now: () => archiver.tail,
  });
  await until('safe', async () => (await master.get('/safez')).status === 200, { withinMs: 120_000 });
  return isInMiddle;
}

async function troubleArchiver(round: number, killed: Program): Promise<readonly Program[]> {
  await s3?.kill();
  await killed.kill();
  await pause(3_000);
  const first = start(round);
  await pause(s3 === undefined ? 5_000 : OUTAGE_MS);
  await s3?.start();
  // One that began from the bucket's old end would have a gap, until the first has uploaded its spool.
  await untilArchived(redis, first);
  return [first, start(round, 'second spool')];
}

await new LargeStore(40_000, 250).fill(redis);
await writeEveryType(redis, 'before');
const began = Date.now();
const writers = Array.from({ length: WRITERS }, keepWriting);
const last = Number(values.rounds);
let archivers: readonly Program[] = [];
for (let round = 1; round <= last; round += 1) {
  const archiver = start(round);
  expect(await killMasterDuringBase(archiver), 'killed in the middle').to.equal(true);
  if (round === last) archivers = await troubleArchiver(round, archiver);
  else await archiver.kill();
  console.log(`${round}: ${(await archiveOutput('verify', '--from', ...placeOf(round))).trim()}`);
}

isOver = true;
await Promise.all(writers);
const rate = Math.round((1_000 * tally.written) / (Date.now() - began));
const [backup, dump] = ['backup.rdb', 'dump.rdb'].map((name) => join(dir, name));
await toolOutput(process.execPath, [programFile('piazza-client'), '--connect', addresses, 'backup', backup]);
const before = new Date().toISOString();
await pause(1_000);
await redis.flushall();
await untilArchived(redis, archivers[0]);
const from = ['--from', ...placeOf(last)];
expect(await intervalsOf(from), 'no gap').to.have.length(1);
await archiveOutput('dump', dump, '--at', before, ...from);
const program = redis8().program ?? 'redis-server';
expect(await digestOfDump(program, dump)).to.equal(await digestOfDump(program, backup));
console.log(`the dump equals the backup, after ${rate} writes a second, outages included`);
console.log(`${tally.refused} were refused, and the longest wait was ${tally.longestMs} ms`);
redis.disconnect();
await Promise.all([...archivers.map((archiver) => archiver.kill()), removeAll(servers), s3?.remove()]);
rmSync(dir, { recursive: true });
