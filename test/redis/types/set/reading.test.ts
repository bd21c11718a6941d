/** SMEMBERS and its relatives. */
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
