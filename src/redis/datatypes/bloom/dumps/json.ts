/**
 * A Bloom filter in a line of an export: its header, and each block that is not blank, with its offset
 * (`../layout.ts`).
 *
 *     {"header":"AQAA…","blocks":[[0,"AAAg…"],[1024,"gAAA…"]]}
 */
import { EMPTY } from '../../../../common/util/empty.ts';
import type { ItemCollector } from '../../../rdb/values/items.ts';
import type { JsonForm } from '../../descriptor.ts';
import { rowsOf } from '../../sorted-rows.ts';
import { decodeHeader, isTooLarge } from '../header.ts';
import {
  blockKeyOf,
  blockLengthOf,
  blockStartOf,
  type Extent,
  extentAt,
  extentsOf,
  HEADER_KEY,
  isBlank,
  offsetIn,
} from '../layout.ts';

const INVALID = 'is not a Bloom filter with a "header" and its "blocks" in order';

export const bloomJson: JsonForm = {
  fields: { header: true, blocks: true },
  write(contents, textOf) {
    const [header, ...blocks] = rowsOf(contents);
    return {
      header: textOf(header?.[1] ?? EMPTY),
      blocks: blocks.map(([key, block]) => [offsetIn(key), textOf(block)]),
    };
  },
  read(value, bytesOf, items) {
    const { header: text, blocks } = Object(value) as Record<string, unknown>; // Any field of an object may be read.
    const bytes = bytesOf(text);
    const header = typeof bytes === 'string' ? undefined : decodeHeader(bytes);
    if (typeof bytes === 'string' || header === undefined || !Array.isArray(blocks)) return INVALID;
    if (isTooLarge(header)) return 'is a Bloom filter of more than 2 GiB';
    items.add(HEADER_KEY);
    items.add(bytes);
    return addBlocks(blocks, extentsOf(header), bytesOf, items) ? undefined : INVALID;
  },
};

function addBlocks(
  blocks: readonly unknown[],
  extents: readonly Extent[],
  bytesOf: (text: unknown) => Buffer | string,
  items: ItemCollector,
): boolean {
  let previous = -1;
  for (const pair of blocks) {
    const [start, text, ...rest] = [pair].flat();
    if (typeof start !== 'number' || start <= previous || rest.length > 0) return false;
    const extent = extentAt(extents, start);
    const block = bytesOf(text);
    if (extent === undefined || typeof block === 'string') return false;
    if (start !== blockStartOf(extent, start) || block.length !== blockLengthOf(extent, start)) return false;
    previous = start;
    if (isBlank(block)) continue;
    items.add(blockKeyOf(extent, start));
    items.add(block);
  }
  return true;
}
