import { expect } from 'chai';

import { Redial } from '../../../src/common/io/redial.ts';

describe('redialling', () => {
  let pauses: number[];
  let isCalledOff: boolean;
  let redial: Redial;

  beforeEach(() => {
    pauses = [];
    isCalledOff = false;
    const after = (ms: number): (() => void) => {
      pauses.push(ms);
      return () => (isCalledOff = true);
    };
    redial = new Redial({ firstMs: 20, maxMs: 50 }, () => undefined, { after });
  });

  it('pauses twice as long after each failure, up to a limit, and shortly again after a reply', () => {
    for (let failures = 0; failures < 4; failures += 1) redial.later();
    expect(redial.isSlowest).to.equal(true);
    redial.reset();
    expect(redial.isSlowest).to.equal(false);
    redial.later();
    expect(pauses).to.deep.equal([20, 40, 50, 50, 20]);
  });

  it('dials no more once it is stopped', () => {
    redial.stop();
    redial.later();
    redial.stop();
    expect(isCalledOff).to.equal(true);
  });
});
