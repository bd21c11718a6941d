import { expect } from 'chai';

import { kernelBootId } from '../../../src/common/io/clock.ts';
import {
  anonymousBytesIn,
  hardLimitV1,
  residentBytes,
  resourcesOf,
  inheritedLimitV2,
} from '../../../src/common/io/resources.ts';

describe('the report of a process', () => {
  it('names its kernel', () => expect(resourcesOf(undefined).kernelBoot).to.equal(kernelBootId()));
});

describe('the memory of a process', () => {
  it('includes its page tables, but not the mapped pages', () => {
    const status = 'RssAnon:\t   1000 kB\nRssFile:\t 500000 kB\nVmPTE:\t  40960 kB\n';
    expect(anonymousBytesIn(status)).to.equal(41_960 * 1_024);
  });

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

  it('is limited by the hard limit under cgroup v1, on a host and in a container', () => {
    const stat = 'cache 0\nhierarchical_memory_limit 2147483648\nhierarchical_memsw_limit 1\n';
    const limitWith = (cgroup: string, folder: string) =>
      hardLimitV1((path) => ({ '/proc/self/cgroup': cgroup, [`${folder}/memory.stat`]: stat })[path]);
    const v1 = '5:cpu,cpuacct:/a\n4:memory:/docker/abc\n';
    expect(limitWith(v1, '/sys/fs/cgroup/memory/docker/abc')).to.equal(2 ** 31);
    expect(limitWith(v1, '/sys/fs/cgroup/memory')).to.equal(2 ** 31);
    expect(limitWith('0::/user.slice\n', '/sys/fs/cgroup/memory')).to.equal(undefined);
  });

  it('is limited by the lowest limit among its groups under cgroup v2', () => {
    const limitWith = (group: string, limits: Record<string, string>) =>
      inheritedLimitV2((path) =>
        path === '/proc/self/cgroup'
          ? `0::${group}\n`
          : limits[path.slice('/sys/fs/cgroup'.length, -'memory.max'.length)],
      );
    const slice = {
      '/a.slice/': '1073741824\n',
      '/a.slice/b.slice/': '2147483648\n',
      '/a.slice/b.slice/c.service/': 'max\n',
    };
    expect(limitWith('/a.slice/b.slice/c.service', slice)).to.equal(2 ** 30);
    expect(limitWith('/', { '/': '536870912\n' })).to.equal(2 ** 29);
    expect(limitWith('/user.slice', { '/user.slice/': 'max\n' })).to.equal(undefined);
    expect(limitWith('/../other', { '/': '536870912\n' })).to.equal(undefined);
  });

  it('is reported without the mapped pages of files, of which the program itself has many megabytes', function () {
    if (process.platform !== 'linux') this.skip();
    expect(resourcesOf(undefined).memoryBytes).to.be.within(1e6, residentBytes() - 1e7);
  });
});
