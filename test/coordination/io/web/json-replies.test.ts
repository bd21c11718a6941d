import { expect } from 'chai';

import { jsonPartsOf } from '../../../../src/coordination/io/web/json-replies.ts';

const partsOf = (...replies: readonly string[]): readonly string[] => [
  ...jsonPartsOf(replies.map((reply) => Buffer.from(reply, 'latin1'))),
];

const jsonOf = (...replies: readonly string[]): string => partsOf(...replies).join('');

describe('replies as plain JSON', () => {
  it('are strings, numbers, null, lists and errors', () => {
    expect(jsonOf()).to.equal('[]');
    expect(
      jsonOf('+OK\r\n', '$4\r\n"\r\n\xff\r\n', ':-1\r\n', ':9223372036854775807\r\n', '+7\r\n'),
    ).to.equal('["OK","\\"\\r\\n\xff",-1,"9223372036854775807","7"]');
    expect(jsonOf('$-1\r\n', '*-1\r\n', '*3\r\n*0\r\n$0\r\n\r\n-ERR no\r\n')).to.equal(
      '[null,null,[[],"",{"error":"ERR no"}]]',
    );
  });

  it('have objects for the maps of RESP3', () => {
    expect(jsonOf('%3\r\n$2\r\n\xc3\xa9\r\n,1.5\r\n+b\r\n~1\r\n_\r\n:3\r\n=6\r\ntxt:hi\r\n')).to.equal(
      '[{"é":1.5,"b":[null],"3":"hi"}]',
    );
  });

  it('come in small parts, however long a list or a string is', () => {
    const [count, text] = [30_000, '\n'.repeat(200_000)];
    const parts = partsOf(`*${count}\r\n${'$1\r\na\r\n'.repeat(count)}`, `$${text.length}\r\n${text}\r\n`);
    expect(Math.max(...parts.map(({ length }) => length))).to.be.below(64 * 1024);
    expect(parts.join('')).to.equal(JSON.stringify([Array.from({ length: count }, () => 'a'), text]));
  });
});
