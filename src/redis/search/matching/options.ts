/** The options of FT.SEARCH and FT.AGGREGATE that decide which docs match, and with what scores. */
import type { TextField } from '../schema/index-schema.ts';
import type { Synonyms } from '../schema/synonyms.ts';
import type { Scorer } from './scorers.ts';

/** The values of EXPANDER. Each but the first expands words in one way only. */
export const EXPANDERS = ['DEFAULT', 'SBSTEM', 'SYNONYM', 'PHONETIC'] as const;

export type Expander = (typeof EXPANDERS)[number];

export interface MatchOptions {
  readonly language: string;
  readonly isVerbatim: boolean;
  readonly expander?: Expander | undefined;
  /** These two are from the schema that the command has read. A segment keeps the schema with which it was built. */
  readonly synonyms?: Synonyms | undefined;
  readonly hasSounds?: boolean;
  readonly slop: number | undefined;
  readonly isInOrder: boolean;
  /** The text fields to which INFIELDS restricts the search, if given. */
  readonly textFields: readonly TextField[] | undefined;
  readonly scorer: Scorer;
  readonly payload: Buffer | undefined;
}

export const expandsBy = ({ expander = 'DEFAULT' }: MatchOptions, way: Expander): boolean =>
  expander === 'DEFAULT' || expander === way;
