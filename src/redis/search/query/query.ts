/**
 * A parsed query. The tree has the shape that RediSearch gives it before stemming, because scores depend on that shape.
 * Parameters are filled in, stop words are gone, and fields are those of the index.
 */
import type {
  Field,
  GeoField,
  NumericField,
  TagField,
  TextField,
  VectorField,
} from '../definition/definition.ts';

/** What `@field:` and `=>{…}` say about one node. */
export interface NodeOptions {
  /** Limits the words in and below the node to these fields, within the limits of the nodes above it. */
  readonly textFields?: readonly TextField[];
  readonly weight?: number;
  readonly slop?: number;
  readonly isInOrder?: boolean;
  /** The words in and below the node are not stemmed. */
  readonly isVerbatim?: boolean;
}

/** `text` is unescaped, except in a `wildcard`. Words are in lower case; tags keep their case. */
export interface Pattern {
  readonly kind: 'term' | 'prefix' | 'suffix' | 'infix' | 'wildcard';
  readonly text: string;
}

export interface NumericRange {
  readonly kind: 'numeric';
  readonly field: NumericField;
  readonly min: number;
  readonly max: number;
  readonly includesMin: boolean;
  readonly includesMax: boolean;
}

export interface GeoRadius {
  readonly kind: 'geo';
  readonly field: GeoField;
  readonly longitude: number;
  readonly latitude: number;
  readonly meters: number;
}

export interface Tags {
  readonly kind: 'tags';
  readonly field: TagField;
  /** A document must match at least one pattern. */
  readonly patterns: readonly Pattern[];
}

interface VectorQuery {
  readonly field: VectorField;
  /** The query vector, already checked to have the field's length. */
  readonly vector: Buffer;
  /** The name under which results have their distance. */
  readonly distanceName: string | undefined;
}

export interface VectorRange extends VectorQuery {
  readonly kind: 'vector-range';
  readonly radius: number;
}

/** KNN, which is always the root. */
export interface Nearest extends VectorQuery {
  readonly kind: 'nearest';
  readonly count: number;
  readonly efRuntime: number;
  readonly filter: Query;
}

export type Query = NodeOptions &
  (
    | { readonly kind: 'all' | 'none' }
    | Pattern
    | { readonly kind: 'fuzzy'; readonly text: string; readonly distance: number }
    | { readonly kind: 'intersection' | 'phrase' | 'union'; readonly children: readonly Query[] }
    | { readonly kind: 'not' | 'optional'; readonly child: Query }
    | { readonly kind: 'missing'; readonly field: Field }
    /** INKEYS */
    | { readonly kind: 'keys'; readonly keys: readonly string[] }
    | Tags
    | NumericRange
    | GeoRadius
    | VectorRange
    | Nearest
  );

export function childrenOf(query: Query): readonly Query[] {
  if ('children' in query) return query.children;
  if ('child' in query) return [query.child];
  return query.kind === 'nearest' ? [query.filter] : [];
}
