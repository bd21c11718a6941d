import { expect } from 'chai';

import { diagnose } from '../../../src/status/diagnosis/diagnosis.ts';
import { networkFindings } from '../../../src/status/diagnosis/network.ts';
import { DOWN, observationsOf, type Scene } from './scenes.ts';

const HEALING = { state: 'healing', healing: { partitions: 1, copiedBytes: 0, bytesPerSecond: 0 } } as const;
const NO_QUORUM = { journal: { keepers: [], away: 2, critical: [], trouble: 'no quorum' } };
const DAMAGED = { slave: { damage: { why: 'a checksum', partitions: [0] } } };

const waiting = (partitions: number, readOnly: number, sinceMs: number, all = 256): Scene => ({
  status: { ...HEALING, partitions: all, waiting: { partitions, readOnly, sinceMs } },
});

const headlines: Readonly<Record<string, readonly [Scene, RegExp]>> = {
  'all is well': [{}, /^good healthy: every key has all its replicas$/],
  'only a clock is wrong': [{ b: { slave: { sick: 'clock' } } }, /^warn healthy: reads and writes go on$/],
  'a replica is missing, and a spare is there': [
    { b: DOWN, status: { ...HEALING, replicas: 2 } },
    /^warn healing/,
  ],
  'a replica is missing, and no machine is left': [{ b: DOWN, status: HEALING }, /^warn degraded: .* go on$/],
  'two machines are down, whatever was last written down': [
    { b: DOWN, c: DOWN, status: NO_QUORUM },
    /^bad unavailable: commands fail/,
  ],
  'the quorum is lost, but no machine with data': [
    { status: NO_QUORUM },
    /^unknown unknown: nothing fails over/,
  ],
  'a leader is being elected': [{ a: { server: { state: 'standby' } } }, /^unknown unknown/],
  'the cluster is new': [{ status: { state: 'unavailable' } }, /^unknown starting/],
  'the master is damaged': [{ a: DAMAGED }, /^bad read-only: .*DAMAGED/],
  'a replica is damaged': [{ b: DAMAGED }, /^warn healthy/],
  'the disk of the master is full': [
    { a: { slave: { space: 'low' } } },
    /^bad read-only: writes fail with NOSPACE/,
  ],
  'a move is under way, beside an error': [
    { b: DAMAGED, status: { move: { id: 'm', stage: 'in' } } },
    /^bad read-only: writes fail with READONLY/,
  ],
  'a dump is being loaded': [{ status: { dump: 'loading' } }, /^bad unavailable: .* fail with LOADING/],
  'writes are paused': [
    { a: { usage: { pause: { leftMs: 60_000, isForAll: false } } } },
    /^bad read-only: writes wait; reads go on/,
  ],
  'all commands are paused': [{ b: { usage: { pause: { leftMs: 1, isForAll: true } } } }, /^bad unavailable/],
  'partitions change hands': [waiting(12, 0, 30), /^warn healing: reads and writes go on$/],
  'partitions fail over': [
    waiting(1, 8, 1_200),
    /^warn healing: 1 of 256 partitions has been unavailable for up to 1.2 s, and 8 more are read-only;/,
  ],
  'followers have died': [waiting(0, 8, 340), /^warn healing: 8 of 256 partitions have been read-only/],
  'one Redis fails over': [waiting(1, 0, 340, 1), /^warn healing: reads and writes wait for a failover$/],
  'a slave is drained': [
    {
      status: {
        ...HEALING,
        partitions: 256,
        waiting: { partitions: 2, readOnly: 0, sinceMs: 340, isPlanned: true },
      },
    },
    /^warn healing: 2 of 256 .*; a planned move is in progress$/,
  ],
  'no failover comes': [waiting(0, 8, 60_000), /^bad read-only: writes fail in 8 of 256 partitions$/],
};

describe('the headline says what clients notice', () => {
  for (const [name, [scene, pattern]] of Object.entries(headlines))
    it(`when ${name}`, () => {
      const { tone, condition, effect } = diagnose(observationsOf(scene), networkFindings).headline;
      expect(`${tone} ${condition}: ${effect}`).to.match(pattern);
    });
});
