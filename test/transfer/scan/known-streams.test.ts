import { expect } from 'chai';

import { KnownStreams } from '../../../src/transfer/scan/known-streams.ts';
import type { Key } from '../../../src/common/ids.ts';

const [A, B] = ['a', 'b'] as [Key, Key];

describe('the known streams', () => {
  it('forget a key that is no stream any more, and have room for another', () => {
    const streams = new KnownStreams(100);
    streams.note(0, A, 7);
    streams.note(0, A, undefined);
    streams.note(1, B, 8);
    expect([streams.keysIn(0), streams.keysIn(1), streams.checksumOf(1, B)]).to.deep.equal([[], [B], 8]);
  });

  it('must be searched for once they are too many', () => {
    const streams = new KnownStreams(100);
    for (const key of [A, B]) streams.note(0, key, 7);
    expect([streams.keysIn(0), streams.checksumOf(0, B)]).to.deep.equal([undefined, undefined]);
  });
});
