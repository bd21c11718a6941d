/**
 * BF.SCANDUMP and BF.LOADCHUNK, which copy a filter chunk by chunk, also from and to Redis. The first chunk is the
 * header, and has the iterator 1. Any other has bytes of one sub-filter, and its iterator is 1 plus the offset of its
 * end.
 */
import { Failure, OK } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { decodeHeader, encodeHeader, isTooLarge } from './header.ts';
import { extentAt } from './layout.ts';
import { filterAt, notFound, TOO_LARGE } from './opening.ts';

/** Redis returns up to 16 MiB. Loading that many would keep other clients waiting for a second. */
const CHUNK_BYTES_MAX = 1 << 20;

const badData = new Failure('ERR received bad data');

/** `BF.SCANDUMP key iterator` */
export const scanDump: Read = (args, data) => {
  const filter = filterAt(args, data);
  if (!filter.exists) return notFound;
  const iterator = integerOf(argument(args, 2));
  if (iterator === undefined) return new Failure('Second argument must be numeric');
  if (iterator === 0) return [1, encodeHeader(filter.header)];
  const from = Number(iterator) - 1;
  const extent = extentAt(filter.extents, from);
  if (extent === undefined) return [0, EMPTY];
  const to = Math.min(extent.to, from + CHUNK_BYTES_MAX);
  return [1 + to, filter.read(extent, from, to)];
};

/** `BF.LOADCHUNK key iterator data` */
export const loadChunk: Write = (args, writeSet) => {
  const iterator = integerOf(argument(args, 2));
  if (iterator === undefined) return new Failure('ERR Second argument must be numeric');
  const chunk = argument(args, 3);
  const filter = filterAt(args, writeSet);
  if (!filter.exists) {
    if (iterator !== 1) return notFound;
    const header = decodeHeader(chunk);
    if (header === undefined) return badData;
    if (isTooLarge(header)) throw TOO_LARGE;
    filter.create(header);
    return OK;
  }
  if (iterator <= 0 || iterator < chunk.length) return badData;
  const from = Number(iterator) - 1 - chunk.length;
  const extent = extentAt(filter.extents, from);
  if (extent === undefined) return new Failure('ERR invalid offset - no link found');
  if (from + chunk.length > extent.to) return new Failure('ERR invalid chunk - Too big for current filter');
  filter.write(extent, from, chunk);
  return OK;
};
