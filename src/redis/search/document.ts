/**
 * A read-only view of a hash or JSON document. Searches run as generators that yield to let other commands run
 * (`work.ts`). Those commands may change the document, so a view must not be used after a yield.
 */
import type { Meter } from '../../common/memory/meter.ts';
import type { Node } from '../datatypes/json/document/node.ts';
import type { PackedElements } from '../keyspace/packed.ts';

export interface HashDocument {
  readonly kind: 'HASH';
  /** The stored record, if it holds all fields of the hash and nothing else. */
  readonly record?: PackedElements;
  get(field: string): Buffer | undefined;
  /** Alternating field names and values, in the order of HGETALL. */
  all(): readonly Buffer[];
}

export interface JsonDocument {
  readonly kind: 'JSON';
  /** The document as compact JSON text. */
  text(): Buffer;
  /**
   * The nodes that a JSON path matches. A malformed path matches nothing.
   * @throws CommandError if the paths evaluated on this document match too much data or take too long.
   */
  select(path: string): readonly Node[];
  /** Counts the nodes that `select` finds, and the values that are made of them. */
  readonly meter: Meter;
}

export type SearchDocument = HashDocument | JsonDocument;
