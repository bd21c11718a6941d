/** Clients in a world wait for elements, wherever their connection is. */
import { expect } from 'chai';

import { replyOf } from '../judge/answer.ts';
import type { Answer } from '../judge/history.ts';
import { ownerInSomeView, type Server } from './client-side.ts';
import { Cluster } from './cluster.ts';
import { USUAL_PACE } from './plan.ts';
import { World } from './world.ts';

const SETTINGS = {
  minCopies: 1,
  tokens: 8,
  replication: 'successor' as const,
  replicas: 2,
  partitions: 4,
  ...USUAL_PACE,
};

function founded(): Cluster {
  const cluster = new Cluster(new World(1), SETTINGS);
  for (const name of ['s1', 's2', 's3']) cluster.addSlave(name);
  cluster.world.runUntil(5_000);
  return cluster;
}

/** What the server says, which may be later. */
function asked(server: Server | undefined, command: string): readonly Answer[] {
  const heard: Answer[] = [];
  const args = command.split(' ').map((word) => Buffer.from(word));
  const connection = server?.accept((reply) => heard.push(replyOf(reply)));
  if (connection !== undefined) server?.take(connection, args);
  return heard;
}

const PLACES = {
  'at a gateway': (cluster: Cluster): Server | undefined => cluster.gateway,
  'at the owner': (cluster: Cluster): Server | undefined => ownerInSomeView(cluster, ['LPOP', 'q']),
};

describe('a client that waits', () => {
  for (const [place, serverOf] of Object.entries(PLACES)) {
    it(`${place} is served soon after somebody has brought something`, () => {
      const cluster = founded();
      const { world } = cluster;
      const heard = asked(serverOf(cluster), 'BLPOP q 60');
      world.runUntil(world.now + 10_000);
      expect(heard).to.deep.equal([]);
      asked(cluster.gateway, 'RPUSH q v');
      world.runUntil(world.now + 50);
      expect(heard).to.deep.equal([['q', 'v']]);
    });

    it(`${place} is told when its time is over`, () => {
      const cluster = founded();
      const heard = asked(serverOf(cluster), 'BLPOP q 1');
      cluster.world.runUntil(cluster.world.now + 1_100);
      expect(heard).to.deep.equal([null]);
    });
  }
});
