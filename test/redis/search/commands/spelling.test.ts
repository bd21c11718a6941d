import { expect } from 'chai';
import fc from 'fast-check';

import { Failure } from '../../../../src/common/reply.ts';
import { commandOf } from '../../../../src/redis/search/schema/create-command.ts';
import { expectTalk } from '../../datatypes/model.ts';
import { searchModel } from '../model.ts';

describe('dictionaries', () => {
  it('are sets of words', () => {
    expectTalk(
      `FT.DICTADD d pear Apple pear '' → 2
       FT.DICTADD d fig pear → 1
       FT.DICTDUMP d → ~["Apple" "fig" "pear"]
       FT.DICTDEL d apple fig → 1
       FT.DICTDEL none fig → 0
       FT.DICTDEL d Apple pear → 2
       FT.DICTDUMP d → ~[]
       FT._CATALOG → []`,
      searchModel(),
    );
  });

  it('change nothing if the words do not fit', () => {
    const model = searchModel();
    const ask = (...args: string[]) => model.answer(commandOf(args));
    const words = Array.from({ length: 5_000 }, (_, n) => `${n}`.padEnd(1_000));
    expect(ask('FT.DICTADD', 'd', ...words))
      .to.have.property('text')
      .that.includes('about 4 MiB');
    expect(ask('FT.DICTADD', 'd', 'a', 'b'.repeat(1_001)))
      .to.have.property('text')
      .that.includes('1000 bytes');
    expect(ask('FT.DICTADD', 'd'.repeat(1_001), 'a'))
      .to.have.property('text')
      .that.includes('1000 bytes');
    expect(ask('FT._CATALOG')).to.deep.equal([]);
  });
});

describe('FT.SPELLCHECK', () => {
  it('suggests words of the index and of dictionaries', () => {
    expectTalk(
      `FT.SPELLCHECK i name → Unknown Index name
       FT.CREATE i SCHEMA t TEXT PHONETIC dm:en u TEXT → OK
       HSET 1 t name1 u walking → 2
       HSET 2 t name2 → 1
       HSET 3 u name2 → 1
       HSET 4 t name3 → 1
       HSET 4 t other → 0
       FT.SPELLCHECK i Name\\x20name1\\x20the\\x20na* → [[TERM "name" [[0.5 "name2"] [0.25 "name1"]]]]
       FT.SPELLCHECK i @u:name → [[TERM "name" [[0.5 "name2"]]]]
       FT.SPELLCHECK i walk\\x20nm DISTANCE 2 → [[TERM "walk" []] [TERM "nm" []]]
       FT.SPELLCHECK i $w PARAMS 2 w othr DIALECT 2 → [[TERM "othr" [[0.25 "other"]]]]
       FT.SPELLCHECK i name TERMS INCLUDE d → Dict does not exist: d
       FT.DICTADD d name1 Names → 2
       FT.SPELLCHECK i name TERMS include d → [[TERM "name" [[0.5 "name2"] [0.25 "name1"] [0 "Names"]]]]
       FT.SPELLCHECK i names TERMS EXCLUDE d → []
       FT.SPELLCHECK i name DISTANCE 5 → bad distance given: DISTANCE takes a number from 1 to 4
       FT.SPELLCHECK i name TERMS INCLUDE → bad format: TERMS takes INCLUDE or EXCLUDE, and a dictionary`,
      searchModel(),
    );
  });

  it('answers any arguments with a reply or a plain error', () => {
    const model = searchModel();
    for (const line of ['FT.CREATE i SCHEMA t TEXT', 'HSET 1 t word', 'FT.DICTADD d ward'])
      model.answer(commandOf(line.split(' ')));
    const arg = fc.constantFrom(
      ...'TERMS INCLUDE EXCLUDE DISTANCE DIALECT PARAMS d 2 -1 wird $d @t:( '.split(' '),
    );
    fc.assert(
      fc.property(fc.array(arg, { minLength: 1 }), (args) => {
        const reply = model.answer(commandOf(['FT.SPELLCHECK', 'i', ...args]));
        if (reply instanceof Failure) expect(reply.text).not.to.include('internal');
      }),
    );
  });
});
