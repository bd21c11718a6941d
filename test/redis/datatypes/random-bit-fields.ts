/** Seeded BITFIELD commands, for the comparison with Valkey. */
import type { Args, Draw, Makers } from './random-commands.ts';

const args = (text: string): readonly Buffer[] => text.split(' ').map((arg) => Buffer.from(arg));

const types = args('u1 i1 u4 i5 u8 i8 i16 u31 i32 u53 u63 i63 i64');
const badTypes = args('u64 i65 i0 u08 U8 x8 i');
const offsets = args('0 0 1 7 8 13 100 #0 #1 #3');
const badOffsets = args('-1 # #-1 x 4294967296 #4294967296');

/** With numbers near -2^63, Valkey's own check for overflows overflows. */
const operands = args(
  '0 1 -1 7 100 -100 127 128 255 256 -129 4294967296 9223372036854775807 -4611686018427387904 x',
);

/** `anyKey`: one that may hold anything. */
export function bitFieldMakers({ pick, chance, some }: Draw, anyKey: () => Buffer): Makers {
  const field = (): Args => [pick(chance(97) ? types : badTypes), pick(chance(97) ? offsets : badOffsets)];
  const get = (): Args => [pick(args('GET get')), ...field()];
  const change = (): Args => [
    ...(chance(50) ? [Buffer.from('OVERFLOW'), pick(args(chance(97) ? 'WRAP sat SAT fail' : 'x'))] : []),
    pick(args('SET incrby')),
    ...field(),
    pick(operands),
  ];
  return {
    bitfield: () => [anyKey(), ...some(() => (chance(30) ? get() : change()), 4)],
    bitfield_ro: () => [anyKey(), ...some(() => (chance(95) ? get() : change()), 3)],
  };
}
