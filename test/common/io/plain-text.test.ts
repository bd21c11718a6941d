import { buffer } from 'node:stream/consumers';

import { expect } from 'chai';
import fc from 'fast-check';

import {
  decodeText,
  hasInvalidBytes,
  linesIn,
  plainBytes,
  plainChunks,
} from '../../../src/common/io/plain-text.ts';

const TEXT = 'Müller\r\n1 €\n😀';
const little = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');
const big = (text: string): Buffer => little(text).swap16();

/** Each way to save a text, with its name. */
const saved: readonly (readonly [string, (text: string) => Buffer])[] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16', little],
  ['UTF-16 in the other order', big],
];

async function* cut(bytes: Buffer, size: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

describe('plain text', () => {
  for (const [name, save] of saved) {
    it(`is the same from a file in ${name}`, () => {
      for (const text of [TEXT, '', 'a', 'ab']) {
        expect(decodeText(save(text))).to.equal(text);
        expect(plainBytes(save(text)).toString()).to.equal(text);
      }
    });
  }

  it('is the same however it is cut', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.constantFrom(...saved),
        fc.string({ unit: 'grapheme' }),
        fc.integer({ min: 1, max: 5 }),
        async ([, save], text, size) => {
          expect(String(await buffer(plainChunks(cut(save(text), size))))).to.equal(text);
        },
      ),
    );
  });

  it('leaves bytes in other encodings as they are', () => {
    const latin = Buffer.from('Müller', 'latin1');
    expect(plainBytes(latin)).to.deep.equal(latin);
    expect(hasInvalidBytes(decodeText(latin))).to.equal(true);
  });

  it('is refused if its bytes contradict its byte order mark', async () => {
    const damaged = [
      little('a\ud83db'),
      little('ab').subarray(0, 5),
      Buffer.from('\xef\xbb\xbfM\xfc', 'latin1'),
    ];
    const why = /begins as UTF-(8|16LE), but has other bytes later/;
    for (const bytes of damaged) {
      expect(hasInvalidBytes(decodeText(bytes))).to.equal(true);
      expect(() => plainBytes(bytes)).to.throw(why);
      expect(await buffer(plainChunks(cut(bytes, 1))).catch(String)).to.match(why);
    }
  });

  it('has lines that end as on any system, and random bytes have fewer ends', () => {
    expect(linesIn(Buffer.from('a\r\nb\rc\n\nd'))).to.deep.equal(['a', 'b', 'c', '', 'd']);
    expect(linesIn(Buffer.from('\xff\r1\n\xfe', 'latin1'))).to.deep.equal(['\xff\r1', '\xfe']);
  });
});
