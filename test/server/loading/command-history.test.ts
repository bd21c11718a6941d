/** Whether the commands of one append-only file are part of another. */
import { expect } from 'chai';

import { CommandHistory } from '../../../src/server/loading/command-history.ts';

function historyOf(...lines: readonly string[]): CommandHistory {
  const history = new CommandHistory();
  for (const line of lines) history.add(line.split(' ').map((word) => Buffer.from(word)));
  return history;
}

describe('the commands of a master', () => {
  const shared = Array.from({ length: 40 }, (_, at) => `SET k ${at}`);
  const master = historyOf('SELECT 0', ...shared, 'SET k new');

  it('include those of a replica that has joined later and stopped earlier', () => {
    expect(
      master.continues(historyOf(...shared.slice(10, 30), 'SELECT 0', 'set k 30').commands?.tail ?? []),
    ).to.equal(true);
  });

  it('are known to repeat if their last ones have come before', () => {
    const histories = [master, historyOf(...shared, ...shared)];
    expect(histories.map(({ commands }) => commands?.isRepeated)).to.deep.equal([false, true]);
  });

  it('include few commands only at their beginning', () => {
    const tails = [shared.slice(0, 2), shared.slice(5, 7)].map(
      (lines) => historyOf(...lines).commands?.tail ?? [],
    );
    expect(tails.map((tail) => master.continues(tail))).to.deep.equal([true, false]);
  });

  it('do not include those of a deposed master', () => {
    expect(master.continues(historyOf(...shared, 'DEL expired').commands?.tail ?? [])).to.equal(false);
  });
});
