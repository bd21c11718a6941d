/** Damage to LMDB's list of free pages while the store is open (I12). */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { LmdbFile } from '../../../src/storage/lmdb/io/lmdb-file.ts';
import { commit, flipAt, openAt, put } from '../../support/damaged-stores.ts';
import { until } from '../../support/processes/program.ts';

describe('a flipped bit in the free list', () => {
  it('is found before the next transaction, which writes nothing', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'piazza-free-list-'));
    const [path, told] = [join(dir, 'data.mdb'), [] as string[]];
    const store = openAt(dir, { onDamage: (why) => void told.push(why) });
    const records = (text: string) => Array.from({ length: 500 }, (_, at) => put(`d${at}`, text.repeat(50)));
    for (const text of 'abcd') await commit(store.tables, records(text));

    const file = new LmdbFile(dir);
    const { free, pageSize } = file.meta;
    file.close();
    // The page ends with the last entry of a record.
    flipAt(path, (free.root + 1) * pageSize - 8);
    const damaged = readFileSync(path);
    store.tables.commit(records('e'), () => expect.fail('it is written'));
    await until('found', () => told.length > 0);
    expect([told[0], readFileSync(path).equals(damaged)]).to.deep.equal([
      'data.mdb is damaged: its free list has changed by itself',
      true,
    ]);
    await store.close();
    rmSync(dir, { recursive: true });
  });
});
