/** LPOP and its relatives. */
import { expectTalk } from '../model.ts';

describe('the commands that take elements out of lists', () => {
  it('begin at their end, and leave no empty list', () => {
    expectTalk(`
      RPUSH l a b c d e f   → 6
      LPOP l                → "a"
      RPOP l                → "f"
      LPOP l 0              → []
      RPOP l 2              → ["e" "d"]
      LPOP l 9              → ["b" "c"]
      EXISTS l              → 0
      LPOP l                → nil
      LPOP l -1             → ERR value is out of range, must be positive
      RPOP l 1 2            → ERR wrong number of arguments for 'rpop' command
    `);
  });

  it('take them from the first list that is there', () => {
    expectTalk(`
      RPUSH b 1 2 3               → 3
      LMPOP 2 a b LEFT            → ["b" ["1"]]
      LMPOP 2 a b right COUNT 9   → ["b" ["3" "2"]]
      LMPOP 0 a LEFT              → ERR numkeys should be greater than 0
      LMPOP 1 a LEFT COUNT 0      → ERR count should be greater than 0
      LMPOP 1 a LEFT COUNT        → ERR syntax error
      LMPOP 2 a LEFT              → ERR syntax error
    `);
  });

  it('move them to another list, or to the other end of their own', () => {
    expectTalk(`
      RPUSH a 1 2 3             → 3
      LMOVE a b LEFT RIGHT      → "1"
      RPOPLPUSH a b             → "3"
      LRANGE b 0 -1             → ["3" "1"]
      LMOVE b b RIGHT LEFT      → "1"
      LRANGE b 0 -1             → ["1" "3"]
      LMOVE a b LEFT LEFT       → "2"
      EXISTS a                  → 0
      RPOPLPUSH a b             → nil
      LMOVE a b LEFT UP         → ERR syntax error
    `);
  });

  it('take nothing if the destination is no list', () => {
    expectTalk(`
      RPUSH a 1       → 1
      SET s x         → OK
      RPOPLPUSH a s   → WRONGTYPE Operation against a key holding the wrong kind of value
      LLEN a          → 1
    `);
  });
});
