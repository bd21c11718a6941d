/** An absent `--partitions` stands for the number of the cluster. */
import { expect } from 'chai';

import { resolve } from '../../src/common/config/resolve.ts';
import type { CoordinationConfig } from '../../src/common/config/schema.ts';
import { initialMetadataOf } from '../../src/coordination/io/metadata-log-store.ts';
import { fingerprintOf } from '../../src/coordination/io/options-fingerprint.ts';

const configOf = (partitions?: string): CoordinationConfig =>
  resolve('coordination-server', { commandLine: partitions === undefined ? {} : { partitions }, env: {} })
    .config;

/** The number of partitions after a restart, followed by its warnings. */
function restarted(
  created: string | undefined,
  given: string | undefined,
  areOptionsNew: boolean,
): readonly unknown[] {
  const warnings: string[] = [];
  const deps = { areOptionsNew, isForced: false, warn: (text: string) => void warnings.push(text) };
  const known = initialMetadataOf(undefined, configOf(created), deps);
  return [initialMetadataOf(known, configOf(given), deps).settings.partitions, ...warnings];
}

describe('the number of partitions', () => {
  it('is 16 in a new ring', () => {
    expect(restarted(undefined, undefined, false)).to.deep.equal([16]);
  });

  it('is kept without the option, also if other options are edited', () => {
    expect([false, true].map((isEdited) => restarted('256', undefined, isEdited))).to.deep.equal([
      [256],
      [256],
    ]);
  });

  it('is kept against another number, with a warning', () => {
    expect(restarted(undefined, '256', false)).to.deep.equal([
      16,
      'this cluster was created with --partitions 16, which cannot be changed: 256 is ignored',
    ]);
  });

  it('has the stored fingerprint of 256 if it is absent, so an upgrade is no edit', () => {
    expect(fingerprintOf(configOf(), undefined)).to.equal(fingerprintOf(configOf('256'), undefined));
  });
});
