import { expect } from 'chai';

import { indexSummary } from '../../../src/common/message/index-summary.ts';
import { summaryOf } from '../../support/fakes/index-summaries.ts';

describe('the summary of search indexes', () => {
  it('counts thousands, and lists a hundred under distinct names, those in trouble first', () => {
    const many = Array.from({ length: 3_000 }, (_, at) => ({ name: `${'\xff'.repeat(500)}${at}` }));
    const summary = summaryOf(...many, { name: 'b', failures: 1 }, { name: 'a', state: 'over-limit' });
    const names = summary.listed.map(({ name }) => name);
    expect(summary.counts).to.deep.equal({ ready: 3_001, building: 0, 'over-limit': 1, failed: 0 });
    expect(names.slice(0, 2)).to.deep.equal(['a', 'b']);
    expect(new Set(names).size).to.equal(100);
    expect(indexSummary(summary)).to.deep.equal(summary);
  });

  it('has no control characters, and no value of a document', () => {
    const { listed } = summaryOf({ name: '\x1b[2J\n', lastFailure: "Invalid numeric value: 'secret'" });
    expect(listed[0]).to.include({ name: '\\x1b[2J\\n', lastFailure: 'Invalid numeric value' });
  });
});
