/** LPUSH and its relatives. */
import { expectTalk } from '../model.ts';

describe('the commands that change lists', () => {
  it('add at either end, one after the other', () => {
    expectTalk(`
      LPUSHX l a        → 0
      RPUSHX l a        → 0
      EXISTS l          → 0
      LPUSH l a b       → 2
      RPUSH l c d       → 4
      LPUSHX l e        → 5
      RPUSHX l f        → 6
      LRANGE l 0 -1     → ["e" "b" "a" "c" "d" "f"]
    `);
  });

  it('replace and add in the midst', () => {
    expectTalk(`
      LINSERT l BEFORE a x    → 0
      LSET l 0 x              → ERR no such key
      RPUSH l a b a           → 3
      LINSERT l after a x     → 4
      LINSERT l BEFORE b y    → 5
      LINSERT l BEFORE none z → -1
      LINSERT l NEAR b z      → ERR syntax error
      LSET l -1 c             → OK
      LSET l 5 d              → ERR index out of range
      LSET l x d              → ERR value is not an integer or out of range
      LRANGE l 0 -1           → ["a" "x" "y" "b" "c"]
    `);
  });

  it('delete what is equal, from either end', () => {
    expectTalk(`
      RPUSH l a b a c a a   → 6
      LREM l 1 a            → 1
      LREM l -2 a           → 2
      LREM l 0 x            → 0
      LRANGE l 0 -1         → ["b" "a" "c"]
      LREM l 0 a            → 1
      LTRIM l -1 -1         → OK
      LRANGE l 0 -1         → ["c"]
      LTRIM l 1 0           → OK
      EXISTS l              → 0
      LTRIM l 0 0           → OK
      LTRIM l 0 x           → ERR value is not an integer or out of range
    `);
  });
});
