/** When slaves tell the gateway what becomes of keys, and who waits for it. */
import { expect } from 'chai';

import { slaveId } from '../../src/common/ids.ts';
import { ChangeSubscription } from '../../src/gateway/change-subscription.ts';

const [S1, S2] = [slaveId('s1'), slaveId('s2')];

describe('listening for what becomes of keys', () => {
  let asked: string[];
  let missed: number;
  let lost: string[];
  let begun: string[];
  let deadlines: (() => void)[];
  let changeSubscription: ChangeSubscription;

  beforeEach(() => {
    [asked, missed, lost, begun, deadlines] = [[], 0, [], [], []];
    changeSubscription = new ChangeSubscription({
      ask: (slave, isWanted) => asked.push(`${slave} ${isWanted ? 'on' : 'off'}`),
      after: (_, then) => deadlines.push(then),
      missed: () => (missed += 1),
      lost: (slave) => lost.push(slave),
    });
    changeSubscription.opened(S1);
    changeSubscription.opened(S2);
  });

  const begin = (who: string): void => changeSubscription.begin(() => begun.push(who));

  it('begins when all slaves have agreed', () => {
    expect(asked).to.deep.equal([]);
    begin('anna');
    begin('berta');
    expect(asked).to.deep.equal(['s1 on', 's2 on']);
    changeSubscription.agreed(S1);
    expect([changeSubscription.isOn, begun]).to.deep.equal([false, []]);
    changeSubscription.agreed(S2);
    expect([changeSubscription.isOn, begun]).to.deep.equal([true, ['anna', 'berta']]);
    begin('clara');
    expect(begun).to.include('clara');
    expect(missed).to.equal(0);
  });

  describe('has lost events', () => {
    const BOTH = new Set([S1, S2]);

    beforeEach(() => {
      changeSubscription.follow(BOTH, new Set([S1]));
      begin('anna');
      for (const slave of BOTH) changeSubscription.agreed(slave);
    });

    function breakLink(slave: typeof S1): void {
      changeSubscription.closed(slave);
      changeSubscription.opened(slave);
      changeSubscription.agreed(slave);
    }

    it("when an owner's link breaks and when it is back, but not a follower's", () => {
      for (const slave of BOTH) breakLink(slave);
      expect(lost).to.deep.equal([S1, S1]);
    });

    it('when the link of a former owner breaks, whose last reports may have been on it', () => {
      changeSubscription.follow(BOTH, new Set([S2]));
      expect(lost).to.deep.equal([]);
      changeSubscription.closed(S1);
      expect(lost).to.deep.equal([S1]);
    });

    it('when a slave that became an owner without a link is declared dead, but not when it returns', () => {
      changeSubscription.closed(S2);
      changeSubscription.follow(BOTH, new Set([S2]));
      changeSubscription.follow(new Set([S1]), new Set([S2]));
      changeSubscription.follow(BOTH, new Set([S1]));
      breakLink(S2);
      expect(lost).to.deep.equal([S2]);
    });
  });

  it('does not wait for those who go, nor for ever', () => {
    begin('anna');
    changeSubscription.agreed(S1);
    changeSubscription.closed(S2);
    expect(begun).to.deep.equal(['anna']);
    changeSubscription.end();
    changeSubscription.opened(S2);
    begin('berta');
    deadlines.at(-1)();
    expect(begun).to.deep.equal(['anna', 'berta']);
    changeSubscription.agreed(S2);
    expect(missed, 'what was read meanwhile may have changed').to.equal(1);
  });

  it('says when something may have been missed: a slave went, or is new', () => {
    begin('anna');
    deadlines.at(-1)();
    changeSubscription.closed(S1);
    expect(missed).to.equal(1);
    changeSubscription.opened(S1);
    expect(asked.at(-1)).to.equal('s1 on');
    changeSubscription.agreed(S1);
    expect(missed).to.equal(2);
  });

  it("keeps a client waiting past an earlier client's deadline, and then misses nothing", () => {
    changeSubscription.follow(new Set([S1, S2]), new Set([S1]));
    begin('anna');
    for (const slave of [S1, S2]) changeSubscription.agreed(slave);
    changeSubscription.end();
    begin('berta');
    deadlines[0]();
    expect(begun).to.deep.equal(['anna']);
    for (const slave of [S1, S2]) changeSubscription.agreed(slave);
    expect([begun, missed, lost]).to.deep.equal([['anna', 'berta'], 0, []]);
  });

  it('ends, and begins anew', () => {
    begin('anna');
    deadlines.at(-1)();
    asked = [];
    changeSubscription.end();
    changeSubscription.end();
    expect(asked).to.deep.equal(['s1 off', 's2 off']);
    begin('berta');
    expect(changeSubscription.isOn).to.equal(false);
  });
});
