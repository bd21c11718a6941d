/** The commands of vector sets. `system/oracles/vector-set-oracle.test.ts` compares them with a real Redis. */
import { expect } from 'chai';
import fc from 'fast-check';

import { prng } from '../../../../src/common/util/prng.ts';
import { ModuleModel } from '../module-model.ts';
import { blobOf, clustered } from './random-vectors.ts';

const COMPASS = `
  VADD k VALUES 2 2 0 east NOQUANT SETATTR {"x":1} → 1
  VADD k VALUES 2 0 3 north NOQUANT → 1
  VADD k VALUES 2 -1 0 west NOQUANT SETATTR {"x":-1} → 1
`;

for (const [recordBytes, form] of [
  [4_096, 'in a record'],
  [0, 'on pages'],
] as const)
  describe(`a vector set ${form}`, () => {
    const compass = (): ModuleModel => new ModuleModel({ recordBytes }).expect(COMPASS);

    it('keeps vectors and attributes, and goes with its last member', () => {
      compass().expect(`
        TYPE k → vectorset
        VDIM k → 2
        VADD k VALUES 2 4 0 east NOQUANT → 0
        VEMB k east → ["4" "0"]
        VGETATTR k east → "{\\"x\\":1}"
        VSETATTR k north text → 1
        VSETATTR k south text → 0
        VSETATTR k east '' → 1
        VGETATTR k east → nil
        VINFO k → [quant-type f32 hnsw-m 16 vector-dim 2 projection-input-dim 0 size 3 max-level 0 attributes-count 2 vset-uid 0 hnsw-max-node-uid 3]
        VREM k east → 1
        VREM k east → 0
        VISMEMBER k east → 0
        VREM k west → 1
        VRANDMEMBER k → "north"
        VRANDMEMBER k -2 → ["north" "north"]
        VREM k north → 1
        EXISTS k → 0
        VCARD k → 0
      `);
    });

    it('lists ranges of names', () => {
      compass().expect(`
        VRANGE k - + → ["east" "north" "west"]
        VRANGE k (east [west 1 → ["north"]
        VRANGE k [f (west → ["north"]
        VRANGE k [x [a → []
        VRANGE k east + → ERR invalid start range format
      `);
    });

    it('finds the most similar members', () => {
      compass().expect(`
        VSIM k VALUES 2 5 0 WITHSCORES → ["east" "1" "north" "0.5" "west" "0"]
        VSIM k ELE north COUNT 2 → ["north" "east"]
        VSIM k ELE west EPSILON 0.5 → ["west" "north"]
        VSIM k ELE west FILTER .x>0 → ["east"]
        VSIM k ELE west FILTER 1 → ["west" "east"]
        VSIM k ELE north COUNT 1 WITHATTRIBS → ["north" nil]
        VLINKS k east WITHSCORES → [["north" "0.5" "west" "0"]]
        VSIM none ELE a → []
      `);
    });

    it('refuses bad input, and stays as it was', () => {
      const model = compass();
      const before = model.recordOf('k');
      model.expect(`
        VADD k VALUES 2 1 1 a → ERR asked quantization mismatch with existing vector set
        VADD k VALUES 1 1 a NOQUANT → ERR Vector dimension mismatch - got 1 but set has 2
        VADD k VALUES 2 1 nan a NOQUANT → ERR invalid vector specification
        VADD k VALUES 99999999999 1 a → ERR invalid vector specification
        VADD k FP32 12345 a → ERR invalid vector specification
        VADD k REDUCE 2 VALUES 2 1 1 a NOQUANT → ERR cannot add projection to existing set without projection
        VSIM k ELE south → ERR element not found in set
        VRANDMEMBER k -9999999 → LIMIT an answer has at most 1048576 random elements; nothing was done
        V._RESTORE k \\x01a 0123456789abcdef \\x01b short → ERR Bad data format
        V._RESTORE k \\x02 0123456789abcdef → ERR Bad data format
        V._RESTORE new \\x00 header → ERR Bad data format
      `);
      expect(model.recordOf('k').equals(before)).to.equal(true);
    });
  });

describe('vector sets', () => {
  it('have booleans and maps in RESP3', () => {
    const model = new ModuleModel().expect(COMPASS);
    expect(model.wireOf('VISMEMBER k east', 3)).to.equal('#t');
    expect(model.wireOf('VSIM k ELE north COUNT 1 WITHSCORES WITHATTRIBS', 3)).to.equal(
      '%1 $5 north *2 ,1 _',
    );
  });

  it('refuse vectors and projections that are too large', () => {
    const model = new ModuleModel();
    const ones = (count: number): Buffer => blobOf(new Array<number>(count).fill(1));
    expect(model.ask('VADD', 'k', 'FP32', ones(65_537), 'a'))
      .to.have.property('text')
      .that.includes('invalid');
    expect(model.ask('VADD', 'k', 'REDUCE', 257, 'FP32', ones(65_536), 'a')).to.have.property(
      'kind',
      'limit',
    );
    model.expect('EXISTS k → 0');
  });

  it('take a vector without a direction for as far from all others as one of zeros', () => {
    const model = new ModuleModel().expect(COMPASS);
    model.ask('VADD', 'k', 'FP32', blobOf([NaN, Infinity]), 'lost', 'NOQUANT');
    model.expect('VSIM k ELE east COUNT 3 WITHSCORES → ["east" "1" "lost" "0.5" "north" "0.5"]');
  });

  it('find what a sort of all members finds', () => {
    const cosineOf = (one: readonly number[], other: readonly number[]): number =>
      one.reduce((sum, number, at) => sum + number * other[at], 0) /
      Math.hypot(...one) /
      Math.hypot(...other);
    const property = fc.property(
      fc.nat(),
      fc.integer({ min: 2, max: 40 }),
      fc.nat(70),
      (seed, dimensions, more) => {
        const [query, ...vectors] = Array.from({ length: 61 }, clustered(prng(seed), dimensions, 3));
        const model = new ModuleModel();
        for (const [at, vector] of vectors.entries())
          model.ask('VADD', 'k', 'FP32', blobOf(vector), at, 'NOQUANT');
        const found = model.ask('VSIM', 'k', 'FP32', blobOf(query), 'COUNT', 1 + more) as Buffer[];
        const cosines = vectors.map((vector) => cosineOf(query, vector));
        const best = cosines.toSorted((one, other) => other - one).slice(0, 1 + more);
        expect(new Set(found.map(String)).size).to.equal(best.length);
        for (const [at, name] of found.entries()) expect(cosines[Number(name)]).to.be.closeTo(best[at], 1e-5);
      },
    );
    fc.assert(property);
  });
});
