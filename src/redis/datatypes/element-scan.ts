/**
 * HSCAN, SSCAN and ZSCAN: `key cursor [MATCH pattern] [COUNT count] [NOVALUES | NOSCORES]`.
 *
 * A collection that Redis would keep in a compact encoding is returned in one reply, whatever the cursor and the count.
 * Otherwise elements are returned in the order of their names' checksums, and the cursor is the next checksum.
 */
import { noteWork } from '../../common/memory/drawing.ts';
import { addAll } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { matcherOf } from '../../common/glob/glob.ts';
import { elementScanOptionsOf, type ScanOptions } from '../resp/parse/scan-options.ts';
import type { Elements } from '../keyspace/elements.ts';
import type { Part, Scan } from '../keyspace/pages/items.ts';
import { replyBytesMax, gatheredBytesOf } from '../keyspace/result-budget.ts';

const CHECKSUMS = 2n ** 32n;

/** The number of elements that are read in one batch. Elements that do not match the pattern are not kept. */
const PART_ELEMENTS = 256;

type RowOf<Item> = (item: Item) => readonly [Buffer, ...Buffer[]];

interface Scanned<Item> extends Elements {
  part(scan: Scan): Part<Item>;
}

/**
 * Runs a scan command. `open` is called at the point where Redis looks up the key. `rowOf` gives an element's strings
 * in the reply. MATCH applies to the first of them, the field or member.
 */
export function scanOf<Item>(
  [name = EMPTY, , cursor = EMPTY, ...args]: readonly Buffer[],
  open: () => Scanned<Item>,
  rowOf: RowOf<Item>,
): Reply {
  // Redis looks up the key after it parses the cursor, but before it parses the options.
  const bare = elementScanOptionsOf(name, [cursor]);
  if (bare instanceof Failure) return bare;
  const elements = open();
  if (elements.size === 0) return [Buffer.from('0'), []];
  const options = elementScanOptionsOf(name, [cursor, ...args]);
  return options instanceof Failure ? options : pageOf(elements, options, rowOf);
}

/** One page of a scan. The page ends early if a longer reply might be refused as too large. */
function pageOf<Item>(elements: Scanned<Item>, options: ScanOptions, rowOf: RowOf<Item>): Reply {
  const matches = matcherOf(options.match);
  const found: Buffer[] = [];
  let from = Number(options.cursor % CHECKSUMS);
  let left = options.count;
  let room = replyBytesMax() / 2;
  do {
    const { next, items } = elements.part({ from, count: Math.min(left, PART_ELEMENTS) });
    for (const item of items) {
      noteWork();
      const row = rowOf(item);
      if (!matches(row[0].toString('latin1'))) continue;
      addAll(found, options.isNamesOnly ? [row[0]] : row);
      room -= gatheredBytesOf(row);
    }
    from = next;
    left -= PART_ELEMENTS;
  } while (from !== 0 && left > 0 && room > 0);
  return [Buffer.from(String(from)), found];
}
