import { expect } from 'chai';

import { TextMode } from '../../../src/redis/dumps/text-mode.ts';
import { dumpOf } from '../rdb/dump-bytes.ts';

/** As Windows writes it to a file that is open for text. */
const asText = (dump: Buffer): Buffer =>
  Buffer.from(dump.toString('latin1').replaceAll('\n', '\r\n'), 'latin1');

function isTextMode(bytes: Buffer, pieceBytes: number): boolean {
  const mode = new TextMode();
  for (let at = 0; at < bytes.length; at += pieceBytes)
    if (!mode.push(bytes.subarray(at, at + pieceBytes))) return false;
  return mode.end();
}

describe('a dump that was copied as text', () => {
  it('is known by its checksum, in pieces of any size and with any ending', () => {
    for (let value = 0; value < 300; value += 1) {
      const bytes = asText(dumpOf(0, 'a\n\r\nb', `${value}\r`, 0, 'c', '\n\n'));
      for (const size of [1, 3, 1_000]) expect(isTextMode(bytes, size), `${value} ${size}`).to.equal(true);
    }
  });

  it('is no other dump that is damaged', () => {
    const dump = dumpOf(0, 'a\nb', 'c');
    expect(isTextMode(dump, 5)).to.equal(false);
    const damaged = asText(dump);
    damaged[12] = 0x78;
    expect(isTextMode(damaged, 5)).to.equal(false);
  });
});
