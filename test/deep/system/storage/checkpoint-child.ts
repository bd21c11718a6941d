/** `checkpoint-child.ts DIR PROGRAM`: exits with status 7 while the store's thread writes a checkpoint. */
import { key } from '../../../../src/common/ids.ts';
import { ReadCache } from '../../../../src/slave/tables/read-cache.ts';
import { Checkpoint } from '../../../../src/slave/tables/checkpoint.ts';
import { apply, emptyTable } from '../../../../src/slave/tables/tables.ts';
import { openAt } from '../../../support/damaged-stores.ts';
import { entry, put } from '../../../support/entries.ts';
import { P } from '../../../support/fakes/slave-bench.ts';

const [dir, program] = process.argv.slice(2);
const { tables } = openAt(dir, { jobProgram: new URL(program) });
const table = emptyTable(P);
const effects = Array.from({ length: 100_000 }, (_, index) => put(key(Buffer.from(`key-${index}`)), 'value'));
apply(table, entry(1, 1, 1, effects), new ReadCache(8_192));
const checkpoint = new Checkpoint(tables, table);
checkpoint.advance();
tables.commit(checkpoint.changes, () => undefined);
// The transaction begins as soon as the merge has its result.
setInterval(() => table.memtables.merged && setTimeout(() => process.exit(7), 20), 1);
