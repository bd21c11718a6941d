import { expect } from 'chai';

import { FRAME_BYTES_MAX, framed, unframed } from '../../../src/transfer/spool/frames.ts';

describe('the frames of a stream', () => {
  const first = framed(Buffer.from('abc'), 2 ** 40);
  const both = Buffer.concat([first, framed(Buffer.from('defg'), 2 ** 40 + 3)]);
  const textIn = (block: Buffer, offset = 2 ** 40): string => unframed(block, offset).bytes.toString();

  it('give back a stream of any length', () => {
    const bytes = Buffer.alloc(2 * FRAME_BYTES_MAX, 'stream');
    const frames = framed(bytes, 5);
    expect(unframed(frames, 5).bytes.equals(bytes)).to.equal(true);
    expect(unframed(frames.subarray(0, FRAME_BYTES_MAX + 1), 5).size).to.equal(FRAME_BYTES_MAX);
    expect(textIn(both)).to.equal('abcdefg');
  });

  it('end before one that is torn, or has a changed byte', () => {
    for (let at = first.length; at < both.length; at += 1) {
      const changed = Buffer.from(both.map((byte, index) => (index === at ? byte ^ 1 : byte)));
      expect([textIn(both.subarray(0, at)), textIn(changed)], `at ${at}`).to.deep.equal(['abc', 'abc']);
    }
  });

  it('are not found in zeros, or in another place of the stream', () => {
    expect([textIn(Buffer.alloc(64), 0), textIn(both, 1)]).to.deep.equal(['', '']);
  });
});
