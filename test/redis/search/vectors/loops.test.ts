import { expect } from 'chai';
import fc from 'fast-check';

import { assembleLoops } from '../../../../build/vector-loops.ts';
import { lazyLoopsOf, loopsOf } from '../../../../build/wasm-loops.ts';
import { below, prng } from '../../../../src/common/util/prng.ts';
import * as plain from '../../../../src/redis/search/vectors/loops.ts';

const random = prng(1);
const page = new Uint8Array(plain.PAGE_BYTES_MAX).map(() => below(random, 256));

function resultsOf(loops: ReturnType<typeof loopsOf>, width: number, places: Uint32Array): Int32Array {
  const products = new Int32Array(places.length);
  loops.dotProducts(new Int16Array(page.buffer, 6, width), page, places, products);
  return products;
}

describe('the vector loops in WebAssembly', () => {
  it('give the results of the plain ones', async () => {
    const loops = loopsOf(await assembleLoops());
    fc.assert(
      fc.property(
        fc.constantFrom(32, 96, 384, 768, 32_768),
        fc.array(fc.nat(), { minLength: 1 }),
        (width, numbers) => {
          const count = Math.min(plain.PAGE_VECTORS_MAX, page.length / width);
          const places = Uint32Array.from(new Set(numbers.map((number) => number % count))).sort();
          expect(resultsOf(loops, width, places)).to.deep.equal(resultsOf(plain, width, places));
        },
      ),
    );
    const all = new Uint32Array(plain.PAGE_VECTORS_MAX).map((_, at) => at);
    expect(resultsOf(loops, 384, all)).to.deep.equal(resultsOf(plain, 384, all));
  });

  it('give way to the plain ones if they cannot start', () => {
    const places = Uint32Array.of(1, 5);
    expect(resultsOf(lazyLoopsOf(new Uint8Array(0)), 64, places)).to.deep.equal(resultsOf(plain, 64, places));
  });
});
