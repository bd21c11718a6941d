/** The commands that restore a part of a large Bloom filter, in Piazza or in Redis (`../chunks.ts`). */
import type { RecordContents } from '../../../keyspace/record.ts';
import type { RestoreCommand } from '../../restore-commands.ts';
import { rowsOf, type SortedRow } from '../../sorted-rows.ts';
import { isBlockKey, offsetIn, subFilterIn } from '../layout.ts';

/** The limit for one chunk, with the zeros between its blocks. Other clients wait while a slave loads it. */
const CHUNK_BYTES_MAX = 1 << 20;

/** Only the header counts as an element, since the command that counts them is EXISTS. */
export function* loadingCommandsOf(key: Buffer, part: RecordContents): Iterable<RestoreCommand> {
  let blocks: SortedRow[] = [];
  for (const row of rowsOf(part)) {
    if (!isBlockKey(row[0])) {
      yield { args: ['BF.LOADCHUNK', key, '1', row[1]], added: 1 };
      continue;
    }
    if (!fitsBehind(blocks[0] ?? row, row)) {
      yield* chunkOf(key, blocks);
      blocks = [];
    }
    blocks.push(row);
  }
  yield* chunkOf(key, blocks);
}

const endOf = ([key, block]: SortedRow): number => offsetIn(key) + block.length;

const fitsBehind = ([first]: SortedRow, row: SortedRow): boolean =>
  subFilterIn(first) === subFilterIn(row[0]) &&
  offsetIn(first) <= offsetIn(row[0]) &&
  endOf(row) - offsetIn(first) <= CHUNK_BYTES_MAX;

function* chunkOf(key: Buffer, blocks: readonly SortedRow[]): Iterable<RestoreCommand> {
  const [first] = blocks;
  if (first === undefined) return;
  const from = offsetIn(first[0]);
  const to = blocks.reduce((end, row) => Math.max(end, endOf(row)), from);
  const chunk = Buffer.alloc(to - from);
  for (const [blockKey, block] of blocks) block.copy(chunk, offsetIn(blockKey) - from);
  yield { args: ['BF.LOADCHUNK', key, `${1 + to}`, chunk], added: 0 };
}
