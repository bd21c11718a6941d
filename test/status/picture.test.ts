import { expect } from 'chai';

import { PHASES, type Row, rowOf, rowText } from '../../src/status/picture.ts';

describe('a row of the picture', () => {
  const row: Row = { phase: 'open', members: ['s1', 's2'], wanted: ['s1', 's2'], learner: undefined };

  it('is short while everything is as it should be', () => {
    expect(rowText(row)).to.equal('0 s1,s2');
  });

  it('is read as it was written', () => {
    const rows: readonly Row[] = [
      row,
      { ...row, phase: 'unavailable', wanted: ['s1', 's3'], learner: 's3' },
      { ...row, learner: 's3' },
      { phase: 'new', members: [], wanted: [], learner: undefined },
      { phase: 'new', members: [], wanted: ['s1'], learner: undefined },
      ...PHASES.map((phase) => ({ ...row, phase })),
    ];
    expect(rows.map(rowText).map(rowOf)).to.deep.equal(rows);
  });
});
