/** ZSCORE, ZRANK, ZCOUNT and their relatives. */
import { expectTalk, Model } from '../model.ts';

describe('the commands that look at sorted sets', () => {
  it('find members, and count them', () => {
    expectTalk(`
      ZADD z 1 a 2 b 2 c 0.1 d          → 4
      ZCARD z                           → 4
      ZSCORE z d                        → 0.1
      ZMSCORE z a x c                   → [1 nil 2]
      ZRANK z c                         → 3
      ZREVRANK z c                      → 0
      ZRANK z x                         → nil
      ZREVRANK z x                      → nil
      ZCOUNT z 1 2                      → 3
      ZCOUNT z (1 +inf                  → 2
      ZCOUNT z 2 1                      → 0
      ZCOUNT z x 1                      → ERR min or max is not a float
      ZSCAN z 0 MATCH [ad]              → ["0" ["d" "0.1" "a" "1"]]
      ZSCAN z 0 MATCH [ad] NOSCORES     → ["0" ["d" "a"]]
      ZRANK z d WITHSCORE               → [0 0.1]
      ZRANK z d SCORE                   → ERR syntax error
      ZADD names 0 a 0 b 0 c            → 3
      ZLEXCOUNT names - +               → 3
      ZLEXCOUNT names (a [c             → 2
      ZLEXCOUNT names a +               → ERR min or max not valid string range item
    `);
  });

  for (const [form, recordBytes] of [
    ['in a record', Infinity],
    ['on pages', 0],
  ] as const)
    it(`tell scores apart between which there is no other, ${form}`, () => {
      const greatest = '1.7976931348623157e308';
      expectTalk(
        `
        ZADD z -inf a -5e-324 b 0 c 5e-324 d ${greatest} e inf f → 6
        ZCOUNT z -inf -0                  → 3
        ZCOUNT z (-0 +inf                 → 3
        ZCOUNT z (-inf (-5e-324           → 0
        ZCOUNT z -5e-324 (0               → 1
        ZCOUNT z (-5e-324 5e-324          → 2
        ZCOUNT z (${greatest} +inf        → 1
        ZCOUNT z (-inf (inf               → 4
        ZCOUNT z (inf +inf                → 0
      `,
        Object.assign(new Model(), { recordBytes }),
      );
    });

  it('take an absent key for an empty set', () => {
    expectTalk(`
      ZCARD z                           → 0
      ZSCORE z a                        → nil
      ZMSCORE z a b                     → [nil nil]
      ZCOUNT z -inf +inf                → 0
      ZRANDMEMBER z                     → nil
      ZRANDMEMBER z 3                   → []
    `);
  });

  it('draw members, which come again only if the count is below 0', () => {
    expectTalk(`
      ZADD z 1 a                        → 1
      ZRANDMEMBER z                     → "a"
      ZRANDMEMBER z 5                   → ["a"]
      ZRANDMEMBER z -2 WITHSCORES       → [["a" 1] ["a" 1]]
      ZRANDMEMBER z 1 FOO               → ERR syntax error
      ZRANDMEMBER z -9223372036854775807 WITHSCORES → ERR value is out of range
      SET s x                           → OK
      ZSCORE s a                        → WRONGTYPE Operation against a key holding the wrong kind of value
    `);
  });
});
