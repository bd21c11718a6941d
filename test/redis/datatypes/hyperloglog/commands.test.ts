/** Registers and counts are compared with those of Valkey in `test/system/oracles/hyperloglog.test.ts`. */
import { expect } from 'chai';

import { ENCODING_LIMITS_PRESET } from '../../../../src/redis/keyspace/encoding-limits.ts';
import { expectTalk, Model } from '../model.ts';

const numbers = (from: number, count: number): string =>
  Array.from({ length: count }, (_, index) => from + index).join(' ');

describe('a HyperLogLog', () => {
  it('counts distinct elements, also of several keys', () => {
    expectTalk(`
      PFADD a x y z x     → 1
      PFADD b z w         → 1
      PFCOUNT a           → 3
      PFCOUNT a b none    → 4
      EXPIRE b 100        → 1
      PFMERGE b a         → OK
      PFCOUNT b           → 4
      TTL b               → 100
      TYPE b              → string
    `);
  });

  for (const [encoding, count] of Object.entries({ sparse: 10, dense: 5_000 }))
    it(`is not written if no register rises: ${encoding}`, () => {
      const model = expectTalk(`
        PFADD a ${numbers(0, count)} → 1
        GETRANGE a 4 4               → "\\u000${Number(encoding === 'sparse')}"
        PFADD a ${numbers(0, 10)}    → 0
      `);
      expect(model.effects).to.deep.equal([]);
    });

  it('uses the count that Redis has cached, until it changes', () => {
    expectTalk(`
      PFADD a x                                         → 1
      SETRANGE a 8 \\x07\\x00\\x00\\x00\\x00\\x00\\x00\\x00   → 20
      PFCOUNT a                                         → 7
      PFADD a y                                         → 1
      PFCOUNT a                                         → 2
    `);
  });

  it('is refused if it is damaged', () => {
    expectTalk(`
      PFADD a x y z         → 1
      APPEND a hello        → 31
      PFCOUNT a             → INVALIDOBJ Corrupted HLL object detected
      PFADD a w             → INVALIDOBJ Corrupted HLL object detected
      PFMERGE b a           → INVALIDOBJ Corrupted HLL object detected
      SETRANGE a 4 \\x00     → 31
      PFCOUNT a             → WRONGTYPE Key is not a valid HyperLogLog string value.
    `);
  });
});

describe('a sparse HyperLogLog', () => {
  it('becomes dense above hll-sparse-max-bytes', () => {
    const encodingLimits = { ...ENCODING_LIMITS_PRESET, sparseBytes: 24 };
    expectTalk(
      `PFADD h a b → 1
       STRLEN h    → 24
       PFADD h c   → 1
       STRLEN h    → 12304`,
      Object.assign(new Model(), { encodingLimits }),
    );
  });

  it('is corrupt if its last run of zeros is cut off', () => {
    expectTalk(String.raw`
      PFADD h                                → 1
      SETRANGE h 15 \x80\x3f\x3f\x3f\x3e\x7f → 21
      PFADD h a                              → INVALIDOBJ Corrupted HLL object detected
      PFCOUNT h                              → INVALIDOBJ Corrupted HLL object detected
      PFMERGE h h                            → INVALIDOBJ Corrupted HLL object detected
    `);
  });
});
