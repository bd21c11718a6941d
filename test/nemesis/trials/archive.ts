/**
 * Three `piazza-server` are archived to S3 while BullMQ and counters run, through kills of master and archiver and a minute without
 * the bucket. Then all machines and the archiver are lost at once.
 *
 *   npm run nemesis -- archive [--minutes 10] [--dumps 20] [--s3 minio|mock|PATH/weed] [--locked] [--keep 7d]
 *
 * The mock has a role that expires every minute, and uploads of two seconds. `--locked` has it refuse to replace or delete an
 * object, and gives MinIO versions and Object Lock. With a short `--keep`, retention must free space, or the status say why not.
 *
 * A dump of any moment must have what was acknowledged a second before, nothing that was sent a second later, and no half
 * transaction. A new cluster is restored as the manual says, and may lack the last two seconds, and three uploads.
 */
import '../../support/cloud-guard.ts';

import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { Queue, Worker } from 'bullmq';
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { withDump } from '../../support/archive/contents.ts';
import { MockAws } from '../../support/archive/mock-aws.ts';
import {
  archiveOutput,
  BUCKET,
  CREDENTIALS,
  intervalsOf,
  minio,
  S3Server,
  startArchiverWith,
  untilArchived,
} from '../../support/archive/programs.ts';
import { memoryOf } from '../../support/processes/memory.ts';
import { removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { pause, programFile, until } from '../../support/processes/program.ts';
import { redis8 } from '../../support/processes/real-redis.ts';
import { toolOutput } from '../../support/processes/tools.ts';
import { withoutRoute } from '../room.ts';

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '10' },
    dumps: { type: 'string', default: '20' },
    s3: { type: 'string', default: minio().program ?? 'minio' },
    locked: { type: 'boolean', default: false },
    keep: { type: 'string' },
  },
});

// The archiver asks AWS' chain for its role, so nothing outside may be within reach.
if (values.s3 === 'mock' && Object.keys(networkInterfaces()).some((name) => name !== 'lo')) {
  const [command, ...args] = withoutRoute([process.execPath, ...process.execArgv, ...process.argv.slice(1)]);
  process.exit(spawnSync(command, args, { stdio: 'inherit' }).status ?? 1);
}

const OUTAGE_MS = 60_000;
const SLACK_MS = 1_000;
const UPLOAD_MS = values.s3 === 'mock' ? 2_000 : 0;
const LOST_MS_MAX = 2_000 + 3 * UPLOAD_MS;

/** When each write of a writer was sent, and when it was acknowledged, if it was. */
type Writes = { readonly sentAt: number; doneAt?: number }[];

const dir = mkdtempSync(join(tmpdir(), 'piazza-archive-'));
const slow = { roleMs: 60_000, putMs: UPLOAD_MS, lockMs: values.locked ? Infinity : 0 };
const s3 = values.s3 === 'mock' ? Object.assign(new MockAws(), slow) : new S3Server(values.s3, values.locked);
const [servers] = await Promise.all([startPiazzaServers(3), s3.start()]);
const sentinels = servers.map(({ host, sentinelPort: port }) => ({ host, port }));
const connection = { name: 'mymaster', sentinels, autoResendUnfulfilledCommands: true };
const place = [`s3://${BUCKET}/shop`, '--endpoint', s3.endpoint, '--key-file', join(dir, 'key')];
const addresses = servers.map(({ host, port }) => `${host}:${port}`).join();
const credentials = s3 instanceof MockAws ? s3.environmentFor('web identity', dir) : CREDENTIALS;
const schedule = values.keep === undefined ? ['--base-every=3m'] : ['--base-every=1m', '--keep', values.keep];
const options = ['--connect', addresses, '--dir', join(dir, 'spool'), ...schedule, '--to', ...place];
const start = () => startArchiverWith(credentials, ...options);
const ignore = (): undefined => undefined;

writeFileSync(join(dir, 'key'), randomBytes(32).toString('base64'), { mode: 0o600 });
let archiver = start();
let isOver = false;

const redis = new Redis(connection).on('error', ignore);
const queue = new Queue('work', { connection }).on('error', ignore);
const worker = new Worker('work', () => Promise.resolve('done'), { connection }).on('error', ignore);

/** One after the other, until the end. The number of each is its place. */
function keepWriting(pauseMs: number, write: (number: number) => Promise<unknown>): Writes {
  const writes: Writes = [];
  void (async () => {
    for (; !isOver; await pause(pauseMs)) {
      const one: Writes[number] = { sentAt: Date.now() };
      await write(writes.push(one) - 1).then(() => (one.doneAt = Date.now()), ignore);
    }
  })();
  return writes;
}

async function count(number: number): Promise<void> {
  const replies = await redis.multi().incr('left').sadd('counted', number).incr('right').exec();
  if (replies.some(([error]) => error !== null)) throw new Error('refused');
}

async function killMaster(): Promise<void> {
  const named = await servers[0].namedMaster();
  const master = servers.find(({ host }) => named.startsWith(`${host}:`));
  await master.kill();
  await pause(3_000);
  await master.start();
  await until('safe', async () => (await master.get('/safez')).status === 200, { withinMs: 120_000 });
}

async function killArchiver(): Promise<void> {
  expect(archiver.isOver, archiver.tail).to.equal(false);
  console.log(`the archiver has had ${memoryOf(archiver.pid).peak >> 20} MiB at most`);
  await archiver.kill();
  await pause(Math.random() * 5_000);
  archiver = start();
}

async function trouble(end: number): Promise<void> {
  let outage: Promise<void> | undefined;
  while (Date.now() < end - 20_000) {
    await pause(5_000 + Math.random() * 10_000);
    await Promise.all([killMaster(), pause(Math.random() * 3_000).then(killArchiver)]);
    outage ??= s3
      .kill()
      .then(() => pause(OUTAGE_MS))
      .then(() => s3.start());
  }
  await outage;
  await untilArchived(redis, archiver);
  await pause(Math.max(3_000, end - Date.now()));
}

/** `from`: what was acknowledged until then must be there. `to`: nothing that was sent later may. */
async function check(restored: Redis, from: number, to: number): Promise<void> {
  const [left, right] = await restored.mget('left', 'right');
  expect(left, 'both halves of the transactions').to.equal(right);
  const counted = new Set((await restored.smembers('counted')).map(Number));
  // An active job has a lock beside it.
  const names = (await restored.keys('bull:work:job-*')).filter((name) => !name.endsWith(':lock'));
  const added = new Set(names.map((name) => Number(name.slice(14))));
  for (const [name, writes, found] of [
    ['count', counts, counted],
    ['job', jobs, added],
  ] as const)
    for (const [number, { sentAt, doneAt = Infinity }] of writes.entries())
      if (doneAt <= from || sentAt > to)
        expect(found.has(number), `${name} ${number}`).to.equal(doneAt <= from);
  const lists = await Promise.all(['wait', 'active'].map((name) => restored.llen(`bull:work:${name}`)));
  const sets = await Promise.all(['completed', 'failed'].map((name) => restored.zcard(`bull:work:${name}`)));
  expect(
    [...lists, ...sets].reduce((a, b) => a + b),
    'each job in one state',
  ).to.equal(added.size);
}

await untilArchived(redis, archiver);
const began = Date.now();
const counts = keepWriting(5, count);
const jobs = keepWriting(40, (number) => queue.add('job', { number }, { jobId: `job-${number}` }));
await trouble(began + 60_000 * Number(values.minutes));

const { trouble: ofBucket } = JSON.parse(String(await redis.call('PIAZZA', 'STATUS'))).archive;
const lostAt = Date.now();
await Promise.all([archiver.kill(), removeAll(servers)]);
isOver = true;
rmSync(join(dir, 'spool'), { recursive: true });
redis.disconnect();
void Promise.allSettled([worker.disconnect(), queue.disconnect()]);

const file = join(dir, 'dump.rdb');
const intervals = await intervalsOf(['--from', ...place]);
expect(intervals, 'no gap').to.have.length(1);
console.log(await archiveOutput('verify', '--from', ...place));
const first = Math.max(began, intervals[0].from);
console.log(`retention has dropped the first ${first - began} ms; the status says: ${ofBucket ?? 'nothing'}`);
if (values.keep !== undefined) {
  expect(ofBucket !== undefined, 'the status says that no space is freed').to.equal(values.locked);
  expect(values.locked || first > began, 'retention has deleted something').to.equal(true);
}
for (let left = Number(values.dumps); left > 0; left -= 1) {
  const at = Math.floor(first + Math.random() * (intervals[0].to - first));
  await archiveOutput('dump', file, '--at', new Date(at).toISOString(), '--from', ...place);
  await withDump(redis8().program ?? 'redis-server', file, (one) => check(one, at - SLACK_MS, at + SLACK_MS));
}

const fresh = await startPiazzaServers(3);
const address = `${fresh[0].host}:${fresh[0].port}`;
await archiveOutput('dump', file, '--from', ...place);
await toolOutput(process.execPath, [
  programFile('piazza-client'),
  '--connect',
  address,
  'restore',
  '--users',
  file,
]);
await check(new Redis(address), lostAt - LOST_MS_MAX, Infinity);
console.log(`${values.dumps} dumps are right, of ${counts.length} transactions and ${jobs.length} jobs`);
console.log(`the new cluster lacks the last ${lostAt - intervals[0].to} ms`);
await Promise.all([removeAll(fresh), s3.remove()]);
rmSync(dir, { recursive: true });
process.exit(0);
