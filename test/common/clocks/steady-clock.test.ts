/** The wall clock without its slips, on clocks of our own. */
import { expect } from 'chai';

import { SteadyClock } from '../../../src/common/clocks/steady-clock.ts';

const SECOND = 1_000;
const HOUR = 3_600 * SECOND;

describe('a steady wall clock', () => {
  const time = { monotonic: 0, wall: 0, uptime: 0 };
  const clocks = { monotonic: () => time.monotonic, wall: () => time.wall, uptime: () => time.uptime };
  let steady: SteadyClock;
  /** What the right time is. */
  let right = 0;

  const pass = (ms: number, isAsleep = false): void => {
    if (!isAsleep) time.monotonic += ms;
    time.wall += ms;
    time.uptime += ms;
    right += ms;
  };

  /** Time passes, and somebody looks every second. */
  const watch = (seconds: number): void => {
    for (let second = 0; second < seconds; second += 1) {
      pass(SECOND);
      steady.now();
    }
  };

  beforeEach(() => {
    right = 1_700_000_000_000;
    Object.assign(time, { monotonic: 5_000, wall: right, uptime: 90_000 });
    steady = new SteadyClock(clocks);
    watch(3);
  });

  for (const hours of [1, 24]) {
    it(`never sees that the clock was ${hours} h ahead for half a minute, however often`, () => {
      for (const slip of [hours, hours]) {
        time.wall += slip * HOUR;
        for (let second = 0; second < 30; second += 1) {
          expect(steady.now()).to.equal(right);
          pass(SECOND);
        }
        time.wall -= slip * HOUR;
        expect(steady.now()).to.equal(right);
      }
    });

    it(`believes after a minute that it is ${hours} h later, and at once that it is not`, () => {
      time.wall += hours * HOUR;
      watch(60);
      expect(steady.now()).to.equal(right);
      watch(2);
      expect(steady.now()).to.equal(right + hours * HOUR);
      time.wall -= hours * HOUR;
      expect(steady.now()).to.equal(right);
    });

    it(`follows a clock that is set back by ${hours} h, and that returns soon`, () => {
      time.wall -= hours * HOUR;
      expect(steady.now()).to.equal(right - hours * HOUR);
      watch(20);
      time.wall += hours * HOUR;
      expect(steady.now()).to.equal(right);
    });
  }

  it('follows small corrections at once', () => {
    for (const ms of [800, -900, 1_000]) {
      time.wall += ms;
      right += ms;
      expect(steady.now()).to.equal(right);
    }
  });

  it('counts the time that the machine slept, also while the clock is ahead', () => {
    pass(8 * HOUR, true);
    expect(steady.now()).to.equal(right);
    time.wall += HOUR;
    watch(5);
    pass(2 * HOUR, true);
    expect(steady.now()).to.equal(right);
  });
});
