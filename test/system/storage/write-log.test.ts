import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { applyFlushedWrites } from '../../deploy/guest/write-log.ts';

const SECTOR_BYTES = 512;

function sectorWith(...numbers: readonly bigint[]): Buffer {
  const sector = Buffer.alloc(SECTOR_BYTES);
  for (const [at, number] of numbers.entries()) sector.writeBigUInt64LE(number, 8 * at);
  return sector;
}

const filled = (letter: string): Buffer => Buffer.alloc(SECTOR_BYTES, letter);
const write = (sector: bigint, letter: string): Buffer[] => [sectorWith(sector, 1n), filled(letter)];
const FIRST = sectorWith(0x6a736677736872n, 1n, 0n, BigInt(SECTOR_BYTES));
const FLUSH = sectorWith(0n, 0n, 1n);

describe('the disk of a guest after a power cut', () => {
  it('has the writes before the last flush, in their order, and none after it', () => {
    const dir = mkdtempSync(join(tmpdir(), 'piazza-writes-'));
    const [log, disk] = [join(dir, 'log'), join(dir, 'disk')];
    try {
      const entries = [
        FIRST,
        write(0n, 'a'),
        write(1n, 'b'),
        FLUSH,
        write(0n, 'c'),
        FLUSH,
        write(1n, 'd'),
        write(2n, 'e'),
      ];
      writeFileSync(log, Buffer.concat(entries.flat()));
      writeFileSync(disk, Buffer.concat(['x', 'y', 'z'].map(filled)));
      expect(applyFlushedWrites(log, disk)).to.equal(2);
      expect(readFileSync(disk)).to.deep.equal(Buffer.concat(['c', 'b', 'z'].map(filled)));
    } finally {
      rmSync(dir, { recursive: true });
    }
  });
});
