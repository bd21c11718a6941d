/** What the status of real machines says when an operator has made a mistake, or must decide. */
import { rmSync } from 'node:fs';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { decodeStatus } from '../../../../src/common/message/admin.ts';
import { bootedAs } from '../../../nemesis/boots.ts';
import { noRoomReason } from '../../../nemesis/room.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
  untilHealthy,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

describe('machines', () => {
  let servers: readonly PiazzaServer[] = [];

  afterEach(() => removeAll(servers));

  const isSafeAt = async (server: PiazzaServer): Promise<boolean> =>
    (await server.get('/safez')).status === 200;

  const untilSafe = (server: PiazzaServer): Promise<void> => until('safe', () => isSafeAt(server));

  const untilSaid = (server: PiazzaServer, args: RegExp): Promise<void> =>
    until(String(args), async () => args.test(await server.statusText()));

  async function call(server: PiazzaServer, command: string, ...args: string[]): Promise<unknown> {
    const redis = new Redis(server.port, server.host);
    return redis.call(command, ...args).finally(() => redis.disconnect());
  }

  it('are unsafe when the directory of one is deleted, and safe after its next start', async () => {
    servers = await startPiazzaServers(3);
    const [asked, , emptied] = servers;
    await untilSafe(asked);
    await call(asked, 'SET', 'key', 'kept');
    rmSync(emptied.dir, { recursive: true });
    await until('unsafe', async () => !(await isSafeAt(asked)));
    await emptied.program.ended;
    expect(emptied.program.tail).to.include('it was deleted or replaced');
    await untilSaid(asked, /found damaged data/);
    await emptied.start();
    await untilSafe(asked);
    expect(await call(emptied, 'GET', 'key')).to.equal('kept');
  });

  async function membersAndSpares(): Promise<readonly (readonly PiazzaServer[])[]> {
    const { slaves } = decodeStatus(String(await call(servers[0], 'PIAZZA', 'STATUS')));
    const holds = ({ host, port }: PiazzaServer): boolean =>
      slaves.some(
        ({ address, own, previous }) =>
          address === `${host}:${port}` && own.partitions + previous.partitions > 0,
      );
    return [servers.filter(holds), servers.filter((server) => !holds(server))];
  }

  async function forget(asked: PiazzaServer, { host, port }: PiazzaServer): Promise<void> {
    const end = await asked.client('forget', `${host}:${port}`);
    expect(end.status, end.err).to.equal(0);
  }

  it('say for how long a rebuild waits for a stopped one, and forget ends that', async () => {
    servers = await startPiazzaServers(5, ['--rejoin-grace', '600000']);
    await untilSafe(servers[0]);
    const [[stopped, asked]] = await membersAndSpares();
    await stopped.stop();
    await untilSaid(asked, /the rebuild waits for \S+, for another [789] min/);
    await forget(asked, stopped);
    await untilHealthy(servers);
  });

  (noRoomReason() === undefined ? it : it.skip)(
    'say that a failover waits after a power failure, and forget ends that, whoever leads',
    async () => {
      servers = await startPiazzaServers(5);
      await untilSafe(servers[0]);
      await call(servers[0], 'SET', 'key', 'kept');
      const [members, spares] = await membersAndSpares();
      const [rebooted, ...gone] = members;
      // Without a quorum, no member is removed before the next one dies.
      await Promise.all([...spares, ...members].map((server) => server.kill()));
      rebooted.prefix = bootedAs(rebooted.dir, 'machine');
      await Promise.all([rebooted, ...spares].map((server) => server.start()));
      await untilSaid(rebooted, /the failover waits for .*, for another [789] min.* has lost power/);
      expect(await rebooted.statusText()).not.to.include('forfeit');
      await forget(rebooted, gone[0]);
      await Promise.all(spares.map((server) => server.kill()));
      await rebooted.kill();
      await Promise.all([rebooted, ...spares].map((server) => server.start()));
      await until('read', async () => (await call(spares[0], 'GET', 'key')) === 'kept');
    },
  );
});
