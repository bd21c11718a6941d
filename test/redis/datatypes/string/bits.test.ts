/** The commands about single bits. Beside a real Redis they are tried with random arguments (`test/system/oracles/redis-oracle.test.ts`). */
import { expectTalk } from '../model.ts';

describe('SETBIT and GETBIT', () => {
  it('count from the highest bit of the first byte, and make room', () => {
    expectTalk(`
      SETBIT a 7 1          → 0
      GET a                 → "\\u0001"
      SETBIT a 8 1          → 0
      GETBIT a 8            → 1
      GETBIT a 1000         → 0
      STRLEN a              → 2
      SETBIT a 8 0          → 1
      SETBIT a -1 1         → ERR bit offset is not an integer or out of range
      SETBIT a 1 2          → ERR bit is not an integer or out of range
    `);
  });
});

describe('BITCOUNT and BITPOS', () => {
  it('look between two bytes or two bits', () => {
    expectTalk(`
      SET a foobar          → OK
      BITCOUNT a            → 26
      BITCOUNT a 1 1        → 6
      BITCOUNT a 5 30 BIT   → 17
      SET b \\xff\\xf0\\x00 → OK
      BITPOS b 0            → 12
      BITPOS b 1 2          → -1
      BITPOS none 0         → 0
    `);
  });

  it('find a zero behind a value of ones only where no end was given', () => {
    expectTalk(`
      SET a \\xff           → OK
      BITPOS a 0            → 8
      BITPOS a 0 0 -1       → -1
    `);
  });
});

describe('BITOP', () => {
  it('takes short values as if zeros followed, and leaves nothing of nothing', () => {
    expectTalk(`
      MSET a \\x0f\\x01 b \\x03 → OK
      BITOP AND t a b       → 2
      GET t                 → "\\u0003\\u0000"
      BITOP NOT t b         → 1
      GET t                 → "ü"
      BITOP NOT t a b       → ERR BITOP NOT must be called with a single source key.
      BITOP OR t none       → 0
      EXISTS t              → 0
    `);
  });
});
