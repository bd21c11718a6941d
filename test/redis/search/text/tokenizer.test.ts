/** How texts are split into words. */
import { expect } from 'chai';

import { Tokenizer } from '../../../../src/redis/search/text/tokenizer.ts';
import { latin1Of } from '../matching/corpus.ts';

function wordsOf(text: string): string[] {
  const tokenizer = new Tokenizer(Buffer.from(text, 'latin1'));
  const words: string[] = [];
  while (tokenizer.next()) words.push(tokenizer.word);
  return words;
}

describe('the tokenizer', () => {
  it('splits at blanks and punctuation, but not at an underscore', () => {
    expect(wordsOf(' One,two--3.5\ta_b!')).to.eql(['one', 'two', '3', '5', 'a_b']);
  });

  it('keeps what a backslash escapes', () => {
    expect(wordsOf('a\\-b c\\ d e\\\\ f\\')).to.eql(['a-b', 'c d', 'e\\', 'f']);
  });

  it('drops control characters, and ends at a zero byte', () => {
    expect(wordsOf('a\nb \r\n c\0 d')).to.eql(['ab', 'c']);
  });

  it('lowers each character of UTF-8 by itself', () => {
    expect(wordsOf(latin1Of('ÄRGER ΟΔΟΣ'))).to.eql(['ärger', 'οδοσ'].map(latin1Of));
  });

  it('keeps bytes that are not UTF-8', () => {
    expect(wordsOf('A\xc4\xffB')).to.eql(['a\xc4\xffb']);
  });
});
