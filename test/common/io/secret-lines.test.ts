import { expect } from 'chai';

import { secretLinesIn } from '../../../src/common/io/secret-lines.ts';

const bytesOf = (text: string): string => Buffer.from(text).toString('latin1');

describe('the lines of a secret file', () => {
  const files: Readonly<Record<string, Buffer>> = {
    'as openssl writes it': Buffer.from('schlüssel\n'),
    'without a line end': Buffer.from('schlüssel'),
    'with blanks and empty lines': Buffer.from('\n\n  schlüssel \t\n \n'),
    'from Windows': Buffer.from('\ufeffschlüssel\r\n'),
    'from PowerShell': Buffer.from('\ufeffschlüssel\r\n', 'utf16le'),
    'from an old Mac': Buffer.from('\rschlüssel\r'),
  };
  for (const [name, bytes] of Object.entries(files)) {
    it(`are the same ${name}`, () => {
      expect(secretLinesIn(bytes)).to.deep.equal([bytesOf('schlüssel')]);
    });
  }

  it('may be any bytes', () => {
    const secret = 'voil\xe0\r\xa0';
    expect(secretLinesIn(Buffer.from(`${secret}\n`, 'latin1'))).to.deep.equal([secret]);
  });
});
