/** The options of FT.SEARCH and FT.AGGREGATE that decide which rows match, and with what scores. */
import type { TextField } from '../definition/definition.ts';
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
