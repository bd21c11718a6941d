/** The names of the scoring functions that the SCORER option accepts. */

const SCORERS = [
  'TFIDF',
  'TFIDF.DOCNORM',
  'BM25',
  'BM25STD',
  'BM25STD.NORM',
  'BM25STD.TANH',
  'DISMAX',
  'DOCSCORE',
  'HAMMING',
] as const;

export type Scorer = (typeof SCORERS)[number];

/** Case matters, as in RediSearch. */
export const scorerNamed = (name: string): Scorer | undefined => SCORERS.find((scorer) => scorer === name);
