import { expect } from 'chai';

import packageJson from '../../package.json' with { type: 'json' };
import { REPLICATIONS } from '../../src/common/replication.ts';
import { filesBelow, textOf } from '../support/source-tree.ts';
import { allFiles, demandingFiles, smokeFiles } from './files.ts';
import { jobsFor } from './selection.ts';

const filesFor = (...words: readonly string[]): readonly string[] =>
  jobsFor(words).flatMap(({ files }) => files);

describe('the selection of tests', () => {
  it('gives every test file to either npm test or npm run test:long, once', () => {
    const everywhere = ['build', 'deploy', 'src', 'test'].flatMap((folder) => filesBelow(folder, ''));
    const tests = everywhere.filter((file) => /\.test\.[cm]?[jt]sx?$/.test(file));
    expect([...filesFor(), ...filesFor('long')].sort()).to.deep.equal(tests);
  });

  it('is run by CI without a filter', () => {
    expect(packageJson.scripts.test).to.match(/runner\/run\.ts$/);
    expect(packageJson.scripts['test:long']).to.match(/runner\/run\.ts long$/);
    expect(textOf('.ci/run')).to.match(/^run_tests .* npm test$/m);
    expect(textOf('.ci/run')).to.match(/^run_tests .* npm run --ignore-scripts test:long$/m);
  });

  it('has the contract of each protocol in npm test, and its other cases in the rest', () => {
    expect(filesFor('long')).to.include.members(
      REPLICATIONS.map((name) => `test/contract/long/${name}.test.ts`),
    );
    expect(filesFor()).to.include.members(REPLICATIONS.map((name) => `test/contract/${name}.test.ts`));
  });

  it('names only files that exist', () => {
    expect(allFiles).to.include.members([...smokeFiles, ...demandingFiles]);
  });

  it('takes a file once, however many arguments select it', () => {
    expect(filesFor('./test/runner/', 'test/runner/queue.test.ts')).to.deep.equal(
      filesBelow('test/runner', '.test.ts'),
    );
  });

  it('refuses an argument that selects nothing', () => {
    expect(() => filesFor('test/runn')).to.throw('is no test file');
  });
});
