/** The clocks of this machine. */
import { expect } from 'chai';

import { kernelBootId, machineClocks, now, wallNow } from '../../../src/common/io/clock.ts';
import { SleepDetector } from '../../../src/common/clocks/sleep-detector.ts';

describe('the clocks', () => {
  it('go forwards, and tell the year', () => {
    expect(now()).to.be.at.most(now());
    expect(new Date(wallNow()).getUTCFullYear()).to.be.at.least(2024);
  });

  it('say that the machine is awake', () => {
    expect(new SleepDetector(machineClocks).slept()).to.equal(false);
  });

  it('name the start of the kernel, where it is told', () => {
    expect(kernelBootId()).to.equal(kernelBootId());
    expect(kernelBootId('/there/is/no/such/file')).to.equal(undefined);
  });
});
