/** Numbered items: the same as a map from rising numbers, whatever is done to it. */
import { expect } from 'chai';
import fc from 'fast-check';

import { SequenceBuffer } from '../../../src/common/util/sequence-buffer.ts';

type Move =
  | { readonly kind: 'add' | 'skip'; readonly times: number }
  /** Takes those at these places among the waiting ones, and some that are long gone. */
  | { readonly kind: 'take'; readonly places: readonly number[] };

const move: fc.Arbitrary<Move> = fc.oneof(
  fc.record({
    kind: fc.constantFrom('add' as const, 'skip' as const),
    times: fc.integer({ min: 1, max: 90 }),
  }),
  fc.record({
    kind: fc.constant('take' as const),
    places: fc.array(fc.nat({ max: 200 }), { maxLength: 120 }),
  }),
);

describe('numbered items', () => {
  it('are found under their numbers until they are taken, however many come and go', () => {
    fc.assert(
      fc.property(fc.array(move, { maxLength: 14 }), (moves) => {
        const items = new SequenceBuffer<string>();
        const twin = new Map<number, string>();
        let next = 0;
        for (const one of moves) {
          if (one.kind === 'take') {
            for (const place of one.places) {
              const number = [...twin.keys()][place] ?? place;
              expect(items.take(number)).to.equal(twin.get(number));
              twin.delete(number);
            }
            continue;
          }
          for (let time = 0; time < one.times; time += 1, next += 1) {
            expect(items.next).to.equal(next);
            if (one.kind === 'skip') expect(items.skip()).to.equal(next);
            else {
              expect(items.add(`item ${next}`)).to.equal(next);
              twin.set(next, `item ${next}`);
            }
          }
        }
        expect(items.size).to.equal(twin.size);
        expect([...items]).to.deep.equal([...twin.values()]);
        for (let number = 0; number < next + 3; number += 1)
          expect(items.get(number)).to.equal(twin.get(number));
      }),
    );
  });
});
