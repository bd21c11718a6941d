/**
 * What an index tells VSIM about a large vector set. A *hint* names a member with one of its vectors. An index has a hint
 * for each member, and also for members and vectors that are gone or were never committed. So it needs no undoing, and
 * VSIM looks each hint up.
 */
import type { PageId } from './pages/page.ts';

export interface HintedSet {
  readonly root: PageId;
  /** The set's encoded header (`datatypes/vector-set/layout.ts`). */
  readonly header: Buffer;
  readonly memberCount: number;
}

export interface Hint {
  readonly name: Buffer;
  /** The checksum of the stored vector. */
  readonly checksum: number;
}

export interface NearHints {
  /** About as many as were asked for, and more if their distances are close. In no order. */
  readonly length: number;
  readonly hints: Iterable<Hint>;
  /** The other hints are taken to be farther than this. */
  readonly reach: number;
}

export interface VectorHints {
  /** `query` has the stored form. `effort` is the least number of candidates that a search of a graph keeps. */
  near(query: Buffer, count: number, effort: number): NearHints;
}

/** Ends a search at once, without a result. */
export const NO_HINTS: VectorHints = { near: () => ({ length: 0, hints: [], reach: Infinity }) };
