import { expect } from 'chai';

import { planOf } from './plan.ts';

describe('the plan of a nemesis run', () => {
  it('has defaults, and the seed that it is given', () => {
    expect(planOf([], 42)).to.deep.equal({
      seconds: 120,
      seed: 42,
      servers: 2,
      slaves: 5,
      replicas: 2,
      replication: 'successor',
      program: 'coordination-server',
      partitions: 64,
      durability: 'fsync',
      transfers: 'beside the usual clients',
      faults: [],
      keep: false,
    });
  });

  it('takes what the command line says', () => {
    const args = [
      '--seconds',
      '9',
      '--seed=3',
      '--servers',
      '1',
      '--replicas',
      '3',
      '--faults',
      'kill,pause-long',
      '--keep',
      '--durability=os',
    ];
    expect(planOf([...args, '--replication', 'chain'], 42)).to.deep.equal({
      seconds: 9,
      seed: 3,
      servers: 1,
      slaves: 5,
      replicas: 3,
      replication: 'chain',
      program: 'coordination-server',
      partitions: 64,
      durability: 'os',
      transfers: 'beside the usual clients',
      faults: ['kill', 'pause-long'],
      keep: true,
    });
  });

  it('has three machines with three copies of one partition for piazza-server', () => {
    const plan = planOf(['--program', 'piazza-server'], 42);
    expect(plan).to.include({ servers: 0, slaves: 3, replicas: 3, partitions: 1 });
    expect(plan.transfers).to.equal(undefined);
  });

  it('has one coordination server in half of all runs', () => {
    const servers = Array.from({ length: 400 }, (_, seed) => planOf([], seed).servers);
    const shares = [1, 2, 3].map((count) => servers.filter((one) => one === count).length / 400);
    expect(shares[0]).to.be.within(0.4, 0.6);
    expect(shares[1]).to.be.within(0.15, 0.35);
    expect(shares[2]).to.be.within(0.15, 0.35);
  });

  for (const args of [
    ['--seconds', 'long'],
    ['--seconds', '0'],
    ['--replicas', '4'],
    ['--servers', '4'],
    ['--replication', 'none'],
    ['--slaves', '2', '--replicas', '3'],
    ['--program', 'redis-server'],
    ['--program', 'piazza-server', '--slaves', '4'],
    ['--unknown'],
  ])
    it(`refuses ${args.join(' ')}`, () => {
      expect(() => planOf(args, 1)).to.throw(args[0] === '--slaves' ? '--replicas' : (args[0] ?? ''));
    });
});
