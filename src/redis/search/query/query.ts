/**
 * A parsed query. The tree has the same shape as RediSearch's before stemming, because scores depend on that shape.
 * Parameters have been substituted, stop words removed, and field names resolved against the index.
 */
import type {
  Field,
  GeoField,
  NumericField,
  TagField,
  TextField,
  VectorField,
} from '../schema/index-schema.ts';

/** The options that `@field:` and `=>{…}` set on a node. */
export interface NodeOptions {
  /** Restricts the words in this subtree to these fields, in addition to any restriction by an ancestor. */
  readonly textFields?: readonly TextField[];
  readonly weight?: number;
  readonly slop?: number;
  readonly isInOrder?: boolean;
  /** If true, the words in this subtree are not stemmed. */
  readonly isVerbatim?: boolean;
  /** `$phonetic`. If false, the words in this subtree do not match by their sounds. */
  readonly isPhonetic?: boolean;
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
  /** The same distance as the query has it. */
  readonly radius: number;
  readonly unit: string;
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
  /** The name of the result property that holds the vector distance. */
  readonly distanceName: string | undefined;
  /** The name of the vector's parameter and the clause's options, for FT.EXPLAIN. */
  readonly written?: {
    readonly parameter: string;
    readonly options: readonly { readonly name: string; readonly value: string }[];
  };
}

export interface VectorRange extends VectorQuery {
  readonly kind: 'vector-range';
  readonly radius: number;
}

/** A KNN clause, which is always the root of the query tree. */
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
    /** Matches only the keys listed in INKEYS. */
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
