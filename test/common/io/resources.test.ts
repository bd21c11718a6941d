import { expect } from 'chai';

import { resourcesOf } from '../../../src/common/io/resources.ts';

describe('the memory of a process', () => {
  it('is the last known one while no file can be opened', () => {
    const { memoryBytes } = resourcesOf(undefined);
    const { memoryUsage } = process;
    const { rss } = Object.getOwnPropertyDescriptors(memoryUsage);
    memoryUsage.rss = () => {
      throw Object.assign(new Error('too many open files'), { code: 'EMFILE' });
    };
    try {
      expect(resourcesOf(undefined).memoryBytes).to.equal(memoryBytes).and.be.above(0);
    } finally {
      Object.defineProperty(memoryUsage, 'rss', rss);
    }
  });
});
