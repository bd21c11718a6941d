/** What is done before a client has its reply, whichever way that comes. */
import { expect } from 'chai';

import { checkCommand } from '../../../src/redis/commands/check.ts';
import { replyOfAll, type Queued } from '../../../src/redis/frontend/transactions/transaction.ts';
import { invariant } from '../../../src/common/invariant.ts';
import { Failure, NO_LIST, OK, type Reply } from '../../../src/common/reply.ts';
import type { Ticket } from '../../../src/redis/resp/reply-queue.ts';
import { after, completed, withNulls } from '../../../src/gateway/commands/tickets.ts';

describe('tickets of the gateway', () => {
  let told: (Reply | string)[];
  let ticket: Ticket;

  beforeEach(() => {
    told = [];
    ticket = { answer: (reply) => told.push(reply), answerRaw: (raw) => told.push(raw.toString()) };
  });

  it('have something done first', () => {
    const late = after(() => told.push('first'), ticket);
    late.answer(1);
    late.answerRaw(Buffer.from('+OK\r\n'));
    expect(told).to.deep.equal(['first', 1, 'first', '+OK\r\n']);
  });

  it('say both nulls of RESP2 as RESP3 does, and leave what only looks like one', () => {
    withNulls(ticket).answerRaw(Buffer.from('*2\r\n*-1\r\n:-1\r\n'));
    withNulls(ticket).answerRaw(Buffer.from('*2\r\n$5\r\n*-1\r\n\r\n*1\r\n$-1\r\n'));
    expect(told).to.deep.equal(['*2\r\n_\r\n:-1\r\n', '*2\r\n$5\r\n*-1\r\n\r\n*1\r\n_\r\n']);
  });

  const queued = (line: string): Queued => {
    const args = line.split(' ').map((arg) => Buffer.from(arg));
    const checked = checkCommand(args);
    invariant(!(checked instanceof Failure), line);
    return { ...checked, args };
  };

  it('complete what the owner has done of a transaction, and nothing that it has not done', () => {
    const published: string[] = [];
    const answer = ({ spec }: Queued): Reply => published.push(spec.name);
    const all = [queued('SET a 1'), queued('PUBLISH news x')];
    const whole = completed((theirs) => replyOfAll(all, theirs, answer), ticket);
    whole.answer(NO_LIST);
    whole.answerRaw(Buffer.from('-TRYAGAIN\r\n'));
    expect(told).to.deep.equal([NO_LIST, new Failure('TRYAGAIN')]);
    expect(published).to.deep.equal([]);
    whole.answerRaw(Buffer.from('*1\r\n+OK\r\n'));
    expect(told.at(-1)).to.deep.equal([OK, 1]);
  });
});
