import { expect } from 'chai';

import { SearchingSlave } from '../../slave/serving/search/searching-slave.ts';
import { expectTalk } from '../datatypes/model.ts';
import { searchModel } from './model.ts';

describe('the catalog of search', () => {
  it('has indexes and aliases, with the errors that programs match', () => {
    expectTalk(
      `FT.CREATE i SCHEMA t TAG → OK
       FT.CREATE i SCHEMA t TAG → Index already exists
       FT._CREATEIFNX i SCHEMA u TAG → OK
       FT.ALIASADD a i → OK
       FT.ALIASADD a i → Alias already exists
       FT._ALIASADDIFNX a i → OK
       FT.ALIASADD b a → Unknown index name (or name is an alias itself)
       FT.ALTER a SCHEMA ADD x AS u TAG → OK
       FT._ALTERIFNX i SCHEMA ADD x AS u TAG → OK
       HSET k x One → 1
       FT.TAGVALS a u → ~["one"]
       HSET l x Two → 1
       FT.DEL i l → 1
       FT.MGET i k l → [["x" "One"] nil]
       FT._LIST → ~[i]
       FT.DROPINDEX i DDD → Unknown argument \`DDD\`
       FT.DROP a KEEPDOCS → OK
       EXISTS k → 1
       FT.ALIASDEL a → Alias does not exist
       FT.DROPINDEX i → Unknown Index name
       FT._DROPINDEXIFX i → OK
       FT.INFO i → Unknown index name
       FT.SEARCH i * → i: no such index
       FT._CATALOG → []`,
      searchModel(),
    );
  });

  it('lists older indexes first, so that a restore keeps their order', () => {
    const slave = new SearchingSlave();
    slave.write(...[...'cba'].map((name) => `FT.CREATE ${name} SCHEMA t TAG`));
    slave.write('FT.ALTER c SCHEMA ADD u TAG', 'FT.DROPINDEX b', 'FT.CREATE b SCHEMA t TAG');
    expect(slave.say('FT._CATALOG')[0].match(/(?<=FT.CREATE )\w/g)).to.deep.equal([...'cab']);
    slave.write(...[...'abc'].map((name) => `FT.DROPINDEX ${name}`));
    expect(slave.state.replicas[0].table.search.catalog.size).to.equal(0);
  });

  it('has the settings that differ from their defaults', () => {
    expectTalk(
      `FT.CONFIG SET DEFAULT_DIALECT 2 → OK
       FT.CONFIG SET maxsearchresults -1 → OK
       FT.CONFIG GET MAXSEARCHRESULTS → {MAXSEARCHRESULTS:"unlimited"}
       FT.CONFIG SET DEFAULT_DIALECT 5 → Default dialect version cannot be higher than 4
       FT.CONFIG SET ON_TIMEOUT return → ERR ON_TIMEOUT other than fail is not supported
       FT.CONFIG SET MAXSEARCHRESULTS 1000000 → OK
       FT._CATALOG → [["FT.CONFIG" "SET" "DEFAULT_DIALECT" "2"]]`,
      searchModel(),
    );
  });
});
