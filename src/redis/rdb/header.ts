/**
 * The header of an RDB dump: `REDIS` and a four-digit format version, or `VALKEY` and a three-digit one. If a file
 * starts differently, the error says what kind of file it appears to be.
 */
import { damaged, DumpError } from './dump-error.ts';

export const OPENING_BYTES = 9;

/**
 * Redis and Valkey share their type numbers up to format 11. After that they use the same numbers for different things.
 */
export type Family = 'redis' | 'valkey';

export interface Format {
  readonly family: Family;
  readonly version: number;
}

const NAMES: Readonly<Record<Family, string>> = { redis: 'REDIS', valkey: 'VALKEY' };

/**
 * RDB format versions. Redis 5 to 6.2 write 9, Redis 7.0 writes 10, Redis 7.2 and Valkey 8 write 11, Redis 7.4 to 8.4
 * write 12, 8.6 writes 13, and 8.8 writes 14. Redis 8.10 writes 15, whose new hash encodings we can read. Valkey 9
 * writes 80. Piazza writes 9 by default, and 10 if there are functions.
 */
export const VERSIONS = {
  firstWithChecksum: 5,
  ours: 9,
  withFunctions: 10,
  withFieldTimes: 12,
  redis: 14,
  valkey: 80,
} as const;

/** The format of a DUMP payload, which gives only a version and no family. */
export const formatOf = (version: number): Format => ({
  family: version >= VERSIONS.valkey ? 'valkey' : 'redis',
  version,
});

export function openingOf(version: number): Buffer {
  const name = NAMES[formatOf(version).family];
  return Buffer.from(name + `${version}`.padStart(OPENING_BYTES - name.length, '0'));
}

/**
 * Whether the format is newer than those we know, and so may have unknown types. Known types are read as usual, because
 * no new version has ever changed an existing type's encoding.
 */
export const isLater = ({ family, version }: Format): boolean => version > VERSIONS[family];

const BLESSING = 241;

/** Whether this is the opcode by which Redis 8.12 marks a key that `BLESS` protects from eviction. No data follows it. */
export const isBlessing = (number: number, format: Format): boolean =>
  number === BLESSING && format.family === 'redis' && isLater(format);

const unpackFirst = (name: string): string => `is compressed with ${name}: unpack it first`;

/** The signatures of other file formats (matched as Latin-1), each with its error message. */
const OTHERS: readonly (readonly [RegExp, string])[] = [
  [/^VCS/, 'is compressed as a whole by Valkey: save it again after CONFIG SET rdbcompression yes'],
  [/^\x1f\x8b/, unpackFirst('gzip')],
  [/^\x28\xb5\x2f\xfd/, unpackFirst('zstd')],
  [/^\xfd7zXZ\0/, unpackFirst('xz')],
  [/^BZh/, unpackFirst('bzip2')],
  [/^\x04\x22\x4d\x18/, unpackFirst('lz4')],
  [/^PK\x03\x04/, unpackFirst('zip')],
  [
    /^(\xff\xfeR\0|\xfe\xff\0R|\xef\xbb\xbfREDIS)/,
    'was saved as text, which has changed its bytes: copy it again',
  ],
  [/^\*\d+\r\n/, 'is a list of commands, as in an append-only file of Redis, not a dump'],
  [/^(\xff\xfe|\xfe\xff|\xef\xbb\xbf|[\t\n\r\x20-\x7e]+$)/, 'is a text file, not a Redis dump'],
];

/** Parses the header, and throws if it is invalid. Pass fewer than `OPENING_BYTES` only if the file is that short. */
export function formatIn(bytes: Buffer): Format {
  const text = bytes.toString('latin1');
  if (text === '') throw new DumpError('is empty');
  const family = text.startsWith('V') ? 'valkey' : 'redis';
  const name = NAMES[family];
  if (!text.startsWith(name.slice(0, text.length))) throw new DumpError(otherwise(text));
  if (text.length < OPENING_BYTES) throw damaged('is cut off: it is shorter than an RDB header');
  const digits = text.slice(name.length);
  if (!/^\d*[1-9]\d*$/.test(digits)) throw damaged('is damaged: it does not say in which format it is');
  return { family, version: Number(digits) };
}

const otherwise = (text: string): string =>
  OTHERS.find(([start]) => start.test(text))?.[1] ?? 'is not a Redis dump: it does not begin with REDIS';
