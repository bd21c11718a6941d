import { expect } from 'chai';

import { limitMemoryTo, scaledToMemory } from '../../../src/common/memory/limits.ts';
import { ResultBudget } from '../../../src/redis/keyspace/result-budget.ts';

const MIB = 1 << 20;

describe('limits that follow the memory', () => {
  afterEach(() => limitMemoryTo(Infinity));

  it('are halved as often as the memory is, from 2 GiB down to 256 MiB', () => {
    const limits = [65_536, 2_048, 1_950, 1_536, 1_024, 512, 256, 64].map((memory) => {
      limitMemoryTo(memory * MIB);
      return scaledToMemory(64);
    });
    expect(limits).to.deep.equal([64, 64, 64, 32, 32, 16, 8, 8]);
  });

  it('follow a heap that is small for its machine', () => {
    limitMemoryTo(24_000 * MIB, 256 * MIB);
    expect(scaledToMemory(64)).to.equal(16);
  });

  it('refuse a reply that a larger server gathers', () => {
    new ResultBudget().add(200 * MIB);
    limitMemoryTo(512 * MIB);
    expect(() => new ResultBudget().add(200 * MIB)).to.throw('under 2 GiB');
  });
});
