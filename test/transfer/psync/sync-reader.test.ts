import { expect } from 'chai';

import { SyncReader } from '../../../src/transfer/psync/sync-reader.ts';

const ID = 'ab'.repeat(20);
const MARK = '0123456789'.repeat(4);

/** What it reads in pieces of this size, with neighbouring bytes joined. */
function read(text: string, size = Infinity): readonly string[] {
  const [reader, bytes] = [new SyncReader(), Buffer.from(text, 'latin1')];
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += size)
    for (const { kind, ...rest } of reader.push(bytes.subarray(at, at + size))) {
      const isMore = 'bytes' in rest && lines.at(-1)?.startsWith(`${kind} `) === true;
      const values = Object.values(rest).join(' ');
      lines.push(isMore ? `${lines.pop()}${values}` : `${kind} ${values}`);
    }
  return lines.map((line) => line.trim());
}

function expectInAnyPieces(text: string, lines: readonly string[]): void {
  for (let size = 1; size <= text.length; size += 1)
    expect(read(text, size), `by ${size}`).to.deep.equal(lines);
}

describe('what a source sends to its replica', () => {
  it('is a dump with a length, and the stream right behind it', () => {
    expectInAnyPieces(
      `+OK\r\n-ERR no version\r\n\n\n+FULLRESYNC ${ID} 7\r\n\n$6\r\nRE\r\nIS*1\r\n$4\r\nping`,
      [
        'reply',
        'reply ERR no version',
        `full-resync ${ID} 7`,
        'dump RE\r\nIS',
        'dump-end',
        'stream *1\r\n$4\r\nping',
      ],
    );
  });

  it('is a dump with an end mark, which may have the start of that mark in it', () => {
    const dump = `\nREDIS${MARK.slice(0, 39)}x`;
    expectInAnyPieces(`+FULLRESYNC ${ID} 0\r\n$EOF:${MARK}\r\n${dump}${MARK}*1`, [
      `full-resync ${ID} 0`,
      `dump ${dump}`,
      'dump-end',
      'stream *1',
    ]);
  });

  it('is the stream at once after CONTINUE, with or without an id', () => {
    expectInAnyPieces(`+CONTINUE ${ID}\r\n+OK\r\nx`, [`continue ${ID}`, 'stream +OK\r\nx']);
    expect(read('+CONTINUE\r\n')).to.deep.equal(['continue']);
  });

  it('may be an error in place of the dump', () => {
    expect(read(`+FULLRESYNC ${ID} 0\r\n-ERR \x1b[2J\r\n`).at(-1)).to.equal('reply ERR ?[2J');
  });

  it('ends at a line that is not known, or has no end', () => {
    expect(read('+RDBCHANNELSYNC 5\r\n+OK\r\n')).to.deep.equal(['unknown "+RDBCHANNELSYNC 5"']);
    expect(read(`+FULLRESYNC ${ID} 0\r\n$-1\r\n`).at(-1)).to.equal('unknown "$-1"');
    expect(read('x'.repeat(10_000), 100)).to.deep.equal([`unknown "${'x'.repeat(60)}"`]);
  });
});
