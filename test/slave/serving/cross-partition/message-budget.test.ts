import { expect } from 'chai';

import { COPIES_BYTES_MAX } from '../../../../src/redis/keyspace/locks/steps.ts';
import { MessageBudget } from '../../../../src/slave/serving/cross-partition/message-budget.ts';

describe('the budget of a message with steps', () => {
  it('is shared by its steps, each of which pays once', () => {
    const budget = new MessageBudget(100);
    const [first, second] = [{ partition: 1 }, { partition: 2 }];
    for (const replied of [70, 60]) expect(budget.charge(first, { copied: 5, replied })).to.equal(undefined);
    expect(budget.copiesFor(first).bytes).to.equal(COPIES_BYTES_MAX);
    expect(budget.copiesFor(second).bytes).to.equal(COPIES_BYTES_MAX - 5);
    expect(budget.charge(second, { copied: 0, replied: 41 }).text).to.match(/^LIMIT /);
    expect(budget.charge(second, { copied: 0, replied: 40 })).to.equal(undefined);
  });
});
