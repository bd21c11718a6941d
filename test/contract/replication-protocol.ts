/**
 * What every replication protocol promises, whatever happens to its slaves: the suite that makes a
 * protocol a protocol.
 *
 * Clients write and read in a small world; slaves crash, pause, are cut apart; the coordination
 * server comes and goes; frames are lost, repeated and reordered. Whatever was acknowledged is
 * there, nothing is read that could not be, no partition has two authorities, and when the
 * trouble is over the cluster is healthy and answers for every key.
 */
import { expect } from 'chai';

import { type Replication, traits } from '../../src/common/replication.ts';
import type { FaultKind } from '../simulation/fault-kinds.ts';
import { ALL_FAULTS, planOf } from '../simulation/plan.ts';
import { planWith } from '../simulation/situations.ts';
import { attempt, complaintOf, type Outcome } from '../simulation/trial.ts';
import { QUIET, type Weather } from '../simulation/weather.ts';
import { inTurn } from '../support/seeds.ts';

const WILD: Weather = { lostPercent: 2, twicePercent: 3, latePercent: 5 };

interface Chapter {
  readonly title: string;
  readonly kinds: readonly FaultKind[];
  /** The faults that every plan has, whatever its seed draws. */
  readonly required?: readonly FaultKind[];
  readonly weather: Weather;
  readonly isCore?: true;
}

const CHAPTERS: readonly Chapter[] = [
  {
    title: 'slaves that die and come back',
    kinds: ['crash', 'crash-two'],
    required: ['crash'],
    weather: QUIET,
    isCore: true,
  },
  {
    title: 'slaves that sleep longer than their promises',
    kinds: ['pause', 'sleep', 'hang'],
    required: ['sleep'],
    weather: QUIET,
  },
  {
    title: 'slaves that cannot reach each other',
    kinds: ['cut', 'cut-one-way', 'cut-off'],
    required: ['cut'],
    weather: QUIET,
  },
  {
    title: 'a coordination server that dies in the middle of things',
    kinds: ['crash-coordination', 'pause-coordination', 'crash'],
    required: ['crash-coordination'],
    weather: QUIET,
  },
  { title: 'processes that starve', kinds: ['starve', 'crash'], required: ['starve'], weather: QUIET },
  {
    title: 'strangers at all ports, and words that come a second time',
    kinds: ['stranger', 'repeat', 'crash', 'break-control', 'crash-coordination'],
    required: ['stranger', 'repeat'],
    weather: QUIET,
  },
  {
    title: 'everything going down at once',
    kinds: ['crash-all', 'crash-coordination'],
    required: ['crash-all'],
    weather: QUIET,
  },
  {
    title: 'slaves that join while others die',
    kinds: ['join', 'crash', 'pause'],
    required: ['join', 'crash'],
    weather: QUIET,
  },
  {
    title: 'disks that are slow, full, wiped, or lie',
    kinds: ['slow-disk', 'full-disk', 'veto', 'failing-disk', 'wipe', 'old-copy', 'flipped-byte'],
    required: ['slow-disk', 'full-disk', 'wipe', 'failing-disk'],
    weather: QUIET,
  },
  {
    title: 'frames that are lost, repeated and reordered',
    kinds: ['crash', 'pause', 'break-link'],
    weather: WILD,
  },
  { title: 'all of it together', kinds: ALL_FAULTS, weather: WILD, isCore: true },
];

const TROUBLED_MS = 6_000;

/** The gate runs the core chapters with three copies, and the deep tier the rest, with one count of copies in turn. */
type Part = 'core' | 'rest';

export function replicationProtocolContract(
  replication: Replication,
  seeds: readonly number[],
  part: Part,
): void {
  describe(`${replication} keeps the replication contract`, () => {
    for (const [at, { title, kinds, required = [], weather, isCore }] of CHAPTERS.entries()) {
      const counts = (traits[replication].isSelfGoverned ? [3] : [2, 3]).filter(
        (replicas) => part === (isCore && replicas === 3 ? 'core' : 'rest'),
      );
      for (const replicas of inTurn(seeds[0] + at, counts, counts.length)) {
        it(`through ${title}, with ${replicas} copies`, () => {
          const choice = { replication, slaves: 4, replicas, weather, kinds, troubledMs: TROUBLED_MS };
          for (const seed of seeds) judge(attempt(planWith(seed, choice, required)), seed);
        });
      }
    }

    if (part === 'core') return;
    it('tells the same story twice from the same seed', () => {
      const plan = planOf(seeds[0], { replication, weather: WILD, troubledMs: TROUBLED_MS });
      expect(attempt(plan)).to.deep.equal(attempt(plan));
    });
  });
}

function judge(outcome: Outcome, seed: number): void {
  expect(complaintOf(outcome), `seed ${seed}\n${outcome.story.join('\n')}`).to.equal(undefined);
  expect(outcome.acknowledged, 'something happened at all').to.be.greaterThan(20);
}
