/** HSET and its relatives. */
import { expectTalk } from '../model.ts';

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
