import { expect } from 'chai';

import { keyText } from '../../src/transfer/key-text.ts';
import type { Key } from '../../src/common/ids.ts';

describe('a key in a message', () => {
  it('has no byte that a terminal acts on', () => {
    expect(keyText(3, 'a\x1b[2J\n"\xff' as Key)).to.equal('"a\\x1b[2J\\n\\"\\xff" in database 3');
  });

  it('keeps both ends of a long name', () => {
    expect(keyText(0, `start${'-'.repeat(60_000)}end` as Key)).to.match(/^"start-{95}"…"-{97}end"$/);
  });
});
