/** The options and `CONFIG SET`: the later change wins. */
import { expect } from 'chai';

import { NO_MAXMEMORY } from '../../../src/common/maxmemory.ts';
import { editOf, withMaxmemoryOptions } from '../../../src/coordination/settings/maxmemory.ts';
import { CoordinatorBench } from '../../support/fakes/coordinator-bench.ts';

describe('maxmemory at a start', () => {
  const options = { bytes: 100, policy: 'allkeys-lru' } as const;
  const founded = withMaxmemoryOptions(undefined, options);
  const set = {
    version: 7,
    lines: [],
    ...founded,
    maxmemory: { bytes: 500, policy: 'volatile-ttl' },
  } as const;

  it('is that of the options in a new cluster, and nothing is committed without them', () => {
    expect(founded?.maxmemory).to.deep.equal(options);
    expect(withMaxmemoryOptions(undefined, NO_MAXMEMORY)).to.equal(undefined);
  });

  it('stays as a client has set it while the options do', () => {
    expect(withMaxmemoryOptions(set, options)).to.equal(set);
  });

  it('stays as a client has set it after CONFIG REWRITE has written other options', () => {
    const rewritten = { bytes: 200, policy: 'allkeys-lfu' } as const;
    const settled = { options: rewritten, writtenAt: set.version };
    expect(editOf(rewritten, settled)).to.equal(undefined);
    expect(withMaxmemoryOptions(set, editOf(options, settled) ?? {})?.maxmemory).to.deep.equal(options);
  });

  it('follows each option that has changed, or is left out now', () => {
    const after = withMaxmemoryOptions(set, { ...options, bytes: 200 });
    expect(after?.maxmemory).to.deep.equal({ bytes: 200, policy: 'volatile-ttl' });
    expect(withMaxmemoryOptions(set, NO_MAXMEMORY)?.maxmemory).to.deep.equal(NO_MAXMEMORY);
  });
});

describe('the edit that a standby hands to the leader', () => {
  const edit = { kind: 'options', change: { bytes: 500, writtenAt: 0 } } as const;

  it('counts once, also if it comes again to the next leader', () => {
    const bench = new CoordinatorBench();
    bench.order(edit);
    bench.persist();
    expect(bench.metadata.users?.maxmemory?.bytes).to.equal(500);
    bench.order({ kind: 'maxmemory', change: { bytes: 4_000 } });
    bench.persist();
    const next = bench.restart();
    expect(next.order(edit)).to.equal('taken');
    next.persist();
    expect(next.metadata.users?.maxmemory?.bytes).to.equal(4_000);
  });
});
