/** Streams at the gateway of a ring whose replicas answer reads. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { programFile, until } from '../../support/processes/program.ts';
import { runTool } from '../../support/processes/tools.ts';

describe('streams at a gateway', () => {
  let cluster: ClusterProcesses;
  let redis: Redis;
  const clients: Redis[] = [];

  function client(): Redis {
    const made = new Redis({ port: cluster.ports.port, host: HOST });
    clients.push(made);
    return made;
  }

  before(async () => {
    const coordination = ['--read-from', 'any', '--replicas', '2', '--partitions', '4'];
    cluster = await ClusterProcesses.start({ slaves: 2, coordination, slave: ['--durability', 'os'] });
    redis = client();
  });

  after(async () => {
    for (const each of clients) each.disconnect();
    await cluster.end();
  });

  it('give each entry to all blocked readers, and to one consumer of a group', async () => {
    await redis.xadd('s', '1', 'f', 'old');
    await redis.xgroup('CREATE', 's', 'g', '$');
    const readers = [1, 2, 3].map(() => client().xread('COUNT', 1, 'BLOCK', 0, 'STREAMS', 's', '$'));
    const consumers = ['ann', 'bob'].map((name) =>
      client().xreadgroup('GROUP', 'g', name, 'COUNT', 1, 'BLOCK', 0, 'STREAMS', 's', '>'),
    );
    await until('all are blocked', async () => (await redis.info('clients')).includes('blocked_clients:5'));
    await redis.multi().xadd('s', '2', 'f', 'v').xadd('s', '3', 'f', 'v').exec();
    const [second, third] = ['2-0', '3-0'].map((id) => [['s', [[id, ['f', 'v']]]]]);
    expect(await Promise.all(readers)).to.deep.equal([second, second, second]);
    expect(await Promise.all(consumers)).to.have.deep.members([second, third]);
  });

  it('come back from a backup and from an export, with their groups', async () => {
    await redis.eval("for id = 1, 3000 do redis.call('XADD', KEYS[1], id, 'f', id) end", 1, 'long');
    await redis.xgroup('CREATE', 'long', 'g', '0');
    await redis.xreadgroup('GROUP', 'g', 'ann', 'COUNT', 2_000, 'STREAMS', 'long', '>');
    await redis.xtrim('long', 'MINID', 10);
    const state = (): Promise<unknown> => redis.xinfo('STREAM', 'long', 'FULL', 'COUNT', 0);
    const before = await state();
    const dir = mkdtempSync(join(tmpdir(), 'piazza-streams-'));
    const run = async (...args: readonly string[]): Promise<void> => {
      const connect = ['--connect', `${HOST}:${cluster.ports.port}`];
      const { status, err } = await runTool(process.execPath, [
        programFile('piazza-client'),
        ...connect,
        ...args,
      ]);
      expect(status, err).to.equal(0);
    };
    try {
      for (const [out, back, ...options] of [
        ['backup', 'restore', '--merge', 'replace'],
        ['export', 'import'],
      ] as const) {
        await run(out, join(dir, out));
        await redis.del('long');
        await run(back, join(dir, out), ...options);
        expect(await state(), out).to.deep.equal(before);
      }
    } finally {
      rmSync(dir, { recursive: true, force: true });
    }
  });
});
