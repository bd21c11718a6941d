/** A release has a number, and each number stands for one set of formats. */
import { expect } from 'chai';

import { FORMAT as ARCHIVE } from '../src/archive/io/envelope.ts';
import { PROTOCOL } from '../src/common/wire/protocol.ts';
import { FORMAT } from '../src/storage/format.ts';
import { FORMAT as SPOOL } from '../src/transfer/spool/records.ts';
import { textOf } from './support/source-tree.ts';

/** Add a row for each minor version and each kind of pre-release, and change none. */
const FORMATS: Readonly<Record<string, object>> = {
  '0.2': { store: 7, protocol: 2, archive: 1, spool: 'piazza spool 2' },
  '0.3.0-alpha': { store: 8, protocol: 2, archive: 1, spool: 'piazza spool 2' },
  '0.3.0-beta': { store: 9, protocol: 2, archive: 1, spool: 'piazza spool 2' },
  '0.3.0-rc': { store: 10, protocol: 2, archive: 1, spool: 'piazza spool 2' },
  '0.3': { store: 11, protocol: 2, archive: 1, spool: 'piazza spool 2' },
  '0.4': { store: 12, protocol: 2, archive: 1, spool: 'piazza spool 2' },
  '0.5': { store: 15, protocol: 2, archive: 1, spool: 'piazza spool 2' },
  '0.6.0-alpha': { store: 16, protocol: 4, archive: 1, spool: 'piazza spool 2' },
  '0.6.0-beta': { store: 17, protocol: 5, archive: 2, spool: 'piazza spool 2' },
  '0.6': { store: 17, protocol: 5, archive: 2, spool: 'piazza spool 2' },
  '0.7.0-alpha': { store: 17, protocol: 6, archive: 2, spool: 'piazza spool 2' },
};

describe('this release', () => {
  const { version } = JSON.parse(textOf('package.json'));

  it('has a new version if a format has risen', () => {
    const formats = { store: FORMAT, protocol: PROTOCOL, archive: ARCHIVE, spool: SPOOL };
    expect(formats).to.deep.equal(FORMATS[version.replace(/\.\d+$/, '')]);
  });

  it('has a new protocol if the format of the stores has risen, since no server withholds what it can write', () => {
    const rows = Object.values(FORMATS).filter(({ store }) => store >= 15);
    for (const row of rows)
      expect(rows.filter(({ protocol }) => protocol === row.protocol).map(({ store }) => store)).to.satisfy(
        (stores) => new Set(stores).size === 1,
      );
  });

  it('has its version in the changelog, the README and the chart', () => {
    expect(textOf('CHANGELOG.md')).to.include(`\n## ${version}\n`);
    expect(textOf('README.md')).to.include(`piazza-${version}.tgz`);
    expect(textOf('deploy/helm/piazza/Chart.yaml')).to.include(
      `version: ${version}\nappVersion: ${version}\n`,
    );
  });

  it('has its protocol in the chart, which refuses a rolling update to another', () => {
    expect(textOf('deploy/helm/piazza/Chart.yaml')).to.include(`  protocol: '${PROTOCOL}'\n`);
  });
});
