/** When a gateway passes on the reply to a marked command. */
import { expect } from 'chai';

import { markOf } from '../../../src/common/mark.ts';
import { ReportedAnswers } from '../../../src/gateway/commands/reported-answers.ts';

const mark = markOf({ server: 'here', client: 1, number: 1, isTracked: true });

/** The reply has come, and its report has not. */
function replied() {
  const happened: string[] = [];
  const pings: (() => void)[] = [];
  const answers = new ReportedAnswers({
    catchUp: (then) => {
      pings.push(then);
      return false;
    },
    unreported: () => void happened.push('flush'),
  });
  const answer = (): void => void happened.push('reply');
  answers.holding({ mark, reports: 1 }, { answer, answerRaw: answer }).answer(Buffer.from('value'));
  expect(happened).to.deep.equal([]);
  return { answers, happened, catchUp: () => pings.shift()?.() };
}

describe('the reply to a marked command', () => {
  it('is passed on once, when its report has come', () => {
    const { answers, happened, catchUp } = replied();
    answers.reported(mark);
    expect(happened).to.deep.equal(['reply']);
    catchUp();
    expect(happened).to.deep.equal(['reply']);
  });

  it("voids its client's cache if the gateway catches up without the report", () => {
    const { happened, catchUp } = replied();
    catchUp();
    expect(happened).to.deep.equal(['flush', 'reply']);
  });
});
