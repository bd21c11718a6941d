/** The least memory with which a server starts. */
import { expect } from 'chai';

import { memoryComplaint } from '../../../../src/common/config/io/least-memory.ts';

const MIB = 2 ** 20;

describe('a server with little memory', () => {
  it('starts with the least that it needs, and names that with any less', () => {
    expect(memoryComplaint('piazza-server', { memoryLimitBytes: 0 }, 192 * MIB)).to.equal(undefined);
    expect(memoryComplaint('piazza-server', { memoryLimitBytes: 0 }, 128 * MIB)).to.match(
      /container has 128.* at least 192/,
    );
    expect(memoryComplaint('slave-server', { memoryLimitBytes: 100 * MIB }, Infinity)).to.match(
      /^--memory-limit is 100.* at least 128/,
    );
  });

  it('lets piazza-server start in a container of 200M', () => {
    const complaintAt = (bytes: number): unknown =>
      memoryComplaint('piazza-server', { memoryLimitBytes: bytes }, bytes);
    expect(complaintAt(200e6)).to.equal(undefined);
    expect(complaintAt(189 * MIB)).to.match(/at least 192/);
  });

  it('counts the slaves that it starts', () => {
    const ring = { memoryLimitBytes: 0, withSlaves: 3 };
    expect(memoryComplaint('coordination-server', ring, 448 * MIB)).to.equal(undefined);
    expect(memoryComplaint('coordination-server', ring, 192 * MIB)).to.match(/--with-slaves 3, at least 448/);
  });
});
