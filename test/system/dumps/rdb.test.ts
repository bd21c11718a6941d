/** `redis-cli --rdb` gets a backup that a real Redis loads: from `piazza-server`, and from the gateway of a ring. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { HOST } from '../../support/processes/cluster-processes.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';
import { describeWith, redis7, startRedis } from '../../support/processes/real-redis.ts';
import { sharedCluster } from '../../support/processes/shared-cluster.ts';
import { runTool, type ToolEnd } from '../../support/processes/tools.ts';

interface Place {
  readonly host: string;
  readonly port: number;
}

describeWith(redis7(), 'redis-cli --rdb', () => {
  let dir: string;
  let server: PiazzaServer;
  let client: Redis;

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-rdb-'));
    [server] = (await startPiazzaServers(1)) as [PiazzaServer];
    client = new Redis({ host: server.host, port: server.port });
  });

  after(async () => {
    client.disconnect();
    await removeAll([server]);
    rmSync(dir, { recursive: true });
  });

  const cli = ({ host, port }: Place, ...args: readonly string[]): Promise<ToolEnd> =>
    runTool('redis-cli', ['-h', host, '-p', `${port}`, ...args]);

  const fetch = (place: Place, ...args: readonly string[]): Promise<ToolEnd> =>
    cli(place, ...args, '--rdb', join(dir, 'dump.rdb'));

  async function loaded(...args: readonly string[]): Promise<string> {
    const redis = await startRedis('--dir', dir);
    try {
      const ask = async (): Promise<string> =>
        (await cli({ host: HOST, port: redis.port }, ...args)).out.trim();
      await until('loaded', async () => !(await ask()).startsWith('LOADING'));
      return await ask();
    } finally {
      redis.stop();
    }
  }

  it('gets all keys and no users, for a user who may read all keys, and for no other', async () => {
    await client.hset('user', 'name', 'anna');
    await client.acl('SETUSER', 'reader', 'on', '>secret', '%R~*', '+sync', '+replconf');
    await client.acl('SETUSER', 'app', 'on', '>secret', '~app:*', '+@all');
    const refused = await fetch(server, '--user', 'app', '--pass', 'secret');
    expect([refused.status, refused.err.includes('NOPERM')]).to.deep.equal([1, true]);
    const { status, err } = await fetch(server, '--user', 'reader', '--pass', 'secret');
    expect(status, err).to.equal(0);
    expect(readFileSync(join(dir, 'dump.rdb'), 'latin1')).not.to.include('reader');
    expect(await loaded('HGET', 'user', 'name')).to.equal('anna');
  });

  it('is not what a replica gets', async () => {
    expect(await client.call('SYNC').catch(String)).to.include('does not replicate');
  });

  it('keeps little for a client that does not read, and serves the next one when that has gone', async () => {
    for (const name of 'abcd') await client.set(name, Buffer.alloc(6 << 20, name));
    const stalled = connect(server.port, server.host);
    stalled.write('CLIENT SETNAME stalled\r\nREPLCONF rdb-only 1\r\nSYNC\r\n');
    const waitingBytes = async (): Promise<number> =>
      Number(/name=stalled .* omem=(\d+)/.exec(String(await client.client('LIST')))?.[1] ?? 0);
    await until('stalled', async () => (await waitingBytes()) >= 1 << 20);
    expect((await fetch(server)).err).to.include('another backup is being sent');
    expect(await waitingBytes()).to.be.below(2 << 20);
    await once(stalled.destroy(), 'close');
    await until('served', async () => (await fetch(server)).status === 0);
    expect(await loaded('STRLEN', 'd')).to.equal(`${6 << 20}`);
  });

  it('gets the keys of all slaves from a gateway', async () => {
    const gateway = { host: HOST, port: (await sharedCluster()).ports.port };
    const keys = ['rdb:a', 'rdb:b', 'rdb:c', 'rdb:d'];
    for (const name of keys) await cli(gateway, 'SET', name, '1');
    const { status, err } = await fetch(gateway);
    expect(status, err).to.equal(0);
    expect(await loaded('EXISTS', ...keys)).to.equal('4');
    await cli(gateway, 'DEL', ...keys);
  });
});
