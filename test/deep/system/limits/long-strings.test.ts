/** Strings on pages in a real cluster, and in its backups and exports. `LAST_BIT=4294967295` tries the longest one. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { programFile } from '../../../support/processes/program.ts';
import { describeWith, startValkey, valkey9 } from '../../../support/processes/real-redis.ts';
import { runTool, type ToolEnd } from '../../../support/processes/tools.ts';

const LAST_BIT = Number(process.env['LAST_BIT'] ?? 40 * 2 ** 23 - 1);

/** One fits into a part of a backup, and two do not. */
const LAST_BITS = { short: 1_000_000, middle: 17 * 2 ** 23, long: LAST_BIT };
const NAMES = Object.keys(LAST_BITS);

/** More than one part of a backup. */
const TEXT = 'some text '.repeat(250_000);
const TEXT_AT = 12_345;

/** What tells whether a string is whole, without reading all of it. */
const factsOf = (client: Redis, names = NAMES): Promise<unknown> =>
  Promise.all(
    names.flatMap((name) => [
      client.type(name),
      client.strlen(name),
      client.bitcount(name),
      client.bitpos(name, 1, -1),
      client.pexpiretime(name),
      client.getrange(name, TEXT_AT - 5, TEXT_AT + 20_000),
    ]),
  );

describeWith(valkey9(), 'long strings', () => {
  let cluster: ClusterProcesses;
  let client: Redis;
  let dir: string;

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-long-strings-'));
    const slave = ['--durability', 'os'];
    cluster = await ClusterProcesses.start({ slaves: 2, coordination: ['--partitions', '2'], slave });
    client = new Redis({ host: HOST, port: cluster.ports.port });
    for (const [name, bit] of Object.entries(LAST_BITS)) {
      await client.setbit(name, bit, 1);
      await client.setrange(name, TEXT_AT, name === 'short' ? 'text' : TEXT);
    }
    await client.pexpireat('long', 4_102_444_800_000);
  });

  after(async () => {
    client.disconnect();
    await cluster.end();
    rmSync(dir, { recursive: true, force: true });
  });

  const run = (...args: readonly string[]): Promise<ToolEnd> =>
    runTool(process.execPath, [
      programFile('piazza-client'),
      '--connect',
      `${HOST}:${cluster.ports.port}`,
      ...args,
    ]);

  async function succeed(...args: readonly string[]): Promise<void> {
    const { status, err } = await run(...args);
    expect(status, err).to.equal(0);
  }

  it('are strings to SCAN and GET', async () => {
    const found = await client.scanStream({ type: 'string' }).toArray();
    expect(found.flat()).to.have.members(NAMES);
    expect(await client.getBuffer('short')).to.have.length(LAST_BITS.short / 8 + 1);
  });

  it('go through a backup, to Valkey and back', async () => {
    const before = await factsOf(client);
    await succeed('backup', join(dir, 'a.rdb'));
    const valkey = await startValkey('--dir', dir, '--dbfilename', 'a.rdb');
    const other = new Redis({ host: HOST, port: valkey.port });
    try {
      expect(await factsOf(other)).to.deep.equal(before);
    } finally {
      other.disconnect();
      valkey.stop();
    }
    for (const name of NAMES) await client.del(name);
    await succeed('restore', join(dir, 'a.rdb'));
    expect(await factsOf(client)).to.deep.equal(before);
    expect(await client.dbsize()).to.equal(NAMES.length);
  });

  it('go through an export, above 129 MiB in several lines', async () => {
    const file = join(dir, 'a.ndjson');
    await client.setbit('long', 130 * 2 ** 23, 1);
    await client.setrange('long', 0, 'x'.repeat(3 << 20));
    const ofLong = () => Promise.all([client.strlen('long'), client.bitcount('long')]);
    const longBefore = await ofLong();
    const before = await factsOf(client);
    await succeed('export', file);
    for (const name of NAMES) await client.del(name);
    await client.del('long');
    await succeed('import', file);
    expect(await factsOf(client)).to.deep.equal(before);
    expect(await ofLong()).to.deep.equal(longBefore);
  });
});
