import { expect } from 'chai';
import fc from 'fast-check';

import { rewrapPage } from '../../../src/gateway/scatter-gather/scan.ts';
import { countOf, ElementCursor } from '../../../src/redis/resp/encoded-elements.ts';

/** The elements that the cursor finds, and "?" if it stops before the end. */
function walked(text: string): readonly string[] {
  const cursor = new ElementCursor(Buffer.from(text, 'latin1'));
  const elements: string[] = [];
  while (cursor.next()) elements.push(text.slice(cursor.from, cursor.end));
  return cursor.isAtEnd ? elements : [...elements, '?'];
}

describe('the elements of an encoded reply', () => {
  it('are walked in the order of their bytes, whatever a string contains', () => {
    const elements = [
      '*3',
      '$5\r\n*-1\r\n',
      '%1',
      '=9\r\ntxt:\r\n$-1',
      '_',
      '*4',
      '$-1',
      ':-1',
      '-ERR no',
      '$0\r\n',
    ];
    const encoded = elements.map((element) => `${element}\r\n`);
    expect(walked(encoded.join(''))).to.deep.equal(encoded);
  });

  it('end at the first that is invalid or incomplete', () => {
    for (const bad of ['$3\r\nab\r\n', '$1\r\nab\r\n', '$-2\r\n', '*x\r\n', ':a\r\n', ':1', '+a\rb', 'a\r\n'])
      expect(walked(`*1\r\n${bad}`), bad).to.deep.equal(['*1\r\n', '?']);
  });

  it('are a count only if the reply is one number, not below 0', () => {
    const replies = [':12\r\n', ':-1\r\n', ':1\r\n:2\r\n', '+1\r\n', ''];
    expect(replies.map((text) => countOf(Buffer.from(text)) ?? 'none').join()).to.equal(
      '12,none,none,none,none',
    );
  });

  it('lie within any bytes, whose readers never throw', () => {
    const near = fc.array(fc.constantFrom('*', '$', ':', '-1', '1', '2', '\r\n', 'a', '9999999999'), {
      maxLength: 12,
    });
    fc.assert(
      fc.property(near, (parts) => {
        const raw = Buffer.from(parts.join(''), 'latin1');
        const cursor = new ElementCursor(raw);
        while (cursor.next()) expect(cursor.end).to.be.within(cursor.from + 3, raw.length);
        countOf(raw);
        rewrapPage(raw, 0, 4);
      }),
    );
  });
});
