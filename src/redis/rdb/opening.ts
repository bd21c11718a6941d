/**
 * The first bytes of a dump: `REDIS` and the version of its format in four digits, or `VALKEY` and three. If they are others, they often tell what the
 * file is instead.
 */
import { damaged, DumpError } from './dump-error.ts';

export const OPENING_BYTES = 9;

/** Both have the same numbers up to format 11, and then give the same numbers to different things. */
export type Family = 'redis' | 'valkey';

export interface Format {
  readonly family: Family;
  readonly version: number;
}

const NAMES: Readonly<Record<Family, string>> = { redis: 'REDIS', valkey: 'VALKEY' };

/**
 * Redis 5 to 6.2 and Piazza write 9, Redis 7.0 and Piazza with functions 10, Redis 7.2 and Valkey 8 write 11, Redis 7.4 to 8.4 write
 * 12, 8.6 writes 13, and 8.8 writes 14. Of 15, which 8.10 writes, the hashes are known here. Valkey 9 goes on with 80.
 */
export const VERSIONS = {
  firstWithChecksum: 5,
  ours: 9,
  withFunctions: 10,
  withFieldTimes: 12,
  redis: 14,
  valkey: 80,
} as const;

/** Of a payload, which has only the version. */
export const formatOf = (version: number): Format => ({
  family: version >= VERSIONS.valkey ? 'valkey' : 'redis',
  version,
});

export function openingOf(version: number): Buffer {
  const name = NAMES[formatOf(version).family];
  return Buffer.from(name + `${version}`.padStart(OPENING_BYTES - name.length, '0'));
}

/** Whether it may have types that are not known here. All others are read as ever: no format has changed an earlier type. */
export const isLater = ({ family, version }: Format): boolean => version > VERSIONS[family];

const unpackFirst = (name: string): string => `is compressed with ${name}: unpack it first`;

/** What other files begin with, each byte as a character. */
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
  [/^\*\d+\r\n/, 'is a list of commands, as in an append-only file of Redis, and no dump'],
  [/^(\xff\xfe|\xfe\xff|\xef\xbb\xbf|[\t\n\r\x20-\x7e]+$)/, 'is text, and no dump of Redis'],
];

/** Throws if no dump begins like this. If there are fewer bytes, the file has no more. */
export function formatIn(bytes: Buffer): Format {
  const text = bytes.toString('latin1');
  if (text === '') throw new DumpError('is empty');
  const family = text.startsWith('V') ? 'valkey' : 'redis';
  const name = NAMES[family];
  if (!text.startsWith(name.slice(0, text.length))) throw new DumpError(otherwise(text));
  if (text.length < OPENING_BYTES) throw damaged('is cut off: a dump is longer');
  const digits = text.slice(name.length);
  if (!/^\d*[1-9]\d*$/.test(digits)) throw damaged('is damaged: it does not say in which format it is');
  return { family, version: Number(digits) };
}

const otherwise = (text: string): string =>
  OTHERS.find(([start]) => start.test(text))?.[1] ?? 'is no dump of Redis: it does not begin with REDIS';
