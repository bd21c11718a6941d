import { expect } from 'chai';

import { QueryBuffer } from '../../../../src/redis/frontend/connections/query-buffer.ts';
import { requestLimits } from '../../../../src/redis/resp/request.ts';
import { encodeCommand } from '../../../../src/redis/resp/writer.ts';

const ALL = { commands: Infinity, bytes: Infinity };

/** What is taken next, as text. */
function next(queryBuffer: QueryBuffer, most = ALL): string {
  const taken = queryBuffer.take(most, false);
  return 'kind' in taken ? taken.kind : taken.map(({ args }) => String(args[0])).join(' ');
}

function inboxOf(...names: readonly string[]): QueryBuffer {
  const queryBuffer = new QueryBuffer({ ...requestLimits, argumentBytesMax: 10 });
  queryBuffer.push(Buffer.concat(names.map((name) => encodeCommand([name]))));
  return queryBuffer;
}

describe('inbox', () => {
  it('gives as many commands as are wanted, and at least one', () => {
    const queryBuffer = inboxOf('a', 'b', 'c', 'd');
    expect(next(queryBuffer, { commands: 2, bytes: Infinity })).to.equal('a b');
    expect(next(queryBuffer, { commands: 5, bytes: 1 })).to.equal('c');
    expect(queryBuffer.isRead).to.equal(false);
    expect(next(queryBuffer)).to.equal('d');
    expect([queryBuffer.isRead, queryBuffer.isEmpty, queryBuffer.bytes]).to.deep.equal([true, true, 0]);
    expect(next(queryBuffer)).to.equal('');
  });

  it('knows that half a command is not nothing', () => {
    const queryBuffer = inboxOf();
    queryBuffer.push(Buffer.from('*1\r\n$4\r\nPI'));
    expect(next(queryBuffer)).to.equal('');
    expect([queryBuffer.isRead, queryBuffer.isEmpty]).to.deep.equal([true, false]);
  });

  it('keeps the order if commands are held back in front of one that is too large', () => {
    const queryBuffer = inboxOf('a', 'b', 'much too large', 'c');
    const first = queryBuffer.take(ALL, false);
    if ('kind' in first) expect.fail('these are commands');
    queryBuffer.putBack(first.slice(1));
    expect([queryBuffer.isRead, queryBuffer.isEmpty]).to.deep.equal([false, false]);
    expect([next(queryBuffer), next(queryBuffer), next(queryBuffer)]).to.deep.equal(['b', 'oversized', 'c']);
  });
});
