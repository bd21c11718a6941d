import { expect } from 'chai';

import { isLocal } from '../../../../src/common/address.ts';
import { hasPlace } from '../../../../src/redis/frontend/connections/connection-limit.ts';

const max = 10_000;

describe('a place for a client', () => {
  const isGiven = (taken: number, takenByHost = 0): boolean => hasPlace(false, { max, taken, takenByHost });

  it('is given to everybody while there are many', () => {
    expect(isGiven(0)).to.equal(true);
    expect(isGiven(8_750, 8_750), 'an eighth is free').to.equal(true);
  });

  it('is not given to a host that has more than a quarter of all when few are left', () => {
    expect(isGiven(8_751, 2_501)).to.equal(false);
    expect(isGiven(8_751, 2_500)).to.equal(true);
  });

  it('is given to nobody but this machine when the last are left', () => {
    expect(isGiven(9_967)).to.equal(true);
    expect(isGiven(9_968)).to.equal(false);
    expect(hasPlace(true, { max, taken: 9_999, takenByHost: 9_999 })).to.equal(true);
    expect(hasPlace(true, { max, taken: 10_000, takenByHost: 0 })).to.equal(false);
  });
});

describe('a client of this machine', () => {
  it('has a loopback address, or that of the server', () => {
    expect(isLocal('127.0.0.1', '127.0.0.1')).to.equal(true);
    expect(isLocal('::1', '::1')).to.equal(true);
    expect(isLocal('10.0.0.1', '10.0.0.1')).to.equal(true);
    expect(isLocal('10.0.0.2', '10.0.0.1')).to.equal(false);
  });
});
