/** Under which id the table after a flush is stored. */
import { expect } from 'chai';

import { afterFlush } from '../../../src/slave/tables/generations.ts';
import { emptyTable } from '../../../src/slave/tables/tables.ts';
import { P } from '../../support/fakes/slave-bench.ts';

describe('a third flush before any table is cleared', () => {
  it('waits for the smaller one of the first two, and never for the one that a start needs', () => {
    const tables = [emptyTable(P)];
    for (const count of [1_000_000, 50, 1])
      tables.push(afterFlush({ ...tables.at(-1), isStored: true, count }, 1));
    expect(new Set(tables.map(({ id }) => id)).size).to.equal(3);
    expect(tables[3]).to.include({ id: tables[1].id, hasLeftovers: true });
  });
});
