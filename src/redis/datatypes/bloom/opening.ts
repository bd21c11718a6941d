/** Helpers with which commands open or create Bloom filters. */
import { fault } from '../../../common/fault.ts';
import { key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import { argument, type Data } from '../../keyspace/data.ts';
import { BloomFilter } from './bloom-filter.ts';

export const notFound = new Failure('ERR not found');

export const TOO_LARGE = new CommandError(
  fault('LIMIT', 'a Bloom filter has at most 2 GiB: lower its capacity, or raise its error rate'),
);

/**
 * An item takes up to some hundred microseconds in a filter that has often scaled, and other clients wait meanwhile.
 */
export const ITEMS_MAX = 65_536;

const TOO_MANY = new CommandError(fault('LIMIT', 'a command on a Bloom filter takes at most 65,536 items'));

/** The arguments from `from` on. @throws CommandError if there are too many. */
export function itemsIn(args: readonly Buffer[], from: number): readonly Buffer[] {
  if (args.length - from > ITEMS_MAX) throw TOO_MANY;
  return args.slice(from);
}

/** Opens the filter that a command names. The filter need not exist. */
export const filterAt = (args: readonly Buffer[], data: Data): BloomFilter =>
  data.open(key(argument(args, 1)), BloomFilter);
