/**
 * Values of modules in a dump, such as JSON documents and vector sets:
 *
 *     id │ kind, part │ kind, part … │ end
 *
 * Each part is tagged with its kind, so a value can be skipped without the module.
 */
import type { DumpInput, Reading } from '../dump-input.ts';
import type { TakePiece } from '../lzf.ts';
import {
  nonsense,
  readExactLength,
  readLength,
  readString,
  readStringInPieces,
  skipString,
} from '../strings.ts';
import { fixed, many, row, type Skip, skipLength } from './encoding.ts';
import { invariant } from '../../../common/invariant.ts';

/** The type number of module values. */
export const MODULE_VALUE = 7;

export const PART_KIND = { end: 0, signed: 1, unsigned: 2, float: 3, double: 4, string: 5 } as const;

const NAME_LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';

/** A module type's id: six bits for each of the nine letters of its name, and ten bits for its encoding version. */
export function moduleIdOf(typeName: string, encoding: number): bigint {
  invariant(/^[\w-]{9}$/.test(typeName), "a module's type has a name of nine characters");
  const name = typeName
    .split('')
    .reduce((bits, letter) => (bits << 6n) | BigInt(NAME_LETTERS.indexOf(letter)), 0n);
  return (name << 10n) | BigInt(encoding);
}

const parts: ReadonlyMap<number, Skip> = new Map<number, Skip>([
  [PART_KIND.signed, skipLength],
  [PART_KIND.unsigned, skipLength],
  [PART_KIND.float, fixed(4)],
  [PART_KIND.double, fixed(8)],
  [PART_KIND.string, skipString],
]);

export function* skipParts(bytes: DumpInput): Reading<void> {
  for (let kind = yield* readLength(bytes); kind !== PART_KIND.end; kind = yield* readLength(bytes)) {
    const skip = parts.get(kind);
    if (skip === undefined) throw nonsense(bytes);
    yield* skip(bytes);
  }
}

/** One decoded part of a module's data. Strings hold raw bytes, one per character. */
export type ModulePart = number | string;

const PART_WEIGHT = 16;

/**
 * Reads all parts up to the end marker. `parts` is undefined if they would take more than `weightMax` bytes of memory.
 */
export function* readParts(
  bytes: DumpInput,
  weightMax: number,
): Reading<{ readonly parts: readonly ModulePart[] | undefined; readonly weight: number }> {
  const found: ModulePart[] = [];
  let weight = 0;
  for (let kind = yield* readLength(bytes); kind !== PART_KIND.end; kind = yield* readLength(bytes)) {
    const part = yield* readPart(kind, bytes, weightMax);
    weight += PART_WEIGHT + (typeof part === 'string' ? part.length : 0);
    if (part === undefined || weight > weightMax) {
      yield* skipParts(bytes);
      return { parts: undefined, weight: 0 };
    }
    found.push(part);
  }
  return { parts: found, weight };
}

function* readPart(kind: number, bytes: DumpInput, bytesMax: number): Reading<ModulePart | undefined> {
  if (kind === PART_KIND.signed || kind === PART_KIND.unsigned) return yield* readLength(bytes);
  if (kind === PART_KIND.float) return (yield* bytes.take(4)).readFloatLE();
  if (kind === PART_KIND.double) return (yield* bytes.take(8)).readDoubleLE();
  if (kind !== PART_KIND.string) throw nonsense(bytes);
  const text = yield* readString(bytes, bytesMax);
  return typeof text === 'number' ? undefined : text.toString('latin1');
}

/** Reads a string part. Like `readString`, returns only the length if it exceeds `bytesMax`. */
export function* readStringPart(bytes: DumpInput, bytesMax: number): Reading<Buffer | number> {
  if ((yield* readLength(bytes)) !== PART_KIND.string) throw nonsense(bytes);
  return yield* readString(bytes, bytesMax);
}

/** Reads a string part like `readStringInPieces`. */
export function* readStringPartInPieces(bytes: DumpInput, length: number, take: TakePiece): Reading<void> {
  if ((yield* readLength(bytes)) !== PART_KIND.string) throw nonsense(bytes);
  yield* readStringInPieces(bytes, length, take);
}

/** Reads a signed integer. Either tag is accepted, because Redis also tags signed integers as unsigned. */
export function* readIntegerPart(bytes: DumpInput): Reading<bigint> {
  const kind = yield* readLength(bytes);
  if (kind !== PART_KIND.signed && kind !== PART_KIND.unsigned) throw nonsense(bytes);
  return BigInt.asIntN(64, yield* readExactLength(bytes));
}

/** Reads an integer that must be from 0 to 2^53 - 1. */
export function* readCountPart(bytes: DumpInput): Reading<number> {
  const count = Number(yield* readIntegerPart(bytes));
  if (count < 0 || !Number.isSafeInteger(count)) throw nonsense(bytes);
  return count;
}

export function* readDoublePart(bytes: DumpInput): Reading<number> {
  if ((yield* readLength(bytes)) !== PART_KIND.double) throw nonsense(bytes);
  return (yield* bytes.take(8)).readDoubleLE();
}

/** The opcode for metadata that modules attach to the next key (Redis 8.6 and later). It can safely be skipped. */
export const KEY_METADATA = 243;

/** Skips a key's metadata. Each entry begins with four bytes for the name and version of its class. */
export const skipKeyMetadata: Skip = many(row(fixed(4), skipParts));
