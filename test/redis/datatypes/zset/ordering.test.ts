/** The order of members that were combined. */
import { expect } from 'chai';
import fc from 'fast-check';

import { inOrder } from '../../../../src/redis/datatypes/zset/ordering.ts';

const text = fc.string({ unit: fc.constantFrom('\0', 'a', '\xff'), maxLength: 9 });
const scored = fc.record({ text, score: fc.constantFrom(-Infinity, -0, 0, 1, Infinity) });

describe('members in order', () => {
  it('are by score, and then by their bytes, however they begin', () => {
    fc.assert(
      fc.property(text, fc.uniqueArray(scored, { selector: (one) => one.text }), (prefix, given) => {
        const all = given.map((one) => ({
          member: Buffer.from(prefix + one.text, 'latin1'),
          score: one.score,
        }));
        const found = inOrder(
          all.map(({ member }) => member),
          all.map(({ score }) => score),
        );
        expect(found).to.deep.equal(
          all.sort((a, b) => a.score - b.score || Buffer.compare(a.member, b.member)),
        );
      }),
    );
  });

  it('are so too if they are many, with scores of any sign and size', () => {
    const score = fc.oneof(
      fc.double({ noNaN: true }),
      fc.nat(9).map((last) => 2 ** 40 + last),
      fc.constantFrom(-0, 0),
    );
    fc.assert(
      fc.property(fc.array(score, { minLength: 300, maxLength: 400 }), (scores) => {
        const members = scores.map((_, at) => Buffer.from(`${at}`));
        const all = members.map((member, at) => ({ member, score: scores[at] }));
        expect(inOrder(members, scores)).to.deep.equal(
          all.sort((a, b) => a.score - b.score || Buffer.compare(a.member, b.member)),
        );
      }),
      { numRuns: 10 },
    );
  });
});
