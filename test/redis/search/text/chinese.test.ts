import { isUtf8 } from 'node:buffer';

import { expect } from 'chai';
import fc from 'fast-check';

import { decodeReply } from '../../../../src/redis/resp/decoder.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { ChineseTokenizer } from '../../../../src/redis/search/text/chinese.ts';
import { searchModel } from '../model.ts';

function wordsOf(text: Buffer): { word: string; from: number; to: number }[] {
  const words = [];
  for (const tokenizer = new ChineseTokenizer(text); tokenizer.next();)
    words.push({
      word: Buffer.from(tokenizer.word, 'latin1').toString(),
      from: tokenizer.from,
      to: tokenizer.to,
    });
  return words;
}

const textsOf = (text: string): string[] => wordsOf(Buffer.from(text)).map(({ word }) => word);

describe('Chinese', () => {
  it('is divided into words, also beside other scripts', () => {
    expect(textsOf('Redis支持数据，Café\nhello\\-world。').join(' ')).to.equal(
      'redis 支持 数据 café hello-world',
    );
    expect(textsOf(`我${'喜欢'.repeat(100)}`).slice(1)).to.deep.equal(Array(100).fill('喜欢'));
  });

  it('gives words in order, and loses no ideograph, whatever the bytes around them', () => {
    const piece = fc.oneof(
      fc.constantFrom(...'数据库𠀀，\\ aÉ').map((character) => Buffer.from(character)),
      fc.uint8Array({ min: 1, max: 0xc1, maxLength: 2 }),
      fc.constant(Buffer.from([0xe6, 0x20])),
    );
    const ideographsIn = (text: string) => text.match(/[数据库𠀀]/gu);
    fc.assert(
      fc.property(fc.array(piece, { maxLength: 200, size: 'max' }), (pieces) => {
        const text = Buffer.concat(pieces);
        const words = wordsOf(text);
        expect(words.every(({ from, to }, at) => from < to && from >= (words[at - 1]?.to ?? 0))).to.equal(
          true,
        );
        expect(ideographsIn(words.map(({ word }) => word).join(''))).to.deep.equal(
          ideographsIn(text.toString()),
        );
      }),
    );
  });

  it('is searched by words, phrases and synonyms, and highlighted', () => {
    const model = searchModel();
    const reply = (line: string) =>
      decodeReply(encodeReply(model.answer(line.split(' ').map((arg) => Buffer.from(arg))), 2));
    const ask = (line: string): string => String(reply(line));
    ask('FT.CREATE i LANGUAGE chinese SCHEMA t TEXT');
    ask('HSET 1 t 我们喜欢北京的天气');
    ask('HSET 2 t 北京喜欢我们');
    ask('FT.SYNUPDATE i 1 喜欢北京 热爱首都');
    expect(ask('FT.SEARCH i 天气 HIGHLIGHT')).to.equal('1,1,t,我们喜欢北京的<b>天气</b>');
    expect(ask('FT.SEARCH i 喜欢我们 LIMIT 0 0')).to.equal('2');
    expect(ask('FT.SEARCH i "喜欢我们" NOCONTENT')).to.equal('1,2');
    expect(ask('FT.SEARCH i "喜欢我们" NOCONTENT DIALECT 2')).to.equal('1,2');
    expect(ask('FT.SEARCH i 喜欢我们 VERBATIM LIMIT 0 0')).to.equal('2');
    expect(ask('FT.SEARCH i 我们\t，\t喜欢 LIMIT 0 0')).to.equal('2');
    expect(ask('FT.SEARCH i 热爱首都 NOCONTENT')).to.equal('1,1');
    expect(isUtf8(reply('FT.SEARCH i 喜欢 SUMMARIZE')[2][1])).to.equal(true);
  });
});
