/** A table knows which keys have pages, however they came into it. Otherwise their pages would stay for ever (D2). */
import { expect } from 'chai';

import { key, type Key } from '../../../src/common/ids.ts';
import { stamp } from '../../../src/common/time.ts';
import { PagedKeys } from '../../../src/slave/tables/paged-keys.ts';
import { emptyTable, type Table, takeIn } from '../../../src/slave/tables/tables.ts';
import { recoverTable } from '../../../src/slave/tables/table-recovery.ts';
import { snapshotPart } from '../../../src/slave/tables/snapshot-part.ts';
import { P } from '../../support/fakes/slave-bench.ts';
import { SlaveDispatcher } from '../../support/fakes/slave-dispatcher.ts';

const keyOf = (name: string): Key => key(Buffer.from(name));

const pagedIn = ({ paged }: Table): readonly string[] =>
  ['large', 'small', 'text'].filter((name) => paged.mayHave(keyOf(name)));

function populated(): SlaveDispatcher {
  const dispatcher = new SlaveDispatcher();
  dispatcher.say(
    `RPUSH large ${Array.from({ length: 50 }, () => 'x'.repeat(200)).join(' ')}`,
    'RPUSH small x',
    'SET text \x01\x01',
  );
  dispatcher.bench.fill();
  return dispatcher;
}

describe('the keys with pages', () => {
  it('are known from the log, until they hold something else', () => {
    const dispatcher = populated();
    expect(pagedIn(dispatcher.bench.replica.table)).to.deep.equal(['large']);
    dispatcher.say('SET large x');
    expect(pagedIn(dispatcher.bench.replica.table)).to.deep.equal([]);
  });

  it('are known after a restart', () => {
    const { tables, replica } = populated().bench;
    expect(pagedIn(recoverTable(tables, P, replica.table.incarnation))).to.deep.equal(['large']);
  });

  it('are known from a snapshot', () => {
    const { tables, replica, state } = populated().bench;
    const part = snapshotPart(tables, replica.table, undefined, { records: 1_000, bytes: 1 << 20 });
    const records = part.records.map(({ key, stored }) => ({ kind: 'put', key, ...stored }) as const);
    const table = emptyTable(P);
    takeIn(table, { records, dedupEntries: Buffer.alloc(0), stamp: stamp(1) }, state.host.cache);
    expect(pagedIn(table)).to.deep.equal(['large']);
  });

  it('may be any when there are too many to remember', () => {
    const paged = new PagedKeys();
    const names = Array.from({ length: 5_000 }, (_, index) => keyOf(`${index}`.padEnd(1_000)));
    for (const name of names) paged.add(name);
    expect([...names, keyOf('other')].every((name) => paged.mayHave(name))).to.equal(true);
  });
});
