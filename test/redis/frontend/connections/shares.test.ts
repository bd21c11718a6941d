import { expect } from 'chai';

import { SharedBudget, BudgetShare } from '../../../../src/redis/frontend/connections/shares.ts';

describe('a share of what may be open', () => {
  const join = (pool: SharedBudget, ...owns: readonly number[]): readonly BudgetShare[] =>
    owns.map((own) => {
      const share = new BudgetShare(pool);
      share.note(own);
      return share;
    });
  const mostOf = (shares: readonly BudgetShare[]): readonly number[] => shares.map(({ most }) => most);

  it('is all for who is alone', () => {
    expect(mostOf(join(new SharedBudget(1_000, 16), 400))).to.deep.equal([1_000]);
  });

  it('is what others leave free while they have little', () => {
    expect(mostOf(join(new SharedBudget(1_000, 16), 900, 1, 1))).to.deep.equal([998, 1_000 / 3, 1_000 / 3]);
  });

  it('is the same for all when they want more than there is', () => {
    expect(mostOf(join(new SharedBudget(1_000, 16), 900, 100, 0))).to.deep.equal([900, 500, 1_000 / 3]);
    expect(mostOf(join(new SharedBudget(1_000, 16), 250, 250, 250, 250))).to.deep.equal([250, 250, 250, 250]);
  });

  it('is never less than a usual pipeline', () => {
    const shares = join(new SharedBudget(1_000, 16), ...Array.from({ length: 500 }, () => 2));
    expect(new Set(mostOf(shares))).to.deep.equal(new Set([16]));
  });

  it('is free again for others when its connection has nothing open', () => {
    const [first, second] = join(new SharedBudget(1_000, 16), 500, 500);
    first?.note(0);
    expect(second?.most).to.equal(1_000);
  });
});
