/** The manifest of an append-only directory. */
import { expect } from 'chai';

import { partsIn } from '../../../../src/redis/dumps/aof/manifest.ts';

describe('a manifest', () => {
  it('names the base and then the increments, without the history', () => {
    const lines = [
      '# note',
      'file i2 seq 2 type i startoffset 7',
      'file h seq 1 type h',
      'type b seq 2 file "a b"',
      'file i3 seq 3 type i',
    ];
    expect(partsIn(`${lines.join('\n')}\n`)).to.deep.equal(['a b', 'i2', 'i3']);
  });

  it('is refused with the line that Redis would refuse', () => {
    const start = 'file b seq 1 type b\nfile i seq 2 type i\n';
    for (const line of [
      '\n',
      'file x seq 3 type i',
      'file x seq 3\n',
      'file ../x seq 3 type i\n',
      'file x seq 2 type i\n',
      'file x seq 3 type b\n',
      'file x seq 3 type z\n',
    ])
      expect(() => partsIn(start + line), line).to.throw('is damaged in line 3');
    expect(() => partsIn('')).to.throw('is empty');
  });
});
