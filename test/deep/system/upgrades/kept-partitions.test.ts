/**
 * Servers without `--partitions` take the number of their cluster. The fixtures are rings of 256 partitions from version
 * 0.5.0, which `released-clusters.test.ts` describes.
 */
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import type { Address } from '../../../../src/common/address.ts';
import type { Status } from '../../../../src/common/message/admin.ts';
import { freePort } from '../../../support/processes/free-port.ts';
import { removeAll, startPiazzaServers } from '../../../support/processes/piazza-servers.ts';
import { Program, type ProgramName, STATUS_POLL_MS, until } from '../../../support/processes/program.ts';
import { toolOutput } from '../../../support/processes/tools.ts';
import { expectReplies } from '../../../system/upgrades/released-replies.ts';
import { releasedScene } from '../../../system/upgrades/released-scene.ts';

const HOST = '127.0.0.1';
const RING = ['--cluster-enabled', 'yes'];
const KEYS = Array.from({ length: 1_000 }, (_, index) => `spread:${index}`);

interface Server {
  readonly program: Program;
  readonly redis: Redis;
}

const statusAt = async ({ redis }: Server): Promise<Status> =>
  JSON.parse(String(await redis.call('PIAZZA', 'STATUS')));

const write = ({ redis }: Server): Promise<unknown> => Promise.all(KEYS.map((key) => redis.set(key, key)));

async function expectServed(server: Server, partitions: number): Promise<void> {
  expect(await statusAt(server)).to.include({ partitions });
  expect(await Promise.all(KEYS.map((key) => server.redis.get(key)))).to.deep.equal(KEYS);
}

describe('a ring whose servers have no --partitions', () => {
  const { dir, programs, clients } = releasedScene();

  const unpack = (name: string): Promise<string> =>
    toolOutput('tar', ['-xzf', `test/fixtures/${name}.tar.gz`, '-C', dir]);

  async function start(name: ProgramName, args: readonly string[]): Promise<Server> {
    const program = new Program(name, args);
    programs.push(program);
    const port = Number(/^ready port=(\d+) /.exec(await program.line('ready '))?.[1]);
    return serverAt(program, { host: HOST, port });
  }

  function serverAt(program: Program, { host, port }: Address): Server {
    const redis = new Redis({ host, port, protocol: 2, maxRetriesPerRequest: null }).on(
      'error',
      () => undefined,
    );
    clients.push(redis);
    return { program, redis };
  }

  async function reach(server: Server, what: string, isSo: (status: Status) => boolean): Promise<void> {
    await until(what, () => statusAt(server).then(isSo, () => false), {
      pollMs: STATUS_POLL_MS,
      now: () => programs.map(({ tail }) => tail).join('\n'),
    });
  }

  const whenHealthy = (server: Server): Promise<void> =>
    reach(server, 'healthy', ({ state }) => state === 'healthy');

  for (const [name, args] of [
    ['coordination-server', ['--with-slaves', '2']],
    ['piazza-server', RING],
  ] as const)
    it(`has 16 if it is new: ${name}`, async () => {
      const server = await start(name, ['--dir', join(dir, 'new'), '--port', '0', ...args]);
      await whenHealthy(server);
      await write(server);
      await expectServed(server, 16);
    });

  it('keeps 256 with cluster-enabled yes, without a warning', async () => {
    await unpack('format-19-0.5.0-ring-server');
    const server = await start('piazza-server', ['--dir', dir, '--port', '0', ...RING]);
    await whenHealthy(server);
    expect(await statusAt(server)).to.include({ partitions: 256 });
    await expectReplies(server.redis, join(dir, 'replies.json'));
    expect(server.program.tail).not.to.include('cannot be changed');
  });

  it('keeps 256 at added coordination servers, as standbys and as the leader', async () => {
    await unpack('format-19-0.5.0-locks');
    const ports = [await freePort(), await freePort(), await freePort()];
    const common = ['--port', '0', '--coordination', ports.map((port) => `${HOST}:${port}`).join()];
    const coordination = (folder: string, at: number): Promise<Server> =>
      start('coordination-server', [...common, '--peer-port', `${ports[at]}`, '--dir', join(dir, folder)]);
    const first = await coordination('coordination', 0);
    await Promise.all(
      ['s1', 's2', 's3'].map((id) => start('slave-server', [...common, '--id', id, '--dir', join(dir, id)])),
    );
    await whenHealthy(first);
    await write(first);
    const added = await Promise.all([coordination('second', 1), coordination('third', 2)]);
    await reach(first, 'safe', ({ journal }) => journal.keepers.length >= 3 && journal.critical.length === 0);
    for (const server of [first, ...added]) await expectServed(server, 256);
    expect(await added[0].redis.config('GET', 'partitions')).to.deep.equal(['partitions', '256']);
    await first.program.kill();
    for (const server of added) {
      await whenHealthy(server);
      await expectServed(server, 256);
    }
  });

  it('keeps 256 at a machine that is replaced by an empty one', async () => {
    const machines = await startPiazzaServers(3, ['--partitions', '256']);
    try {
      const [first, , third] = machines;
      await write(serverAt(first.program, first));
      await third.remove();
      third.args = [...third.args.slice(0, -2), ...RING];
      await third.start();
      const replaced = serverAt(third.program, third);
      await expectServed(replaced, 256);
      await whenHealthy(replaced);
      await first.kill();
      await reach(
        replaced,
        'failed over',
        ({ waiting, slaves }) => slaves.some(({ state }) => state === 'dead') && waiting.partitions === 0,
      );
      await expectServed(replaced, 256);
    } finally {
      await removeAll(machines);
    }
  });
});
