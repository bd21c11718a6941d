/** When a gateway passes on the reply to a marked command. */
import { expect } from 'chai';

import { interimReply } from '../../../src/redis/search/steps.ts';
import type { Reply } from '../../../src/common/reply.ts';
import { markOf } from '../../../src/common/mark.ts';
import { ReportedReplies } from '../../../src/gateway/commands/reported-replies.ts';

const mark = markOf({ server: 'here', client: 1, number: 1, isTracked: true });

/** The reply has come, and its report has not. */
function replied(reply: Reply = Buffer.from('value'), isScript = false) {
  const happened: string[] = [];
  const pings: (() => void)[] = [];
  const replies = new ReportedReplies({
    catchUp: (then) => {
      pings.push(then);
      return false;
    },
    unreported: () => void happened.push('flush'),
  });
  const answer = (): void => void happened.push('reply');
  replies.holding({ mark, reports: 1, isScript }, { answer, answerRaw: answer }).answer(reply);
  expect(happened).to.deep.equal([]);
  return { replies, happened, catchUp: () => pings.shift()?.() };
}

describe('the reply to a marked command', () => {
  it('is passed on once, when its report has come', () => {
    const { replies, happened, catchUp } = replied();
    replies.reported(mark);
    expect(happened).to.deep.equal(['reply']);
    catchUp();
    expect(happened).to.deep.equal(['reply']);
  });

  it("voids its client's cache if the gateway catches up without the report", () => {
    const { happened, catchUp } = replied();
    catchUp();
    expect(happened).to.deep.equal(['flush', 'reply']);
  });

  it('does so for a script, too, whose status imitates a search that has read nothing', () => {
    const { happened, catchUp } = replied(interimReply('wait'), true);
    catchUp();
    expect(happened).to.deep.equal(['flush', 'reply']);
  });
});
