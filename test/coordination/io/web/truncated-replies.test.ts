import { expect } from 'chai';

import { cutReplies } from '../../../../src/coordination/io/web/truncated-replies.ts';

const cut = (raw: string, cutting = {}): unknown => cutReplies([Buffer.from(raw, 'latin1')], cutting)[0];

const SHA1_OF_ABC = 'a9993e364706816aba3e25717850c26c9cd0d89d';

describe('a reply for the dashboard', () => {
  it('keeps its types, its bytes and its digits', () => {
    expect(
      cut('*7\r\n+OK\r\n-ERR no\r\n:-1\r\n:9007199254740993\r\n$3\r\n\r\n\xff\r\n$-1\r\n*0\r\n'),
    ).to.deep.equal([
      { status: 'OK' },
      { error: 'ERR no' },
      -1,
      { integer: '9007199254740993' },
      '\r\n\xff',
      { nil: true },
      [],
    ]);
  });

  it('has the beginning and the digest of a long string, and all of it if that digest is asked for', () => {
    const raw = '*2\r\n$3\r\nabc\r\n$2\r\nde\r\n';
    expect(cut(raw, { cutAt: 2 })).to.deep.equal([{ start: 'ab', bytes: 3, sha1: SHA1_OF_ABC }, 'de']);
    expect(cut(raw, { cutAt: 2, whole: [SHA1_OF_ABC] })).to.have.nested.property('0.start', 'abc');
  });

  it('says in each open list how many elements are left out', () => {
    const [inner, outer] = cut(`*2\r\n*10005\r\n${':1\r\n'.repeat(10_005)}:2\r\n`) as [
      readonly unknown[],
      unknown,
    ];
    expect(inner).to.have.length(10_000);
    expect([inner.at(-1), outer]).to.deep.equal([{ more: 6 }, { more: 1 }]);
  });

  it('ends after some megabytes', () => {
    const list = cut(`*20\r\n${`$262144\r\n${'x'.repeat(262_144)}\r\n`.repeat(20)}`) as readonly unknown[];
    expect(list.at(-1)).to.deep.equal({ more: 12 });
  });
});
