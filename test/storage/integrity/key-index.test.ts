/** The index of the tables' keys agrees with a map, whatever is set and deleted. */
import { expect } from 'chai';
import fc from 'fast-check';

import { FACTOR_BYTES, headOf, KeyIndex } from '../../../src/storage/integrity/key-index.ts';
import { below, prng } from '../../../src/common/util/prng.ts';

function indexOf(seed: number, bytesMax = Infinity): KeyIndex {
  const random = prng(seed);
  return new KeyIndex(Buffer.from(Array.from({ length: FACTOR_BYTES }, () => below(random, 256))), bytesMax);
}

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');

describe('the index of keys', () => {
  it('agrees with what was set and deleted, and with nothing else, while its shards grow', () => {
    const keys = Array.from({ length: 12_000 }, (_, number) => bytes(`key${number}`));
    const property = fc.property(fc.nat(), (seed) => {
      const [index, random, values] = [indexOf(seed), prng(seed), new Map<Buffer, Buffer>()];
      for (let step = 0; step < 30_000; step += 1) {
        const key = keys[below(random, keys.length)] ?? bytes('');
        if (below(random, 3) === 0) {
          index.delete(key);
          values.delete(key);
        } else {
          const value = bytes(`${step % 10_000}`);
          index.set(key, headOf(value));
          values.set(key, value);
        }
      }
      const isRight = (key: Buffer): boolean =>
        index.agrees(key, values.get(key)) &&
        !index.agrees(key, bytes('else')) &&
        index.agrees(key, undefined) !== values.has(key);
      return keys.every(isRight);
    });
    fc.assert(property, { numRuns: 3 });
  });

  it('tells a key from the same with zeros behind it', () => {
    const index = indexOf(1);
    index.set(bytes('a'), 0);
    expect([index.agrees(bytes('a'), bytes('')), index.agrees(bytes('a\0'), undefined)]).to.deep.equal([
      true,
      true,
    ]);
  });

  it('is dropped when it outgrows its memory, and then contradicts nothing', () => {
    const index = indexOf(1, 70_000);
    expect(index.isDropped).to.equal(false);
    for (let number = 0; number < 5_000; number += 1) index.set(bytes(`${number}`), 0);
    expect([index.isDropped, index.agrees(bytes('1'), undefined)]).to.deep.equal([true, true]);
  });
});
