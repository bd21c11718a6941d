/** Several coordination servers in a world: one of them leads, and all have gateways. */
import { expect } from 'chai';

import { Failure, OK, type Reply } from '../../../src/common/reply.ts';
import { QUIET_POLICY } from '../../../src/coordination/membership/grace.ts';
import { Cluster } from '../../simulation/cluster.ts';
import { strike } from '../../simulation/faults.ts';
import { planOf, USUAL_PACE } from '../../simulation/plan.ts';
import { attempt, complaintOf } from '../../simulation/trial.ts';
import { World } from '../../simulation/world.ts';

const SETTINGS = {
  minCopies: 1,
  tokens: 8,
  replication: 'successor' as const,
  replicas: 2,
  partitions: 4,
  ...USUAL_PACE,
};

const ARRANGEMENT = { servers: 3, readFrom: 'owner', zones: 0, graces: QUIET_POLICY } as const;

function founded(): Cluster {
  const cluster = new Cluster(new World(1), SETTINGS, ARRANGEMENT);
  for (const name of ['s1', 's2', 's3']) cluster.addSlave(name);
  cluster.world.runUntil(5_000);
  return cluster;
}

/** What each gateway that is there answers. */
function answers({ servers, world }: Cluster, command: string): readonly Reply[] {
  const heard: Reply[] = [];
  const args = command.split(' ').map((word) => Buffer.from(word));
  for (const { gateway, isUp } of servers)
    if (isUp)
      gateway.take(
        gateway.accept((reply) => heard.push(reply)),
        args,
      );
  world.runUntil(world.now + 500);
  return heard;
}

const leadersOf = ({ servers }: Cluster): readonly string[] =>
  servers.filter(({ isLeading }) => isLeading).map(({ name }) => name);

describe('several coordination servers', () => {
  it('have one leader, and gateways that all answer', () => {
    const cluster = founded();
    expect(leadersOf(cluster)).to.deep.equal(['C']);
    expect(answers(cluster, 'SET k v')).to.deep.equal([OK, OK, OK]);
    expect(cluster.health).to.equal('healthy');
  });

  it('have another leader when theirs is gone, and the other gateways go on', () => {
    const cluster = founded();
    strike(cluster, { at: 5_000, kind: 'crash-server', slave: 1, other: 1, ms: 10_000 });
    const heard = answers(cluster, 'INCR n');
    expect(heard).to.have.length(2);
    expect(heard.some((reply) => reply instanceof Failure)).to.equal(false);
    cluster.world.runUntil(7_000);
    expect(leadersOf(cluster)).to.deep.equal(['C2']);
    cluster.world.runUntil(20_000);
    expect([leadersOf(cluster), cluster.reigns, cluster.health]).to.deep.equal([['C2'], 2, 'healthy']);
  });
});

describe('three machines', () => {
  for (const partitions of [1, 8])
    it(`serve ${partitions} partitions when two have died in turn, and the first is back`, () => {
      const shape = { servers: 3, slaves: 3, replicas: 3, partitions, replication: 'successor' } as const;
      const trouble = { kinds: ['crash-in-turn'], troubledMs: 3_000, pace: USUAL_PACE } as const;
      const outcome = attempt(planOf(1, { ...shape, ...trouble, clients: ['gateway'] }));
      expect(complaintOf(outcome)).to.equal(undefined);
      expect(outcome.story.filter((line) => /machine \d is back/.test(line))).to.have.length(2);
    });
});
