/**
 * Later versions take nothing away that the manual shows (docs/guarantees.md). `test/offered.txt` lists all that is
 * offered. Add a line for what is new. Remove one only if users gain by it, with the upgrade step in the changelog.
 */
import { readFileSync } from 'node:fs';

import { expect } from 'chai';

import { offered } from '../../support/offered.ts';

describe('exports, options, commands and metrics', () => {
  const listed = readFileSync('test/offered.txt', 'utf8').trimEnd().split('\n');
  let today: readonly string[];

  before(async () => {
    today = await offered();
  });

  it('are all there that ever were', () => {
    expect(listed.filter((line) => !today.includes(line))).to.deep.equal([]);
  });

  it('are in test/offered.txt if they are new', () => {
    expect(today.filter((line) => !listed.includes(line))).to.deep.equal([]);
  });
});
