import { expect } from 'chai';

import { Failure } from '../../../src/common/reply.ts';
import { type OrderName, orderOf } from '../../../src/coordination/membership/order-args.ts';

function orderIn(text: string) {
  const [name = '', ...args] = text.split(' ');
  return orderOf(name.toLowerCase() as OrderName, args, 256);
}

describe("an operator's arguments", () => {
  it('are an order, in capitals or not', () => {
    expect(orderIn('DRAIN s1')).to.deep.equal({ kind: 'drain', slave: 's1' });
    expect(orderIn('forget s1')).to.deep.equal({ kind: 'forget', slave: 's1' });
    expect(orderIn('veto s1 on')).to.deep.equal({ kind: 'veto', slave: 's1', isOn: true });
    expect(orderIn('VETO s1 OFF')).to.deep.equal({ kind: 'veto', slave: 's1', isOn: false });
    expect(orderIn('forfeit 3 0 3 yes-lose-data')).to.deep.equal({ kind: 'forfeit', partitions: [3, 0] });
  });

  for (const text of [
    'DRAIN',
    'DRAIN a b',
    'DRAIN ../etc',
    'FORGET',
    'VETO',
    'VETO s1',
    'VETO s1 perhaps',
    'VETO s1 ON OFF',
    'FORFEIT',
    'FORFEIT 3',
    'FORFEIT YES-LOSE-DATA',
    'FORFEIT 256 YES-LOSE-DATA',
    'FORFEIT -1 YES-LOSE-DATA',
    'FORFEIT 3 x YES-LOSE-DATA',
    'FORFEIT YES-LOSE-DATA 3',
  ]) {
    it(`are turned down: ${text}`, () => {
      const found = orderIn(text);
      expect(found).to.be.instanceOf(Failure);
      expect(found instanceof Failure ? found.text : '').to.match(/^ERR [^\r\n]+$/);
    });
  }
});
