/** BLPOP and its relatives where nobody waits. A real Redis gives the same errors, in the same order. */
import { expectTalk } from '../../datatypes/model.ts';

describe('a command that could wait', () => {
  it('takes what there is, and answers nil if there is nothing', () => {
    expectTalk(`
      RPUSH l a b c d e       → 5
      BLPOP none l 0          → ["l" "a"]
      BRPOP none l 0          → ["l" "e"]
      BLMPOP 0 2 none l LEFT COUNT 2 → ["l" ["b" "c"]]
      BLMOVE l m LEFT RIGHT 0 → "d"
      BLPOP l 0               → nil
      BRPOPLPUSH m l 0        → "d"
      BRPOPLPUSH m l 0        → nil
      ZADD z 1 x 2 y 3 w      → 3
      BZPOPMIN none z 0       → ["z" "x" 1]
      BZPOPMAX z 0            → ["z" "w" 3]
      BZMPOP 0 1 z MIN        → ["z" [["y" 2]]]
      BZMPOP 0 1 z MIN        → nil
    `);
  });

  it('says what is wrong with its arguments, then with its time, and then with its key', () => {
    const [badTime, wrongType] = [
      'ERR timeout is not a float or out of range',
      'WRONGTYPE Operation against a key holding the wrong kind of value',
    ];
    expectTalk(`
      SET s x                   → OK
      BLPOP s x                 → ${badTime}
      BLPOP s -1                → ERR timeout is negative
      BLPOP s inf               → ERR timeout is out of range
      BLPOP s 1                 → ${wrongType}
      BLMPOP x 0 a LEFT         → ERR numkeys should be greater than 0
      BLMPOP x 1 a UP           → ERR syntax error
      BLMPOP x 1 a LEFT         → ${badTime}
      BLMPOP 1 1 s LEFT         → ${wrongType}
      BLMOVE s b LEFT UP x      → ERR syntax error
      BLMOVE s b LEFT RIGHT x   → ${badTime}
      BRPOPLPUSH s b 1          → ${wrongType}
      BZPOPMIN s x              → ${badTime}
      BZMPOP x 1 s UP           → ERR syntax error
      BZMPOP 1 1 s MIN          → ${wrongType}
    `);
  });
});
