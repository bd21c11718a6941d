/** SDIFF, SINTER, SUNION and their relatives. */
import { expectTalk, type Model } from '../model.ts';

const withSets = (): Model =>
  expectTalk(`
    SADD a 1 2 3 4  → 4
    SADD b 3 4 5    → 3
    SADD c 4        → 1
  `);

describe('the commands that combine sets', () => {
  it('take an absent key for an empty set', () => {
    expectTalk(
      `
      SDIFF a b c             → ~["1" "2"]
      SDIFF a none            → ~["1" "2" "3" "4"]
      SDIFF none a            → ~[]
      SINTER a b c            → ~["4"]
      SINTER a none           → ~[]
      SUNION a b none         → ~["1" "2" "3" "4" "5"]
      SINTERCARD 2 a b        → 2
      SINTERCARD 2 a b LIMIT 1 → 1
      SINTERCARD 2 a b LIMIT 0 → 2
    `,
      withSets(),
    );
  });

  it('store the result in place of whatever was there, or delete that', () => {
    expectTalk(
      `
      EXPIRE a 100            → 1
      SDIFFSTORE a a b        → 2
      SMEMBERS a              → ~["1" "2"]
      TTL a                   → -1
      SET s x                 → OK
      SUNIONSTORE s a c       → 3
      SMEMBERS s              → ~["1" "2" "4"]
      SINTERSTORE s a c       → 0
      EXISTS s                → 0
    `,
      withSets(),
    );
  });

  it('refuse what is no set, and numbers that make no sense', () => {
    expectTalk(
      `
      SET s x                 → OK
      SUNION a s              → WRONGTYPE Operation against a key holding the wrong kind of value
      SINTERSTORE a none s    → WRONGTYPE Operation against a key holding the wrong kind of value
      SCARD a                 → 4
      SINTERCARD 0 a          → ERR numkeys should be greater than 0
      SINTERCARD 2 a          → ERR Number of keys can't be greater than number of args
      SINTERCARD 1 a LIMIT -1 → ERR LIMIT can't be negative
      SINTERCARD 1 a LIMIT    → ERR syntax error
    `,
      withSets(),
    );
  });
});
