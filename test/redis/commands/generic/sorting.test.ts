/** SORT and SORT_RO: what a Redis 7.0 said. */
import type { Key } from '../../../../src/common/ids.ts';
import { KEY_BYTES_MAX } from '../../../../src/common/limits.ts';
import { expect } from 'chai';
import { expectTalk, Model, textOf } from '../../datatypes/model.ts';

describe('SORT', () => {
  it('sorts lists, sets and sorted sets by the numbers that their elements spell', () => {
    expectTalk(`
      RPUSH l 10 9 -1.5 0x10 1e1    → 5
      SORT l                        → ["-1.5" "9" "10" "1e1" "0x10"]
      SORT l DESC                   → ["0x10" "1e1" "10" "9" "-1.5"]
      SORT l ASC LIMIT 1 2          → ["9" "10"]
      SADD s 3 inf -inf 007         → 4
      SORT s                        → ["-inf" "3" "007" "inf"]
      ZADD z 1 30 2 20 3 10         → 3
      SORT_RO z                     → ["10" "20" "30"]
      SORT nothing                  → []
    `);
  });

  it('refuses what is no number, unless it is sorted as text', () => {
    const no = "ERR One or more scores can't be converted into double";
    expectTalk(`
      RPUSH l 2 10 x       → 3
      SORT l               → ${no}
      SORT l ALPHA         → ["10" "2" "x"]
      SORT l ALPHA DESC    → ["x" "2" "10"]
      MSET w_2 nan w_x 1   → OK
      SORT l BY w_*        → ${no}
      RPUSH tiny 1e-310    → 1
      SORT tiny            → ${no}
      RPUSH empty '' 1     → 2
      SORT empty           → ["" "1"]
    `);
  });

  it('sorts by what a pattern finds, and where that is the same, by the elements', () => {
    expectTalk(`
      RPUSH l a b c d                → 4
      MSET w_a 3 w_b 1 w_d 1         → OK
      SORT l BY w_*                  → ["c" "b" "d" "a"]
      SORT l BY w_* DESC LIMIT 0 3   → ["a" "d" "b"]
      HSET o_a w 1                   → 1
      HSET o_c w 2                   → 1
      SORT l BY o_*->w               → ["b" "d" "a" "c"]
      SORT l BY o_*                  → ["a" "b" "c" "d"]
      SORT l BY w_*->w               → ["a" "b" "c" "d"]
    `);
  });

  it('puts elements without a text first, and keeps the order of those with the same', () => {
    expectTalk(`
      RPUSH l d c b a               → 4
      MSET w_d x w_b x              → OK
      SORT l BY w_* ALPHA           → ["c" "a" "d" "b"]
      SORT l BY w_* ALPHA DESC      → ["d" "b" "c" "a"]
    `);
  });

  it('answers with what patterns find for each element', () => {
    expectTalk(`
      RPUSH l 2 1                             → 2
      MSET name_1 one x2-> two                → OK
      HSET o_2 name deux                      → 1
      SORT l GET name_* GET #                 → ["one" "1" nil "2"]
      SORT l GET o_*->name                    → [nil "deux"]
      SORT l GET o_* GET name_*->name         → [nil nil nil nil]
      SORT l GET x*->                         → [nil "two"]
      SORT l GET name_1 LIMIT 0 1             → [nil]
      SORT l GET name_* STORE to              → 2
      LRANGE to 0 -1                          → ["one" ""]
    `);
  });

  it('leaves lists and sorted sets as they are BY something without a star', () => {
    expectTalk(`
      RPUSH l b c a                       → 3
      SORT l BY nosort                    → ["b" "c" "a"]
      SORT l BY nosort DESC LIMIT 0 2     → ["a" "c"]
      ZADD z 1 c 2 a 3 b                  → 3
      SORT z BY nosort                    → ["c" "a" "b"]
      SORT z BY nosort DESC LIMIT 1 5     → ["a" "c"]
      SORT z BY nosort BY w_*             → ["c" "a" "b"]
      SADD s b a 10 9                     → 4
      SORT s BY nosort STORE to           → 4
      LRANGE to 0 -1                      → ["10" "9" "a" "b"]
    `);
  });

  it('takes any limit', () => {
    expectTalk(`
      RPUSH l 3 1 2                               → 3
      SORT l LIMIT -5 2                           → ["1" "2"]
      SORT l LIMIT 1 -7                           → ["2" "3"]
      SORT l LIMIT 3 1                            → []
      SORT l LIMIT 1 0                            → []
      SORT l LIMIT 1 9223372036854775807          → ["2" "3"]
      SORT l LIMIT 0 1 LIMIT 2 1                  → ["3"]
      SORT l LIMIT 0 9223372036854775808          → ERR value is not an integer or out of range
    `);
  });

  it('stores a list in place of whatever was there, and deletes it if there is nothing', () => {
    expectTalk(`
      RPUSH l 3 1 2                  → 3
      SET to x EX 100                → OK
      SORT l STORE other STORE to    → 3
      LRANGE to 0 -1                 → ["1" "2" "3"]
      TTL to                         → -1
      EXISTS other                   → 0
      SORT l DESC STORE l            → 3
      LRANGE l 0 -1                  → ["3" "2" "1"]
      SORT nothing STORE to          → 0
      EXISTS to                      → 0
    `);
  });

  it('refuses strange arguments first, and then what has no elements', () => {
    const strange = ['FOO', 'BY', 'GET', 'STORE', 'LIMIT 1', 'ASC 1'];
    const wrong = 'WRONGTYPE Operation against a key holding the wrong kind of value';
    expectTalk(`
      SET k 1             → OK
      HSET h f 1          → 1
      SORT k              → ${wrong}
      SORT h BY nosort    → ${wrong}
      ${strange.map((args) => `SORT k ${args}    → ERR syntax error`).join('\n')}
      SORT_RO k STORE to  → ERR syntax error
    `);
  });

  it('refuses patterns that lead to another partition, and has stored nothing then', () => {
    const model = Object.assign(new Model(), { holds: (name: Key) => !name.startsWith('far') });
    const elsewhere =
      "ERR a BY or GET key of SORT is not in the sorted key's partition: use the same {tag} in all keys";
    expectTalk(
      `
      RPUSH l 2 1                    → 2
      SORT l BY near_* GET near_*    → [nil nil]
      SORT l BY far_*                → ${elsewhere}
      SORT l GET # GET far_* STORE l → ${elsewhere}
      LRANGE l 0 -1                  → ["2" "1"]
    `,
      model,
    );
  });

  it('has a time limit only in a script, for all the keys that its patterns find', () => {
    let looks = 0;
    const timer = () => () => (looks += 1) > 5;
    const model = Object.assign(new Model(), { timer });
    expectTalk(
      `
      RPUSH l 1 2 3                         → 3
      SORT l                                → ["1" "2" "3"]
      SORT l BY w_*                         → ["1" "2" "3"]
      SORT l GET w_*                        → [nil nil nil]
    `,
      model,
    );
    looks = 0;
    const twice = "redis.call('sort','l','by','w_*') return redis.pcall('sort','l','by','w_*')";
    expect(textOf(model.answer(['EVAL', twice, '0'].map((arg) => Buffer.from(arg))))).to.match(
      /^ERR the script takes too much time .*--script-time-limit/,
    );
  });

  it('finds nothing where a key would be too long', () => {
    const long = 'x'.repeat(KEY_BYTES_MAX);
    expectTalk(`
      RPUSH l ${long}        → 1
      SORT l BY w_* GET w_*  → [nil]
    `);
  });

  it('answers with no more than fits', () => {
    const model = new Model();
    const [long, large] = [Array.from({ length: 2_000 }, () => 'x'), 'y'.repeat(2 << 20)];
    const replyTo = (...args: readonly string[]): string =>
      textOf(model.answer(args.map((arg) => Buffer.from(arg))));
    replyTo('RPUSH', 'l', ...long);
    replyTo('SET', 'wx', large);
    const gets = Array.from({ length: 5_000 }, () => ['GET', '#']).flat();
    for (const args of [
      gets,
      ['GET', 'w*'],
      ['BY', 'w*', 'ALPHA'],
      ['GET', 'w*', 'LIMIT', '0', '300', 'STORE', 'to'],
    ])
      expect(replyTo('SORT', 'l', 'ALPHA', ...args)).to.match(
        /^LIMIT a command's result is limited to 512 MiB/,
      );
  });
});
