/** The conditions IFEQ, IFNE, IFDEQ and IFDNE of SET and DELEX, and DIGEST, which hashes a value to 16 hex digits. */
import { key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import type { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { read, type Row } from '../row.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import { xxh64 } from '../../../common/util/xxh3.ts';

const NAMES = ['ifeq', 'ifne', 'ifdeq', 'ifdne'] as const;

/** A condition that the key's value, or its digest, equals or differs from `value`. */
export interface Comparison {
  readonly name: (typeof NAMES)[number];
  readonly value: Buffer;
}

const DIGITS = 16;

const BAD_DIGEST = new CommandError(new Failure(`ERR must be exactly ${DIGITS} hexadecimal characters`));

const digestOf = (value: Buffer): string => xxh64(value).toString(16).padStart(DIGITS, '0');

/** Parses IFEQ, IFNE, IFDEQ or IFDNE with its argument, if one of them comes next. */
export function nextComparison(parser: ArgumentParser): Comparison | undefined {
  const name = parser.takeOneOf(NAMES, 1);
  return name && { name, value: parser.bytes() };
}

/** @throws CommandError if the key has a value, and the digest to compare it with has the wrong length. */
export function isMet({ name, value }: Comparison, found: Buffer | undefined): boolean {
  const wantsEqual = name === 'ifeq' || name === 'ifdeq';
  if (found === undefined) return !wantsEqual;
  if (name === 'ifeq' || name === 'ifne') return found.equals(value) === wantsEqual;
  if (value.length !== DIGITS) throw BAD_DIGEST;
  return (value.toString('latin1').toLowerCase() === digestOf(found)) === wantsEqual;
}

const digest: Read = (args, data) => {
  const found = data.get(key(argument(args, 1)));
  return found && Buffer.from(digestOf(found.value));
};

export const digests: readonly Row[] = [read('digest', digest, 'The XXH3 digest of a value')];
