import { expect } from 'chai';

import { slowFiles } from './slow-files.ts';
import { filesBelow } from './source-tree.ts';

describe('the slow files', () => {
  // Mocha only warns of a file that is not there, and under its new name it would make `npm test` slow.
  it('are all there', () => {
    expect(filesBelow('test', '.test.ts')).to.include.members(Object.values(slowFiles).flat());
  });
});
