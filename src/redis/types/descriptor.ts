/**
 * What the rest of Piazza needs to know about a collection type. Each type has a descriptor in `type.ts` of its folder,
 * and `table.ts` lists them. No code outside that folder asks for a type by its name.
 *
 * A small collection is stored as a single *record*, and a large one in B+ tree *pages*. A *text* is a byte string,
 * such as a field or a member.
 *
 * All descriptors must set their fields in the order below, because V8 reads objects of the same shape faster.
 */
import type { Feature } from '../../common/feature-version.ts';
import type { EncodingLimits } from '../keyspace/encoding-limits.ts';
import type { Element, Packed } from '../keyspace/packed.ts';
import type { Visited } from '../keyspace/pages/items.ts';
import type { Form, Tree } from '../keyspace/pages/tree.ts';
import type { Contents, RecordForm } from '../keyspace/record.ts';
import type { Family } from '../rdb/opening.ts';
import type { RdbWriter } from '../rdb/plain.ts';
import type { Encodings, Read } from '../rdb/values/encoding.ts';
import type { Items } from '../rdb/values/items.ts';
import type { RestoreCommand } from './restore-commands.ts';

export interface TypeDescriptor<Name extends string = string> extends RecordForm {
  /** The name that TYPE returns. */
  readonly name: Name;
  /** Whether the key still exists after its last element is removed. */
  readonly keepsEmpty: boolean;
  /** What OBJECT ENCODING returns before and after a collection has outgrown its compact encoding. */
  readonly encodings: readonly [compact: string, outgrown: string];
  readonly pages: PagedForm;
  /**
   * Whether this collection gets an index of insertion order when it moves from a single record to B+ tree pages.
   * Omitted by types that have no index, or another kind of index.
   */
  readonly keepsArrivals?: ((record: Packed, limits: EncodingLimits) => boolean) | undefined;
  readonly rdb: RdbForm;
  readonly restore: RestoreForm;
  /**
   * The feature that all servers must support before this record may be stored, if basic support for collections is not
   * enough. This matters during a rolling upgrade.
   */
  readonly featureOf?: (record: Buffer) => Feature;
  /** Whether this collection stays in a single record, however large it grows, instead of moving to B+ tree pages. */
  readonly staysRecord?: (record: Packed) => boolean;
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
  readonly write: (contents: Contents, textOf: (bytes: Buffer) => string) => unknown;
  /**
   * Adds the value's elements to `items`, or returns an error message. `bytesOf` also returns a message for a bad text.
   */
  readonly read: (
    value: unknown,
    bytesOf: (text: unknown) => Buffer | string,
    items: Items,
  ) => string | undefined;
}

/** How a large collection is kept: in one B+ tree, and perhaps a second one as an index. */
export interface PagedForm {
  readonly elements: TreeForm;
  readonly index: TreeForm | undefined;
  /** Whether the index, rather than the element tree, has the elements in the same order as a record. */
  readonly isListedByIndex: boolean;
  /**
   * The elements in the order in which clients see them. If this is omitted or returns undefined, the tree's order is
   * used.
   */
  readonly listedOf?: ((large: Trees) => Visited | undefined) | undefined;
  /** How many times each element is stored, for MEMORY USAGE. */
  readonly copies: number;
  /**
   * Reads one element from a page, and appends it to `texts` and `scores` as a record would hold it. The page belongs
   * to the index if `isListedByIndex`, otherwise to the element tree.
   */
  readonly decode: (page: Packed, place: number, texts: Buffer[], scores: number[]) => void;
}

/** The trees of a large collection. */
export interface Trees {
  isOutgrown: boolean;
  readonly elements: Tree;
  readonly index: Tree | undefined;
}

export interface TreeForm extends Form {
  /** Converts the elements of a record into elements of this tree, in tree order. */
  readonly elementsOf: (record: Packed) => Iterable<Element>;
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
  readonly commands: (key: Buffer, part: Contents) => Iterable<RestoreCommand>;
}
