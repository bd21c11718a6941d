/** `piazza-archive` as an operator runs it: at one `piazza-server` into a directory, and at a ring into MinIO. */
/* eslint-disable eslint-js/no-restricted-syntax -- An archive is addressed by the time of day. */
import { randomBytes } from 'node:crypto';
import { cpSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { segmentIn } from '../../../../src/archive/io/names.ts';
import {
  archiveOutput,
  BUCKET,
  intervalsOf,
  minio,
  runArchive,
  S3Server,
  startArchiver,
  untilArchived,
} from '../../../support/archive/programs.ts';
import { digestOfDump, withDump, writeEveryType } from '../../../support/archive/contents.ts';
import { manualStep } from '../../../support/manual-step.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { freePort } from '../../../support/processes/free-port.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { type Program, programFile, until } from '../../../support/processes/program.ts';
import { describeWith, redis8 } from '../../../support/processes/real-redis.ts';
import { toolOutput } from '../../../support/processes/tools.ts';

const client = (address: string, ...args: readonly string[]): Promise<string> =>
  toolOutput(process.execPath, [programFile('piazza-client'), '--connect', address, ...args]);

const iso = (time: number): string => new Date(time).toISOString();

const objectsIn = (dir: string, folder: string): readonly string[] =>
  readdirSync(dir, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.startsWith(folder) && /(-[0-9a-f]{12}-\w+|\/\d{6})$/.test(name))
    .sort();

describeWith(redis8(), 'an archive in a directory', function (redis) {
  let dir: string, address: string, server: PiazzaServer, piazza: Redis, archiver: Program;
  let moment: number;
  const at = (name: string): string => join(dir, name);
  const from = (name = 'archive'): readonly string[] => ['--from', at(name), '--key-file', at('key')];
  const start = (spool = 'spool', to = address): Program =>
    startArchiver('--connect', to, '--to', at('archive'), '--dir', at(spool), '--key-file', at('key'));
  const untilSpooled = (spool: string, after = Date.now()): Promise<void> =>
    until('spooled', () =>
      readdirSync(at(spool)).some((name) => segmentIn(name.replaceAll('_', '/'))?.complete > after),
    );

  async function runStep(
    heading: string,
    command: string,
    actual: Record<string, string>,
    status = 0,
  ): Promise<void> {
    const step = manualStep(`emergencies.md#${heading}`, command, {
      ...actual,
      's3://backups/shop': at('archive'),
    });
    const end = await runArchive(...step.args, '--key-file', at('key'));
    expect(end.status, end.err).to.equal(status);
    expect(end.err).to.match(step.output);
  }

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-archive-'));
    writeFileSync(at('key'), `${randomBytes(32).toString('base64')}\n`, { mode: 0o600 });
    [server] = await startPiazzaServers(1, ['--log-keep', '1048576']);
    address = `${server.host}:${server.port}`;
    // The server is restarted in one test.
    piazza = new Redis(address).on('error', () => undefined);
    await writeEveryType(piazza, 'in the base');
    archiver = start();
    await untilArchived(piazza, archiver);
  });

  after(async () => {
    piazza.disconnect();
    await Promise.all([archiver.kill(), server.remove()]);
    rmSync(dir, { recursive: true });
  });

  it('undoes a FLUSHALL, though the archiver was killed and missed more than the log holds', async () => {
    await archiver.kill();
    await writeEveryType(piazza, 'in the log');
    await piazza.set('in several pieces', randomBytes(9 << 20));
    await piazza.swapdb(0, 3);
    await client(address, 'backup', at('backup.rdb'));
    archiver = start();
    await untilArchived(piazza, archiver, Math.ceil(Date.now() / 1_000) * 1_000);
    await piazza.flushall();
    await untilArchived(piazza, archiver);
    expect(await intervalsOf(from())).to.have.length(1);
    const changes = manualStep('emergencies.md#Undo a mistake', 'changes', {
      's3://backups/shop': at('archive'),
      '2026-12-26T14:00Z': iso(Date.now() - 600_000),
    });
    expect(await archiveOutput(...changes.args, '--key-file', at('key'))).to.match(changes.output);
    const [, time] = /^(\S+) .*1 partition flushed$/m.exec(await archiveOutput('changes', ...from()));
    moment = Date.parse(time);
    await runStep('Undo a mistake', 'dump', { 'before.rdb': at('before.rdb'), '2026-12-26T14:03:11Z': time });
    expect(await digestOfDump(redis, at('before.rdb'))).to.equal(await digestOfDump(redis, at('backup.rdb')));
    const restore = manualStep('emergencies.md#Undo a mistake', 'restore', {
      'before.rdb': at('before.rdb'),
    });
    expect(await server.client(...restore.args))
      .to.include({ status: 0 })
      .and.property('err')
      .to.match(restore.output);
    expect(await piazza.exists('in the log counter')).to.equal(1);
    expect(await client(address, 'status')).to.match(/^archived up to \d+ s ago$/m);
  });

  it('goes on from the archive without its spool, beside a second archiver', async () => {
    const first = archiver;
    archiver = start('second spool');
    await until('begun', () => archiver.errors.some((line) => line.includes('archiving')));
    await piazza.set('late', 'yes');
    first.signal('SIGTERM');
    expect(await first.ended).to.include({ status: 0 });
    await untilArchived(piazza, archiver);
    expect(
      [await intervalsOf(from()), objectsIn(at('archive'), 'base')].map(({ length }) => length),
    ).to.deep.equal([1, 1]);
    expect(await archiveOutput('verify', ...from())).to.match(
      /^replayed from .*\npassed: no fault found\n$/s,
    );
  });

  it('refuses a wrong key, a time outside, and an object that is altered or missing, and writes no file', async () => {
    const refusal = async (...args: readonly string[]): Promise<string> => {
      const { status, err } = await runArchive('dump', at('no.rdb'), ...args);
      expect([status, readdirSync(dir).filter((name) => name.startsWith('no.'))], err).to.deep.equal([1, []]);
      return err;
    };
    writeFileSync(at('other'), 'x'.repeat(32), { mode: 0o600 });
    expect(await refusal('--from', at('archive'), '--key-file', at('other'))).to.match(/^.*another key\n$/);
    expect(await refusal(...from(), '--at', '2020-01-01T00:00Z')).to.match(/^.*is before the archive.*\n$/);
    archiver.signal('SIGSTOP');
    cpSync(at('archive'), at('copy'), { recursive: true });
    archiver.signal('SIGCONT');
    const name = objectsIn(at('copy'), 'log')[2];
    const bytes = readFileSync(at(`copy/${name}`));
    writeFileSync(at(`copy/${name}`), bytes.fill(bytes[20] ^ 1, 20, 21));
    expect(await refusal(...from('copy'), '--at', iso(moment))).to.include(`${name} was altered`);
    rmSync(at(`copy/${name}`));
    expect(await refusal(...from('copy'), '--at', iso(moment))).to.include(
      `${name.split('-').at(-2)} is missing`,
    );
  });

  it("refuses another cluster's archive", async () => {
    const others = await startPiazzaServers(1);
    const stranger = start('third spool', `${others[0].host}:${others[0].port}`);
    const { status } = await stranger.ended;
    await removeAll(others);
    expect([status, stranger.errors.join()]).to.match(/^1,.*is the archive of another cluster/);
  });

  it('names the gap that a restart of the server leaves meanwhile, and goes on from a new base backup', async () => {
    await archiver.kill();
    for (let left = 8; left > 0; left -= 1) await piazza.set('large', randomBytes(1 << 20));
    const inGap = Date.now();
    await client(address, 'backup', at('backup.rdb'));
    await server.stop();
    await server.start();
    archiver = start('second spool');
    await untilArchived(piazza, archiver);
    expect(await archiveOutput('list', ...from())).to.match(/^restorable .*\ngap of .*\nrestorable .*\n$/);
    expect((await runArchive('dump', at('no.rdb'), '--at', iso(inGap), ...from())).err).to.include(
      'is in a gap',
    );
    expect(await client(address, 'status')).to.include('a gap in the archive');
    await archiveOutput('dump', at('last.rdb'), ...from());
    expect(await digestOfDump(redis, at('last.rdb'))).to.equal(await digestOfDump(redis, at('backup.rdb')));
  });

  it("joins one archiver's log to the base backup of another", async () => {
    const to = ['--connect', address, '--to', at('joined')];
    const first = startArchiver(...to, '--dir', at('spool of one'));
    await until('a base backup', () => first.errors.join().includes('base backup is complete'));
    await first.kill();
    // As if its uploads had failed.
    for (const folder of ['base', 'part']) rmSync(at(`joined/${folder}`), { recursive: true });
    renameSync(at('joined/log'), at('late log'));
    const second = startArchiver(...to, '--dir', at('spool of other'));
    await until('a base backup', () => second.errors.join().includes('base backup is complete'));
    await until('overlap', async () => {
      await piazza.incr('beside both');
      const [{ from: begin, to: end }] = await intervalsOf(['--from', at('joined')]);
      return end > begin + 2_000;
    });
    await second.kill();
    renameSync(at('joined'), at('joined away'));
    const again = startArchiver(...to, '--dir', at('spool of one'));
    const count = await piazza.incr('beside both');
    await untilSpooled('spool of one');
    await again.kill();
    renameSync(at('joined away'), at('joined'));
    cpSync(at('late log'), at('joined/log'), { recursive: true });
    await startArchiver(
      '--connect',
      `${HOST}:${await freePort()}`,
      ...to.slice(2),
      '--dir',
      at('spool of one'),
    ).ended;
    await archiveOutput('dump', at('joined.rdb'), '--from', at('joined'));
    expect(await withDump(redis, at('joined.rdb'), (one) => one.get('beside both'))).to.equal(`${count}`);
  });

  it('uploads what only the spool has, though the cluster is gone', async () => {
    renameSync(at('archive'), at('away'));
    await piazza.set('only in the spool', 'yes');
    await untilSpooled('second spool');
    await Promise.all([archiver.kill(), server.kill()]);
    renameSync(at('away'), at('archive'));
    await runStep('A lost site', 'run', { '10.0.0.1:6379': address, spool: at('second spool') }, 3);
    await runStep('A lost site', 'dump', { 'last.rdb': at('last.rdb') });
    expect(await withDump(redis, at('last.rdb'), (one) => one.get('only in the spool'))).to.equal('yes');
  });
});

describeWith(redis8(), 'an archive of each format', function (redis) {
  // Commit 84a97c79 wrote the second, with all types in its base backup and in its log. The third is of a ring
  // with rounds and a flush.
  for (const fixture of ['archive-1.tar.gz', 'archive-1-0.2.0.tar.gz', 'archive-2.tar.gz'])
    it(`gives what a backup of its last moment holds, with a key and without: ${fixture}`, async () => {
      const dir = mkdtempSync(join(tmpdir(), 'piazza-archive-'));
      await toolOutput('tar', ['-xzf', join(import.meta.dirname, '../../../fixtures', fixture), '-C', dir]);
      const expected = await digestOfDump(redis, join(dir, 'backup.rdb'));
      for (const [name, ...options] of [['plain'], ['encrypted', '--key-file', join(dir, 'key')]]) {
        await archiveOutput('dump', join(dir, `${name}.rdb`), '--from', join(dir, name), ...options);
        expect(await digestOfDump(redis, join(dir, `${name}.rdb`)), name).to.equal(expected);
      }
      rmSync(dir, { recursive: true });
    });
});

describeWith(minio(), 'an archive of a ring in S3', function (program) {
  const s3 = new S3Server(program);
  let cluster: ClusterProcesses, piazza: Redis, archiver: Program;

  after(async () => {
    piazza.disconnect();
    await Promise.all([archiver.kill(), s3.remove()]);
    await cluster.end();
  });

  it('has no gap when the bucket is away, and slaves join, leave and die', async () => {
    [cluster] = await Promise.all([
      ClusterProcesses.start({ slaves: 3, coordination: ['--partitions', '16'] }),
      s3.start(),
    ]);
    const address = `${HOST}:${cluster.ports.port}`;
    const place = [`s3://${BUCKET}/shop & more/é`, '--endpoint', s3.endpoint];
    piazza = new Redis(address);
    archiver = startArchiver('--connect', address, '--dir', join(cluster.dir, 'spool'), '--to', ...place);
    await untilArchived(piazza, archiver);
    let isOver = false;
    const writing = (async () => {
      for (let count = 0; !isOver; count += 1) await piazza.incr(`counter ${count % 200}`);
    })();
    await s3.kill();
    await cluster.addSlave();
    await client(address, 'drain', 's1');
    await cluster.slave('s2').kill();
    await s3.start();
    await cluster.reach('healthy', ({ state }) => state === 'healthy');
    isOver = true;
    await writing;
    await untilArchived(piazza, archiver);
    expect(await intervalsOf(['--from', ...place]), archiver.tail).to.have.length(1);
    const [dump, backup] = ['dump.rdb', 'backup.rdb'].map((name) => join(cluster.dir, name));
    await Promise.all([archiveOutput('dump', dump, '--from', ...place), client(address, 'backup', backup)]);
    expect(await digestOfDump('redis-server', dump)).to.equal(await digestOfDump('redis-server', backup));
    const { status, err } = await runArchive(
      'list',
      '--from',
      's3://no-such-bucket/a',
      '--endpoint',
      s3.endpoint,
    );
    expect([status, err]).to.match(/^1,.*NoSuchBucket.*\n$/);
  });
});
