import { expect } from 'chai';

import { Failure } from '../../../../src/common/reply.ts';
import { settle } from '../../../../src/slave/serving/conductor/setbacks.ts';

function resultsAfterRefusal(count: number) {
  const jobs = Array.from({ length: count }, () => ({ result: undefined }));
  settle(jobs, { kind: 'refused', failure: new Failure('LIMIT too much') });
  return jobs.map(({ result }) => result?.kind);
}

describe('jobs that are too much for one round', () => {
  it('are halved, and none is refused', () => {
    expect(resultsAfterRefusal(4)).to.deep.equal([undefined, undefined, 'postponed', 'postponed']);
    expect(resultsAfterRefusal(3)).to.deep.equal([undefined, 'postponed', 'postponed']);
  });

  it('end with the refusal of a single one', () => {
    expect(resultsAfterRefusal(1)).to.deep.equal(['refused']);
  });
});
