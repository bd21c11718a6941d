/** The commands on lists. */
import { expectTalk } from '../model.ts';

describe('the commands that read lists', () => {
  it('count from the left, and from the right below 0', () => {
    expectTalk(`
      RPUSH l a b c d     → 4
      LLEN l              → 4
      LINDEX l 0          → "a"
      LINDEX l -1         → "d"
      LINDEX l 4          → nil
      LRANGE l 1 2        → ["b" "c"]
      LRANGE l -2 -1      → ["c" "d"]
      LRANGE l -9 9       → ["a" "b" "c" "d"]
      LRANGE l 2 1        → []
      LRANGE l 0 -9       → []
    `);
  });

  it('find the places of an element from either end', () => {
    expectTalk(`
      RPUSH l a b a c a               → 5
      LPOS l a                        → 0
      LPOS l x                        → nil
      LPOS l a RANK 2                 → 2
      LPOS l a RANK -9223372036854775808 → ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807
      LPOS l a RANK -1                → 4
      LPOS l a RANK -2 COUNT 0        → [2 0]
      LPOS l a COUNT 2                → [0 2]
      LPOS l a COUNT 0 MAXLEN 3       → [0 2]
      LPOS l x COUNT 0                → []
      LPOS l a COUNT -1               → ERR COUNT can't be negative
      LPOS l a MAXLEN x               → ERR MAXLEN can't be negative
      LPOS l a RANK                   → ERR syntax error
    `);
  });

  it('take an absent key for an empty list', () => {
    expectTalk(`
      LLEN l          → 0
      LINDEX l x      → nil
      LRANGE l 0 -1   → []
      LRANGE l 0 x    → ERR value is not an integer or out of range
      LPOS l a        → nil
    `);
  });
});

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
