/** How the votes of the metadata log are spread over zones (Z1 to Z3). */
import { expect } from 'chai';
import fc from 'fast-check';

import { storeId, type StoreId } from '../../../src/common/ids.ts';
import type { List } from '../../../src/common/metadata-log/votes.ts';
import { nextList, type Candidate, wantedVoters } from '../../../src/coordination/election/voter-choice.ts';
import { ServerGroup } from '../../support/fakes/server-group.ts';

/** More changes than any way from one set of five voters to another takes. */
const CHANGES_MAX = 12;

const store = (number: number): StoreId => storeId(number.toString(16).padStart(32, '0'));

const candidateIn = (zone: string, number: number, isServer = true): Candidate => ({
  voter: store(number),
  machine: `${number}`,
  zone,
  isServer,
  isLeaving: false,
});

interface Reign {
  readonly own: StoreId;
  readonly all: readonly Candidate[];
  readonly votersMax: number;
  /** The zone that has failed. */
  readonly down: string | undefined;
}

/** The votes when a leader has made all its changes. Absent servers with a vote stay candidates, and slaves do not. */
function settled(first: List, { own, all, votersMax, down }: Reign): List {
  const zones = new Map(all.map(({ voter, zone = '' }) => [voter, zone]));
  let list = first;
  for (let change = 0; change < CHANGES_MAX; change += 1) {
    const now = new Set(list);
    const away = all.filter(({ zone, isServer, voter }) => zone === down && isServer && now.has(voter));
    const candidates = [
      ...all.filter(({ zone }) => zone !== down),
      ...away.map((one) => ({ ...one, isAway: true })),
    ];
    const wanted = wantedVoters({ own, candidates, now, votersMax });
    const next = nextList(list, wanted, {
      only: undefined,
      away: away.map(({ voter }) => voter),
      zones,
    });
    if (next === undefined) return list;
    list = next;
  }
  return expect.fail('the votes never come to rest');
}

/** Three to five zones of one to five machines, in any order of their store ids. Most have a coordination server. */
const clusters = fc
  .array(fc.array(fc.constantFrom(true, true, true, false), { minLength: 1, maxLength: 5 }), {
    minLength: 3,
    maxLength: 5,
  })
  .map((zones) => zones.flatMap((machines, zone) => machines.map((isServer) => ({ zone, isServer }))))
  .chain((machines) => fc.shuffledSubarray(machines, { minLength: machines.length }))
  .map((machines) => machines.map(({ zone, isServer }, place) => candidateIn(`z${zone}`, place, isServer)));

/** Who leads next, and which zone is down meanwhile. */
const reigns = fc.array(fc.tuple(fc.nat(), fc.constantFrom(undefined, undefined, 'z0', 'z1', 'z2')), {
  minLength: 1,
});

describe('the votes in three zones or more', () => {
  it('give no zone a majority, whoever leads, and whichever zone has left and returned', () => {
    fc.assert(
      fc.property(clusters, fc.integer({ min: 3, max: 5 }), reigns, (all, votersMax, steps) => {
        let list: List | undefined;
        for (const [choice, down] of steps) {
          const servers = all.filter(({ isServer, zone }) => isServer && zone !== down);
          const own = servers[choice % servers.length]?.voter;
          if (own === undefined) continue;
          list = settled(list ?? [own], { own, all, votersMax, down });
          if (down !== undefined) continue;
          const zones = list.map((voter) => all.find((candidate) => candidate.voter === voter)?.zone);
          for (const zone of zones)
            expect(2 * zones.filter((one) => one === zone).length, zones.join()).to.be.below(zones.length);
        }
      }),
    );
  });

  it('count a voter that is awaited for its zone', () => {
    const candidates = [...'xxyz'].map((zone, place) => candidateIn(zone, place));
    const awaited = [{ voter: store(9), zone: 'x' }];
    const wanted = wantedVoters({ own: store(0), candidates, now: new Set(), votersMax: 5, awaited });
    expect(wanted).to.have.members([0, 2, 3, 9].map(store));
  });
});

describe('the votes of servers that name their zones', () => {
  const group = (zones: string, list: string): ServerGroup =>
    new ServerGroup({ list, votes: 'P', zones, isBeside: true }).start(list);

  it('are doubled for a server that is alone in its zone, and for the other such while that is away', () => {
    const servers = group('xxyz', 'PQRS');
    expect(servers.votes).to.equal('PQRRS');
    expect(servers.kill('R').votes).to.equal('PQRSS');
    expect(servers.start('R').kill('PQ').leader).to.be.oneOf(['R', 'S']);
  });

  it('stay with a zone that is down, although others have spare servers', () => {
    const servers = group('xxxyyyz', 'PQRSTUV');
    expect(servers.votes).to.equal('PQSTV');
    expect(servers.kill('V').votes).to.equal('PQSTV');
    expect(servers.start('V').kill('PQR').leader).not.to.equal(undefined);
  });

  it('go to a spare server of the same zone', () => {
    expect(group('xxxyyyz', 'PQRSTUV').kill('S').votes).to.equal('PQTUV');
  });

  it('are five in two zones, as without any', () => {
    expect(group('xxxxy', 'PQRST').votes).to.equal('PQRST');
  });
});
