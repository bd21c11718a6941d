/** Copies across zones: one list of followers for each owner, in as many zones as there can be, and evenly. */
import { expect } from 'chai';
import fc from 'fast-check';

import { locationOf } from '../../../src/common/failure-domains.ts';
import { type SlaveId, slaveId } from '../../../src/common/ids.ts';
import {
  type Placement,
  type PlacementSettings,
  placementOf as placementAt,
} from '../../../src/coordination/placement/placement.ts';
import { join, type Ring, ringOf } from '../../../src/coordination/placement/ring.ts';
import { inZones } from '../../support/fakes/locations.ts';
import { configuration, wireView } from '../../support/fakes/slave-bench.ts';

type Zoned = ReadonlyMap<SlaveId, string>;

const placementOf = (ring: Ring, settings: PlacementSettings, zones: Zoned = new Map()): Placement =>
  placementAt(ring, settings, inZones(zones));

/** Slaves of some zones and of none, from rings of one to more zones than slaves. */
const cluster = fc.record({
  partitions: fc.oneof(fc.constantFrom(1, 2, 16, 256), fc.integer({ min: 1, max: 300 })),
  replicas: fc.integer({ min: 0, max: 6 }),
  tokens: fc.constantFrom(1, 2, 32),
  slaves: fc.uniqueArray(
    fc.record({
      name: fc.integer({ min: 0, max: 99 }),
      zone: fc.constantFrom(undefined, 'a', 'b', 'c', 'd'),
    }),
    { minLength: 1, maxLength: 12, selector: ({ name }) => name },
  ),
});

const namesOf = (slaves: readonly { readonly name: number }[]): readonly SlaveId[] =>
  slaves.map(({ name }) => slaveId(`s${name}`));

const zonesOf = (slaves: readonly { readonly name: number; readonly zone: string | undefined }[]): Zoned =>
  new Map(
    slaves.flatMap(({ name, zone }) => (zone === undefined ? [] : [[slaveId(`s${name}`), zone] as const])),
  );

/** Whoever has no zone is one. */
const zoneOf = (zones: Zoned, slave: SlaveId): string => zones.get(slave) ?? `alone ${slave}`;

/** So many slaves, dealt out to so many zones. */
function dealt(count: number, zones: number, prefix: string): Zoned {
  return new Map(
    Array.from({ length: count }, (_, index) => [slaveId(`${prefix}${index}`), `zone-${index % zones}`]),
  );
}

const replicasIn = (placement: Placement, slave: SlaveId): number =>
  placement.filter((members) => members.indexOf(slave) > 0).length;

describe('copies across zones', () => {
  describe('as a law', () => {
    it('lie in as many zones as they can, and evenly over them', () => {
      fc.assert(
        fc.property(cluster, ({ slaves, ...options }) => {
          const zones = zonesOf(slaves);
          const names = namesOf(slaves);
          const all = new Set(names.map((slave) => zoneOf(zones, slave)));
          const wanted = options.replicas === 0 ? names.length : Math.min(options.replicas, names.length);
          for (const members of placementOf(ringOf(names, options.tokens), options, zones)) {
            expect(new Set(members).size, 'different slaves').to.equal(wanted);
            const held = members.map((slave) => zoneOf(zones, slave));
            expect(new Set(held).size, 'different zones').to.equal(Math.min(wanted, all.size));
            for (const zone of all) {
              const here = held.filter((one) => one === zone).length;
              const size = names.filter((slave) => zoneOf(zones, slave) === zone).length;
              const most = Math.max(...[...all].map((one) => held.filter((other) => other === one).length));
              expect(here, `members in ${zone}`).to.be.at.least(Math.min(size, most - 1));
            }
          }
        }),
      );
    });

    it('follow from who is there, and not from who came first', () => {
      fc.assert(
        fc.property(cluster, ({ slaves, ...options }) => {
          const there = placementOf(ringOf(namesOf(slaves), options.tokens), options, zonesOf(slaves));
          const turned = slaves.toReversed();
          expect(
            placementOf(ringOf(namesOf(turned), options.tokens), options, zonesOf(turned)),
          ).to.deep.equal(there);
        }),
      );
    });

    it('are at the same slaves for all partitions of an owner', () => {
      fc.assert(
        fc.property(cluster, ({ slaves, ...options }) => {
          const placement = placementOf(ringOf(namesOf(slaves), options.tokens), options, zonesOf(slaves));
          expect(new Set(placement.map(String)).size).to.equal(
            new Set(placement.map(([owner]) => owner)).size,
          );
        }),
      );
    });

    it('leave owners where they are', () => {
      fc.assert(
        fc.property(cluster, ({ slaves, ...options }) => {
          const ring = ringOf(namesOf(slaves), options.tokens);
          expect(placementOf(ring, options, zonesOf(slaves)).map(([owner]) => owner)).to.deep.equal(
            placementOf(ring, options).map(([owner]) => owner),
          );
        }),
      );
    });

    it('are what they are without zones where no two slaves share one', () => {
      fc.assert(
        fc.property(cluster, fc.func(fc.boolean()), ({ slaves, ...options }, isNamed) => {
          const ring = ringOf(namesOf(slaves), options.tokens);
          const zones = new Map(
            namesOf(slaves)
              .filter((slave) => isNamed(slave))
              .map((slave) => [slave, `only ${slave}`]),
          );
          expect(placementOf(ring, options, zones)).to.deep.equal(placementOf(ring, options));
        }),
      );
    });
  });

  it('are even where zones are', () => {
    for (const [slaves, zones, replicas] of [
      [6, 3, 2],
      [9, 3, 3],
      [12, 4, 2],
    ] as const) {
      const zoned = dealt(slaves, zones, 's');
      const placement = placementOf(
        ringOf(zoned.keys(), 32),
        { partitions: 256, replicas, tokens: 32 },
        zoned,
      );
      for (const slave of zoned.keys())
        expect(replicasIn(placement, slave), slave).to.be.at.most((replicas - 1) * Math.ceil(256 / slaves));
    }
  });

  it('are shared in a zone that is too small for its part', () => {
    // Two of a hold the copies of all that six of b own: 192 of 256.
    const zoned = new Map(
      Array.from({ length: 8 }, (_, index) => [slaveId(`s${index}`), index < 2 ? 'a' : 'b'] as const),
    );
    const placement = placementOf(
      ringOf(zoned.keys(), 32),
      { partitions: 256, replicas: 2, tokens: 32 },
      zoned,
    );
    const [one = 0, other = 0] = ['s0', 's1'].map((name) => replicasIn(placement, slaveId(name)));
    expect(Math.abs(one - other), `${one} and ${other} copies`).to.equal(0);
  });

  // The least that a join can copy is what the newcomer should have. It also shifts the turns in its zone.
  it('cost a join at most 2.6 times the copies that it must make', () => {
    const sums = { copied: 0, due: 0 };
    for (const slaves of [4, 6, 9, 15]) {
      for (let seed = 0; seed < 8; seed += 1) {
        const zoned = dealt(slaves, 3, `r${seed}-`);
        const newcomer = slaveId('guest');
        const withNewcomer = new Map(zoned).set(newcomer, 'zone-0');
        const ring = ringOf(zoned.keys(), 32);
        const options = { partitions: 256, replicas: 2, tokens: 32 };
        const before = placementOf(ring, options, zoned);
        placementOf(join(ring, newcomer, 32), options, withNewcomer).forEach((members, partition) => {
          sums.copied += members.filter((member) => before[partition]?.includes(member) === false).length;
          sums.due += Number(members.includes(newcomer));
        });
      }
    }
    expect(sums.copied / sums.due).to.be.at.most(2.6);
  });

  it('know a zone from the record of its slave', () => {
    const { slaves } = wireView(configuration(0, ''));
    const zonesAt = (more: object) =>
      new Set(slaves.map((one) => locationOf({ ...one, host: 'h', ...more }).zone));
    expect([...zonesAt({ zone: 'rack-1' })]).to.deep.equal(['rack-1']);
    expect([...zonesAt({})], 'its machine, without one').to.deep.equal(['machine h']);
  });
});
