/** FT.ADD, and the two commands into which a ring's gateway divides it. */
import { expect } from 'chai';
import fc from 'fast-check';

import { Failure } from '../../../../src/common/reply.ts';
import { decodeReply } from '../../../../src/redis/resp/decoder.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { argsOf, expectTalk, textOf } from '../../datatypes/model.ts';
import { searchModel } from '../model.ts';

const talk = (lines: string): void =>
  expectTalk(`FT.CREATE i SCHEMA t TEXT count AS n NUMERIC → OK\n${lines}`, searchModel());

describe('FT.ADD', () => {
  it('creates, replaces and updates a hash', () => {
    talk(`FT.ADD i k 1 REPLACE NOCREATE FIELDS t tea → Document does not exist
          FT.ADD i k 1 FIELDS t tea count 1 → OK
          FT.ADD i k 1 FIELDS t milk → Document already exists
          EXPIRE k 100 → 1
          FT.ADD i k 1 REPLACE PARTIAL FIELDS t milk → OK
          HMGET k t count __score → ["milk" "1" "1"]
          TTL k → 100
          FT.ADD i k 1 REPLACE FIELDS t cup → OK
          HKEYS k → ["t"]
          TTL k → -1`);
  });

  it('makes the index use the score, the language and the payload', () => {
    const model = searchModel();
    const ask = (line: string) => textOf(decodeReply(encodeReply(model.answer(argsOf(line)), 2)));
    ask('FT.CREATE i SCHEMA t TEXT');
    ask('FT.ADD i a 0.25 PAYLOAD p LANGUAGE german FIELDS t kinder');
    expect(ask('FT.SEARCH i kind WITHSCORES WITHPAYLOADS SCORER DOCSCORE')).to.equal(
      '[1 "a" "0.25" "p" ["t" "kinder"]]',
    );
  });

  it('replaces a hash only if the condition holds', () => {
    talk(`FT.ADD i k 1 IF @n>5 FIELDS count 10 → OK
          FT.ADD i k 1 REPLACE IF @n<9 FIELDS count 1 → NOADD
          FT.ADD i k 1 REPLACE IF @t!=1 FIELDS count 1 → NOADD
          FT.ADD i k 1 REPLACE IF @other FIELDS count 1 → Property \`other\` not loaded nor in pipeline
          FT.ADD i k 1 REPLACE IF @n>9 FIELDS count 2 → OK
          FT._ADDHASH k 1 n count NUMERIC 1 REPLACE IF @n==2 FIELDS count 3 → OK
          HGET k count → "3"`);
  });

  it('refuses bad arguments', () => {
    talk(`FT.ADD j k 1 FIELDS t tea → Unknown Index name
          FT.ADD i k high FIELDS t tea → Could not parse document score
          FT.ADD i k 2 FIELDS t tea → Score must be between 0 and 1
          FT.ADD i k 1 NOSAVE FIELDS t tea → Unknown keyword \`NOSAVE\` provided
          FT.ADD i k 1 LANGUAGE elvish FIELDS t tea → Unsupported language
          FT.ADD i k 1 REPLACE → No field list found
          FT.ADD i k 1 FIELDS t → Fields must be specified in FIELD VALUE pairs
          FT._ADDHASH k 1 n count → ERR syntax error
          FT._ADDFIELDS i t → ERR syntax error
          SET k 1 → OK
          FT.ADD i k 1 REPLACE FIELDS t tea → Invalid Redis key`);
  });

  it('changes neither the hash nor the index when it refuses', () => {
    const words = 'REPLACE PARTIAL NOCREATE PAYLOAD LANGUAGE german IF @n @t to_number(@t) ( FIELDS FIELDS t';
    const lines = fc.array(fc.constantFrom(...words.split(' ')), { maxLength: 7 });
    const property = fc.property(lines, (some) => {
      const model = searchModel();
      const ask = (line: string) => model.answer(argsOf(line));
      for (const line of ['FT.CREATE i SCHEMA t TEXT n NUMERIC', 'HSET k t tea']) ask(line);
      const state = () => ['FT._CATALOG', 'HGETALL k'].map((line) => textOf(ask(line)));
      const before = state();
      const reply = ask(['FT.ADD i k 0.5', ...some, 'FIELDS t milk'].join(' '));
      if (reply instanceof Failure || textOf(reply) === 'NOADD') expect(state()).to.deep.equal(before);
      else expect(textOf(ask('HGET k __score'))).to.equal('"0.5"');
    });
    fc.assert(property);
  });
});
