/**
 * What the keyspace needs to know about a collection type in order to store it. The keyspace has no list of types: a
 * command names the type that it opens, and the read view looks up the type of any other record.
 */
import type { EncodingLimits } from './encoding-limits.ts';
import type { Element, PackedElements } from './packed.ts';
import type { Visited } from './pages/items.ts';
import type { Form, Tree } from './pages/tree.ts';
import type { RecordForm } from './record.ts';

export interface StoredType extends RecordForm {
  /** Whether the key still exists after its last element is removed. */
  readonly keepsEmpty: boolean;
  readonly pages: PagedForm;
  /**
   * Whether this collection gets an index of insertion order when it moves from a single record to B+ tree pages.
   * Omitted by types that have no index, or another kind of index.
   */
  readonly keepsArrivals?: ((record: PackedElements, limits: EncodingLimits) => boolean) | undefined;
  /** Whether this collection stays in a single record, however large it grows, instead of moving to B+ tree pages. */
  readonly staysRecord?: (record: PackedElements) => boolean;
}

/** Looks up the type of a record. Returns undefined for a type from a later version of Piazza. */
export type TypeOfRecord = (record: Buffer) => StoredType | undefined;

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
  readonly decode: (page: PackedElements, place: number, texts: Buffer[], scores: number[]) => void;
}

/** The trees of a large collection. */
export interface Trees {
  isOutgrown: boolean;
  readonly elements: Tree;
  readonly index: Tree | undefined;
}

export interface TreeForm extends Form {
  /** Converts the elements of a record into elements of this tree, in tree order. */
  readonly elementsOf: (record: PackedElements) => Iterable<Element>;
}
