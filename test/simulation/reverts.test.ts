import { expect } from 'chai';

import { type Replication, REPLICATIONS } from '../../src/common/replication.ts';
import { type Ending, type RevertSituation, RevertTrial } from './reverts.ts';
import { firstReaching } from './situations.ts';

/**
 * Expects a refusal in the first run that reaches all these situations. A script makes them likely, and the seed decides
 * the rest, so several seeds may be needed. Every run checks that no write is lost.
 */
function expectRefusal(
  replication: Replication,
  situations: readonly RevertSituation[],
  run: (trial: RevertTrial) => Ending,
): void {
  const reached = firstReaching(situations.join(' and '), (seed) => {
    const trial = new RevertTrial(seed, replication);
    const ending = run(trial);
    return situations.every((one) => trial.situations.has(one)) ? ending : undefined;
  });
  expect(reached).to.equal('refused');
}

describe('machines that are put back to a snapshot, while names are slow', () => {
  for (const replication of REPLICATIONS)
    it(`do not make the cluster overwrite the only complete copy, with ${replication}`, () => {
      expect([7, 9, 15].map((seed) => new RevertTrial(seed, replication).run())).to.include('refused');
    });

  it('do not make it overwrite one with a later epoch, after the second history has outlasted the log', () => {
    const script = { isLong: true, isThirdKilled: true, restarts: 8 };
    expectRefusal('raft', ['later-epoch', 'log-outlasted'], (trial) => trial.run(script));
  });

  it('do not make it overwrite one after all were put back, and the second history has grown longer', () => {
    expectRefusal('successor', ['second-history-longer'], (trial) => trial.runWithAllReverted());
  });

  it('heal by themselves if only one was put back', () => {
    expect(new RevertTrial(1, 'successor').runWithOneReverted()).to.equal('joined');
  });

  it('are not suspected where a machine was only away for as long', () => {
    expect(new RevertTrial(3, 'raft').runWithoutRevert()).to.equal('joined');
  });

  it('do not make it overwrite one that has stepped down, and returns before the others have missed it', () => {
    const script = { isThirdKilled: false, stepsDown: true, awayMs: 500 };
    expectRefusal('two-phase', ['stepped-down', 'not-missed'], (trial) => trial.run(script));
  });

  it('do not make it overwrite one whose metadata log they have taken over', () => {
    const script = { isThirdKilled: false, stepsDown: true, awayMs: 0, apartMs: 1_000 };
    expectRefusal('two-phase', ['metadata-log-taken-over'], (trial) => trial.run(script));
  });
});
