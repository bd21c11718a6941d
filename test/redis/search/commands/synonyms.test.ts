import { expect } from 'chai';
import fc from 'fast-check';

import { CommandError } from '../../../../src/redis/keyspace/command-error.ts';
import { argsOf, commandOf } from '../../../../src/redis/search/schema/create-command.ts';
import { parseSchema } from '../../../../src/redis/search/schema/parser.ts';
import { Synonyms } from '../../../../src/redis/search/schema/synonyms.ts';
import { SearchingSlave } from '../../../slave/serving/search/searching-slave.ts';
import { searchModel } from '../model.ts';
import { talk } from '../results/talk.ts';

describe('synonyms', () => {
  it('find the words of their groups, in older documents too', () => {
    talk(
      '',
      `FT.SYNUPDATE i young boy → Unknown index name
       FT.CREATE i SCHEMA t TEXT u TEXT → OK
       FT.SYNDUMP i → {}
       HSET 1 t boy → 1
       HSET 2 u child → 1
       HSET 3 t offspring → 1
       FT.SYNUPDATE i young Boy child → OK
       FT.SYNUPDATE i family SKIPINITIALSCAN child offspring child → OK
       FT.SYNDUMP i → {boy:["young"] child:["young" "family"] offspring:["family"]}
       FT.SEARCH i boy NOCONTENT → [2 "1" "2"]
       FT.SEARCH i child NOCONTENT → [3 "2" "1" "3"]
       FT.SEARCH i @t:child NOCONTENT EXPANDER SYNONYM → [2 "1" "3"]
       FT.SEARCH i child NOCONTENT EXPANDER SBSTEM → [1 "2"]
       FT.SEARCH i child NOCONTENT VERBATIM → [1 "2"]
       FT.SEARCH i child EXPANDER mine → ERR EXPANDER mine is not supported
       FT.SEARCH i @u:boy HIGHLIGHT → [1 "2" {u:"<b>child</b>"}]
       FT.ALTER i SCHEMA ADD n NUMERIC → OK
       FT.SEARCH i offspring NOCONTENT → [2 "3" "2"]`,
    );
  });

  it('need no build, and count within their transaction', () => {
    const slave = new SearchingSlave();
    slave.write('FT.CREATE i SCHEMA t TEXT', 'HSET 1 t car');
    slave.say('FT.INFO i');
    const { segment } = slave.indexNamed('i');
    expect(slave.say('MULTI', 'FT.SYNUPDATE i 1 car auto', 'FT.SEARCH i auto NOCONTENT', 'EXEC')[3]).to.match(
      /:1 1/,
    );
    expect(slave.say('FT.SEARCH i auto NOCONTENT')[0]).to.match(/:1 1/);
    expect(slave.indexNamed('i').segment).to.equal(segment);
  });

  it('change nothing if they do not fit in the definition', () => {
    const group = (name: string): string =>
      `FT.SYNUPDATE i ${name} ${Array.from({ length: 50 }, (_, n) => `${name}${n}`.repeat(1_000)).join(' ')}`;
    const model = searchModel();
    const ask = (line: string) => model.answer(commandOf(line.split(' ')));
    ask('FT.CREATE i SCHEMA t TEXT');
    ask(group('a'));
    expect(ask(group('b')))
      .to.have.property('text')
      .that.includes('256 KiB');
    expect(ask('FT.SYNDUMP i')).to.have.property('entries').with.length(50);
  });

  it('are read back from the stored schema, whatever their bytes', () => {
    const text = fc.uint8Array({ maxLength: 4 }).map((bytes) => Buffer.from(bytes).toString('latin1'));
    const plain = parseSchema(commandOf('FT.CREATE i SCHEMA __SYNONYMS__ TEXT'.split(' ')));
    fc.assert(
      fc.property(fc.array(fc.tuple(text, fc.array(text))), (groups) => {
        let synonyms: Synonyms | undefined;
        for (const [group, words] of groups) synonyms = Synonyms.withGroup(synonyms, group, words);
        expect(parseSchema(argsOf({ ...plain, synonyms })).synonyms?.text).to.equal(synonyms?.text);
      }),
    );
  });

  it('are refused in a malformed definition', () => {
    fc.assert(
      fc.property(
        fc.oneof(fc.json(), fc.string(), fc.constantFrom('[["a"]]', '[["\\u0100","1"]]')),
        (text) => {
          fc.pre(text.trim() !== '[]');
          const command = commandOf(['FT.CREATE', 'i', '__SYNONYMS__', text, 'SCHEMA', 't', 'TEXT']);
          expect(() => parseSchema(command)).to.throw(CommandError, 'malformed');
        },
      ),
    );
  });
});
