import { expect } from 'chai';

import { catalogDifferences, changesBetween } from '../../../src/transfer/indexes/differences.ts';
import { itemsOf } from '../../support/search-catalogs.ts';

describe('two catalogs of search', () => {
  const before = itemsOf(
    'FT.CREATE same SCHEMA t TAG',
    'FT.CREATE other SCHEMA t TAG',
    'FT.CREATE old SCHEMA t TAG',
    'FT.ALIASUPDATE stays other',
    'FT.ALIASUPDATE turns old',
  );
  const after = itemsOf(
    'FT.ALIASUPDATE stays other',
    'FT.ALIASUPDATE turns new',
    'FT.CREATE same ON hash SCHEMA t AS t TAG SEPARATOR ,',
    'FT.CREATE other SCHEMA t TEXT',
    'FT.CREATE new SCHEMA t TEXT',
  );

  it('differ by their meaning, and not by their words', () => {
    expect(catalogDifferences(before, after)).to.deep.equal([
      'search index "other": another definition',
      'search index "old": only here',
      'search alias "turns": another definition',
      'search index "new": only there',
    ]);
  });

  it('are made equal by commands that give a replaced index its aliases again', () => {
    expect(changesBetween(before, after).map((command) => command.slice(0, 3).join(' '))).to.deep.equal([
      'FT.ALIASDEL turns',
      'FT.DROPINDEX other',
      'FT.DROPINDEX old',
      'FT.CREATE other ON',
      'FT.CREATE new ON',
      'FT.ALIASUPDATE stays other',
      'FT.ALIASUPDATE turns new',
    ]);
  });
});
