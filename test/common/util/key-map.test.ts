/** A map by keys does what a `Map` does, also with keys that V8 does not hash. */
import { expect } from 'chai';
import fc from 'fast-check';

import { checksum } from '../../../src/common/util/checksum.ts';
import { key, type Key, keyBytes, keyIn } from '../../../src/common/ids.ts';
import { KeyMap } from '../../../src/common/util/key-map.ts';

const long = (end: string): Key => key(Buffer.from(end.padStart(16_384, 'k')));

/** These have the same checksum. */
const TWINS = [long('plumless'), long('buckeroo')] as const;

const KEYS = [key(Buffer.from('short')), long('a'), keyIn(1, long('a')), ...TWINS];

describe('a map by keys', () => {
  it('has what a Map has, in the same order', () => {
    expect(checksum(keyBytes(TWINS[0]))).to.equal(checksum(keyBytes(TWINS[1])));
    fc.assert(
      fc.property(fc.array(fc.tuple(fc.constantFrom(...KEYS), fc.option(fc.nat()))), (moves) => {
        const [ours, theirs] = [new KeyMap<number>(), new Map<Key, number>()];
        for (const [name, value] of moves) {
          if (value === null) expect(ours.delete(name)).to.equal(theirs.delete(name));
          else for (const map of [ours, theirs]) map.set(name, value);
          expect([...ours]).to.deep.equal([...theirs]);
          expect(KEYS.map((one) => ours.get(one))).to.deep.equal(KEYS.map((one) => theirs.get(one)));
        }
      }),
    );
  });
});
