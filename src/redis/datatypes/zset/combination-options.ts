/** The options of ZUNION and its relatives: `[WEIGHTS weight …] [AGGREGATE SUM | MIN | MAX | COUNT] [WITHSCORES] [LIMIT limit]`. */
import { Failure } from '../../../common/reply.ts';
import { doubleOf } from '../../resp/parse/double.ts';
import { type Aggregate, greatest, least, sum } from './combination.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';

const notAWeight = new Failure('ERR weight value is not a float');
const negativeLimit = new Failure("ERR LIMIT can't be negative");

export type OptionName = 'weights' | 'aggregate' | 'withscores' | 'limit';

export interface CombinationOptions {
  /** One weight for each set; empty without WEIGHTS. */
  weights: readonly number[];
  aggregate: Aggregate;
  /** AGGREGATE COUNT: every score counts as 1. */
  isCounting: boolean;
  hasScores: boolean;
  /** 0 means no limit. */
  limit: number;
}

/** `accepted`: the options that the command supports. `sets`: the number of input sets. */
export function combinationOptionsOf(
  args: readonly Buffer[],
  accepted: readonly OptionName[],
  sets: number,
): CombinationOptions | Failure {
  const options: CombinationOptions = {
    weights: [],
    aggregate: sum,
    isCounting: false,
    hasScores: false,
    limit: 0,
  };
  const values = { weights: sets, aggregate: 1, withscores: 0, limit: 1 };
  const parser = new ArgumentParser(args);
  while (parser.hasMore) {
    const option = accepted.find((name) => parser.take(name, values[name]));
    if (option === 'weights')
      options.weights = parser.several(sets).map((arg) => parser.check(doubleOf(arg) ?? notAWeight) ?? 1);
    else if (option === 'aggregate') Object.assign(options, aggregateOf(parser));
    else if (option === 'withscores') options.hasScores = true;
    else if (option === 'limit') options.limit = parser.atLeast(0, negativeLimit);
    else parser.fail();
  }
  return parser.finish(options);
}

const AGGREGATES = { sum, min: least, max: greatest, count: sum };

function aggregateOf(parser: ArgumentParser): Pick<CombinationOptions, 'aggregate' | 'isCounting'> {
  const arg = parser.takeOneOf(['sum', 'min', 'max', 'count']);
  if (arg === undefined) parser.fail();
  return { aggregate: AGGREGATES[arg ?? 'sum'], isCounting: arg === 'count' };
}
