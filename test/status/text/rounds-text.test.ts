import { expect } from 'chai';

import { roundsText, tornLines } from '../../../src/status/text/rounds-text.ts';
import { statusOf } from '../diagnosis/scenes.ts';

const COUNTS = { completed: 2, jobs: 5, abandoned: 1 };

const ringWithout = (partition: number) => ({ partitions: 2, lost: [{ partition, slaves: [] }] });

const withSeals = (old: number, lost = 0) =>
  statusOf({
    status: ringWithout(lost),
    a: { usage: { seals: { partitions: 1, old, oldestMs: 5_000 * old } } },
  });

describe('the line about rounds in the status', () => {
  it('sums up all conductors, and is left out if nothing has happened', () => {
    const usage = { rounds: { ...COUNTS, running: { ms: 3 } } };
    expect(roundsText(statusOf({ a: { usage }, b: { usage } }))).to.equal(
      'rounds: 4 with 10 jobs, 2 abandoned',
    );
    expect(roundsText(statusOf())).to.equal(undefined);
  });

  it('names what holds up the running round, and what has held up the slowest', () => {
    const rounds = {
      ...COUNTS,
      running: { ms: 300, slaves: ['s2'] },
      slowest: { ms: 12_000, command: 'KEYS' },
    };
    expect(roundsText(statusOf({ a: { usage: { rounds } } }))).to.match(
      /; one has run for 300 ms, held up by slave s2; the slowest .* took 12 s, held up by KEYS$/,
    );
  });

  it('has the age of the oldest seal', () => {
    expect(roundsText(withSeals(1))).to.equal('rounds: 1 old seal, of up to 5000 ms');
  });
});

describe('what a forfeit would tear', () => {
  it('counts the seals that wait for partition 0', () => {
    expect(tornLines(withSeals(1), [0]).join()).to.match(/^1 seal in other partitions would be dropped/);
    expect(tornLines(withSeals(1, 1), [0, 1]).join()).to.match(/^transactions .* keep their writes/);
  });

  it('is nothing only if all other partitions have reported', () => {
    expect(tornLines(withSeals(0), [0]).join()).to.include('no other partition was waiting');
    for (const status of [statusOf({ status: ringWithout(0) }), { ...withSeals(0), partitions: 3 }])
      expect(tornLines(status, [0]).join()).to.match(/^1 other partition has not reported: it is unknown/);
  });
});
