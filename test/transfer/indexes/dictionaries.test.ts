import { expect } from 'chai';

import { dictionaryItems } from '../../../src/redis/dumps/indexes/catalog-item.ts';
import { obstacleIn } from '../../../src/transfer/indexes/compatibility.ts';
import { changesBetween } from '../../../src/transfer/indexes/differences.ts';
import { itemsOf } from '../../support/search-catalogs.ts';

const linesOf = (commands: readonly (readonly Buffer[])[]): string[] =>
  commands.map((args) => args.join(' '));

describe('dictionaries and synonyms in a move', () => {
  it('change word by word, however the sides divide their dictionaries', () => {
    const before = itemsOf('FT.DICTADD d a b', 'FT.DICTADD d c', 'FT.DICTADD gone x');
    expect(linesOf(changesBetween(before, itemsOf('FT.DICTADD d c a e')))).to.deep.equal([
      'FT.DICTDEL d b',
      'FT.DICTDEL gone x',
      'FT.DICTADD d e',
    ]);
  });

  it('reach a Redis by FT.SYNUPDATE, and a Piazza with the index', () => {
    const items = itemsOf('FT.CREATE i __SYNONYMS__ [["skipinitialscan","1"],["b","1","2"]] SCHEMA t TEXT');
    expect(linesOf(changesBetween([], items))).to.deep.equal([
      'FT.CREATE i ON HASH PREFIX 1  SCHEMA t TEXT',
      'FT.SYNUPDATE i 1 SKIPINITIALSCAN skipinitialscan b',
      'FT.SYNUPDATE i 2 b',
    ]);
    expect(changesBetween([], items, true)).to.have.length(1);
  });

  it('stop it if the cluster cannot hold a dictionary', () => {
    expect(obstacleIn(dictionaryItems('d', ['x'.repeat(1_001)]))).to.include('at most 1000 bytes');
  });
});
