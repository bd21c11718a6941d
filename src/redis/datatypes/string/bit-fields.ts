/**
 * BITFIELD: integers of 1 to 64 bits at any offset of a string, the highest bit first.
 *
 *     BITFIELD key [GET type offset | SET type offset value | INCRBY type offset step | OVERFLOW WRAP | SAT | FAIL] …
 *
 * A type is written like `u8` or `i64`. An offset such as `#3` means three times the type's width.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { key } from '../../../common/ids.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { notAnInteger } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { read, type Row, write } from '../row.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { badOffset, BITS, offsetOf } from './bits.ts';
import { editString, stringAt } from './in-place.ts';
import { NO_BYTES, type StringBytes, type WritableString } from '../../keyspace/strings/string-bytes.ts';

const badType = new Failure(
  'ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.',
);
const badOverflow = new Failure('ERR Invalid OVERFLOW type specified');
const onlyGet = new Failure('ERR BITFIELD_RO only supports the GET subcommand');

const OVERFLOWS = ['wrap', 'sat', 'fail'] as const;
const CHANGES = ['set', 'incrby'] as const;
const NUMBER_SIGN = 0x23;

interface Field {
  readonly isSigned: boolean;
  /** The width and the offset are in bits. */
  readonly width: number;
  readonly offset: number;
}

interface Operation {
  readonly kind: 'get' | (typeof CHANGES)[number];
  readonly field: Field;
  readonly operand: bigint;
  readonly overflow: (typeof OVERFLOWS)[number];
}

function operationsOf(args: readonly Buffer[], data: Data): readonly Operation[] | Failure {
  const parser = new ArgumentParser(args, 2);
  const operations: Operation[] = [];
  let overflow: Operation['overflow'] = 'wrap';
  while (parser.hasMore) {
    noteWork();
    if (parser.take('overflow', 1))
      overflow = parser.check(parser.takeOneOf(OVERFLOWS) ?? badOverflow) ?? 'wrap';
    else operations.push(nextOperation(parser, overflow, data));
  }
  return parser.finish(operations);
}

function nextOperation(parser: ArgumentParser, overflow: Operation['overflow'], data: Data): Operation {
  const change = parser.takeOneOf(CHANGES, 3);
  if (change === undefined && !parser.take('get', 2)) parser.fail();
  const field = nextField(parser, data);
  const operand = change && parser.check(integerOf(parser.bytes()) ?? notAnInteger);
  return { kind: change ?? 'get', field, operand: BigInt(operand ?? 0), overflow };
}

function nextField(parser: ArgumentParser, data: Data): Field {
  const [, sign, digits] = /^([iu])([1-9]\d?)$/.exec(parser.text()) ?? [];
  const isSigned = sign === 'i';
  const width = Number(digits);
  if (sign === undefined || width > (isSigned ? 64 : 63)) parser.fail(badType);
  const arg = parser.bytes();
  const offset = arg[0] === NUMBER_SIGN ? offsetOf(arg.subarray(1), data, width) : offsetOf(arg, data);
  return { isSigned, width, offset: parser.check(offset ?? badOffset) ?? 0 };
}

const wrapped = ({ isSigned, width }: Field, value: bigint): bigint =>
  isSigned ? BigInt.asIntN(width, value) : BigInt.asUintN(width, value);

/** The range of bytes that a field touches; the end is exclusive. */
const startOf = ({ offset }: Field): number => Math.floor(offset / BITS);
const endOf = ({ offset, width }: Field): number => Math.ceil((offset + width) / BITS);

/** The number of bits after a field in its last byte. */
const paddingOf = (field: Field): bigint => BigInt(endOf(field) * BITS - field.offset - field.width);

function valueAt(string: StringBytes, field: Field): bigint {
  noteWork();
  const bytes = string.slice(startOf(field), endOf(field));
  let bits = 0n;
  for (let at = 0; at < endOf(field) - startOf(field); at += 1) bits = (bits << 8n) | BigInt(bytes[at] ?? 0);
  return wrapped(field, bits >> paddingOf(field));
}

/** Flips the bits of the field that are set in `mask`. */
function flip(string: WritableString, field: Field, mask: bigint): void {
  const bytes = Buffer.from(string.slice(startOf(field), endOf(field)));
  let bits = BigInt.asUintN(field.width, mask) << paddingOf(field);
  for (let at = bytes.length - 1; at >= 0; at -= 1, bits >>= 8n)
    bytes[at] = (bytes[at] ?? 0) ^ Number(bits & 0xffn);
  string.write(startOf(field), bytes);
}

/** The field's new value, or undefined if it overflows with `OVERFLOW FAIL`. */
function resultOf({ kind, field, operand, overflow }: Operation, before: bigint): bigint | undefined {
  // For an unsigned field, Redis treats a negative value as a very large one.
  const given = field.isSigned ? operand : BigInt.asUintN(64, operand);
  const exact = kind === 'set' ? given : before + operand;
  const result = wrapped(field, exact);
  if (result === exact || overflow === 'wrap') return result;
  if (overflow === 'fail') return undefined;
  const most = (1n << BigInt(field.isSigned ? field.width - 1 : field.width)) - 1n;
  return exact > most ? most : wrapped(field, most + 1n);
}

function perform(string: WritableString, operation: Operation): Reply {
  const { kind, field } = operation;
  const before = valueAt(string, field);
  if (kind === 'get') return before;
  const result = resultOf(operation, before);
  if (result === undefined) return undefined;
  if (result !== before) flip(string, field, result ^ before);
  return kind === 'set' ? before : result;
}

/** The string length that the SET and INCRBY operations need, or 0 if there are only GET operations. */
const lengthFor = (operations: readonly Operation[]): number =>
  operations.reduce((most, { kind, field }) => (kind === 'get' ? most : Math.max(most, endOf(field))), 0);

function valuesOf(args: readonly Buffer[], operations: readonly Operation[], data: Data): Reply {
  const string = stringAt(key(argument(args, 1)), data) ?? NO_BYTES;
  return operations.map(({ field }) => valueAt(string, field));
}

const bitfield: Write = (args, writeSet) => {
  const operations = operationsOf(args, writeSet);
  if (operations instanceof Failure) return operations;
  const length = lengthFor(operations);
  if (length === 0) return valuesOf(args, operations, writeSet);
  return editString(key(argument(args, 1)), writeSet, length, (string) =>
    operations.map((operation) => perform(string, operation)),
  );
};

const bitfieldRo: Read = (args, data) => {
  const operations = operationsOf(args, data);
  if (operations instanceof Failure) return operations;
  return lengthFor(operations) > 0 ? onlyGet : valuesOf(args, operations, data);
};

export const bitFields: readonly Row[] = [
  write('bitfield', bitfield, 'Read and change integers within a value', { event: 'setbit', shaped: true }),
  read('bitfield_ro', bitfieldRo, 'Read integers within a value'),
];
