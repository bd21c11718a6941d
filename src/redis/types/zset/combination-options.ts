/** The options of ZUNION and its relatives: `[WEIGHTS weight …] [AGGREGATE SUM | MIN | MAX] [WITHSCORES] [LIMIT limit]`. */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure } from '../../../common/reply.ts';
import { doubleOf } from '../../commands/parse/double.ts';
import { syntaxError } from '../../commands/errors.ts';
import { integerOf } from '../../commands/parse/integer.ts';
import { isWord } from '../../commands/parse/word.ts';
import { type Aggregate, greatest, least, sum } from './combination.ts';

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
  const lengths = { weights: sets, aggregate: 1, withscores: 0, limit: 1 };
  for (let index = 0; index < words.length;) {
    const option = accepted.find((name) => isWord(words[index] ?? EMPTY, name));
    if (option === undefined) return syntaxError;
    const values = words.slice(index + 1, index + 1 + lengths[option]);
    if (values.length < lengths[option]) return syntaxError;
    const refusal = take(option, values, options);
    if (refusal !== undefined) return refusal;
    index += 1 + values.length;
  }
  return options;
}

function take(
  option: OptionName,
  values: readonly Buffer[],
  options: CombinationOptions,
): Failure | undefined {
  const [value = EMPTY] = values;
  switch (option) {
    case 'weights': {
      const weights = values.map(doubleOf).filter((weight) => weight !== undefined);
      options.weights = weights;
      return weights.length < values.length ? notAWeight : undefined;
    }
    case 'aggregate': {
      const aggregate = aggregateOf(value);
      options.aggregate = aggregate ?? sum;
      return aggregate === undefined ? syntaxError : undefined;
    }
    case 'withscores':
      options.hasScores = true;
      return undefined;
    case 'limit': {
      const limit = integerOf(value) ?? -1;
      options.limit = Number(limit);
      return limit < 0 ? negativeLimit : undefined;
    }
  }
}

function aggregateOf(word: Buffer): Aggregate | undefined {
  if (isWord(word, 'sum')) return sum;
  if (isWord(word, 'min')) return least;
  return isWord(word, 'max') ? greatest : undefined;
}
