/** A second coordination server goes on with the cluster when the first one dies, and the other way round. */
import { join } from 'node:path';

import { expect } from 'chai';

import { Redis } from 'ioredis';

import { PiazzaClient } from '../../../../src/client/index.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { freePort } from '../../../support/processes/free-port.ts';
import { PATIENCE_MS, Program, until } from '../../../support/processes/program.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';

keepDefaultTimings();

describe('a cluster with a coordination server that stands by', () => {
  let cluster;
  let other;
  let redis;
  afterEach(async () => {
    redis?.disconnect();
    await other?.kill();
    await cluster?.end();
  });

  it('counts on while one stands still, then the other is killed, and a slave, too', async () => {
    const [port, peerPort, httpPort] = [await freePort(), await freePort(), await freePort()];
    cluster = await ClusterProcesses.start({
      slaves: 4,
      coordination: ['--partitions', '64'],
      slave: ['--coordination', `${HOST}:${peerPort}`],
    });
    await cluster.reach('kept by everybody', ({ journal }) => journal?.keepers.length === 5);
    other = new Program('coordination-server', [
      '--dir',
      join(cluster.dir, 'other'),
      '--port',
      `${port}`,
      '--peer-port',
      `${peerPort}`,
      '--http-port',
      `${httpPort}`,
      '--coordination',
      `${HOST}:${cluster.ports.peerPort}`,
      '--coordination',
      `${HOST}:${peerPort}`,
    ]);
    await other.line('ready ');
    const addresses = [cluster.ports.port, port].map((each) => `${HOST}:${each}`);
    const client = await PiazzaClient.connect({ addresses, timeoutMs: PATIENCE_MS });
    redis = new Redis({ host: HOST, port });
    // It is ready before it has heard the leader.
    await until('served by the standby', async () => (await redis.exists('a')) === 0);
    expect(await redis.mset('a', 1, 'b', 2)).to.equal('OK');
    redis.disconnect();
    const counts = [0, 0, 0, 0, 0, 0, 0, 0];
    let isOver = false;
    const counting = counts.map(async (_, number) => {
      while (!isOver)
        expect(await client.command(['INCR', `counter:${number}`])).to.equal((counts[number] += 1));
    });
    const everyCounterMoves = async () => {
      const before = [...counts];
      await until('every counter moves', () => counts.every((count, number) => count > before[number] + 1), {
        now: () => `${cluster.story}\n${other.tail}`,
      });
    };
    await everyCounterMoves();
    // As if its machine had vanished: no connection is closed.
    cluster.coordination.signal('SIGSTOP');
    await everyCounterMoves();
    // Only a server that leads replaces a slave.
    await cluster.kill('s1');
    await everyCounterMoves();
    const hasThreeSlaves = (votersAway: number) => async () => {
      const { keepers: voters = [], away = 0 } = (await client.status()).journal ?? {};
      // The server that stands still keeps its vote.
      return away === votersAway && voters.length + away === 5 && !voters.includes('s1');
    };
    await until('without s1', hasThreeSlaves(1), {
      now: () => `${cluster.story}\n${other.tail}`,
    });
    // It wakes up, still believes that it leads, and is needed again.
    cluster.coordination.signal('SIGCONT');
    await until('it votes again', hasThreeSlaves(0), { now: () => `${cluster.story}\n${other.tail}` });
    // It knows the other server only from its Sentinel.
    redis = new Redis({ sentinels: [{ host: HOST, port }], name: 'any' }).on('error', () => undefined);
    expect(await redis.incr('through sentinels')).to.equal(1);
    await other.kill();
    await everyCounterMoves();
    expect(await redis.incr('through sentinels')).to.equal(2);
    await cluster.startSlave('s1');
    await cluster.reach('healthy', ({ state, slaves }) => {
      return state === 'healthy' && slaves.every((slave) => slave.state === 'alive');
    });
    isOver = true;
    await Promise.all(counting);
    await client.close();
  });
});
