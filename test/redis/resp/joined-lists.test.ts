import { expect } from 'chai';

import { Members, Pairs, type Reply } from '../../../src/common/reply.ts';
import { JoinedLists } from '../../../src/redis/resp/joined-lists.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';

const bulks = (...texts: readonly string[]): Buffer[] => texts.map((text) => Buffer.from(text));

function joined(lists: readonly Reply[], protocol: 2 | 3): string {
  const joining = new JoinedLists();
  for (const [index, list] of lists.entries()) {
    const bytes = encodeReply(list, protocol);
    joining.add(bytes, joining.bytesWith(bytes, (index + 1) / lists.length));
  }
  return joining.take().toString();
}

describe('lists that are joined', () => {
  it('are one list', () => {
    const lists = [bulks('a', 'bb'), [], bulks('c'.repeat(5_000)), bulks('d')];
    expect(joined(lists, 2)).to.equal(encodeReply(lists.flat(), 2).toString());
    expect(joined([[]], 2)).to.equal('*0\r\n');
  });

  it('remain a map or a set', () => {
    const maps = [new Pairs([['a', 1]]), new Pairs([['b', 2]])];
    expect(joined(maps, 3)).to.equal('%2\r\n$1\r\na\r\n:1\r\n$1\r\nb\r\n:2\r\n');
    expect(joined(maps, 2)).to.match(/^\*4\r\n/);
    expect(joined([new Members(bulks('a')), new Members(bulks('b'))], 3)).to.match(/^~2\r\n/);
  });

  it('need room that is taken seldom', () => {
    const lists = new JoinedLists();
    const list = encodeReply(bulks('x'.repeat(100)), 2);
    const sizes = new Set<number>();
    for (let index = 1; index <= 1_000; index += 1) {
      const bytes = lists.bytesWith(list, index / 1_000);
      sizes.add(bytes);
      lists.add(list, bytes);
    }
    expect(sizes.size).to.be.at.most(2);
  });
});
