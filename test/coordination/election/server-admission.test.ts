import { expect } from 'chai';

import { serverRefusalOf } from '../../../src/coordination/election/server-admission.ts';

const FORCED = { history: { last: 1_001, lost: [{ after: 10, before: 1_000 }] } };
const ABANDONED = { history: { last: 11, lost: [] } };
const BOTH = { clusterId: 'ours', isLed: true, history: { last: 10, lost: [] } };

const refusalOf = (hello: object, own: object = {}) =>
  serverRefusalOf(
    { ...BOTH, beside: 's2', ...hello },
    { ...BOTH, address: 'here:1', isRegistered: () => false, ...own },
  );

describe('the admission of another coordination server', () => {
  it('lets in a server of the same cluster, or of none', () => {
    expect([refusalOf({}), refusalOf({ clusterId: undefined })]).to.deep.equal([undefined, undefined]);
  });

  it('refuses a server of another cluster, and lets neither resign', () => {
    for (const [hello, own] of [
      [FORCED, ABANDONED],
      [ABANDONED, FORCED],
    ]) {
      const { why, resigns } = refusalOf({ ...hello, clusterId: 'theirs' }, own);
      expect(why).to.include('another cluster');
      expect(resigns).to.equal(undefined);
    }
  });

  it('lets the abandoned side resign, once the forced quorum has a leader', () => {
    expect(refusalOf(FORCED, ABANDONED).resigns).to.equal('this-server');
    expect(refusalOf(ABANDONED, FORCED).resigns).to.equal('other-server');
    expect(refusalOf({ ...FORCED, isLed: false }, ABANDONED).resigns).to.equal(undefined);
    expect(refusalOf(ABANDONED, { ...FORCED, isLed: false }).resigns).to.equal(undefined);
  });

  it('lets in an abandoned server whose slave has registered', () => {
    expect(refusalOf(ABANDONED, { ...FORCED, isRegistered: () => true })).to.equal(undefined);
  });
});
