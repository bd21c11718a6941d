/** A key with its value, as it is listed, exported, and written into a dump. */
export interface KeyRecord {
  readonly key: Buffer;
  readonly value: Buffer;
  /** Whether the value is an encoded collection (`redis/keyspace/record.ts`) rather than a string. */
  readonly isCollection?: boolean;
  /** Whether more of this collection is in the next record. */
  readonly goesOn?: boolean;
  /** Milliseconds since 1970; undefined for a key that never expires. */
  readonly expiresAtMs: number | undefined;
  /** The key's database. Defaults to 0. */
  readonly database?: number;
}
