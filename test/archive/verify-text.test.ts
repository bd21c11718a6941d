import { expect } from 'chai';

import { comparisonText, verdictText } from '../../src/archive/verify-text.ts';

describe('the words of verify', () => {
  it('say why a short archive is compared with nothing', () => {
    expect(comparisonText({ partitions: 1, compared: 0, differing: 0 })).to.equal(
      'every object is intact; the cluster took no digest in that time to compare with',
    );
  });

  it('tell partitions that differ from those without a digest', () => {
    expect(comparisonText({ partitions: 1, compared: 1, differing: 0 })).to.equal(
      "1 of 1 partition checked against the cluster's digests",
    );
    expect(comparisonText({ partitions: 8, compared: 5, differing: 1 })).to.equal(
      "5 of 8 partitions checked against the cluster's digests; 1 differs; the other partitions have no digest in that period",
    );
  });

  it('end in a verdict', () => {
    expect([0, 2].map(verdictText)).to.deep.equal(['passed: no fault found', 'failed: 2 faults found']);
  });
});
