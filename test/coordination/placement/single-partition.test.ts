/** A cluster with one partition: nothing is handed over or copied that nobody needs. */
import { expect } from 'chai';
import fc from 'fast-check';

import { slaveId } from '../../../src/common/ids.ts';
import { QUIET_POLICY } from '../../../src/coordination/membership/grace.ts';
import { singlePlacementOf } from '../../../src/coordination/placement/single-partition.ts';
import { type CoordinatorBench, obey, running, start } from '../../support/fakes/coordinator-bench.ts';
import { SETTINGS } from '../../support/fakes/slave-bench.ts';
import { inZones } from '../../support/fakes/locations.ts';

const settings = { ...SETTINGS, partitions: 1, replicas: 3 };
const NAMES = 'abcdefgh'.split('').map(slaveId);
const LONG_MS = 2 * QUIET_POLICY.handBackGraceMs;

const learnersOf = (bench: CoordinatorBench): readonly string[] =>
  bench
    .of('send')
    .flatMap(({ message }) => (message.kind === 'grow' ? (message.members.at(-1)?.slave ?? []) : []));

describe('the placement of a single partition', () => {
  const some = fc.shuffledSubarray(NAMES);
  const partitions = fc
    .record({
      slaves: fc.shuffledSubarray(NAMES, { minLength: 1 }),
      members: some,
      placed: some,
      dead: some.map((slaves) => new Set(slaves)),
      zones: fc.array(fc.tuple(fc.constantFrom(...NAMES), fc.constantFrom('east', 'west', 'north'))),
      replicas: fc.integer({ min: 1, max: 5 }),
    })
    .map((one) => ({
      ...one,
      zones: new Map(one.zones),
      locations: inZones(new Map(one.zones)),
      ring: one.slaves.slice(-one.replicas),
    }));

  it('has as many places as that of the ring, in as many zones as possible', () => {
    fc.assert(
      fc.property(partitions, (partition) => {
        const { slaves, ring, zones } = partition;
        const zonesOf = (all: typeof slaves): number => new Set(all.map((one) => zones.get(one) ?? one)).size;
        const wanted = singlePlacementOf(partition);
        expect(slaves).to.include.members(wanted);
        expect(new Set(wanted).size).to.equal(ring.length);
        expect(zonesOf(wanted)).to.equal(Math.min(ring.length, zonesOf(slaves)));
      }),
    );
  });

  it('begins with the first live member, and without zones has all live members that fit', () => {
    fc.assert(
      fc.property(partitions, (partition) => {
        const { members, slaves, dead, ring } = partition;
        const live = members.filter((one) => slaves.includes(one) && !dead.has(one)).slice(0, ring.length);
        fc.pre(live.length > 0);
        expect(singlePlacementOf(partition)[0]).to.equal(live[0]);
        expect(singlePlacementOf({ ...partition, locations: new Map() }).slice(0, live.length)).to.deep.equal(
          live,
        );
      }),
    );
  });
});

describe('in a cluster with one partition', () => {
  it('nothing is handed back to an owner that has returned', () => {
    const bench = running('abc', { settings });
    const [first = '', second = '', third = ''] = bench.members;
    bench.kill(first);
    obey(bench);
    start(bench, first);
    obey(bench, LONG_MS);
    expect(bench.members).to.equal(`${second}${third}${first}`);
    expect(bench.state.health).to.equal('healthy');
  });

  it('slaves that join fill the places that are free, and take no other', () => {
    const bench = running('a', { settings });
    for (const name of 'bcdefgh') {
      start(bench, name);
      obey(bench);
    }
    expect(bench.members).to.equal('abc');
    expect(learnersOf(bench)).to.deep.equal(['b', 'c']);
    expect(bench.sent('a', 'calm')).to.deep.equal([]);
    expect([bench.state.health, bench.stageOf('h')]).to.deep.equal(['healthy', 'alive']);
  });

  it('a slave of another zone replaces a replica, never the owner', () => {
    const bench = running('', { settings });
    for (const name of 'abc') start(bench, name, { zone: 'east' });
    obey(bench, LONG_MS);
    const { members } = bench;
    start(bench, 'd', { zone: 'west' });
    obey(bench);
    expect(bench.members).to.equal(`${members.slice(0, 2)}d`);
  });

  it('the place of a dead member is kept for it during the rejoin grace, whoever else is away', () => {
    const bench = running('abcde', { settings, policy: { ...QUIET_POLICY, rejoinGraceMs: LONG_MS } });
    const [owner = ''] = bench.members;
    const [spare = ''] = NAMES.filter((name) => bench.beating.has(name) && !bench.members.includes(name));
    for (const name of [spare, owner]) bench.kill(name);
    obey(bench);
    for (const name of [spare, owner]) {
      start(bench, name);
      obey(bench);
    }
    expect(learnersOf(bench)).to.deep.equal([owner]);
    expect(bench.state.health).to.equal('healthy');
  });

  it('an owner that is drained hands over to a replica', () => {
    const bench = running('abcd', { settings });
    const [owner = '', ...copies] = bench.members;
    bench.order({ kind: 'drain', slave: slaveId(owner) });
    obey(bench);
    expect(bench.members).to.match(new RegExp(`^${copies.join('')}[^${owner}]$`));
  });
});
