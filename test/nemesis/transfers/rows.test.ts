/** The rows of the nemesis' pipelines accept only prefixes. */
import { expect } from 'chai';

import { Row, ROW_LENGTH } from './rows.ts';

/** The last count fills the rest of the row. */
const filled = (counts: readonly number[]): number[] =>
  Array.from({ length: ROW_LENGTH }, (_, at) => counts[at] ?? counts.at(-1));

function rowWith(counts: readonly number[], { isOfOneInstant = true, known = [0] } = {}): Row {
  const row = Object.assign(new Row('r'), { sent: 3 });
  row.note({ what: 'a read', counts: filled(counts), isOfOneInstant }, filled(known));
  return row;
}

describe('a row of counters', () => {
  it('may have a prefix of a pipeline', () => {
    expect(rowWith([3, 3, 2]).error).to.equal(undefined);
  });

  it('has no hole, unless that command turns out to have failed', () => {
    const row = rowWith([3, 2, 3, 2]);
    expect(row.error).to.include('is no prefix');
    row.failed.add(1);
    expect(row.error).to.equal(undefined);
  });

  it('is two pipelines ahead only if it is read in turn', () => {
    expect(rowWith([3, 1]).error).to.include('is no prefix');
    expect(rowWith([3, 1], { isOfOneInstant: false }).error).to.equal(undefined);
  });

  it('has each acknowledged write, and none twice', () => {
    expect(rowWith([3, 2], { known: [3, 3, 2] }).error).to.include('lacks an acknowledged write');
    expect(rowWith([4, 3]).error).to.include('has a write twice');
  });
});
