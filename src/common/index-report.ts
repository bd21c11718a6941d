/** What a slave knows about its copy of one search index. */

export const INDEX_STATES = ['failed', 'over-limit', 'building', 'ready'] as const;

/**
 * `failed` means an internal error, and `over-limit` that the index exceeded `--index-memory`. In both states the index
 * is unloaded (protocol, Q8).
 */
export type IndexState = (typeof INDEX_STATES)[number];

export interface IndexReport {
  /** The name of the index, with one character per byte. */
  readonly name: string;
  readonly documents: number;
  readonly bytes: number;
  /** The progress of building the index, from 0 to 1. */
  readonly progress: number;
  readonly state: IndexState;
  /** Set if the state is `failed` because the slave has crashed while indexing one of the documents (B6). */
  readonly isQuarantined?: boolean | undefined;
  /** Set while searches fail because the index cannot take a document (V3). */
  readonly hasOmissions?: boolean | undefined;
  /** How often a document could not be indexed. */
  readonly failures: number;
  /** The last indexing error, without the document's key. */
  readonly lastFailure?: string | undefined;
}

/** The number of indexes whose searches fail at a slave. */
export const unloadedIn = (
  summary: { readonly counts: Readonly<Record<IndexState, number>> } | undefined,
): number => (summary === undefined ? 0 : summary.counts.failed + summary.counts['over-limit']);
