import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { Writable } from 'node:stream';

import { expect } from 'chai';

import { SlicedWrites, WRITE_BYTES_MAX } from '../../../../src/common/io/sockets/sliced-writes.ts';

function bench() {
  const batches: Buffer[] = [];
  const socket = new Writable({
    writev: (chunks, done) => {
      batches.push(Buffer.concat(chunks.map(({ chunk }) => chunk as Buffer)));
      setImmediate(done);
    },
  });
  return { batches, socket, writes: new SlicedWrites(socket, () => socket.emit('emptied')) };
}

describe('writes in slices', () => {
  const [head, large, tail] = [
    Buffer.from('head'),
    randomBytes(5 * WRITE_BYTES_MAX + 7),
    Buffer.from('tail'),
  ];

  it('leave short ones to the caller, unless something waits', async () => {
    const { batches, socket, writes } = bench();
    expect([writes.takes([head]), writes.takes([head, large]), writes.takes([tail])]).to.deep.equal([
      false,
      true,
      true,
    ]);
    expect(writes.waitingBytes + socket.writableLength).to.equal(large.length + 8);
    await once(socket, 'emptied');
    expect(Buffer.concat(batches).equals(Buffer.concat([head, large, tail]))).to.equal(true);
    expect(Math.max(...batches.map(({ length }) => length))).to.be.below(2 * WRITE_BYTES_MAX);
    expect([writes.waitingBytes, writes.takes([head])]).to.deep.equal([0, false]);
  });

  it('end the socket behind the last byte', async () => {
    const { batches, socket, writes } = bench();
    writes.takes([large]);
    writes.end();
    await once(socket, 'finish');
    expect(Buffer.concat(batches).equals(large)).to.equal(true);
  });
});
