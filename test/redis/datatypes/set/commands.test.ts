/** The commands on sets. */
import { expectTalk } from '../model.ts';

describe('the commands that read a set', () => {
  it('answer with its members', () => {
    expectTalk(`
      SADD s a b 1          → 3
      SMEMBERS s            → ~["a" "b" "1"]
      SCARD s               → 3
      SISMEMBER s a         → 1
      SMISMEMBER s a x 1    → [1 0 1]
      SSCAN s 0 MATCH [ab]  → ["0" ["a" "b"]]
    `);
  });

  it('draw members, which come again only if the count is below 0', () => {
    expectTalk(`
      SRANDMEMBER s       → nil
      SRANDMEMBER s 2     → []
      SADD s a            → 1
      SRANDMEMBER s       → "a"
      SRANDMEMBER s 2     → ["a"]
      SRANDMEMBER s -2    → ["a" "a"]
      SRANDMEMBER s x     → ERR value is not an integer or out of range
      SRANDMEMBER s 1 2   → ERR syntax error
    `);
  });
});

describe('the commands that change the members of a set', () => {
  it('say how many came or went', () => {
    expectTalk(`
      SADD s a b a      → 2
      SADD s b c        → 1
      SREM s a x a      → 1
      SMEMBERS s        → ~["b" "c"]
      SREM s b c        → 2
      EXISTS s          → 0
    `);
  });

  it('move a member that is there', () => {
    expectTalk(`
      SADD a 1 2        → 2
      SMOVE a b 1       → 1
      SMOVE a b 1       → 0
      SMOVE a a 2       → 1
      SMOVE a b 2       → 1
      EXISTS a          → 0
      SMEMBERS b        → ~["1" "2"]
      SET s x           → OK
      SMOVE a s 1       → 0
      SMOVE b s 1       → WRONGTYPE Operation against a key holding the wrong kind of value
    `);
  });

  it('take random members away', () => {
    expectTalk(`
      SPOP s            → nil
      SPOP s 3          → ~[]
      SADD s a b c      → 3
      SPOP s 0          → ~[]
      SPOP s 9          → ~["a" "b" "c"]
      EXISTS s          → 0
      SPOP s -1         → ERR value is out of range, must be positive
      SPOP s 1 2        → ERR syntax error
      SADD s a          → 1
      SPOP s            → "a"
    `);
  });

  it('keep integers as an intset, up to 512', () => {
    const integers = (from: number, to: number): string =>
      Array.from({ length: to - from }, (_, index) => from + index).join(' ');
    expectTalk(`
      SADD s ${integers(0, 512)}    → 512
      OBJECT ENCODING s             → "intset"
      SADD s 512                    → 1
      OBJECT ENCODING s             → "hashtable"
      SREM s 512                    → 1
      OBJECT ENCODING s             → "hashtable"
      SADD t 1 01                   → 2
      OBJECT ENCODING t             → "listpack"
    `);
  });
});
