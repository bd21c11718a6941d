/**
 * What the rest of Piazza needs to know about a collection type. Each type has one in `type.ts` of its folder, and `table.ts`
 * lists them. Nothing outside that folder asks for a type by its name.
 *
 * Descriptors set their fields in this order: objects of the same shape are read faster.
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
  /** As TYPE says it. */
  readonly name: Name;
  /** Whether its key stays when the last element has gone. */
  readonly keepsEmpty: boolean;
  /** As OBJECT ENCODING says it, before and after it has outgrown the compact one. */
  readonly encodings: readonly [compact: string, outgrown: string];
  readonly pages: PagedForm;
  /** Whether the pages for this record get an index with the order of its elements. Left out: any index is of another kind. */
  readonly keepsArrivals?: ((record: Packed, limits: EncodingLimits) => boolean) | undefined;
  readonly rdb: RdbForm;
  readonly restore: RestoreForm;
  /** What all servers must know before this record is stored, besides collections. */
  readonly featureOf?: (record: Buffer) => Feature;
  /** Whether this record is not moved to pages, however long it is. */
  readonly staysRecord?: (record: Packed) => boolean;
  /** Of a type whose value is one text, which is never stored or exported in parts. Left out: its elements stand for themselves. */
  readonly asText?: TextForm;
  /** Left out: it is exported as the list of its texts. */
  readonly json?: JsonForm;
  /** A record, or a part of one, with the times in it so much later: dumps go by the wall clock. Left out: it has none. */
  readonly shifted?: (record: Buffer, ms: number) => Buffer;
}

export interface TextForm {
  /** Of all elements. */
  readonly textOf: (elements: readonly Buffer[]) => Buffer;
  /** Of a text that `textOf` has given. */
  readonly elementsOf: (text: Buffer) => readonly Buffer[];
}

/** The value in a line of `export` and `import`. Texts are in the line's encoding. */
export interface JsonForm {
  readonly write: (contents: Contents, textOf: (bytes: Buffer) => string) => unknown;
  /** Adds the elements to `items`, or says what is wrong with the value. So does `bytesOf` of a text. */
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
  /** Whether it is the index that has the elements in the order of a record. */
  readonly isListedByIndex: boolean;
  /** Its elements in the order in which clients see them. Left out, or undefined: that of the tree. */
  readonly listedOf?: ((large: Trees) => Visited | undefined) | undefined;
  /** How many times each element is stored, for MEMORY USAGE. */
  readonly copies: number;
  /** Appends an element of the tree that lists them, as a record has it. */
  readonly decode: (page: Packed, place: number, texts: Buffer[], scores: number[]) => void;
}

/** Of a large collection. */
export interface Trees {
  isOutgrown: boolean;
  readonly elements: Tree;
  readonly index: Tree | undefined;
}

export interface TreeForm extends Form {
  /** The elements of this tree for those of a record, in their order. */
  readonly elementsOf: (record: Packed) => Iterable<Element>;
}

/** In dump files, and for DUMP and RESTORE. */
export interface RdbForm {
  /** Redis and Valkey give the same numbers to different encodings. */
  readonly readers: Readonly<Record<Family, Encodings>>;
  /** Of a type that Redis has from a module: by the number that names the type and its encoding (`rdb/values/module.ts`). */
  readonly moduleReaders?: ReadonlyMap<bigint, Read>;
  readonly writer: RdbWriter;
  /** Left out: Valkey reads what Redis does. */
  readonly writerForValkey?: RdbWriter;
}

/** How a client stores a collection that is too large for one RESTORE. */
export interface RestoreForm {
  /** The command that counts the elements in the end. */
  readonly count: string;
  /** Adds a part of the collection to this key. */
  readonly commands: (key: Buffer, part: Contents) => Iterable<RestoreCommand>;
}
