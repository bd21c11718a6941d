import { expect } from 'chai';

import packageJson from '../../package.json' with { type: 'json' };
import { REPLICATIONS } from '../../src/common/replication.ts';
import { bugs } from '../planted/bugs.ts';
import { filesBelow, textOf } from '../support/source-tree.ts';
import { allFiles, demandingFiles, smokeFiles, tierOf } from './files.ts';
import { filesFor } from './selection.ts';

const gate = filesFor(['gate']);

describe('the selection of tests', () => {
  it('gives every test file to npm test, the rest of the gate, or the deep tier, once', () => {
    expect(['usual', 'rest', 'deep'].flatMap((set) => filesFor([set])).sort()).to.deep.equal(allFiles);
  });

  for (const file of ['src/a.test.ts', 'test/dep/a.test.ts', 'test/deep/new/a.test.ts', 'test/a.test.js'])
    it(`refuses a file in neither tier: ${file}`, () => {
      expect(() => tierOf(file)).to.throw('is in no tier');
    });

  it('is run by CI without a filter', () => {
    expect(packageJson.scripts.test).to.match(/runner\/run\.ts$/);
    expect(textOf('.ci/run')).to.match(/^run_tests .* npm test$/m);
    expect(textOf('.ci/run')).to.match(/^run_tests .* npm test -- rest$/m);
  });

  it('names only files that exist', () => {
    expect(allFiles).to.include.members([...smokeFiles, ...demandingFiles]);
  });

  it('takes a file once, however many arguments select it', () => {
    expect(filesFor(['./test/runner/', 'test/runner/queue.test.ts'])).to.deep.equal(
      filesBelow('test/runner', '.test.ts'),
    );
  });

  it('refuses an argument that selects nothing', () => {
    expect(() => filesFor(['test/runn'])).to.throw('is no test file');
  });
});

describe('the gate', () => {
  it('has the core of the contract of each protocol, in npm test', () => {
    expect(filesFor(['usual'])).to.include.members(
      REPLICATIONS.map((name) => `test/contract/${name}.test.ts`),
    );
  });

  it('has every test that a mutation names', () => {
    expect(bugs.filter(({ test }) => test !== undefined && !gate.includes(test))).to.deep.equal([]);
  });

  it('has the tests that its page names for each promise', () => {
    const [, section] = textOf('docs/internals/testing.md').split(
      /^### The promises in the gate$|^## The runner$/m,
    );
    const promises = textOf('docs/guarantees.md').match(/^\d+(?=\. \*\*)/gm);
    expect(section.match(/(?<=^\| )\d+(?=\. .*`)/gm)).to.deep.equal(promises);
    const named = section.match(/(?<=`)[\w/-]+(?=`)/g).map((name) => `test/${name}.test.ts`);
    expect(named.filter((file) => !gate.includes(file))).to.deep.equal([]);
  });
});
