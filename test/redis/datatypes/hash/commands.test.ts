/** The commands on hashes. */
import { expectTalk } from '../model.ts';

describe('the commands that read hashes', () => {
  it('answer with fields and values in their order', () => {
    expectTalk(`
      HSET h a 1 b 22           → 2
      HGET h b                  → "22"
      HMGET h b x a             → ["22" nil "1"]
      HVALS h                   → ["1" "22"]
      HLEN h                    → 2
      HEXISTS h a               → 1
      HEXISTS h x               → 0
      HSTRLEN h b               → 2
      HSTRLEN h x               → 0
      HSCAN h 0                 → ["0" ["a" "1" "b" "22"]]
      HSCAN h 7 MATCH b* COUNT 1 → ["0" ["b" "22"]]
    `);
  });

  it('take an absent key for an empty hash', () => {
    expectTalk(`
      HGETALL h             → {}
      HMGET h a b           → [nil nil]
      HLEN h                → 0
      HRANDFIELD h          → nil
      HRANDFIELD h -5       → []
      HSCAN h 0 FOO         → ["0" []]
      HSCAN h x             → ERR invalid cursor
      HSCAN h 18446744073709551616 → ERR invalid cursor
    `);
  });

  it('draw fields, which come again only if the count is below 0', () => {
    expectTalk(`
      HSET h a 1                        → 1
      HRANDFIELD h                      → "a"
      HRANDFIELD h 5                    → ["a"]
      HRANDFIELD h -3                   → ["a" "a" "a"]
      HRANDFIELD h -2 WITHVALUES        → [["a" "1"] ["a" "1"]]
      HRANDFIELD h 0                    → []
      HRANDFIELD h 1 FOO                → ERR syntax error
      HRANDFIELD h x                    → ERR value is not an integer or out of range
    `);
  });
});

describe('the commands that change hashes', () => {
  it('say how many fields are new, and keep the order of the others', () => {
    expectTalk(`
      HSET h a 1 b 2 a 3      → 2
      HSET h c 4 a 5          → 1
      HMSET h d 6             → OK
      HGETALL h               → {a:"5" b:"2" c:"4" d:"6"}
      HSETNX h a 7            → 0
      HSETNX h e 8            → 1
      HDEL h a a x b          → 2
      HKEYS h                 → ["c" "d" "e"]
      HSET h a                → ERR wrong number of arguments for 'hset' command
      HMSET h a 1 b           → ERR wrong number of arguments for 'hmset' command
    `);
  });

  it('add to numbers, and refuse what is none', () => {
    expectTalk(`
      HINCRBY h n 5                      → 5
      HINCRBY h n -7                     → -2
      HINCRBYFLOAT h n 10.5              → "8.5"
      HINCRBY h n 1                      → ERR hash value is not an integer
      HSET h n 9223372036854775807 t x   → 1
      HINCRBY h n 1                      → ERR increment or decrement would overflow
      HINCRBY h n x                      → ERR value is not an integer or out of range
      HINCRBYFLOAT h t 1                 → ERR hash value is not a float
      HINCRBYFLOAT h n x                 → ERR value is not a valid float
      HINCRBYFLOAT h n inf               → ERR value is NaN or Infinity
      HGET h n                           → "9223372036854775807"
    `);
  });
});
