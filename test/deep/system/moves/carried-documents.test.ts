/** JSON documents of all sizes through the programs that carry keys. */
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { textOfSize } from '../../../redis/datatypes/json/document-records.ts';
import { archiveOutput, startArchiver, untilArchived } from '../../../support/archive/programs.ts';
import { type PiazzaServer, startPiazzaServers } from '../../../support/processes/piazza-servers.ts';
import { type Program, programFile } from '../../../support/processes/program.ts';
import { toolOutput } from '../../../support/processes/tools.ts';

/** One record, pages, and more than a part of a backup. */
const SIZES = { small: 0, paged: 100_000, large: 17 << 20 };

const EXPIRES_AT = 4_000_000_000_000;

describe('JSON documents', () => {
  const texts = new Map<string, string>();
  let server: PiazzaServer, address: string, redis: Redis;
  let archiver: Program | undefined;

  const client = (...args: readonly string[]): Promise<unknown> =>
    toolOutput(process.execPath, [programFile('piazza-client'), '--connect', address, ...args]);

  async function changeAll(): Promise<void> {
    for (const [name, text] of texts) {
      await redis.call('JSON.ARRAPPEND', name, '$', '2.0');
      texts.set(name, `${text.slice(0, -1)},2.0]`);
    }
  }

  async function expectAllAfter(...args: readonly string[]): Promise<void> {
    await redis.flushall();
    await client(...args);
    for (const [name, text] of texts) {
      const isSame = (await redis.call('JSON.GET', name)) === text;
      expect([isSame, await redis.pexpiretime(name)], name).to.deep.equal([true, EXPIRES_AT]);
    }
  }

  before(async () => {
    [server] = await startPiazzaServers(1);
    address = `${server.host}:${server.port}`;
    redis = new Redis(address);
    for (const [name, bytes] of Object.entries(SIZES)) texts.set(name, textOfSize(bytes));
    for (const [name, text] of texts)
      await redis.multi().call('JSON.SET', name, '$', text).pexpireat(name, EXPIRES_AT).exec();
  });

  after(async () => {
    redis.disconnect();
    await archiver?.kill();
    await server.remove();
  });

  for (const [out, back] of [
    ['backup', 'restore'],
    ['export', 'import'],
  ] as const)
    it(`go through ${out} and ${back}`, async () => {
      await changeAll();
      await client(out, join(server.dir, out));
      await expectAllAfter(back, join(server.dir, out));
    });

  it('are in a dump of the archive, with the changes after its base', async () => {
    const [archive, spool, dump] = ['archive', 'spool', 'archived.rdb'].map((name) => join(server.dir, name));
    archiver = startArchiver('--connect', address, '--to', archive, '--dir', spool);
    await untilArchived(redis, archiver);
    await changeAll();
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- An archive is addressed by the time of day.
    await untilArchived(redis, archiver, Date.now() + 100);
    await archiver.kill();
    await archiveOutput('dump', dump, '--from', archive);
    await expectAllAfter('restore', dump);
  });
});
