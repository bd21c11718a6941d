/** A document as search reads it: a hash, or a JSON document. It is valid until the work that has opened it yields. */
import type { Node } from '../types/json/document/node.ts';
import type { Path } from '../types/json/path/path.ts';

export interface HashDocument {
  readonly kind: 'HASH';
  get(field: string): Buffer | undefined;
  /** Fields and values in turn, in the order of HGETALL. */
  all(): readonly Buffer[];
}

export interface JsonDocument {
  readonly kind: 'JSON';
  /** The compact text. */
  text(): Buffer;
  /** @throws Refusal if the path finds too much. */
  select(path: Path): readonly Node[];
}

export type SearchDocument = HashDocument | JsonDocument;
