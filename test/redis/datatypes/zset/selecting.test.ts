/** ZRANGE and its relatives. */
import { expect } from 'chai';
import fc from 'fast-check';

import type { Reply } from '../../../../src/common/reply.ts';
import { expectTalk, Model, textOf } from '../model.ts';

const withSet = (): Model => expectTalk('ZADD z 1 a 2 b 3 c 4 d → 4');

describe('the commands that read a part of a sorted set', () => {
  it('take it by ranks, from either end', () => {
    expectTalk(
      `
      ZRANGE z 1 2                            → ["b" "c"]
      ZRANGE z -2 -1 WITHSCORES               → [["c" 3] ["d" 4]]
      ZRANGE z 0 1 REV                        → ["d" "c"]
      ZREVRANGE z -2 100                      → ["b" "a"]
      ZRANGE z -100 -5                        → []
      ZRANGE z 2 1                            → []
      ZRANGE z 0 x                            → ERR value is not an integer or out of range
    `,
      withSet(),
    );
  });

  it('take it by scores, the higher end first if it is reversed', () => {
    expectTalk(
      `
      ZRANGEBYSCORE z (1 3                    → ["b" "c"]
      ZREVRANGEBYSCORE z +inf (2 WITHSCORES   → [["d" 4] ["c" 3]]
      ZRANGE z 3 1 BYSCORE REV LIMIT 1 5      → ["b" "a"]
      ZRANGE z 1 3 BYSCORE REV                → []
      ZRANGEBYSCORE z 0 9 LIMIT -1 5          → []
      ZRANGEBYSCORE z 0 9 LIMIT 2 -1          → ["c" "d"]
      ZRANGEBYSCORE z 0 nan                   → ERR min or max is not a float
    `,
      withSet(),
    );
  });

  it('take it by names', () => {
    expectTalk(`
      ZADD z 0 a 0 b 0 c 0 aa                 → 4
      ZRANGEBYLEX z [aa +                     → ["aa" "b" "c"]
      ZREVRANGEBYLEX z (c - LIMIT 0 2         → ["b" "aa"]
      ZRANGE z + (aa BYLEX REV                → ["c" "b"]
      ZRANGEBYLEX z b +                       → ERR min or max not valid string range item
    `);
  });

  it('refuse options that make no sense together', () => {
    expectTalk(`
      ZRANGE z 0 1 LIMIT 0 1                  → ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX
      ZRANGE z - + BYLEX WITHSCORES           → ERR syntax error, WITHSCORES not supported in combination with BYLEX
      ZRANGE z 0 1 REV REV                    → ERR syntax error
      ZRANGE z 0 1 BYSCORE BYLEX              → ERR syntax error
      ZREVRANGE z 0 1 REV                     → ERR syntax error
      ZRANGEBYSCORE z 0 1 LIMIT 1             → ERR syntax error
      ZRANGESTORE y z 0 1 WITHSCORES          → ERR syntax error
    `);
  });

  it('store it in place of whatever is there', () => {
    expectTalk(
      `
      SET y x                                 → OK
      ZRANGESTORE y z 0 1 REV                 → 2
      ZRANGE y 0 -1 WITHSCORES                → [["c" 3] ["d" 4]]
      ZRANGESTORE z z (3 9 BYSCORE            → 1
      ZRANGE z 0 -1                           → ["d"]
      ZRANGESTORE z y 5 9                     → 0
      EXISTS z                                → 0
    `,
      withSet(),
    );
  });
});

describe('a part of a sorted set on many pages', () => {
  const SIZE = 500;
  const nameOf = (place: number): string => `${place}`.padStart(3, '0');
  const members = Array.from({ length: SIZE }, (_, place) => nameOf(place));
  const model = new Model();
  const ask = (...args: readonly string[]): Reply => model.answer(args.map((arg) => Buffer.from(arg)));

  before(() => {
    model.recordBytes = 0;
    ask('ZADD', 'scored', ...members.flatMap((member, score) => [`${score}`, member]));
    ask('ZADD', 'named', ...members.flatMap((member) => ['0', member]));
  });

  const end = fc.record({ at: fc.nat(SIZE + 1), isOpen: fc.boolean() });
  const limit = fc.oneof(
    fc.integer({ min: -2, max: SIZE + 1 }).map(String),
    fc.constantFrom('0', '1', '10', '9223372036854775807', '-9223372036854775808'),
  );

  it('is what a list would give between the same ends, whatever the limit', () => {
    fc.assert(
      fc.property(end, end, fc.boolean(), fc.tuple(limit, limit), (low, high, isReversed, limits) => {
        const isInside = (_: string, place: number): boolean =>
          place >= low.at + Number(low.isOpen) && place <= high.at - Number(high.isOpen);
        const inside = members.filter(isInside);
        const [from = 0, most = 0] = limits.map(Number);
        const wanted = (isReversed ? inside.reverse() : inside)
          .slice(from < 0 ? SIZE : from)
          .slice(0, most < 0 ? SIZE : most);
        const scores = [low, high].map(({ at, isOpen }) => `${isOpen ? '(' : ''}${at}`);
        const names = [low, high].map(({ at, isOpen }) => `${isOpen ? '(' : '['}${nameOf(at)}`);
        if (isReversed) for (const ends of [scores, names]) ends.reverse();
        const options = [...(isReversed ? ['REV'] : []), 'LIMIT', ...limits];
        for (const args of [
          ['scored', ...scores, 'BYSCORE', ...options],
          ['named', ...names, 'BYLEX', ...options],
        ]) {
          expect(textOf(ask('ZRANGE', ...args))).to.equal(textOf(wanted.map((name) => Buffer.from(name))));
          expect(ask('ZRANGESTORE', 'stored', ...args)).to.equal(wanted.length);
        }
      }),
    );
  });

  it('refuse an end of a range of scores that has no number', () => {
    expectTalk(
      `ZRANGEBYSCORE z ( +inf     → ERR min or max is not a float
       ZCOUNT z -inf ''           → ERR min or max is not a float
       ZREMRANGEBYSCORE z '' +inf → ERR min or max is not a float`,
      withSet(),
    );
  });
});
