/** Beside Valkey, BITFIELD is tried with random arguments (`test/system/oracles/redis-oracle.test.ts`). */
import { expect } from 'chai';

import { expectTalk } from '../model.ts';

describe('BITFIELD', () => {
  it('reads and changes integers at any offset, and leaves the bits around them', () => {
    expectTalk(`
      SET a \\xff\\xff\\xff                                   → OK
      BITFIELD a SET u8 4 0 GET u4 0 GET i4 12 GET u8 20     → [255 15 -1 240]
      BITFIELD a INCRBY u16 #2 258                           → [258]
      GETRANGE a 3 -1                                        → "\\u0000\\u0001\\u0002"
      BITFIELD b SET i64 3 -9223372036854775808 GET i64 3    → [0 -9223372036854775808]
    `);
  });

  it('wraps, saturates or fails at an overflow', () => {
    expectTalk(`
      BITFIELD a INCRBY i8 0 200                                   → [-56]
      BITFIELD a OVERFLOW SAT INCRBY i8 0 -200 INCRBY i8 0 300     → [-128 127]
      BITFIELD a OVERFLOW SAT INCRBY u8 0 -200 SET u8 0 -1         → [0 0]
      BITFIELD a OVERFLOW FAIL INCRBY u8 0 1 GET u8 0              → [nil 255]
    `);
  });

  it('writes nothing if it only reads, or sets what is there', () => {
    const model = expectTalk(`
      BITFIELD a GET u8 0      → [0]
      EXISTS a                 → 0
      BITFIELD a SET u8 0 7    → [0]
      BITFIELD a SET u8 0 7    → [7]
    `);
    expect(model.effects).to.deep.equal([]);
  });

  it('checks all operations before it performs one', () => {
    expectTalk(`
      BITFIELD a SET u8 0 1 GET u8 -1        → ERR bit offset is not an integer or out of range
      BITFIELD a SET u8 0 1 OVERFLOW x       → ERR Invalid OVERFLOW type specified
      BITFIELD_RO a SET u8 0 1               → ERR BITFIELD_RO only supports the GET subcommand
      EXISTS a                               → 0
    `);
  });
});
