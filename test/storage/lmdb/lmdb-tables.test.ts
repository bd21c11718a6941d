/** The store of the tables: what goes into one transaction, and what must be on disk before it. The rest is the stores' contract. */
import { expect } from 'chai';

import type { Change } from '../../../src/common/store/ordered-store.ts';
import type { Task } from '../../../src/common/task.ts';
import { FACTOR_BYTES, KeyIndex } from '../../../src/storage/integrity/key-index.ts';
import { nodeLoop } from '../../../src/storage/io/node-platform.ts';
import { storageLimits } from '../../../src/storage/limits.ts';
import { LmdbTables, type TableParts } from '../../../src/storage/lmdb/lmdb-tables.ts';
import { nextTurn } from '../../../src/storage/platform.ts';

const put = (name: string): Change => ({ kind: 'put', key: Buffer.from(name), value: Buffer.from('value') });

/** A tree that notes what is asked of it; its keys are `a` to `c` until they are removed. */
class Bench {
  readonly did: string[] = [];
  readonly keys = new Set(['a', 'b', 'c']);
  hasFailed = false;
  readonly tables = new LmdbTables(this.#parts(), {
    reading: (read) => read(),
    failed: (error) => {
      this.hasFailed = true;
      this.did.push(`failed: ${String(error)}`);
    },
    hasFailed: () => this.hasFailed,
    isClosed: () => false,
    logOnDisk: () => {
      this.did.push('the log is on disk');
      return nextTurn(nodeLoop);
    },
    damaged: (why) => this.did.push(`damaged: ${why}`),
    written: () => undefined,
    settled: () => undefined,
  });

  #parts(): TableParts {
    const tables = { keys: () => [...this.keys].map((name) => Buffer.from(name)) };
    return {
      platform: { loop: nodeLoop },
      limits: storageLimits(),
      lmdb: {
        tree: { write: (changes) => this.#write(changes) },
        paging: { diskReads: () => 0 },
        file: {
          tables,
          refresh: () => undefined,
          checkRest: () => undefined,
          guardFreeList: () => undefined,
        },
      },
      index: new KeyIndex(Buffer.alloc(FACTOR_BYTES, 'any'), 0),
      isIntact: () => true,
    };
  }

  #write(changes: readonly Change[]): Task {
    this.did.push('transaction');
    for (const { kind, key } of changes) {
      if (kind === 'delete') this.keys.delete(key.toString());
      this.did.push(`${kind === 'put' ? 'put' : 'remove'} ${key.toString()}`);
    }
    return nextTurn(nodeLoop);
  }

  commit(...changes: readonly Change[]): Promise<void> {
    return new Promise((resolve) => {
      this.tables.commit(changes, () => {
        this.did.push('done');
        resolve();
      });
    });
  }
}

describe('the store of the tables', () => {
  it('writes what a turn hands in with one transaction, when the log is on disk', async () => {
    const bench = new Bench();
    await Promise.all([bench.commit(put('x')), bench.commit(put('y'))]);
    expect(bench.did).to.deep.equal(['the log is on disk', 'transaction', 'put x', 'put y', 'done', 'done']);
  });

  it('takes out a range in steps, with nobody else in the same transaction', async () => {
    const bench = new Bench();
    const range: Change = { kind: 'delete-range', from: Buffer.from('a'), to: Buffer.from('z') };
    await Promise.all([bench.commit(put('x')), bench.commit(range, put('b')), bench.commit(put('y'))]);
    expect(bench.did.filter((line) => line !== 'the log is on disk')).to.deep.equal([
      'transaction',
      'put x',
      'done',
      'transaction',
      'remove a',
      'remove b',
      'remove c',
      'transaction',
      'put b',
      'done',
      'transaction',
      'put y',
      'done',
    ]);
  });

  it('drops what waits, and all later commits, once it is damaged', async () => {
    const bench = new Bench();
    void bench.commit(put('x'));
    bench.tables.noteDamage('a page');
    bench.tables.noteDamage('another page');
    void bench.commit(put('y'));
    expect(bench.tables.isDroppingCommits).to.equal(false);
    await new Promise(setImmediate);
    expect([bench.did, bench.tables.isDroppingCommits]).to.deep.equal([['damaged: a page'], true]);
    expect(bench.tables.isIdle).to.equal(true);
  });

  it('writes nothing any more once the store has failed', async () => {
    const bench = new Bench();
    bench.hasFailed = true;
    bench.tables.commit([put('x')], () => bench.did.push('done'));
    await new Promise(setImmediate);
    expect(bench.did).to.deep.equal([]);
  });
});
