/** The command table rows for Bloom filters, which follow RedisBloom 8.8. */
import { read, type Row, write } from '../row.ts';
import { add, insert, madd, reserve } from './adding.ts';
import { loadChunk, scanDump } from './chunks.ts';
import { card, debug, exists, info, mexists } from './inspecting.ts';

const SHAPED = { shaped: true };
const ADDING = { shaped: true, event: 'bf.add' };

export const bloomCommands: readonly Row[] = [
  write('bf.reserve', reserve, 'Create a Bloom filter with an error rate and a capacity', {
    event: 'bf.reserve',
  }),
  write('bf.add', add, 'Add an item to a Bloom filter', ADDING),
  write('bf.madd', madd, 'Add several items to a Bloom filter', ADDING),
  write('bf.insert', insert, 'Add items to a Bloom filter, with options for its creation', ADDING),
  read('bf.exists', exists, 'Whether a Bloom filter may have an item', SHAPED),
  read('bf.mexists', mexists, 'Whether a Bloom filter may have each of several items', SHAPED),
  read('bf.card', card, 'Count the items that were added to a Bloom filter'),
  read('bf.info', info, 'Get the capacity and the size of a Bloom filter', SHAPED),
  read('bf.debug', debug, 'Describe the sub-filters of a Bloom filter'),
  read('bf.scandump', scanDump, 'Get the next chunk of a Bloom filter', {
    remark: 'a chunk has at most 1 MiB',
  }),
  write('bf.loadchunk', loadChunk, 'Restore a chunk from BF.SCANDUMP', { event: 'bf.loadchunk' }),
];
