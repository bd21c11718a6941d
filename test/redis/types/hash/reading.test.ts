/** HGET and its relatives. */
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
