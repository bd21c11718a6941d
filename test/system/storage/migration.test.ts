/**
 * The migration of real directories of formats 1 and 2, with their metadata log files and LMDB's own trees. The
 * simulation crashes it in the system calls of the segment files (`test/deep/simulation/storage/migration.test.ts`).
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import type { StoredRecord } from '../../../src/common/store/ordered-store.ts';
import { LOG_LETTER } from '../../../src/slave/log/store-layout.ts';
import { LmdbEnvironment } from '../../../src/storage/lmdb/io/lmdb-environment.ts';
import { EVERYTHING, openAt } from '../../support/damaged-stores.ts';

async function recordsIn(dir: string): Promise<readonly StoredRecord[]> {
  const store = openAt(dir, { logLetter: LOG_LETTER, isIntact: () => true });
  const records = [...store.range(...EVERYTHING), ...store.tables.range(...EVERYTHING)];
  const copies = records.map(({ key, value }) => ({ key: Buffer.from(key), value: Buffer.from(value) }));
  await store.close();
  return copies;
}

describe("the migration of a slave's directory", () => {
  const { writeNow } = LmdbEnvironment.prototype;
  let place: string;

  /** Migrates `dir`. `killed` are the directories that a kill before or after each of LMDB's transactions would leave. */
  async function migrate(dir: string): Promise<{ records: readonly StoredRecord[]; killed: string[] }> {
    const killed: string[] = [];
    const copy = (): void => {
      killed.push(mkdtempSync(join(place, 'killed-')));
      cpSync(dir, killed.at(-1), { recursive: true });
    };
    LmdbEnvironment.prototype.writeNow = function (puts) {
      copy();
      writeNow.call(this, puts);
      copy();
    };
    try {
      return { records: await recordsIn(dir), killed };
    } finally {
      LmdbEnvironment.prototype.writeNow = writeNow;
    }
  }

  beforeEach(() => (place = mkdtempSync(join(tmpdir(), 'piazza-migration-'))));

  afterEach(() => rmSync(place, { recursive: true }));

  for (const format of [1, 2])
    it(`of format ${format} loses nothing in a kill before or after any transaction`, async () => {
      execFileSync('tar', ['-xzf', `test/fixtures/format-${format}.tar.gz`, '-C', place]);
      const { records, killed } = await migrate(join(place, 's1'));
      expect(records).to.have.length.above(10);
      expect(killed).to.have.length.above(3);
      for (const dir of killed) {
        expect(await recordsIn(dir)).to.deep.equal(records);
        expect(readdirSync(dir)).to.not.include('journal.0');
      }
    });
});
