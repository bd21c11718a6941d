/**
 * HSCAN, SSCAN and ZSCAN: `key cursor [MATCH pattern] [COUNT count] [NOVALUES | NOSCORES]`.
 *
 * The elements of a small collection come in one answer, whatever the cursor and the count, as those of Redis do. Those of a large
 * one come by the checksums of their names, and the cursor is the next checksum.
 */
import { addAll } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { noteProgress } from '../../common/progress.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { matchesExactly } from '../commands/glob.ts';
import { elementScanOptionsOf } from '../commands/parse/scan-options.ts';
import type { Elements } from '../keyspace/elements.ts';
import type { Part, Scan } from '../keyspace/pages/items.ts';

const CHECKSUMS = 2n ** 32n;

interface Scanned<Item> extends Elements {
  part(scan: Scan): Part<Item>;
}

/** `open` is called when Redis would look at the key. The pattern is for the first text of each row. */
export function scanOf<Item>(
  [name = EMPTY, , cursor = EMPTY, ...words]: readonly Buffer[],
  open: () => Scanned<Item>,
  rowOf: (item: Item) => readonly [Buffer, ...Reply[]],
): Reply {
  // Redis looks at the key between the two.
  const bare = elementScanOptionsOf(name, [cursor]);
  if (bare instanceof Failure) return bare;
  const elements = open();
  if (elements.size === 0) return [Buffer.from('0'), []];
  const options = elementScanOptionsOf(name, [cursor, ...words]);
  if (options instanceof Failure) return options;
  const { next, items } = elements.part({ from: Number(options.cursor % CHECKSUMS), count: options.count });
  const found: Reply[] = [];
  for (const item of items) {
    noteProgress();
    const row = rowOf(item);
    if (matchesExactly(options.match, row[0].toString('latin1')))
      addAll(found, options.isNamesOnly ? [row[0]] : row);
  }
  return [Buffer.from(String(next)), found];
}
