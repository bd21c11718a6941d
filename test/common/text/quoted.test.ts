import { randomBytes } from 'node:crypto';

import { expect } from 'chai';

import { quoted } from '../../../src/common/text/quoted.ts';

const UNESCAPED: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', a: '\x07', b: '\b' };

describe('quoted bytes', () => {
  it('are escaped as by redis-cli', () => {
    expect(quoted(Buffer.from('a"\\\n\x07\x00\xff ~', 'latin1'))).to.equal(String.raw`"a\"\\\n\a\x00\xff ~"`);
    expect(quoted(Buffer.alloc(0))).to.equal('""');
  });

  it('lose nothing between slices', () => {
    const bytes = randomBytes(150_000);
    const back = quoted(bytes)
      .slice(1, -1)
      .replaceAll(/\\(?:x(..)|(.))/g, (_, hex: string | undefined, letter: string) =>
        hex === undefined ? (UNESCAPED[letter] ?? letter) : String.fromCharCode(parseInt(hex, 16)),
      );
    expect(Buffer.from(back, 'latin1').equals(bytes)).to.equal(true);
  });
});
