/** The way from a server through an archive and back, with no program but Piazza's own. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { archiveOutput, startArchiver, untilArchived } from '../../support/archive/programs.ts';
import { type PiazzaServer, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { type Program, programFile } from '../../support/processes/program.ts';
import { toolOutput } from '../../support/processes/tools.ts';

describe('an archived server', () => {
  let dir: string, address: string, server: PiazzaServer, redis: Redis;
  let archiver: Program | undefined;

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-archived-'));
    [server] = await startPiazzaServers(1);
    address = `${server.host}:${server.port}`;
    redis = new Redis(address);
  });

  after(async () => {
    redis.disconnect();
    await Promise.all([archiver?.kill(), server.remove()]);
    rmSync(dir, { recursive: true });
  });

  it('gets back the keys of the base backup and of the log', async () => {
    const [archive, spool, dump] = ['archive', 'spool', 'dump.rdb'].map((name) => join(dir, name));
    await redis.set('early', 'in the base');
    archiver = startArchiver('--connect', address, '--to', archive, '--dir', spool);
    await untilArchived(redis, archiver);
    await redis.set('late', 'in the log');
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- An archive is restorable up to an instant, which must lie after the write.
    await untilArchived(redis, archiver, Date.now() + 100);
    await archiver.kill();
    await redis.flushall();

    await archiveOutput('dump', dump, '--from', archive);
    await toolOutput(process.execPath, [programFile('piazza-client'), '--connect', address, 'restore', dump]);
    expect(await redis.mget('early', 'late')).to.deep.equal(['in the base', 'in the log']);
  });
});
