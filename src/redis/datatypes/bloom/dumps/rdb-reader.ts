/**
 * Reads a Bloom filter from an RDB dump, where it is a value of RedisBloom in one of the encodings 1 to 4:
 *
 *     items │ sub-filters │ options (from 2 on) │ expansion (from 4 on) │ sub-filter …
 *
 *     sub-filter:   capacity │ error rate │ hashes │ bits per item │ bits │ power │ the bits as a string │ items
 */
import { draw } from '../../../../common/memory/drawing.ts';
import type { DumpInput, Reading } from '../../../rdb/dump-input.ts';
import { nonsense } from '../../../rdb/strings.ts';
import type { Read } from '../../../rdb/values/encoding.ts';
import type { ItemCollector } from '../../../rdb/values/items.ts';
import {
  moduleIdOf,
  readCountPart,
  readDoublePart,
  readStringPartInPieces,
  skipParts,
} from '../../../rdb/values/module.ts';
import { encodeHeader, FILTER_BYTES_MAX, HALVINGS_MAX, isValid, type SubFilter } from '../header.ts';
import { BLOCK_BYTES, blockKeyOf, type Extent, HEADER_KEY, isBlank } from '../layout.ts';

export const TYPE_NAME = 'MBbloom--';

const WITH_OPTIONS = 2;
const WITH_EXPANSION = 4;

export const FILTER_ID = moduleIdOf(TYPE_NAME, WITH_EXPANSION);

const EARLIER_EXPANSION = 2;

/** Neighbouring blocks that are not blank. They are kept until the end, since the header must be the first row. */
interface BlockRun {
  readonly extent: Extent;
  readonly start: number;
  readonly bytes: Buffer;
}

function* readFilter(bytes: DumpInput, items: ItemCollector, encoding: number): Reading<void> {
  yield* readCountPart(bytes);
  const count = yield* readCountPart(bytes);
  const options = encoding >= WITH_OPTIONS ? yield* readCountPart(bytes) : 0;
  const expansion = encoding >= WITH_EXPANSION ? yield* readCountPart(bytes) : EARLIER_EXPANSION;
  if (count > HALVINGS_MAX) throw nonsense(bytes);
  const subFilters: SubFilter[] = [];
  const runs: BlockRun[] = [];
  for (let index = 0, from = 0; index < count; index += 1) {
    const geometry = yield* readGeometry(bytes);
    const extent = { index, from, to: (from += geometry.bytes) };
    if (extent.to > FILTER_BYTES_MAX) {
      items.giveUp();
      return yield* skipParts(bytes);
    }
    yield* readStringPartInPieces(bytes, geometry.bytes, (piece, at) => addRuns(runs, extent, at, piece));
    subFilters.push({ items: yield* readCountPart(bytes), ...geometry });
  }
  const header = { options, expansion, subFilters };
  if (!isValid(header)) throw nonsense(bytes);
  items.add(HEADER_KEY);
  items.add(encodeHeader(header));
  for (const run of runs) addBlocks(run, items);
  yield* skipParts(bytes);
}

function* readGeometry(bytes: DumpInput): Reading<Omit<SubFilter, 'items'>> {
  const capacity = yield* readCountPart(bytes);
  const errorRate = yield* readDoublePart(bytes);
  const hashes = yield* readCountPart(bytes);
  const bitsPerItem = yield* readDoublePart(bytes);
  const bits = yield* readCountPart(bytes);
  if (bits % 8 > 0) throw nonsense(bytes);
  return { capacity, errorRate, hashes, bitsPerItem, bytes: bits / 8, power: yield* readCountPart(bytes) };
}

/** `piece` is the part of the sub-filter from its byte `offset` on, where a block begins. */
function addRuns(runs: BlockRun[], extent: Extent, offset: number, piece: Buffer): void {
  for (let from = 0, to = 0; from < piece.length; from = to += BLOCK_BYTES) {
    while (to < piece.length && !isBlank(piece.subarray(to, to + BLOCK_BYTES))) to += BLOCK_BYTES;
    draw(to - from);
    if (to > from)
      runs.push({ extent, start: extent.from + offset + from, bytes: Buffer.from(piece.subarray(from, to)) });
  }
}

function addBlocks({ extent, start, bytes }: BlockRun, items: ItemCollector): void {
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    items.add(blockKeyOf(extent, start + at));
    items.add(bytes.subarray(at, at + BLOCK_BYTES));
  }
}

export const filterReaders: ReadonlyMap<bigint, Read> = new Map<bigint, Read>(
  [1, 2, 3, 4].map((encoding) => [
    moduleIdOf(TYPE_NAME, encoding),
    (bytes, items) => readFilter(bytes, items, encoding),
  ]),
);
