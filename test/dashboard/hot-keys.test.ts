import { expect } from 'chai';

import { hotKeysIn } from '../../src/dashboard/hot-keys.ts';

const replyOf = (isActive: number, ratio: number, ...keys: readonly (string | number)[]) => [
  Object.entries({
    'tracking-active': isActive,
    'sample-ratio': ratio,
    'net-bytes-all-commands-all-slots': 100,
    'collection-duration-ms': 1_000 * ratio,
    'by-net-bytes': keys,
  }).flat(),
];

describe('the hot keys of several servers', () => {
  it('add up, with samples scaled to all commands', () => {
    const replies = [replyOf(1, 1, 'a', 60, 'b', 40), { nil: true } as const, replyOf(0, 10, 'b', 6)];
    expect(hotKeysIn(replies)).to.deep.equal({
      results: 2,
      active: 1,
      tookMs: 10_000,
      byTime: [],
      byBytes: [
        { key: 'b', amount: 100, share: 0.5 },
        { key: 'a', amount: 60, share: 0.3 },
      ],
    });
  });
});
