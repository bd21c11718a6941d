/**
 * How commands open time series, and word their errors. Clients match on RedisTimeSeries' texts, so these are exact.
 */
import { key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import { argument, type Data } from '../../keyspace/data.ts';
import { wrongType } from '../../resp/errors.ts';
import { openIfOfType } from '../module-commands.ts';
import type { Named } from './rules/links.ts';
import { Series } from './series.ts';

export const failure = (text: string): Failure => new Failure(`ERR TSDB: ${text}`);

export const refusal = (text: string): CommandError => new CommandError(failure(text));

const NO_KEY = refusal('the key does not exist');
const WRONG_KEY_TYPE = new CommandError(new Failure(`ERR ${wrongType.text}`));

/**
 * Opens the series whose key is argument `index`. The series need not exist.
 * @throws CommandError if the key holds another type.
 */
export function seriesAt<On extends Data>(args: readonly Buffer[], data: On, index = 1): Named<On> {
  const name = key(argument(args, index));
  const series = openIfOfType(data, name, Series);
  if (series === undefined) throw WRONG_KEY_TYPE;
  return { name, series, data };
}

/** @throws CommandError if the key holds no series. */
export function existingAt<On extends Data>(args: readonly Buffer[], data: On, index = 1): Named<On> {
  const named = seriesAt(args, data, index);
  if (!named.series.exists) throw NO_KEY;
  return named;
}
