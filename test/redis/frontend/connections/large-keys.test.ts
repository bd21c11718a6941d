import { expect } from 'chai';

import type { Key } from '../../../../src/common/ids.ts';
import { LargeKeys } from '../../../../src/redis/frontend/connections/large-keys.ts';

const LARGE = Buffer.alloc(18 << 20);
const named = (name: string): readonly Key[] => [name as Key];

describe('keys with large values', () => {
  it('are learned from writes and replies, and forgotten with a small reply', () => {
    const keys = new LargeKeys();
    keys.noteWrite(named('small'), 100);
    keys.noteWrite(named('written'), LARGE.length);
    keys.noteRead(named('read'), LARGE);
    keys.noteRead(named('written'), [LARGE]);
    expect(['small', 'written', 'read'].map((name) => keys.hasAny(named(name)))).to.deep.equal([
      false,
      true,
      true,
    ]);
    for (const name of ['written', 'read']) keys.noteRead(named(name), undefined);
    expect(keys.isEmpty).to.equal(true);
  });

  it('are few', () => {
    const keys = new LargeKeys();
    for (let at = 0; at <= 256; at += 1) keys.noteWrite(named(`${at}`), LARGE.length);
    expect([keys.hasAny(named('0')), keys.hasAny(named('1'))]).to.deep.equal([false, true]);
  });
});
