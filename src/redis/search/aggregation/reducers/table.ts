/**
 * Looks up a GROUPBY reducer by name, and parses its arguments. As in RediSearch, most reducers ignore extra arguments.
 */
import { bytesOfText } from '../../../../common/util/short-copy.ts';
import { searchError, unsupported } from '../../errors.ts';
import { Arguments } from '../../results/arguments.ts';
import type { Reduction } from '../request.ts';
import type { Resources } from '../stage.ts';
import { countDistinct, firstValue, firstValueBy, quantile, randomSample, toList } from './collections.ts';
import type { Reducer } from './reducer.ts';
import { average, count, deviation, extreme, sum } from './statistics.ts';

const SAMPLE_SIZE_MAX = 1000;

interface Call {
  readonly name: string;
  readonly args: Arguments;
  /** Consumes a property name from the arguments, and returns that property's index in a result's values. */
  readonly readSlot: () => number;
}

type Reader = (call: Call, resources: Resources) => Reducer;

const plain =
  (make: (slot: number, resources: Resources) => Reducer): Reader =>
  ({ readSlot }, resources) =>
    make(readSlot(), resources);

const refused: Reader = ({ name }) => {
  throw unsupported(`REDUCE ${name.toUpperCase()}`);
};

const READERS: ReadonlyMap<string, Reader> = new Map([
  ['COUNT', readCount],
  ['SUM', plain(sum)],
  ['AVG', plain(average)],
  ['MIN', plain((slot, resources) => extreme(slot, -1, resources))],
  ['MAX', plain((slot, resources) => extreme(slot, 1, resources))],
  ['STDDEV', plain(deviation)],
  ['COUNT_DISTINCT', plain(countDistinct)],
  ['COUNT_DISTINCTISH', plain(countDistinct)],
  ['TOLIST', plain(toList)],
  ['QUANTILE', readQuantile],
  ['FIRST_VALUE', readFirstValue],
  ['RANDOM_SAMPLE', readRandomSample],
  // HLL and HLL_SUM are internal to the shards of a RediSearch cluster.
  ['HLL', refused],
  ['HLL_SUM', refused],
]);

export function reducerOf(
  reduction: Reduction,
  slotOf: (name: string) => number | undefined,
  resources: Resources,
): Reducer {
  const name = reduction.reducer;
  const read = READERS.get(name.toUpperCase());
  if (read === undefined) throw searchError(`No such reducer: ${name}`);
  const args = new Arguments(reduction.args.map(bytesOfText));
  const readSlot = (): number => {
    if (args.remaining === 0) throw searchError(`Missing arguments for ${name}`);
    const property = args.text(name).replace(/^@/, '');
    const slot = slotOf(property);
    if (slot === undefined)
      throw searchError(`Property is not present in document or pipeline: \`${property}\``);
    return slot;
  };
  return read({ name, args, readSlot }, resources);
}

function readCount({ args }: Call, resources: Resources): Reducer {
  if (args.remaining > 0) throw searchError('Count accepts 0 values only');
  return count(resources);
}

function readQuantile({ name, args, readSlot }: Call, resources: Resources): Reducer {
  const slot = readSlot();
  const share = args.double(name);
  if (share < 0 || share > 1) throw searchError('Percentage must be between 0.0 and 1.0');
  // The resolution is validated but unused, because the quantile is computed exactly.
  const resolution = args.remaining > 0 ? args.integer('<resolution>') : 1;
  if (resolution < 1 || resolution > SAMPLE_SIZE_MAX) throw searchError('Invalid resolution');
  if (args.remaining > 0) throw args.unknown(name);
  return quantile(slot, share, resources);
}

function readFirstValue({ name, args, readSlot }: Call, resources: Resources): Reducer {
  const slot = readSlot();
  const reducer = args.accept('BY')
    ? firstValueBy(slot, readSlot(), !args.accept('ASC') && args.accept('DESC') ? -1 : 1, resources)
    : firstValue(slot, resources);
  if (args.remaining > 0) throw args.unknown(name);
  return reducer;
}

function readRandomSample({ args, readSlot }: Call, resources: Resources): Reducer {
  const slot = readSlot();
  const size = args.integer('<sample size>');
  if (size > SAMPLE_SIZE_MAX) throw searchError('Sample size too large');
  return randomSample(slot, size, resources);
}
