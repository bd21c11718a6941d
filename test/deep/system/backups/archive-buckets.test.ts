/** The archiver at buckets that are locked, slow, versioned or cold. */
/* eslint-disable eslint-js/no-restricted-syntax -- An archive is addressed by the time of day. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { segmentIn } from '../../../../src/archive/io/names.ts';
import { MockAws } from '../../../support/archive/mock-aws.ts';
import {
  archiveOutput,
  BUCKET,
  runArchive,
  startArchiver,
  untilArchived,
} from '../../../support/archive/programs.ts';
import { type PiazzaServer, startPiazzaServers } from '../../../support/processes/piazza-servers.ts';
import { type Program, until } from '../../../support/processes/program.ts';

describe('an archiver', () => {
  let server: PiazzaServer, redis: Redis, aws: MockAws, spool: string;
  let archiver: Program | undefined;
  const place = (): readonly string[] => [`s3://${BUCKET}`, '--endpoint', aws.endpoint];

  before(async () => {
    [server] = await startPiazzaServers(1);
    redis = new Redis(server.port, server.host);
  });

  beforeEach(async () => {
    spool = mkdtempSync(join(tmpdir(), 'piazza-spool-'));
    aws = new MockAws();
    await aws.start();
  });

  afterEach(async () => {
    await archiver?.kill();
    await aws.kill();
    rmSync(spool, { recursive: true });
  });

  after(async () => {
    redis.disconnect();
    await server.remove();
  });

  async function start(...options: readonly string[]): Promise<void> {
    const address = `${server.host}:${server.port}`;
    archiver = startArchiver('--connect', address, '--dir', spool, ...options, '--to', ...place());
    await redis.incr('starts');
    await untilArchived(redis, archiver, Date.now() + 100);
  }

  /** Writes meanwhile, since an idle cluster has few segments. */
  const untilReported = (args: string): Promise<void> =>
    until(
      `"${args}" in the status`,
      async () => {
        await redis.incr('writes');
        return String(await redis.call('PIAZZA', 'STATUS')).includes(args);
      },
      { now: () => archiver.tail },
    );

  it('goes on after a restart at a locked bucket, and says that retention frees no space', async () => {
    aws.lockMs = Infinity;
    await start();
    archiver.signal('SIGTERM');
    await until('stopped', () => archiver.isOver);
    await start('--keep', '2s', '--base-every', '2s');
    await untilReported('retention frees no space');
  });

  it('cuts segments no faster than a slow bucket takes them', async () => {
    await start();
    aws.putMs = 2_000;
    const began = Date.now();
    const cutsSince = (): readonly number[] =>
      [...aws.objects.keys()].flatMap((name) => segmentIn(name)?.complete ?? []).filter((at) => at > began);
    const hasWritten = async (): Promise<boolean> => {
      await redis.incr('writes');
      return cutsSince().length >= 7;
    };
    await until('seven segments are stored', hasWritten, { pollMs: 200, now: () => archiver.tail });
    const ended = Date.now();
    await untilArchived(redis, archiver, ended);
    const uploads = Math.ceil((ended - began) / aws.putMs);
    expect(cutsSince().filter((at) => at < ended)).to.have.length.at.most(uploads + 2);
  });

  it('says that a bucket keeps versions, also if it may not read its settings', async () => {
    aws.hasVersions = true;
    await start('--keep', '2s', '--base-every', '2s');
    await untilReported('the bucket keeps versions');
  });

  it('says that nothing can be restored once its bucket is emptied, also after a restart', async () => {
    await start('--keep', '2s');
    expect(await archiveOutput('verify', '--from', ...place())).to.match(/\npassed: no fault found\n$/);
    aws.objects.clear();
    await untilReported('has lost its archive.json');
    await untilReported('"archive":{"upTo":0,');
    await archiver.kill();
    const { cluster } = JSON.parse(String(await redis.call('PIAZZA', 'ARCHIVE', 'VIEW')));
    await redis.call('PIAZZA', 'ARCHIVE', 'REPORT', JSON.stringify({ cluster, upTo: Date.now() }));
    archiver = startArchiver(
      '--connect',
      `${server.host}:${server.port}`,
      '--dir',
      spool,
      '--to',
      ...place(),
    );
    await untilReported('"archive":{"upTo":0,');
  });

  it('does not count cold objects as restorable, and takes a new base backup', async () => {
    await start();
    await archiver.kill();
    for (const [name, object] of aws.objects) if (name.startsWith('part/')) object.storageClass = 'GLACIER';
    for (const args of [['list'], ['changes'], ['verify'], ['dump', join(spool, 'dump.rdb')]]) {
      const { status, out, err } = await runArchive(...args, '--from', ...place());
      expect(status, args[0]).not.to.equal(0);
      expect(out + err, args[0]).to.include('in the storage class GLACIER');
    }
    await start();
    await untilReported('in the storage class GLACIER');
    expect((await runArchive('dump', join(spool, 'dump.rdb'), '--from', ...place())).status).to.equal(0);
  });
});
