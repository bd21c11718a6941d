/** When a slave's disk counts as nearly full, and how often it is looked at. */
import { expect } from 'chai';

import { reserveOf } from '../../../src/common/disk-space.ts';
import { isLowSpace, watchDiskSpace } from '../../../src/slave/io/disk-space.ts';
import { HandClock } from '../../support/fakes/hand-clock.ts';

const MIB = 1_048_576;
const GIB = 1_024 * MIB;

describe('the reserve of disk space', () => {
  it('is 1 % of the disk, within 128 MiB and 1 GiB', () => {
    expect(reserveOf(GIB)).to.equal(128 * MIB);
    expect(reserveOf(50_000 * MIB)).to.equal(500 * MIB);
    expect(reserveOf(10_000_000 * MIB)).to.equal(GIB);
  });

  it('is an eighth of a disk below 1 GiB', () => {
    expect(reserveOf(96 * MIB)).to.equal(12 * MIB);
  });

  it('is touched below it, and left a quarter above it', () => {
    expect([101, 100, 99].map((free) => isLowSpace(free, 100, false))).to.deep.equal([false, false, true]);
    expect([99, 124, 125].map((free) => isLowSpace(free, 100, true))).to.deep.equal([true, true, false]);
  });
});

describe('a watch on disk space', () => {
  /** A disk of 100 GiB, with a reserve of 1 GiB. */
  const disk = { free: 50 * GIB, reusable: 0, held: 0, error: undefined as Error | undefined };
  const told: (boolean | string)[] = [];
  let clock: HandClock;
  let stop: () => void;

  beforeEach(() => {
    told.length = 0;
    clock = new HandClock();
    disk.free = 50 * GIB;
    disk.reusable = disk.held = 0;
    stop = watchDiskSpace({
      dir: '/data',
      onChange: (isLow) => told.push(isLow),
      onError: (error) => told.push(error.message),
      reusableBytes: () => disk.reusable,
      heldBytes: () => disk.held,
      clock,
      read: (_, done) => done(disk.error, { blocks: 100 * GIB, bavail: disk.free, bsize: 1 }),
    });
  });

  it('reports each change, and nothing else', () => {
    for (const free of [40, 0.5, 0.4, 1.1, 2, 3, 0.1]) {
      disk.free = free * GIB;
      clock.ring();
    }
    expect(told).to.deep.equal([false, true, false, true]);
  });

  it('counts unused pages of the store as free, while half the reserve is free on the disk itself', () => {
    const lows = (
      [
        [0.9, 0],
        [0.9, 0.3],
        [0.9, 40],
        [0.55, 40],
        [0.45, 40],
        [0.55, 40],
      ] as const
    ).map(([free, reusable]) => {
      Object.assign(disk, { free: free * GIB, reusable: reusable * GIB });
      clock.ring();
      return told.at(-1);
    });
    expect(lows).to.deep.equal([true, true, false, false, true, false]);
  });

  it('counts what waits in memory as written', () => {
    Object.assign(disk, { free: 1.1 * GIB, held: 0.2 * GIB });
    clock.ring();
    expect(told).to.deep.equal([false, true]);
  });

  it('looks again before the space can have been used up', () => {
    const waits = [50, 11, 3, 0.5].map((free) => {
      disk.free = free * GIB;
      clock.ring();
      const [next] = clock.timers;
      return Math.round(((next?.at ?? NaN) - clock.now()) / 1_000);
    });
    expect(waits).to.deep.equal([25, 5, 1, 1]);
  });

  it('counts in the blocks of the file system, which may be far smaller than those of a transfer', () => {
    stop();
    told.length = 0;
    const stats = { blocks: 262_144, bavail: 25_600, bsize: MIB, frsize: 4_096 };
    const onError = (): never => expect.fail('it can be read');
    stop = watchDiskSpace({
      dir: '/data',
      clock,
      onError,
      onChange: (isLow) => told.push(isLow),
      read: (_, done) => done(undefined, stats),
    });
    expect(told).to.deep.equal([true]);
  });

  it('says how many bytes of writes fit, which the log and the tables both take', () => {
    const rooms: number[] = [];
    for (const [free, reusable] of [
      [50, 0],
      [2.25, 0],
      [0.75, 3],
      [0.1, 3],
    ] as const)
      watchDiskSpace({
        dir: '/data',
        clock,
        onError: () => expect.fail('it can be read'),
        onChange: () => undefined,
        onRoom: (bytes) => rooms.push(bytes / GIB),
        reusableBytes: () => reusable * GIB,
        read: (_, done) => done(undefined, { blocks: 100 * GIB, bavail: free * GIB, bsize: 1 }),
      });
    expect(rooms).to.deep.equal([Infinity, 1, 0.5, 0]);
  });

  it('reports an error, and goes on', () => {
    disk.error = new Error('no such disk');
    clock.ring();
    disk.error = undefined;
    disk.free = 0;
    clock.ring();
    expect(told).to.deep.equal([false, 'no such disk', true]);
  });

  it('ends when it is told to', () => {
    stop();
    expect(clock.timers).to.deep.equal([]);
  });
});
