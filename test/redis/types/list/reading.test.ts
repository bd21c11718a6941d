/** LRANGE and its relatives. */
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
