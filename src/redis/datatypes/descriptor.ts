/**
 * What the rest of Piazza needs to know about a collection type. Each type has a descriptor in `type.ts` of its folder,
 * and registers it (`data-type.ts`).
 *
 * A small collection is stored as a single *record*, and a large one in B+ tree *pages*. A *text* is a byte string,
 * such as a field or a member.
 *
 * All descriptors must set their fields in the same order, because V8 reads objects of the same shape faster.
 */
import type { KnownFields } from '../../common/util/json-fields.ts';
import type { RecordContents } from '../keyspace/record.ts';
import type { StoredType } from '../keyspace/stored-type.ts';
import type { Family } from '../rdb/header.ts';
import type { RdbWriter } from '../rdb/plain.ts';
import type { Encodings, Read } from '../rdb/values/encoding.ts';
import type { ItemCollector } from '../rdb/values/items.ts';
import type { RestoreCommand } from './restore-commands.ts';

export interface TypeDescriptor<Name extends string = string> extends StoredType {
  /** The name that TYPE returns. */
  readonly name: Name;
  /** What OBJECT ENCODING returns before and after a collection has outgrown its compact encoding. */
  readonly encodings: readonly [compact: string, outgrown: string];
  readonly rdb: RdbForm;
  readonly restore: RestoreForm;
  /**
   * Set for a type whose value is a single text, which is never stored or exported in parts. Omitted by types whose
   * elements are independent of each other.
   */
  readonly asText?: TextForm;
  /** A custom export format. By default a collection is exported as the list of its texts. */
  readonly json?: JsonForm;
  /**
   * Adds `ms` to the times in a record or partial record. This converts between the partition's clock, which stored
   * times use, and the wall clock, which dumps use. Omitted by types that store no times.
   */
  readonly shifted?: (record: Buffer, ms: number) => Buffer;
}

export interface TextForm {
  /** Builds the value's text from all its elements. */
  readonly textOf: (elements: readonly Buffer[]) => Buffer;
  /** Splits a text from `textOf` into elements again. */
  readonly elementsOf: (text: Buffer) => readonly Buffer[];
}

/** Converts a value to and from the JSON lines of `export` and `import`. Strings use the line's encoding. */
export interface JsonForm {
  /** The fields that `read` knows, if the value is an object. An import refuses any other. */
  readonly fields?: KnownFields;
  readonly write: (contents: RecordContents, textOf: (bytes: Buffer) => string) => unknown;
  /**
   * Adds the value's elements to `items`, or returns an error message. `bytesOf` also returns a message for a bad text.
   */
  readonly read: (
    value: unknown,
    bytesOf: (text: unknown) => Buffer | string,
    items: ItemCollector,
  ) => string | undefined;
}

/** How a type is encoded in dump files, and for DUMP and RESTORE. */
export interface RdbForm {
  /**
   * The readers by RDB type number, separately for Redis and Valkey, which use some numbers for different encodings.
   */
  readonly readers: Readonly<Record<Family, Encodings>>;
  /**
   * Readers for a type that a Redis module provides, keyed by the id of the type and its encoding
   * (`rdb/values/module.ts`).
   */
  readonly moduleReaders?: ReadonlyMap<bigint, Read>;
  readonly writer: RdbWriter;
  /** Needed only if Valkey cannot read the output of `writer`. */
  readonly writerForValkey?: RdbWriter;
}

/** How a client stores a collection that is too large for one RESTORE. */
export interface RestoreForm {
  /** The name of the command that counts the elements after all parts have been stored. */
  readonly count: string;
  /** Returns the commands that add one part of the collection to `key`. */
  readonly commands: (key: Buffer, part: RecordContents) => Iterable<RestoreCommand>;
}
