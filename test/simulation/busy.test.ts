/** Busy is not dead (B1, B2): a slave that works for seconds costs nobody an error, and changes no configuration. */
import { expect } from 'chai';

import { slaveId } from '../../src/common/ids.ts';
import { REPLICATIONS, type Replication } from '../../src/common/replication.ts';
import { Failure } from '../../src/common/reply.ts';
import { k0, k1, k2, k3 } from '../support/fakes/gateway-world.ts';
import { ownerInSomeView, type Server } from './client-side.ts';
import { Cluster } from './cluster.ts';
import { strike } from './faults.ts';
import { USUAL_PACE } from './plan.ts';
import { World } from './world.ts';

/** One in each partition. Few requests may wait for one in this world. */
const KEYS = [k0, k1, k2, k3];

/** Several request timeouts. With the remainder of a division by three, it says where the slave stands still. */
const BUSY_MS = 9_000;

function founded(replication: Replication): Cluster {
  const replicas = replication === 'successor' ? 2 : 3;
  const settings = { minCopies: 1, tokens: 8, partitions: 4, replication, replicas, ...USUAL_PACE };
  const cluster = new Cluster(new World(1), settings);
  for (const name of ['s1', 's2', 's3']) cluster.addSlave(name);
  cluster.world.runUntil(6_000);
  return cluster;
}

/** Sends a pipeline of writes and reads, and adds the replies to `heard`. Returns how many are to come. */
function pipeline(server: Server | undefined, key: string, heard: unknown[]): number {
  const commands = [`INCR ${key}`, `GET ${key}`, `SET ${key} 0 NX`, `GET ${key}`, `INCR ${key}`];
  const connection = server?.accept((reply) => heard.push(reply));
  for (const command of commands) {
    const args = command.split(' ').map((word) => Buffer.from(word));
    if (connection !== undefined) server?.process.to(() => server.take(connection, args));
  }
  return commands.length;
}

describe('a slave that is busy for seconds', () => {
  for (const replication of REPLICATIONS)
    for (const [more, where] of ['between steps', 'in a command', 'before an answer'].entries())
      it(`is waited for: ${where}, with ${replication}`, () => {
        const cluster = founded(replication);
        const { world, coordination } = cluster;
        const { configurations } = coordination.state.view;
        const heard: unknown[] = [];
        let asked = 0;
        strike(cluster, { at: world.now, kind: 'busy', slave: 1, other: 1, ms: BUSY_MS + more });
        for (let round = 0; round < 2; round += 1) {
          for (const key of KEYS) {
            asked += pipeline(cluster.gateway, key, heard);
            asked += pipeline(ownerInSomeView(cluster, ['GET', key]), key, heard);
          }
          world.runUntil(world.now + 500);
        }
        expect(cluster.slaves.get(slaveId('s1'))?.isBusy).to.equal(true);
        world.runUntil(world.now + BUSY_MS);
        expect(heard.filter((reply) => reply instanceof Failure)).to.deep.equal([]);
        expect(heard).to.have.length(asked);
        expect(coordination.state.view.configurations).to.deep.equal(configurations);
      });

  it('is replaced when it dies meanwhile', () => {
    const cluster = founded('raft');
    const { world } = cluster;
    strike(cluster, { at: world.now, kind: 'busy', slave: 1, other: 1, ms: BUSY_MS });
    world.runUntil(world.now + 2_000);
    strike(cluster, { at: world.now, kind: 'crash', slave: 1, other: 1, ms: 60_000 });
    const heard: unknown[] = [];
    const asked = KEYS.reduce((sum, key) => sum + pipeline(cluster.gateway, key, heard), 0);
    world.runUntil(world.now + 1_500);
    expect(heard.filter((reply) => !(reply instanceof Failure))).to.have.length(asked);
  });
});
