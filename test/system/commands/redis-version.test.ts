/** `--redis-version`: what clients are told, and where a cluster takes it from. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { dumpOf } from '../../redis/rdb/dump-bytes.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { type PiazzaServer, piazzaServers, removeAll } from '../../support/processes/piazza-servers.ts';

type Address = Pick<PiazzaServer, 'host' | 'port'>;

/** The replies to these commands, each in one line. */
async function ask(
  { host, port }: Address,
  ...commands: readonly (string | readonly string[])[]
): Promise<string[]> {
  const client = new Redis({ host, port, protocol: 2, enableReadyCheck: false, retryStrategy: () => null });
  const replies: string[] = [];
  for (const command of commands) {
    const [name = '', ...args] = typeof command === 'string' ? command.split(' ') : command;
    replies.push([await client.call(name, ...args).catch(String)].flat(3).join(' '));
  }
  client.disconnect();
  return replies;
}

const SCRIPT =
  "redis.call('get', 'k') return {redis.REDIS_VERSION, server.REDIS_VERSION_NUM, _G.redis.REDIS_VERSION}";

async function expectVersion(at: Address, version: '7.4' | '8.4'): Promise<void> {
  const is8 = version === '8.4';
  const [info, hello, script, modules, setting] = await ask(
    at,
    'INFO server',
    'HELLO',
    ['EVAL', SCRIPT, '1', 'k'],
    'MODULE LIST',
    'CONFIG GET redis-version',
  );
  expect(info).to.include(`redis_version:${version}.0`);
  expect(hello).to.include(`version ${version}.0`);
  expect(script).to.equal(`${version}.0 ${is8 ? 0x080400 : 0x070400} ${version}.0`);
  expect(modules).to.include(`ReJSON ver ${is8 ? 80_400 : 20_809}`);
  expect(setting).to.equal(`redis-version ${version}`);
}

const logOf = (servers: readonly PiazzaServer[]): string =>
  servers.flatMap(({ program }) => [...program.lines, ...program.errors]).join('\n');

describe('the version of Redis', () => {
  let servers: readonly PiazzaServer[] = [];

  afterEach(() => removeAll(servers));

  it("is taken from a Redis 8's configuration, stays without it, and follows the option", async () => {
    const [server] = (servers = piazzaServers(1)) as readonly [PiazzaServer];
    const searches = ['FT.SEARCH i tea NOCONTENT WITHSCORES', 'FT.SEARCH i -@nope:{x} LIMIT 0 0 DIALECT 2'];
    server.file = join(server.dir, 'redis.conf');
    writeFileSync(server.file, 'array-slice-size 4096\n');
    await server.start();
    expect(logOf(servers)).to.match(/takes --redis-version 8\.4, because .*redis\.conf.*array-slice-size/);
    await ask(server, 'FT.CREATE i SCHEMA t TEXT', ['HSET', 'a', 't', 'tea cup pot tray'], 'HSET b t tea');

    await server.stop();
    server.file = undefined;
    await server.start();
    await expectVersion(server, '8.4');
    expect((await ask({ ...server, port: server.sentinelPort }, 'INFO'))[0]).to.include(
      'redis_version:8.4.0',
    );
    expect((await ask(server, ...searches)).join()).to.match(/^2 b 0\.\d+ a 0\.\d+,.*Unknown field .* nope$/);

    await server.stop();
    server.args = ['--redis-version', '7.4'];
    await server.start();
    await expectVersion(server, '7.4');
    expect((await ask(server, ...searches)).join()).to.match(/^2 . 1 . 1,2$/);
    expect((await ask(server, 'CONFIG SET search-default-scorer BM25STD', ...searches))[1]).to.match(
      /^2 b 0\./,
    );
  });

  it("is taken from a Redis 8's dump at a machine that does not lead", async () => {
    servers = piazzaServers(3);
    const [first, second, last] = servers as readonly [PiazzaServer, PiazzaServer, PiazzaServer];
    writeFileSync(join(last.dir, 'dump.rdb'), dumpOf(250, 'redis-ver', '8.2.1', 0, 'k', 'v'));
    await Promise.all([first.start(), second.start()]);
    await expectVersion(first, '7.4');
    await last.start();
    expect(await ask(first, 'GET k')).to.eql(['v']);
    for (const server of servers) await expectVersion(server, '8.4');
    expect(logOf(servers)).to.include('takes --redis-version 8.4, because the data at');
  });

  it("holds at a ring's gateway and its slaves", async () => {
    const coordination = ['--partitions', '2', '--replicas', '1', '--redis-version', '8.4'];
    const cluster = await ClusterProcesses.start({ slaves: 1, coordination });
    await expectVersion({ host: HOST, port: cluster.ports.port }, '8.4').finally(() => cluster.end());
  });
});
