/** The options of ZUNION and its relatives: `[WEIGHTS weight …] [AGGREGATE SUM | MIN | MAX] [WITHSCORES] [LIMIT limit]`. */
import { Failure } from '../../../common/reply.ts';
import { doubleOf } from '../../commands/parse/double.ts';
import { type Aggregate, greatest, least, sum } from './combination.ts';
import { ArgumentParser } from '../../commands/parse/argument-parser.ts';

const notAWeight = new Failure('ERR weight value is not a float');
const negativeLimit = new Failure("ERR LIMIT can't be negative");

export type OptionName = 'weights' | 'aggregate' | 'withscores' | 'limit';

export interface CombinationOptions {
  /** One for each set, or none. */
  weights: readonly number[];
  aggregate: Aggregate;
  hasScores: boolean;
  /** 0: none. */
  limit: number;
}

/** `accepted`: those that the command has. `sets`: how many sets there are. */
export function combinationOptionsOf(
  words: readonly Buffer[],
  accepted: readonly OptionName[],
  sets: number,
): CombinationOptions | Failure {
  const options: CombinationOptions = { weights: [], aggregate: sum, hasScores: false, limit: 0 };
  const values = { weights: sets, aggregate: 1, withscores: 0, limit: 1 };
  const parser = new ArgumentParser(words);
  while (parser.hasMore) {
    const option = accepted.find((name) => parser.take(name, values[name]));
    if (option === 'weights')
      options.weights = parser.several(sets).map((word) => parser.check(doubleOf(word) ?? notAWeight) ?? 1);
    else if (option === 'aggregate') options.aggregate = aggregateOf(parser);
    else if (option === 'withscores') options.hasScores = true;
    else if (option === 'limit') options.limit = parser.atLeast(0, negativeLimit);
    else parser.fail();
  }
  return parser.finish(options);
}

function aggregateOf(parser: ArgumentParser): Aggregate {
  if (parser.take('min')) return least;
  if (parser.take('max')) return greatest;
  if (!parser.take('sum')) parser.fail();
  return sum;
}
