/** The options and `CONFIG SET`: the later change wins. */
import { expect } from 'chai';

import { NO_MAXMEMORY } from '../../../src/common/maxmemory.ts';
import { optionsAt, withMaxmemoryOptions } from '../../../src/coordination/settings/maxmemory.ts';

describe('maxmemory at a start', () => {
  const options = { bytes: 100, policy: 'allkeys-lru' } as const;
  const founded = withMaxmemoryOptions(undefined, options);
  const set = {
    version: 7,
    lines: [],
    ...founded,
    maxmemory: { bytes: 500, policy: 'volatile-ttl' },
  } as const;

  it('is that of the options in a new cluster, and nothing is journaled without them', () => {
    expect(founded?.maxmemory).to.deep.equal(options);
    expect(withMaxmemoryOptions(undefined, NO_MAXMEMORY)).to.equal(undefined);
  });

  it('has the nearest policy that all servers can read, until the upgrade is finished', () => {
    const warnings: string[] = [];
    const policyAt = (level: number) =>
      optionsAt(level, { bytes: 1, policy: 'volatile-lrm' }, (text) => warnings.push(text)).policy;
    expect([policyAt(5), policyAt(6), warnings.length]).to.deep.equal(['volatile-lru', 'volatile-lrm', 1]);
  });

  it('stays as a client has set it while the options do', () => {
    expect(withMaxmemoryOptions(set, options)).to.equal(set);
  });

  it('stays as a client has set it after CONFIG REWRITE has written other options', () => {
    const rewritten = { bytes: 200, policy: 'allkeys-lfu' } as const;
    const settled = { options: rewritten, writtenAt: set.version };
    expect(withMaxmemoryOptions(set, rewritten, settled)).to.equal(set);
    expect(withMaxmemoryOptions(set, options, settled)?.maxmemory).to.deep.equal(options);
  });

  it('follows each option that has changed, or is left out now', () => {
    const after = withMaxmemoryOptions(set, { ...options, bytes: 200 });
    expect(after?.maxmemory).to.deep.equal({ bytes: 200, policy: 'volatile-ttl' });
    expect(withMaxmemoryOptions(set, NO_MAXMEMORY)?.maxmemory).to.deep.equal(NO_MAXMEMORY);
  });
});
