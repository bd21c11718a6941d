import { expect } from 'chai';

import type { Track } from '../../src/archive/objects.ts';
import { Replay } from '../../src/archive/replay.ts';
import { EMPTY } from '../../src/common/util/empty.ts';
import { MemoryScratch } from '../support/archive/memory-scratch.ts';

const HEAD = { cluster: '', level: 1 };
const TRACK: Track = { epoch: 2, seq: 4, since: 0, complete: 10_000, time: 9_000, aheadMs: 0 };

function replayOf(track: Partial<Track>): void {
  const manifest = { ...HEAD, tracks: [TRACK], highest: [4], settings: { time: 0 } };
  const replay = new Replay(new MemoryScratch(), manifest, Infinity);
  replay.takeSegment({ ...HEAD, frames: [], tracks: [{ ...TRACK, ...track }] }, EMPTY);
}

describe("a replay that goes on in another archiver's branch", () => {
  it('passes over what that had earlier', () => {
    expect(() => replayOf({ seq: 3, complete: 8_000 })).not.to.throw();
  });

  it('refuses a log that was taken back', () => {
    expect(() => replayOf({ seq: 3, complete: 20_000 })).to.throw('different logs');
  });

  it('takes the users of its time from several changes in one segment', () => {
    const manifest = { ...HEAD, tracks: [TRACK], highest: [4], settings: { time: 0 } };
    const replay = new Replay(new MemoryScratch(), manifest, 20_000);
    const [first, second, settings] = [11_000, 12_000, 30_000].map((time) => ({ time, users: `${time}` }));
    replay.takeSegment(
      { ...HEAD, frames: [], tracks: [TRACK], settings, earlierSettings: [first, second] },
      EMPTY,
    );
    expect(replay.settings).to.equal(second);
  });

  it('refuses a partition that was forfeited', () => {
    expect(() => replayOf({ since: 9 })).to.throw('forfeited');
  });
});
