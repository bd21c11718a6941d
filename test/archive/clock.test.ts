import { expect } from 'chai';

import { ArchiveClock } from '../../src/archive/clock.ts';

const NOW = 1_800_000_000_000;
const HOUR = 3_600_000;

/** How wrong the time is after each round, in which all slaves are heard. A round has the errors of our clock and of theirs. */
function errorsAfter(...rounds: readonly (readonly number[])[]): readonly number[] {
  const clock = new ArchiveClock();
  return rounds.map(([own, ...slaves], monotonic) => {
    const reading = { monotonic, wall: NOW + monotonic + own };
    for (const [at, error] of slaves.entries())
      clock.hear(`s${at}`, NOW + monotonic + error, reading, reading);
    return clock.timeAt(reading) - NOW - monotonic;
  });
}

describe("the archiver's time", () => {
  it('is right beside one wrong clock, wherever that is', () => {
    for (const slaves of [2, 3, 4])
      for (let wrong = 0; wrong <= slaves; wrong += 1)
        for (const error of [HOUR, -HOUR]) {
          const round = Array.from({ length: slaves + 1 }, (_, at) => (at === wrong ? error : 0));
          expect(errorsAfter(round, round), round.join()).to.deep.equal([0, 0]);
        }
  });

  it('begins as that of a single slave, and follows no jump of only one of the two', () => {
    expect(errorsAfter([HOUR, 0], [0, 0], [0, HOUR], [HOUR, 0])).to.deep.equal([0, 0, 0, 0]);
  });

  it('runs at half speed after all clocks went back, until they have caught up', () => {
    const clock = new ArchiveClock();
    clock.begin(NOW + 10_000, { monotonic: 0, wall: NOW });
    const ahead = [0, 10_000, 20_000, 30_000].map((monotonic) =>
      clock.aheadMsAt({ monotonic, wall: NOW + monotonic }),
    );
    expect(ahead).to.deep.equal([10_000, 5_000, 0, 0]);
  });

  it('takes a slow reply for no wrong clock', () => {
    const clock = new ArchiveClock();
    const heard = { monotonic: 4_000, wall: NOW + 4_000 };
    clock.hear('s1', NOW + 5, { monotonic: 0, wall: NOW }, heard);
    expect(clock.timeAt(heard)).to.equal(heard.wall);
  });
});
