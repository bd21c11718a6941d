/** ZUNION, ZINTER, ZDIFF and their relatives. */
import { encodeCollection } from '../../../../src/redis/datatypes/collection.ts';
import { key } from '../../../../src/common/ids.ts';
import { argsOf, expectTalk, type Model } from '../model.ts';

const withSets = (): Model => expectTalk('ZADD y 1 a 2 b 3 c → 3\nZADD z 10 b 20 c 30 d → 3');

describe('the commands that combine sorted sets', () => {
  it('add the scores of a member, or take the smallest or largest, each with its weight', () => {
    expectTalk(
      `
      ZUNION 2 y z WITHSCORES                           → [["a" 1] ["b" 12] ["c" 23] ["d" 30]]
      ZINTER 2 y z WEIGHTS 2 -1 WITHSCORES              → [["c" -14] ["b" -6]]
      ZUNION 2 y z AGGREGATE MAX WEIGHTS 100 1 WITHSCORES → [["d" 30] ["a" 100] ["b" 200] ["c" 300]]
      ZINTER 2 y z AGGREGATE min                        → ["b" "c"]
      ZINTER 3 y z none                                 → []
      ZDIFF 2 y z WITHSCORES                            → [["a" 1]]
      ZINTERCARD 2 y z                                  → 2
      ZINTERCARD 2 y z LIMIT 1                          → 1
    `,
      withSets(),
    );
  });

  it('take infinity and its opposite together, or infinity without weight, for 0', () => {
    expectTalk(`
      ZADD y inf a inf b                                → 2
      ZADD z -inf a 5 b                                 → 2
      ZUNION 2 y z WITHSCORES                           → [["a" 0] ["b" Infinity]]
      ZUNION 1 y WEIGHTS 0 WITHSCORES                   → [["a" 0] ["b" 0]]
    `);
  });

  it('store the result in place of whatever is there, also of one of them', () => {
    expectTalk(
      `
      ZINTERSTORE y 2 y z                               → 2
      ZRANGE y 0 -1 WITHSCORES                          → [["b" 12] ["c" 23]]
      ZDIFFSTORE z 2 y z                                → 0
      EXISTS z                                          → 0
      SET s x                                           → OK
      ZUNIONSTORE s 2 y y                               → 2
      ZSCORE s b                                        → 24
    `,
      withSets(),
    );
  });

  it('give the members of an ordinary set the score 1', () => {
    const model = withSets();
    const value = encodeCollection({ type: 'set', isOutgrown: false, texts: argsOf('b x'), scores: [] });
    model.entries.set(key(Buffer.from('s')), { value, isCollection: true, expiresAt: 0 });
    expectTalk('ZUNION 2 s y WITHSCORES → [["a" 1] ["x" 1] ["b" 3] ["c" 3]]', model);
  });

  it('look at the keys before they read the options', () => {
    expectTalk(
      `
      ZUNION 0 y                                        → ERR at least 1 input key is needed for 'zunion' command
      ZDIFFSTORE x 3 y z                                → ERR syntax error
      ZDIFF 1 y WEIGHTS 1                               → ERR syntax error
      ZUNION 2 y z WEIGHTS 1 x                          → ERR weight value is not a float
      ZUNION 2 y z AGGREGATE x                          → ERR syntax error
      ZUNIONSTORE x 1 y WITHSCORES                      → ERR syntax error
      ZINTERCARD 1 y LIMIT -1                           → ERR LIMIT can't be negative
      SET s x                                           → OK
      ZUNION 2 y s FOO                                  → WRONGTYPE Operation against a key holding the wrong kind of value
    `,
      withSets(),
    );
  });

  it('count an infinite score with the weight 0 as 0, whichever set has it', () => {
    expectTalk(`
      ZADD a 1 m                                         → 1
      ZADD b inf m                                       → 1
      ZINTER 2 a b WEIGHTS 1 0 WITHSCORES                → [["m" 1]]
      ZINTER 2 b a WEIGHTS 0 1 WITHSCORES                → [["m" 1]]
      ZINTER 2 a b WEIGHTS 1 0 AGGREGATE MIN WITHSCORES  → [["m" 0]]
      ZINTER 2 a b WEIGHTS -1 0 AGGREGATE MAX WITHSCORES → [["m" 0]]
    `);
  });
});
