/**
 * Collects what a Redis dump contains but Piazza cannot store, with a count for each kind, and the first few names:
 *
 *     3 arrays, 1 function library: "jobs", "mails", "todo", "mylib"
 */
import { counted } from '../common/text/amounts.ts';
import type { DumpRecord } from '../redis/dumps/reader.ts';
import { isLacking } from '../redis/dumps/value-reader.ts';
import { DATABASES_MAX } from '../common/ids.ts';
import { quoted } from '../common/text/quoted.ts';
import { KEY_BYTES_MAX } from '../common/limits.ts';

const NAMES_MAX = 20;

/** Longer names are truncated. */
const NAME_BYTES_MAX = 60;

/** Only detected by loading the library (`dumped-libraries.ts`), not by `misfitOf`. */
export const BAD_LIBRARY = 'function library that cannot be loaded';

export const BAD_INDEX = 'search index that cannot be loaded';

/** Maps each kind to its plural. */
const kinds = {
  'module value': 'module values',
  array: 'arrays',
  'value of a later format': 'values of a later format',
  'invalid JSON document': 'invalid JSON documents',
  'JSON document of more than 128 levels': 'JSON documents of more than 128 levels',
  'vector set with an unusual projection': 'vector sets with unusual projections',
  [BAD_LIBRARY]: 'function libraries that cannot be loaded',
  [BAD_INDEX]: 'search indexes that cannot be loaded',
  'key of a missing database': 'keys of missing databases',
  'value of more than 128 MiB': 'values of more than 128 MiB',
  'key of more than 64 KiB': 'keys of more than 64 KiB',
} as const;

export type Kind = keyof typeof kinds;

export const MISSING = 'key of a missing database';

/** The reason why no Piazza can store the record, or undefined. Limits of a particular cluster are not checked. */
export function misfitOf({ database, key, type, value, isKeyTooLong }: DumpRecord): Kind | undefined {
  if (database >= DATABASES_MAX) return MISSING;
  if (isLacking(type)) return type;
  if (isKeyTooLong === true || key.length > KEY_BYTES_MAX) return 'key of more than 64 KiB';
  return value === undefined ? 'value of more than 128 MiB' : undefined;
}

/**
 * Whether the only problem is size. A strings-only restore may skip other types, but must not skip an oversized string.
 */
export const isTooLarge = (kind: Kind): boolean =>
  kind === 'value of more than 128 MiB' || kind === 'key of more than 64 KiB';

export class UnsupportedData {
  readonly #counts = new Map<Kind, number>();
  readonly #names: string[] = [];
  #count = 0;

  /** `why` is an optional detail, shown after the name. */
  add(kind: Kind, key: Buffer, why?: string): void {
    this.#count += 1;
    this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + 1);
    if (this.#names.length >= NAMES_MAX) return;
    const name = quoted(key.subarray(0, NAME_BYTES_MAX)) + (key.length > NAME_BYTES_MAX ? '…' : '');
    this.#names.push(why === undefined ? name : `${name} (${why})`);
  }

  get count(): number {
    return this.#count;
  }

  get text(): string {
    const counts = [...this.#counts].map(([kind, count]) => counted(count, kind, kinds[kind]));
    const more = this.#count > this.#names.length ? ` and ${this.#count - this.#names.length} more` : '';
    return `${counts.join(', ')}: ${this.#names.join(', ')}${more}`;
  }
}

/** The warning about keys that `BLESS` protects at their source. The text follows the source's name. */
export const blessedText = (count: number): string =>
  `has ${counted(count, 'key', 'keys')} that BLESS protects from eviction, and Piazza has no such protection: ` +
  'use the policy noeviction, or a volatile-… policy and no expiry time for them';
