/** How FT.HYBRID makes one score of what its text query and its vector query have found. */
import { searchError, searchLimit } from '../errors.ts';
import type { Arguments } from '../results/arguments.ts';

export interface Combination {
  /** RRF is reciprocal rank fusion (Cormack, Clarke and Büttcher, 2009). LINEAR weighs the scores. */
  readonly method: 'RRF' | 'LINEAR';
  /** The number of best results that each query contributes. */
  readonly window: number;
  readonly constant: number;
  /** The weights of the text's score, and of the vector's. */
  readonly alpha: number;
  readonly beta: number;
  readonly scoreName: string | undefined;
}

export const COMBINATION_PRESET: Combination = {
  method: 'RRF',
  window: 20,
  constant: 60,
  alpha: 0.3,
  beta: 0.7,
  scoreName: undefined,
};

/** The results of both queries are merged without a pause. */
export const WINDOW_MAX = 10_000;

/** As in RediSearch. */
const CONSTANT_MAX = 100_000;

/** A document's place in the results of one query, from 1 on, and its score there. */
export interface Hit {
  readonly rank: number;
  readonly score: number;
}

export function combinedScoreOf(
  { method, constant, alpha, beta }: Combination,
  text?: Hit,
  vector?: Hit,
): number {
  const shareOf = (hit: Hit | undefined, weight: number): number => {
    if (hit === undefined) return 0;
    return method === 'RRF' ? 1 / (constant + hit.rank) : weight * hit.score;
  };
  return shareOf(text, alpha) + shareOf(vector, beta);
}

/** Reads what follows the word COMBINE. */
export function readCombination(args: Arguments): Combination {
  const method = (['RRF', 'LINEAR'] as const).find((name) => args.accept(name));
  if (method === undefined) throw searchError('COMBINE takes RRF or LINEAR');
  const list = args.list(method);
  const given: Partial<Combination> = {};
  while (list.remaining > 0) Object.assign(given, readParameter(list, method));
  if (args.accept('YIELD_SCORE_AS')) Object.assign(given, { scoreName: args.text('YIELD_SCORE_AS') });
  if ('alpha' in given !== 'beta' in given)
    throw searchError(`Missing value for ${'alpha' in given ? 'BETA' : 'ALPHA'}`);
  return { ...COMBINATION_PRESET, ...given, method };
}

function readParameter(list: Arguments, method: Combination['method']): Partial<Combination> {
  if (list.accept('YIELD_SCORE_AS')) return { scoreName: list.text('YIELD_SCORE_AS') };
  if (method === 'RRF' && list.accept('CONSTANT'))
    return { constant: list.double('CONSTANT', 0, CONSTANT_MAX) };
  if (method === 'LINEAR' && list.accept('ALPHA')) return { alpha: list.double('ALPHA') };
  if (method === 'LINEAR' && list.accept('BETA')) return { beta: list.double('BETA') };
  if (!list.accept('WINDOW')) throw list.unknown(method);
  const window = list.integer('WINDOW', 1);
  if (window > WINDOW_MAX) throw searchLimit(`the WINDOW of FT.HYBRID is at most ${WINDOW_MAX}`);
  return { window };
}
