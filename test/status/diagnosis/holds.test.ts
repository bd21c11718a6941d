import { expect } from 'chai';

import { DOWN, linesOf } from './scenes.ts';

describe('a rebuild that waits for a dead machine beside a spare', () => {
  it('is named with the time that is left, and the command that ends it', () => {
    const b = { ...DOWN, slave: { ...DOWN.slave, graceLeftMs: 12_000 } };
    expect(linesOf({ b, status: { state: 'healing', replicas: 2 } }).at(-1)).to.match(
      /^warning replicas: .* the rebuild waits for b:6379, for another 12 s \(--rejoin-grace\) → .*forget b-6379 ends/,
    );
  });
});
