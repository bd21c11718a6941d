/** The options of FT.SEARCH and FT.AGGREGATE that decide which docs match, and with what scores. */
import type { TextField } from '../schema/index-schema.ts';
import type { Scorer } from './scorers.ts';

export interface MatchOptions {
  readonly language: string;
  readonly isVerbatim: boolean;
  readonly slop: number | undefined;
  readonly isInOrder: boolean;
  /** The text fields to which INFIELDS restricts the search, if given. */
  readonly textFields: readonly TextField[] | undefined;
  readonly scorer: Scorer;
  readonly payload: Buffer | undefined;
}
