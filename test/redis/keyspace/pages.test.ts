/** Collections on many pages, with commands that want few of their elements. */
import { expect } from 'chai';

import { isHidden, type Key } from '../../../src/common/ids.ts';
import { Failure } from '../../../src/common/reply.ts';
import { argsOf, Model } from '../datatypes/model.ts';

const WANTING_FEW = `
  ZRANGEBYSCORE z -inf +inf LIMIT 0 10
  ZREVRANGEBYSCORE z +inf -inf LIMIT 10000 10
  ZRANGE z +inf (-1 BYSCORE REV LIMIT 9 1
  ZRANGEBYLEX z - + LIMIT 0 10
  ZREVRANGEBYLEX z + - LIMIT 10000 10
  ZRANGESTORE y z -inf +inf BYSCORE LIMIT 0 10
  ZRANGE z -10 -1
  ZREVRANGE z 5 9
  ZCOUNT z 0 +inf
  ZRANDMEMBER z 5
  ZREMRANGEBYRANK z 5 9
  ZREMRANGEBYLEX z - [10
  ZPOPMIN z 5
  ZPOPMAX z 5
  SORT z BY nosort LIMIT 10000 10
  SORT l BY nosort LIMIT 10000 10
  LRANGE l 10000 10009
  SPOP s 5
  SORT s BY nosort LIMIT 10000 3
  SINTER two s
  SINTERCARD 2 s s LIMIT 1
  SDIFF two s
  ZINTER 2 z two
  ZINTERSTORE y 3 z s two
  ZINTERCARD 2 z s LIMIT 1
  ZDIFF 2 two z
  LPOS l 19990 RANK -1
  LREM l 1 5
`;

const SIZE = 20_000;
const PAGES_READ_MAX = 25;

const numbers = Array.from({ length: SIZE }, (_, number) => Buffer.from(`${number}`));

describe('a large collection', () => {
  it('is read only where the elements are that a command wants', () => {
    const model = new Model();
    model.recordBytes = 0;
    model.answer([...argsOf('ZADD z'), ...numbers.flatMap((number) => [Buffer.from('0'), number])]);
    model.answer([...argsOf('RPUSH l'), ...numbers]);
    model.answer([...argsOf('SADD s'), ...numbers]);
    model.answer(argsOf('SADD two 500 x'));
    expect(model.entries.size).to.be.greaterThan(20 * PAGES_READ_MAX);
    let reads = 0;
    const find = (name: Key): ReturnType<Model['find']> => {
      if (isHidden(name)) reads += 1;
      return model.entries.get(name);
    };
    Object.assign(model, { find });
    for (const line of WANTING_FEW.trim().split('\n')) {
      reads = 0;
      expect(model.answer(argsOf(line)), line).not.to.be.instanceOf(Failure);
      expect(reads, line).to.be.within(1, PAGES_READ_MAX);
    }
  });
});
