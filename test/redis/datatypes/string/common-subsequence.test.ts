/** LCS. */
import { Pairs } from '../../../../src/common/reply.ts';
import { expect } from 'chai';

import { argsOf, expectTalk } from '../model.ts';

describe('LCS', () => {
  it('says what two values have in common, or how much', () => {
    expectTalk(`
      MSET a ohmytext b mynewtext → OK
      LCS a b               → "mytext"
      LCS a b LEN           → 6
      LCS a none            → ""
      LCS a b LEN IDX       → ERR If you want both the length and indexes, please just use IDX.
    `);
  });

  it('or where its pieces lie, those that are long enough', () => {
    const model = expectTalk('MSET a ohmytext b mynewtext → OK');
    const reply = model.answer(argsOf('LCS a b IDX MINMATCHLEN 4 WITHMATCHLEN'));
    expect(reply).to.deep.equal(
      new Pairs([
        ['matches', [[[4, 7], [5, 8], 4]]],
        ['len', 6],
      ]),
    );
  });

  it('takes values as long as Redis does, and refuses longer ones', () => {
    const model = expectTalk(`
      SETRANGE a 11583 x    → 11584
      SETRANGE b 11583 y    → 11584
      LCS a b LEN           → 11583
      APPEND a x            → 11585
    `);
    expectTalk(
      'LCS a b → ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len',
      model,
    );
  });
});
