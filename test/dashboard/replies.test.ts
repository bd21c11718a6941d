import { expect } from 'chai';
import fc from 'fast-check';

import { replyText, shownText, typedText } from '../../src/dashboard/replies.ts';
import { bytesOf } from '../../src/dashboard/keys.ts';
import { splitInline } from '../../src/redis/resp/inline.ts';

describe('a reply for people', () => {
  it('looks as in redis-cli', () => {
    expect(
      replyText([['a', 1], [], { nil: true }, { status: 'OK' }, { more: 5_000 }]).split('\n'),
    ).to.deep.equal([
      '1) 1) "a"',
      '   2) (integer) 1',
      '2) (empty array)',
      '3) (nil)',
      '4) OK',
      '5) … 5,000 more not shown',
    ]);
  });

  it('has arguments that give the same bytes when they are typed', () => {
    const args = fc.oneof(
      fc.uint8Array().map((all) => String.fromCharCode(...all)),
      fc.string({ unit: 'binary' }).map(bytesOf),
      fc.string(),
    );
    fc.assert(
      fc.property(args, (arg) => {
        const split = splitInline(Buffer.from(`echo ${typedText(arg)}`));
        expect(split.kind === 'args' && split.args[1]?.toString('latin1')).to.equal(arg);
      }),
    );
  });

  it('is still text if it was cut within a character', () => {
    expect(shownText({ start: bytesOf('é🍕').slice(0, -1), bytes: 100, sha1: '' })).to.equal('é');
  });
});
