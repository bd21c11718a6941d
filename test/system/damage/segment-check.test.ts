/** The check of a segment file that is in use (I14). */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { encodeCommit, RecordCheck } from '../../../src/common/store/commit-record.ts';
import { SegmentCheck } from '../../../src/storage/wal/segment-check.ts';
import { put } from '../../support/damaged-stores.ts';
import { openFile } from '../../../src/storage/io/node-files.ts';
import { promiseOf } from '../../../src/storage/io/promises.ts';
import { nodeLoop } from '../../../src/storage/io/node-platform.ts';

const segmentOf = (...texts: readonly string[]): Buffer =>
  Buffer.concat(
    texts.flatMap((text, index) =>
      encodeCommit(text === '' ? [] : [put('l', text)], index, Buffer.from('abcdefgh')),
    ),
  );

function isIntact(bytes: Buffer, pieceBytes: number): boolean {
  const check = new RecordCheck();
  for (let at = 0; at < bytes.length; at += pieceBytes)
    if (!check.take(bytes.subarray(at, at + pieceBytes))) return false;
  return check.isBetweenRecords;
}

describe('the check of a segment', () => {
  it('finds every flipped bit and nothing else, wherever the pieces end', () => {
    const bytes = segmentOf('first', '', 'third');
    for (let pieceBytes = 1; pieceBytes <= bytes.length; pieceBytes += 1)
      expect(isIntact(bytes, pieceBytes), `pieces of ${pieceBytes}`).to.equal(true);
    for (let bit = 0; bit < 8 * bytes.length; bit += 1) {
      const flipped = Buffer.from(bytes);
      flipped.writeUInt8(bytes.readUInt8(bit >> 3) ^ (1 << (bit % 8)), bit >> 3);
      expect(isIntact(flipped, 1 + (bit % 61)), `bit ${bit}`).to.equal(false);
    }
  });

  it('reads a large commit in many turns', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'piazza-segment-check-'));
    const bytes = segmentOf('x'.repeat(1 << 20));
    writeFileSync(join(dir, 'log.0'), bytes);
    const file = openFile(join(dir, 'log.0'), 'r');
    let turns = 0;
    const part = { file, length: bytes.length, isNeeded: () => (turns += 1) > 0 };
    const isDamaged = await promiseOf(new SegmentCheck(nodeLoop).isDamaged(part));
    file.close();
    rmSync(dir, { recursive: true });
    expect(isDamaged).to.equal(false);
    expect(turns).to.be.at.least(8);
  });
});
