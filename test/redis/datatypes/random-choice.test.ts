/** Random elements. */
import { expect } from 'chai';

import { prng } from '../../../src/common/util/prng.ts';
import { Failure } from '../../../src/common/reply.ts';
import { CommandError } from '../../../src/redis/keyspace/command-error.ts';
import { chosenFrom, wantedOf } from '../../../src/redis/datatypes/random-choice.ts';

const ALL = ['a', 'b', 'c', 'd', 'e'].map((text) => Buffer.from(text));

describe('random elements', () => {
  it('are different ones in their order, and each is drawn as often as any other', () => {
    const random = prng(7);
    const times = new Map(ALL.map((element) => [element, 0]));
    for (let round = 0; round < 5_000; round += 1) {
      const chosen = chosenFrom(ALL, 2, random);
      expect(chosen).to.have.length(2);
      expect(ALL.filter((element) => chosen.includes(element))).to.deep.equal(chosen);
      for (const element of chosen) times.set(element, (times.get(element) ?? 0) + 1);
    }
    for (const count of times.values()) expect(count).to.be.within(1_800, 2_200);
  });

  it('are all if more are wanted, and as many as are wanted if they may come again', () => {
    expect(chosenFrom(ALL, 9, prng(1))).to.deep.equal(ALL);
    expect(chosenFrom(ALL, -50, prng(1))).to.have.length(50);
    expect(chosenFrom([], -5, prng(1))).to.deep.equal([]);
  });

  it('are not so many that no reply could hold them', () => {
    expect(() => chosenFrom(ALL, -1_048_577, prng(1))).to.throw(
      CommandError,
      'LIMIT an answer has at most 1048576',
    );
    expect(() => chosenFrom([Buffer.alloc(1 << 20)], -600, prng(1))).to.throw(
      CommandError,
      'limited to 512 MiB',
    );
  });

  it('are counted as Redis counts them', () => {
    const replies = ['3', '9223372036854775807', '-9223372036854775808', 'x'].map((text) => {
      const wanted = wantedOf(Buffer.from(text));
      return wanted instanceof Failure ? wanted.text.split(',')[0] : wanted;
    });
    expect(replies).to.deep.equal([
      3,
      2 ** 63,
      'ERR value is out of range',
      'ERR value is not an integer or out of range',
    ]);
  });
});
