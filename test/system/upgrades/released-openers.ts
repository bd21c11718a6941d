/** The ways to open the fixtures that `released-clusters.test.ts` describes. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { runClient } from '../../support/moving/trial.ts';
import { Program, type ProgramName, STATUS_POLL_MS, until } from '../../support/processes/program.ts';
import { toolOutput } from '../../support/processes/tools.ts';
import { expectReplies } from './released-replies.ts';
import { releasedScene } from './released-scene.ts';

export const RING = ['--partitions', '256'];

type Opener = (args: readonly string[]) => Promise<Redis>;

interface ReleasedOpeners {
  readonly dir: string;
  readonly unpack: (name: string) => Promise<string>;
  readonly expectWhole: (redis: Redis) => Promise<void>;
  readonly openServer: Opener;
  readonly openMachines: Opener;
  /** Opens the ring of `npm start`. */
  readonly openLocalRing: () => Promise<Redis>;
  /** Restores `backup.rdb` into a new server. */
  readonly restoredInto: Opener;
}

/** Call this in a `describe`. */
export function releasedOpeners(): ReleasedOpeners {
  const { dir, programs, clients } = releasedScene();

  const unpack = (name: string): Promise<string> =>
    toolOutput('tar', ['-xzf', `test/fixtures/${name}.tar.gz`, '-C', dir]);

  const expectWhole = (redis: Redis): Promise<void> => expectReplies(redis, join(dir, 'replies.json'));

  /** Resolves with its port. */
  async function start(name: ProgramName, args: readonly string[]): Promise<number> {
    const program = new Program(name, args);
    programs.push(program);
    return Number(/^ready port=(\d+) /.exec(await program.line('ready '))?.[1]);
  }

  async function whenHealthy(port: number, host = '127.0.0.1'): Promise<Redis> {
    const redis = new Redis({ host, port, protocol: 2, maxRetriesPerRequest: null });
    clients.push(redis);
    await until(
      'healthy',
      async () => JSON.parse(String(await redis.call('PIAZZA', 'STATUS'))).state === 'healthy',
      { pollMs: STATUS_POLL_MS, now: () => programs.map(({ tail }) => tail).join('\n') },
    );
    return redis;
  }

  const openServer = async (args: readonly string[]): Promise<Redis> =>
    whenHealthy(await start('piazza-server', ['--dir', dir, '--port', '0', ...args]));

  /** The machines know each other by their loopback addresses, which no other test uses. */
  async function openMachines(args: readonly string[]): Promise<Redis> {
    const hosts = readdirSync(dir).filter((name) => name.startsWith('127.'));
    const common = ['--port', '1379', '--servers', hosts.join(','), ...args];
    const [port = 0] = await Promise.all(
      hosts.map((host) => start('piazza-server', ['--bind', host, '--dir', join(dir, host), ...common])),
    );
    return whenHealthy(port, hosts[0]);
  }

  async function restoredInto(args: readonly string[]): Promise<Redis> {
    const redis = await openServer(args);
    const backup = join(dir, 'backup.rdb');
    const { status, out, err } = await runClient(redis.options.port ?? 0, 'restore', '--users', backup);
    expect(status, out + err).to.equal(0);
    return redis;
  }

  async function openLocalRing(): Promise<Redis> {
    const args = ['--with-slaves', '3', '--dir', join(dir, 'coordination'), '--port', '0'];
    return whenHealthy(await start('coordination-server', args));
  }

  return { dir, unpack, expectWhole, openServer, openMachines, openLocalRing, restoredInto };
}
