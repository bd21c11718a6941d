import { expect } from 'chai';

import { resolve } from '../../../src/common/config/resolve.ts';
import { initialMetadataOf } from '../../../src/coordination/io/metadata-log-store.ts';
import type { ClusterMetadata } from '../../../src/coordination/metadata-log.ts';

const DEFAULT = { patterns: ['bull:*:'], databases: [] };

function start(known: ClusterMetadata | undefined, commandLine = {}) {
  const { config } = resolve('coordination-server', {
    commandLine: { partitions: '2', ...commandLine },
    env: {},
  });
  const warnings: string[] = [];
  const deps = { areOptionsNew: true, isForced: false, warn: (text: string) => warnings.push(text) };
  const metadata = initialMetadataOf(known, config, deps);
  return { metadata, rules: metadata.settings.together, warnings };
}

describe('the slot rules of a cluster', () => {
  it('come from the options of its founder', () => {
    const given = { together: ['b:', 'a:'], 'together-database': ['3', '1'] };
    expect(start(undefined, given).rules).to.deep.equal({ patterns: ['b:', 'a:'], databases: [1, 3] });
    expect(start(undefined, { together: 'none' }).rules).to.equal(undefined);
    expect(start(undefined, { partitions: '1' }).rules).to.equal(undefined);
  });

  it('outlast other options', () => {
    const { metadata } = start(undefined);
    expect(start(metadata)).to.deep.include({ rules: DEFAULT, warnings: [] });
    const changed = start(metadata, { together: 'none' });
    expect(changed.rules).to.deep.equal(DEFAULT);
    expect(changed.warnings.join()).to.include(
      "'bull:*:', which cannot be changed: --together none is ignored",
    );
  });

  it('stay absent in a ring that was created without them', () => {
    const { metadata } = start(undefined, { together: 'none' });
    expect(start(metadata)).to.deep.include({ rules: undefined, warnings: [] });
    expect(start(metadata, { together: 'bull:*:' }).warnings).to.have.length(1);
  });
});
