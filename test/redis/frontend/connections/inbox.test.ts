import { expect } from 'chai';

import { Inbox } from '../../../../src/redis/frontend/connections/inbox.ts';
import { requestLimits } from '../../../../src/redis/resp/request.ts';
import { encodeCommand } from '../../../../src/redis/resp/writer.ts';

const ALL = { commands: Infinity, bytes: Infinity };

/** What is taken next, as text. */
function next(inbox: Inbox, most = ALL): string {
  const taken = inbox.take(most, false);
  return 'kind' in taken ? taken.kind : taken.map(({ args }) => String(args[0])).join(' ');
}

function inboxOf(...names: readonly string[]): Inbox {
  const inbox = new Inbox({ ...requestLimits, argumentBytesMax: 10 });
  inbox.push(Buffer.concat(names.map((name) => encodeCommand([name]))));
  return inbox;
}

describe('inbox', () => {
  it('gives as many commands as are wanted, and at least one', () => {
    const inbox = inboxOf('a', 'b', 'c', 'd');
    expect(next(inbox, { commands: 2, bytes: Infinity })).to.equal('a b');
    expect(next(inbox, { commands: 5, bytes: 1 })).to.equal('c');
    expect(inbox.isRead).to.equal(false);
    expect(next(inbox)).to.equal('d');
    expect([inbox.isRead, inbox.isEmpty, inbox.bytes]).to.deep.equal([true, true, 0]);
    expect(next(inbox)).to.equal('');
  });

  it('knows that half a command is not nothing', () => {
    const inbox = inboxOf();
    inbox.push(Buffer.from('*1\r\n$4\r\nPI'));
    expect(next(inbox)).to.equal('');
    expect([inbox.isRead, inbox.isEmpty]).to.deep.equal([true, false]);
  });

  it('keeps the order if commands are held back in front of one that is too large', () => {
    const inbox = inboxOf('a', 'b', 'much too large', 'c');
    const first = inbox.take(ALL, false);
    if ('kind' in first) expect.fail('these are commands');
    inbox.putBack(first.slice(1));
    expect([inbox.isRead, inbox.isEmpty]).to.deep.equal([false, false]);
    expect([next(inbox), next(inbox), next(inbox)]).to.deep.equal(['b', 'oversized', 'c']);
  });
});
