import { expect } from 'chai';

import type { World } from '../../../src/transfer/context.ts';
import { Reporter } from '../../../src/transfer/move/reporter.ts';
import type { MoveProgress } from '../../../src/transfer/move/progress.ts';

/** 20 s of copying, 10 s in which the lag shrinks, and a hold-up from 40 s to 50 s. */
function progressAt(nowMs: number): MoveProgress {
  if (nowMs < 20_000) return { phase: 'copying', keys: nowMs, keysInAll: 20_000, lagMs: undefined };
  const lagMs = nowMs < 30_000 ? 30_000 - nowMs : nowMs < 50_000 ? Math.max(0, nowMs - 40_000) : 0;
  return { phase: 'following', keys: 0, keysInAll: 0, lagMs };
}

async function shown(isTerminal: boolean, columns = 100): Promise<{ out: string[]; err: string[] }> {
  const [stop, out, err] = [new AbortController(), [] as string[], [] as string[]];
  let nowMs = 0;
  const world = {
    terminal: { err: isTerminal, columns: () => columns },
    out: (text: string) => Promise.resolve(void out.push(text.trimEnd())),
    err: (text: string) => void err.push(text),
    monotonicMs: () => nowMs,
    sleep: (ms: number) => Promise.resolve((nowMs += ms) > 60_000 ? stop.abort() : undefined),
  } as unknown as World; // It needs no more.
  const mover = {
    get progress(): MoveProgress {
      return progressAt(nowMs);
    },
  };
  await new Reporter({ world, json: false }).follow(mover, stop.signal);
  return { out, err };
}

describe('the progress of a move', () => {
  it('is a line now and then without a terminal, and none while it has caught up', async () => {
    expect(await shown(false)).to.deep.equal({
      out: [
        'copying  0%  0 keys',
        'copying  50%  10000 keys  about 10 s left',
        'following  lag 10.0 s',
        'caught up',
        'behind by more than 5.0 s',
        'following  lag 5.0 s',
        'caught up',
      ],
      err: [],
    });
  });

  it('is a bar on a terminal, with the lag and an estimate', async () => {
    const { out, err } = await shown(true);
    expect(out).to.deep.equal(['caught up', 'behind by more than 5.0 s', 'caught up']);
    expect(err).to.include(
      `\rcopying  [${'#'.repeat(15)}${'.'.repeat(15)}]   50%  10000 keys  about 10 s left\x1b[K`,
    );
    expect(err).to.include('\rfollowing  lag 5.0 s  about 5 s left\x1b[K');
  });

  it('fits a narrow terminal', async () => {
    expect((await shown(true, 30)).err).to.include('\rcopying  50%  10000 keys  abo\x1b[K');
  });
});
