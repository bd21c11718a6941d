/** A document as search reads it: a hash, or a JSON document. It is valid until the work that has opened it yields. */
import type { Node } from '../types/json/document/node.ts';
import type { Packed } from '../keyspace/packed.ts';

export interface HashDocument {
  readonly kind: 'HASH';
  /** The stored record, if it holds all fields of the hash and nothing else. */
  readonly record?: Packed;
  get(field: string): Buffer | undefined;
  /** Fields and values in turn, in the order of HGETALL. */
  all(): readonly Buffer[];
}

export interface JsonDocument {
  readonly kind: 'JSON';
  /** The compact text. */
  text(): Buffer;
  /** A malformed path finds nothing. @throws Refusal if the document's paths find too much, or take too long. */
  select(path: string): readonly Node[];
}

export type SearchDocument = HashDocument | JsonDocument;
