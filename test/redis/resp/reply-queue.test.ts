import { expect } from 'chai';

import { OK } from '../../../src/common/reply.ts';
import { ReplyQueue } from '../../../src/redis/resp/reply-queue.ts';
import { RespWriter } from '../../../src/redis/resp/writer.ts';

/** A queue, what it has written, and the sizes of the commands that were settled. */
function queue() {
  const writer = new RespWriter();
  const settled: number[] = [];
  const replies = new ReplyQueue(writer, ({ weight }) => {
    settled.push(weight);
  });
  return { replies, settled, written: () => Buffer.concat(writer.take()).toString() };
}

describe('reply queue', () => {
  it('writes at once while nothing waits', () => {
    const { replies, written } = queue();
    replies.reply(OK, 2);
    expect(written()).to.equal('+OK\r\n');
  });

  it('lets go of a command whose reply waits behind another', () => {
    const { replies } = queue();
    const measured: number[] = [];
    replies.onMeasured = ({ weight }) => measured.push(weight);
    const [first, second] = [replies.defer(2, { weight: 1 }), replies.defer(2, { weight: 2 })];
    second.answer(OK);
    expect(second).to.include({ command: undefined });
    first.answer(OK);
    expect(measured).to.deep.equal([2, 1]);
  });

  it('writes late replies in the order of their commands', () => {
    const { replies, written } = queue();
    const [first, second, third] = [
      replies.defer(2, { weight: 1 }),
      replies.defer(2, { weight: 1 }),
      replies.defer(2, { weight: 1 }),
    ];
    third.answer(3);
    first.answer(1);
    expect(written()).to.equal(':1\r\n');
    second.answerRaw(Buffer.from(':2\r\n'));
    expect(written()).to.equal(':2\r\n:3\r\n');
  });

  it('lets a message overtake what is owed, where nobody takes it for a reply', () => {
    const { replies, written } = queue();
    const message = Buffer.from('>1\r\n:0\r\n');
    const ticket = replies.defer(3, { weight: 1 });
    expect([replies.written, replies.next]).to.deep.equal([0, 1]);
    expect(replies.overtake(message)).to.equal(true);
    expect([replies.written, replies.next], 'it is no answer').to.deep.equal([0, 1]);
    ticket.answer(1);
    expect(written()).to.equal('>1\r\n:0\r\n:1\r\n');
    expect([replies.written, replies.next]).to.deep.equal([1, 1]);
    replies.defer(2, { weight: 1 });
    expect(replies.overtake(message)).to.equal(false);
    expect(written()).to.equal('');
  });

  it('begins anew after everything was answered', () => {
    const { replies, written } = queue();
    for (const value of [1, 2, 3]) {
      const ticket = replies.defer(2, { weight: 1 });
      replies.reply(0, 2);
      ticket.answer(value);
    }
    expect(written()).to.equal(':1\r\n:0\r\n:2\r\n:0\r\n:3\r\n:0\r\n');
  });

  it('holds what is known behind what is not', () => {
    const { replies, written } = queue();
    const ticket = replies.defer(2, { weight: 10 });
    replies.reply(2, 2);
    replies.replyRaw(Buffer.from(':3\r\n'));
    expect(written()).to.equal('');
    expect([replies.length, replies.pending, replies.requestBytes]).to.deep.equal([3, 1, 10]);
    expect(replies.heldBytes).to.be.at.least(8);

    ticket.answer(1);
    expect(written()).to.equal(':1\r\n:2\r\n:3\r\n');
    expect([replies.length, replies.pending, replies.requestBytes, replies.heldBytes]).to.deep.equal([
      0, 0, 0, 0,
    ]);
  });

  it('answers in the protocol that was spoken when the command came', () => {
    const { replies, written } = queue();
    const before = replies.defer(2, { weight: 1 });
    const after = replies.defer(3, { weight: 1 });
    after.answer(undefined);
    before.answer(undefined);
    expect(written()).to.equal('$-1\r\n_\r\n');
  });

  it('tells what each settled command weighed', () => {
    const { replies, settled } = queue();
    const first = replies.defer(2, { weight: 100 });
    replies.defer(2, { weight: 7 }).answer(OK);
    first.answer(OK);
    expect(settled).to.deep.equal([7, 100]);
  });

  it('ignores replies once it is closed', () => {
    const { replies, settled, written } = queue();
    const ticket = replies.defer(2, { weight: 1 });
    replies.close();
    ticket.answer(OK);
    expect([written(), settled.length, replies.pending]).to.deep.equal(['', 0, 0]);
  });

  it('takes a second reply to one command for the mistake that it is', () => {
    const { replies } = queue();
    const ticket = replies.defer(2, { weight: 1 });
    ticket.answer(OK);
    expect(() => {
      ticket.answer(OK);
    }).to.throw('answered once');
  });

  it('expects replies like the largest of late', () => {
    const { replies } = queue();
    for (let turn = 0; turn < 500; turn += 1) replies.reply(OK, 2);
    expect(replies.usualReplyBytes).to.be.below(100);
    replies.reply(Buffer.alloc(1_000_000), 2);
    replies.reply(OK, 2);
    expect(replies.usualReplyBytes).to.be.above(900_000);
  });
});
