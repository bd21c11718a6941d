import { expect } from 'chai';

import { residentBytes, resourcesOf } from '../../../src/common/io/resources.ts';

describe('the memory of a process', () => {
  it('is the last known one while no file can be opened', () => {
    const memoryBytes = residentBytes();
    const { memoryUsage } = process;
    const { rss } = Object.getOwnPropertyDescriptors(memoryUsage);
    memoryUsage.rss = () => {
      throw Object.assign(new Error('too many open files'), { code: 'EMFILE' });
    };
    try {
      expect(residentBytes()).to.equal(memoryBytes).and.be.above(0);
    } finally {
      Object.defineProperty(memoryUsage, 'rss', rss);
    }
  });

  it('is reported without the mapped pages of files, of which the program itself has many megabytes', function () {
    if (process.platform !== 'linux') this.skip();
    expect(resourcesOf(undefined).memoryBytes).to.be.within(1e6, residentBytes() - 1e7);
  });
});
