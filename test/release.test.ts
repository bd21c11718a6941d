/** A release has a number, and each number stands for one set of formats. */
import { expect } from 'chai';

import { FORMAT } from '../src/archive/io/envelope.ts';
import { FEATURE_VERSION } from '../src/common/feature-version.ts';
import { PROTOCOL } from '../src/common/wire/protocol.ts';
import { FORMAT as SPOOL } from '../src/transfer/spool/records.ts';
import { textOf } from './support/source-tree.ts';

/** Add a row for each minor version and each kind of pre-release, and change none. */
const FORMATS: Readonly<Record<string, object>> = {
  '0.2': { featureVersion: 7, protocol: 2, archive: 1, spool: 'piazza spool 2' },
  '0.3.0-alpha': { featureVersion: 8, protocol: 2, archive: 1, spool: 'piazza spool 2' },
  '0.3.0-beta': { featureVersion: 9, protocol: 2, archive: 1, spool: 'piazza spool 2' },
  '0.3.0-rc': { featureVersion: 10, protocol: 2, archive: 1, spool: 'piazza spool 2' },
  '0.3': { featureVersion: 11, protocol: 2, archive: 1, spool: 'piazza spool 2' },
  '0.4': { featureVersion: 12, protocol: 2, archive: 1, spool: 'piazza spool 2' },
  '0.5': { featureVersion: 15, protocol: 2, archive: 1, spool: 'piazza spool 2' },
};

describe('this release', () => {
  const { version } = JSON.parse(textOf('package.json'));

  it('has a new version if a format has risen', () => {
    const formats = { featureVersion: FEATURE_VERSION, protocol: PROTOCOL, archive: FORMAT, spool: SPOOL };
    expect(formats).to.deep.equal(FORMATS[version.replace(/\.\d+$/, '')]);
  });

  it('has its version in the changelog, the README and the chart', () => {
    expect(textOf('CHANGELOG.md')).to.include(`\n## ${version}\n`);
    expect(textOf('README.md')).to.include(`piazza-${version}.tgz`);
    expect(textOf('deploy/helm/piazza/Chart.yaml')).to.include(
      `version: ${version}\nappVersion: ${version}\n`,
    );
  });
});
