import { expect } from 'chai';

import { storageLimits } from '../../../src/storage/limits.ts';
import { InlineFlush } from '../../../src/storage/wal/inline-flush.ts';

/** `flush` returns how many of so many flushes may block. */
function disk() {
  const policy = new InlineFlush(storageLimits().fastFlushesMin);
  let allReads = 0;
  return (count: number, { reads = 2, tookMs = 0.3 } = {}): number => {
    let inline = 0;
    for (let done = 0; done < count; done += 1) {
      inline += Number(policy.begin((allReads += reads)));
      policy.end(tookMs);
    }
    return inline;
  };
}

describe('a flush in the main thread', () => {
  it('is allowed for a lone writer, once the disk has shown that it is fast', () => {
    const flush = disk();
    expect([flush(100), flush(10)]).to.deep.equal([0, 10]);
  });

  it('is never allowed on a slow disk', () => {
    expect(disk()(10_000, { tookMs: 3 })).to.equal(0);
  });

  it('is not allowed while others want anything, nor right afterwards', () => {
    const flush = disk();
    flush(100);
    expect([flush(50, { reads: 4 }), flush(4), flush(1)]).to.deep.equal([0, 0, 1]);
  });

  it('is not allowed for long after the disk has stalled', () => {
    const flush = disk();
    flush(100);
    flush(1, { tookMs: 300 });
    expect([flush(3_000), flush(1)]).to.deep.equal([0, 1]);
  });
});
