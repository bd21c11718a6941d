/** Commands on collections of any number of elements. Only bytes bound them. */
import { expect } from 'chai';

import { isHidden, type Key, key } from '../../../src/common/ids.ts';
import { Members } from '../../../src/common/reply.ts';
import { ELEMENTS_MAX } from '../../../src/common/limits.ts';
import { copyOfLarge } from '../../../src/redis/keyspace/whole-values.ts';
import { WriteSet } from '../../../src/redis/keyspace/write-set.ts';
import { argsOf, expectTalk, Model } from '../datatypes/model.ts';

const SIZE = ELEMENTS_MAX + 1_000;

/** Counts the pages that are read from now on. */
function readsOf(model: Model): { count: number } {
  const reads = { count: 0 };
  const find = (name: Key): ReturnType<Model['find']> => {
    if (isHidden(name)) reads.count += 1;
    return model.entries.get(name);
  };
  Object.assign(model, { find });
  return reads;
}

describe('a collection of more elements than a record may have', () => {
  const model = new Model();

  before(() => {
    model.answer([
      ...argsOf('SADD s'),
      ...Array.from({ length: SIZE }, (_, number) => Buffer.from(`${number}`)),
    ]);
    expectTalk(`SADD two 5 x → 2\nZUNIONSTORE z 1 s → ${SIZE}`, model);
  });

  it('is listed, combined, sorted, copied and dumped', () => {
    const members = model.answer(argsOf('SMEMBERS s'));
    expect(members instanceof Members && members.elements.length).to.equal(SIZE);
    expectTalk(
      `
      SUNIONSTORE u s two → ${SIZE + 1}
      SDIFFSTORE u s two  → ${SIZE - 1}
      SORT s DESC STORE l → ${SIZE}
      COPY l m            → 1
      LPOP l              → "${SIZE - 1}"
      LPOS m 0            → ${SIZE - 1}
    `,
      model,
    );
    const payload = model.answer(argsOf('DUMP m'));
    expect(Buffer.isBuffer(payload) && payload.length).to.be.greaterThan(SIZE);
  });

  it('loses most of its members at the cost of those that stay', () => {
    expectTalk('COPY z y → 1', model);
    const reads = readsOf(model);
    expectTalk(`ZREMRANGEBYRANK y 1 -101 → ${SIZE - 101}`, model);
    expect(reads.count).to.be.below(50);
    expectTalk('ZRANK y 0 → 0\nZRANK y 99999 → 100\nZSCORE y 1 → nil', model);
  });

  it('loses fewer than half of them', () => {
    expectTalk('ZREMRANGEBYLEX z [5 (6 → 11111\nZMSCORE z 4 5 59999 6 → [1 nil nil 1]', model);
  });
});

describe('a command that would write too much', () => {
  it('is refused before it has read everything', () => {
    const model = new Model();
    model.answer([...argsOf('RPUSH l'), ...Array.from({ length: 1_000 }, () => Buffer.alloc(1_000))]);
    // COPY raises the limit beyond what a test can reach quickly, so its pages are copied without the command.
    const writeSet = new WriteSet(Object.assign(model, { writtenBytesMax: 50_000 }));
    const { value } = writeSet.entry(key(Buffer.from('l')));
    const reads = readsOf(model);
    expect(() => copyOfLarge(value, writeSet)).to.throw(/^LIMIT .* writes at most/);
    expect(reads.count).to.be.below(100);
  });
});
