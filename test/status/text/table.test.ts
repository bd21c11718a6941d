import { expect } from 'chai';

import { painter } from '../../../src/cli/format/paint.ts';
import { columns } from '../../../src/status/text/table.ts';

describe('columns', () => {
  it('are as wide as their widest cell, colours not counted', () => {
    expect(
      columns([
        ['a', 'b'],
        [painter(true)('aaa', 'red'), 'b'],
      ]),
    ).to.equal('a    b\n\x1b[31maaa\x1b[39m  b\n');
  });
});
