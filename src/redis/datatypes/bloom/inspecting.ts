/** BF.EXISTS, BF.MEXISTS, BF.CARD, BF.INFO and BF.DEBUG. */
import { key } from '../../../common/ids.ts';
import { general } from '../../../common/libc/numbers.ts';
import { Failure, Pairs, PerProtocol, type Reply } from '../../../common/reply.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { booleanReply } from '../../resp/booleans.ts';
import { wrongArity } from '../../resp/errors.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { fieldsReply, openIfOfType } from '../module-commands.ts';
import { BloomFilter } from './bloom-filter.ts';
import { hasOption, type Header, totalOf } from './header.ts';
import { filterAt, itemsIn, notFound } from './opening.ts';

/** `BF.EXISTS key item` */
export const exists: Read = (args, data) => memberships(args, data)[0];

/** `BF.MEXISTS key item …` */
export const mexists: Read = memberships;

/** As in Redis, a key of another type has no items, and gives no error. */
function memberships(args: readonly Buffer[], data: Data): readonly Reply[] {
  const filter = openIfOfType(data, key(argument(args, 1)), BloomFilter);
  const items = itemsIn(args, 2);
  const found = filter?.exists === true ? filter.hasEach(items) : items.map(() => false);
  return found.map((isKnown) => booleanReply(isKnown));
}

/** `BF.CARD key` */
export const card: Read = (args, data) => {
  const filter = filterAt(args, data);
  return filter.exists ? totalOf(filter.header, 'items') : 0;
};

/** The memory that Redis takes for a filter and for each sub-filter, besides the bits. */
const FILTER_OVERHEAD_BYTES = 32;
const SUB_FILTER_OVERHEAD_BYTES = 64;

const sizeOf = (header: Header): number =>
  FILTER_OVERHEAD_BYTES + SUB_FILTER_OVERHEAD_BYTES * header.subFilters.length + totalOf(header, 'bytes');

const FIELDS: readonly (readonly [option: string, name: string, valueOf: (header: Header) => Reply])[] = [
  ['capacity', 'Capacity', (header) => totalOf(header, 'capacity')],
  ['size', 'Size', sizeOf],
  ['filters', 'Number of filters', ({ subFilters }) => subFilters.length],
  ['items', 'Number of items inserted', (header) => totalOf(header, 'items')],
  [
    'expansion',
    'Expansion rate',
    (header) => (hasOption(header, 'nonScaling') ? undefined : header.expansion),
  ],
];

/** `BF.INFO key [CAPACITY | SIZE | FILTERS | ITEMS | EXPANSION]` */
export const info: Read = (args, data) => {
  if (args.length > 3) return wrongArity('bf.info');
  const filter = filterAt(args, data);
  if (!filter.exists) return notFound;
  const wanted = args[2];
  if (wanted === undefined)
    return fieldsReply(FIELDS.map(([, name, valueOf]) => [name, valueOf(filter.header)]));
  const field = FIELDS.find(([option]) => isKeyword(wanted, option));
  if (field === undefined) return new Failure('Invalid information value');
  const [, name, valueOf] = field;
  const value = valueOf(filter.header);
  return new PerProtocol([value], new Pairs([[name, value]]));
};

/** `BF.DEBUG key` */
export const debug: Read = (args, data) => {
  const filter = filterAt(args, data);
  if (!filter.exists) return notFound;
  const { header } = filter;
  const width = hasOption(header, 'wideHashes') ? 64 : 32;
  const lines = header.subFilters.map(
    ({ bytes, hashes, capacity, items, errorRate }) =>
      `bytes:${bytes} bits:${8 * bytes} hashes:${hashes} hashwidth:${width} capacity:${capacity} size:${items} ratio:${general(errorRate, 6)}`,
  );
  return [`size:${totalOf(header, 'items')}`, ...lines].map((line) => Buffer.from(line));
};
