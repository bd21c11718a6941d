/** ZREM, ZPOPMIN and their relatives. */
import { expect } from 'chai';

import { NO_LIST } from '../../../../src/common/reply.ts';
import { argsOf, expectTalk, type Model } from '../model.ts';

const withSet = (): Model => expectTalk('ZADD z 1 a 2 b 3 c 4 d 5 e → 5');

describe('the commands that remove from sorted sets', () => {
  it('say how many members are gone, and delete the key with the last one', () => {
    expectTalk(
      `
      ZREM z a a x                      → 1
      ZREMRANGEBYRANK z -1 -1           → 1
      ZREMRANGEBYSCORE z (2 3           → 1
      ZREMRANGEBYSCORE z 2 x            → ERR min or max is not a float
      ZRANGE z 0 -1                     → ["b" "d"]
      ZREMRANGEBYLEX z - +              → 2
      EXISTS z                          → 0
      ZREM z a                          → 0
    `,
      withSet(),
    );
  });

  it('answer with what they take, in one list if no count is given', () => {
    expectTalk(
      `
      ZPOPMIN z                         → ["a" 1]
      ZPOPMAX z 2                       → [["e" 5] ["d" 4]]
      ZPOPMIN z 0                       → []
      ZPOPMIN z -1                      → ERR value is out of range, must be positive
      ZPOPMIN z 1 2                     → ERR syntax error
      ZPOPMAX z 9                       → [["c" 3] ["b" 2]]
      ZPOPMAX z                         → []
      EXISTS z                          → 0
    `,
      withSet(),
    );
  });

  it('take from the first of several sets that has any', () => {
    const model = expectTalk(
      `
      ZMPOP 2 none z MAX COUNT 2        → ["z" [["e" 5] ["d" 4]]]
      ZMPOP 2 none z MIN                → ["z" [["a" 1]]]
      ZMPOP 0 z MIN                     → ERR numkeys should be greater than 0
      ZMPOP 1 z MIN COUNT 0             → ERR count should be greater than 0
      ZMPOP 1 z MIN COUNT 1 COUNT 1     → ERR syntax error
      ZMPOP 3 z MIN                     → ERR syntax error
      SET s x                           → OK
      ZMPOP 2 s z MIN                   → WRONGTYPE Operation against a key holding the wrong kind of value
    `,
      withSet(),
    );
    expect(model.answer(argsOf('ZMPOP 1 none MIN'))).to.equal(NO_LIST);
  });
});
