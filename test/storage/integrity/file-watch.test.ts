/** When a store looks at its files. */
import { expect } from 'chai';

import { FileWatch, type Watched } from '../../../src/storage/integrity/file-watch.ts';
import type { EventLoop } from '../../../src/storage/platform.ts';
import { HandClock } from '../../support/fakes/hand-clock.ts';

const HOUR_MS = 3_600_000;

describe('the watch over the files of a store', () => {
  it('looks for a deleted file every second, however rare its other checks are', () => {
    const clock = new HandClock();
    const lookedAt: number[] = [];
    // Within the first hour, the watch needs only the store's name check and the loop's timers.
    const store = { checkName: () => void lookedAt.push(clock.time) } as Watched;
    const watch = new FileWatch(store, clock as unknown as EventLoop, HOUR_MS);
    for (let step = 0; step < 30; step += 1) clock.advance(100);
    watch.stop();
    expect(lookedAt).to.deep.equal([1_000, 2_000, 3_000]);
  });
});
