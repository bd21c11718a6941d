/** ZADD and ZINCRBY. */
import { expectTalk } from '../model.ts';

describe('the commands that add to sorted sets', () => {
  it('say how many members are new, or with CH how many have changed', () => {
    expectTalk(`
      ZADD z 2 b 1 a 1 c                → 3
      ZADD z 5 a 2 b 3 d                → 1
      ZADD z CH 6 a 2 b 4 e             → 2
      ZADD z NX 9 a 9 f                 → 1
      ZADD z XX CH 8 a 9 g              → 1
      ZADD z GT CH 7 a 3 b              → 1
      ZADD z LT CH 7 a 4 b              → 1
      ZRANGE z 0 -1 WITHSCORES          → [["c" 1] ["b" 3] ["d" 3] ["e" 4] ["a" 7] ["f" 9]]
      ZADD none XX 1 a                  → 0
      EXISTS none                       → 0
    `);
  });

  it('answer with the score if they increment it, or with nothing if an option forbids it', () => {
    expectTalk(`
      ZINCRBY z 1.5 a                   → 1.5
      ZADD z INCR 2 a                   → 3.5
      ZADD z NX INCR 2 a                → nil
      ZADD z GT INCR -2 a               → nil
      ZADD z XX INCR 2 b                → nil
      ZINCRBY z inf a                   → Infinity
      ZINCRBY z -inf a                  → ERR resulting score is not a number (NaN)
      ZSCORE z a                        → Infinity
    `);
  });

  it('change nothing if anything is wrong', () => {
    expectTalk(`
      ZADD z 1 a x b                    → ERR value is not a valid float
      ZADD z nan a                      → ERR value is not a valid float
      ZADD z 1 a 2                      → ERR syntax error
      ZADD z NX XX 1                    → ERR syntax error
      ZADD z NX XX x a                  → ERR XX and NX options at the same time are not compatible
      ZADD z GT LT 1 a                  → ERR GT, LT, and/or NX options at the same time are not compatible
      ZADD z INCR 1 a 2 b               → ERR INCR option supports a single increment-element pair
      EXISTS z                          → 0
      SET s x                           → OK
      ZADD s x a                        → ERR value is not a valid float
      ZADD s 1 a                        → WRONGTYPE Operation against a key holding the wrong kind of value
    `);
  });
});
