import { expect } from 'chai';

import { Failure, type Reply } from '../../../../src/common/reply.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import {
  type AskPart,
  ReplyAssembly,
  type ListPart,
} from '../../../../src/redis/frontend/session/reply-assembly.ts';

const list = encodeReply([Buffer.from('x'.repeat(100))], 2);

describe('a long reply that is gathered', () => {
  let replies: string[];
  const ticket = {
    answer: (reply: Reply) => void replies.push(encodeReply(reply, 2).toString()),
    answerRaw: (bytes: Buffer) => void replies.push(bytes.toString()),
  };

  beforeEach(() => {
    replies = [];
  });

  /** Answers everything at once. */
  const parts =
    (total: number): AskPart =>
    (from, hear) =>
      hear({ next: from + 1, total, list });

  it('is asked for part by part', () => {
    new ReplyAssembly().begin(parts(3), ticket);
    expect(replies).to.deep.equal([`*3\r\n${list.toString('latin1', 4).repeat(3)}`]);
  });

  it('ends with an error that comes in place of a part', () => {
    const asked: number[] = [];
    new ReplyAssembly().begin((from, hear) => {
      asked.push(from);
      hear(from < 2 ? { next: from + 1, total: 9, list } : new Failure('ERR no'));
    }, ticket);
    expect([asked, replies]).to.deep.equal([[0, 1, 2], ['-ERR no\r\n']]);
  });

  it('is refused if all of them take too much memory, until others have ended', () => {
    const gathering = new ReplyAssembly(1_000);
    const waiting: ((part: ListPart | Failure) => void)[] = [];
    gathering.begin((_, hear) => void waiting.push(hear), ticket);
    waiting.shift()?.({ next: 1, total: 6, list });
    gathering.begin(parts(6), ticket);
    expect(replies.splice(0)).to.have.length(1).and.match(/LIMIT/);
    waiting.shift()?.(new Failure('ERR no'));
    gathering.begin(parts(6), ticket);
    expect(replies.splice(0).map((reply) => reply.slice(0, 4))).to.deep.equal(['-ERR', '*6\r\n']);
  });
});
