import { expect } from 'chai';

import { CheckedPageCache } from '../../../src/storage/prefetch/checked-page-cache.ts';

/** A file whose pages arrive so long after they were first asked for, and whose plain reads take so long. */
function fileWith(arrivalMs: number, readMs: number) {
  const asked = new Map<number, number>();
  const file = { now: 0, reads: 0 };
  const isAwaited = (position: number): boolean => {
    if (!asked.has(position)) asked.set(position, file.now);
    return file.now - asked.get(position) < arrivalMs;
  };
  const read = (): void => {
    file.reads += 1;
    file.now += readMs;
  };
  const cache = new CheckedPageCache({ isAwaited, close: () => undefined }, { now: () => file.now, read });
  /** How long a command waits for a page, which it does for a second at most. */
  const waitFor = (page: number): number => {
    const began = file.now;
    while (file.now < began + 1_000 && cache.isAwaited(page * 4_096, 4_096)) file.now += 1;
    return file.now - began;
  };
  return { file, waits: (...pages: number[]) => pages.map(waitFor) };
}

describe('prefetching', () => {
  it('stops where requested pages never arrive, and is tried again after ten minutes', () => {
    const { file, waits } = fileWith(Infinity, 0);
    expect(waits(1, 2, 3)).to.deep.equal([600, 0, 0]);
    file.now += 601_000;
    expect(waits(4, 5)).to.deep.equal([200, 0]);
  });

  it('goes on at a slow disk, which holds up the main loop once a minute at most', () => {
    const { file, waits } = fileWith(700, 500);
    expect(waits(...Array.from({ length: 50 }, (_, page) => page)).at(-1)).to.equal(700);
    expect(file.reads).to.equal(1);
  });

  it('reads nothing itself while pages arrive in time', () => {
    const { file, waits } = fileWith(150, 0);
    expect(waits(1, 2, 3, 4, 5, 6, 7, 8)).to.deep.equal(Array(8).fill(150));
    expect(file.reads).to.equal(0);
  });
});
