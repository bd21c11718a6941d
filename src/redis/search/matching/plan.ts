/**
 * A *plan* is a query tree whose words and tags have been looked up in the index. It has the shape of RediSearch's
 * iterator tree, because scores depend on that shape. Replicas retain different obsolete docs (document versions), so
 * terms that occur in no doc visible to the query are omitted. The shape is then the same on all replicas.
 */
import { NO_DOC_IDS } from '../structures/doc-id-lists.ts';
import type { ByField } from '../text/occurrences.ts';
import type { Work } from '../work.ts';
import type { DocIdList } from '../index/visible-docs.ts';

export interface Word {
  readonly kind: 'word';
  readonly term: number;
  readonly docIds: DocIdList;
  /** The fields in which the word must occur; undefined if any field will do. */
  readonly fields: ByField<boolean> | undefined;
}

interface Tag {
  readonly kind: 'tag';
  readonly docIds: DocIdList;
  /** The tag's cache key in `DocumentFrequencies`. */
  readonly key: string | undefined;
}

/** A condition that finds its docs with a callback. `range` and `unscored` differ only in how they are scored. */
export interface Filter {
  readonly kind: 'range' | 'unscored';
  readonly find: (among: DocIdList | undefined) => Work<DocIdList>;
}

export interface Intersection {
  readonly kind: 'intersection';
  /**
   * The number of other words allowed between the words that the children match. Undefined if positions do not matter.
   */
  readonly slop: number | undefined;
  readonly isInOrder: boolean;
}

/**
 * An `expansion` is the union of the terms that match a pattern. If a doc contains several of these terms, only the
 * first is scored.
 */
export type Operator =
  | Word
  | Tag
  | Filter
  | Intersection
  | { readonly kind: 'all' | 'union' | 'expansion' | 'not' | 'optional' };

export interface Plan {
  readonly operator: Operator;
  children: readonly Plan[];
  /**
   * The estimated number of matching docs, including old document versions. The cheapest child of an intersection is
   * evaluated first.
   */
  readonly cost: number;
  weight: number;
  /** Set by evaluation: the candidate docs that this node matches. */
  matched: DocIdList | undefined;
  /** The inverse document frequency of a word or tag, once scores are asked for. */
  idf: number;
  /** In a ring: the number of documents that have the word or tag at all slaves. */
  documents: number | undefined;
}

export const nodeOf = (
  operator: Operator,
  cost: number,
  weight = 1,
  children: readonly Plan[] = [],
): Plan => ({
  operator,
  children,
  cost,
  weight,
  matched: undefined,
  idf: 1,
  documents: undefined,
});

export function unionNodeOf(
  kind: 'union' | 'expansion',
  children: readonly Plan[],
  weight = 1,
): Plan | undefined {
  const cost = children.reduce((sum, child) => sum + child.cost, 0);
  return children.length === 0 ? undefined : nodeOf({ kind }, cost, weight, children);
}

export const emptyNode = (): Plan => nodeOf({ kind: 'union' }, 0);

export const matchedBy = ({ matched }: Plan): DocIdList => matched ?? NO_DOC_IDS;

/** The heap size of a node, including its array views and its iterator. */
export const NODE_BYTES = 800;
