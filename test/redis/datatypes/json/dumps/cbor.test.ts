/** The CBOR of Redis 8.8's dumps, as JSON text. */
import { encode } from 'cborg';
import { expect } from 'chai';
import fc from 'fast-check';

import { Failure } from '../../../../../src/common/reply.ts';
import { textOfCbor } from '../../../../../src/redis/datatypes/json/dumps/cbor.ts';
import { compact } from '../../../../../src/redis/datatypes/json/text/compact.ts';

const SEEDED = { seed: 85, numRuns: 300 };

const printed = (cbor: Uint8Array, bytesMax = 1 << 24): string =>
  textOfCbor(Buffer.from(cbor), bytesMax).toString();

const ofHex = (hex: string): string => printed(Buffer.from(hex.replaceAll(' ', ''), 'hex'));

/** `tag`: in hex. */
const typed = (tag: string, { buffer }: { readonly buffer: ArrayBufferLike }): string =>
  printed(Buffer.concat([Buffer.from(tag, 'hex'), encode(new Uint8Array(buffer))]));

const HALF = 'd854';
const SINGLE = 'd855';
const BRAIN = 'da00010000';

describe('a document in CBOR', () => {
  it('keeps the order of members, floats that are whole, and integers of 64 bits', () => {
    expect(ofHex('a3 617a f93c00 6132 1bffffffffffffffff 6131 3b7fffffffffffffff')).to.equal(
      '{"z":1.0,"2":18446744073709551615,"1":-9223372036854775808}',
    );
    expect(ofHex('88 f4 f5 f6 80 a0 60 f98000 f97e00')).to.equal('[false,true,null,[],{},"",-0.0,null]');
    expect(ofHex('82 fa3e99999a fb3fd3333333333333')).to.equal('[0.30000001192092896,0.3]');
  });

  it('gives the value that was encoded', () => {
    const values = fc
      .jsonValue({ stringUnit: 'binary' })
      .map((value): unknown => JSON.parse(JSON.stringify(value)));
    fc.assert(
      fc.property(values, (value) => void expect(JSON.parse(printed(encode(value)))).to.deep.equal(value)),
      SEEDED,
    );
  });

  it('keeps characters whole in a long string', () => {
    for (const string of ['😀'.repeat(70_000), `"${'😀'.repeat(70_000)}\n`])
      expect(printed(encode(string)) === JSON.stringify(string)).to.equal(true);
  });

  it('has arrays of integers of each size', () => {
    expect([
      typed('d840', Uint8Array.of(0, 255)),
      typed('d848', Int8Array.of(-128, 127)),
      typed('d845', Uint16Array.of(65_535)),
      typed('d84d', Int16Array.of(-32_768)),
      typed('d846', Uint32Array.of(2 ** 32 - 1)),
      typed('d84e', Int32Array.of(-(2 ** 31))),
      typed('d847', BigUint64Array.of(2n ** 64n - 1n)),
      typed('d84f', BigInt64Array.of(-(2n ** 63n))),
      typed('d840', Uint8Array.of()),
    ]).to.deep.equal([
      '[0,255]',
      '[-128,127]',
      '[65535]',
      '[-32768]',
      '[4294967295]',
      '[-2147483648]',
      '[18446744073709551615]',
      '[-9223372036854775808]',
      '[]',
    ]);
  });

  it('prints the exact value of each float in an array', () => {
    expect(typed('d856', Float64Array.of(0.1 + 0.2, 2))).to.equal('[0.30000000000000004,2.0]');
    expect(typed(SINGLE, Float32Array.of(0.3, -1, 2 ** 30, NaN))).to.equal(
      '[0.30000001192092896,-1.0,1073741824.0,null]',
    );
    expect(typed(HALF, Uint16Array.of(0x5a_3e, 0x5b_d2, 0xbc_00, 0x7b_ff, 1, 0x80_00, 0x7c_00))).to.equal(
      '[199.75,250.25,-1.0,65504.0,5.960464477539063e-8,-0.0,null]',
    );
    expect(typed(BRAIN, Uint16Array.of(0x4e_80, 0x40_49, 0xc2_f7))).to.equal(
      '[1073741824.0,3.140625,-123.5]',
    );
  });

  it('prints each float of 32 bits so that it reads back as the same double', () => {
    const floats = fc.float32Array({ noNaN: true, noDefaultInfinity: true });
    fc.assert(
      fc.property(floats, (array) => {
        expect(JSON.parse(typed(SINGLE, array))).to.deep.equal([...array]);
      }),
      SEEDED,
    );
  });

  it('prints all finite floats of 16 bits in their order, and no two alike', () => {
    for (const [tag, length] of [
      [HALF, 0x7c_00],
      [BRAIN, 0x7f_80],
    ] as const) {
      const numbers = JSON.parse(
        typed(
          tag,
          Uint16Array.from({ length }, (_, bits) => bits),
        ),
      ) as number[];
      expect(numbers).to.have.length(length);
      expect(numbers.every((number, index) => number > (numbers[index - 1] ?? -1))).to.equal(true);
    }
  });

  it('is invalid with what JSON lacks, or if it is cut off or goes on', () => {
    const wrong = [
      '',
      '0101',
      '8201',
      'a10101',
      '4100',
      'f7',
      '9f01ff',
      '61ff',
      'c100',
      'd85541ff',
      'd84001',
      '9affffffff',
    ];
    expect(wrong.map(ofHex)).to.deep.equal(wrong.map(() => 'invalid'));
  });

  it('has limits on its depth and on its text', () => {
    expect(ofHex(`${'81'.repeat(127)}01`)).to.have.length(255);
    expect(ofHex(`${'81'.repeat(127)}d84040`)).to.equal('too deep');
    expect(ofHex('81'.repeat(100_000))).to.equal('too deep');
    expect([printed(encode('abc'), 5), printed(encode('abc'), 4)]).to.deep.equal(['"abc"', 'too large']);
  });

  it('gives valid JSON or a flaw, whichever bytes are changed', () => {
    const arrays = Buffer.from('83d854449a34ff7bd8554400008000d84f480100000000000080', 'hex');
    const whole = fc.oneof(
      fc.constant(arrays),
      fc.jsonValue().map((value) => Buffer.from(encode(value))),
    );
    const changes = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 4 });
    fc.assert(
      fc.property(whole, changes, (cbor, changed) => {
        const bytes = Buffer.from(cbor);
        for (const [place, byte] of changed) bytes[place % bytes.length] = byte;
        const text = textOfCbor(bytes, 1 << 20);
        return typeof text === 'string' || !(compact(text) instanceof Failure);
      }),
      { ...SEEDED, numRuns: 3_000 },
    );
  });
});
