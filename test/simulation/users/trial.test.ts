import { expect } from 'chai';

import { failureOf, UsersTrial } from './trial.ts';

describe('passwords in a simulation of commands, rewrites, edits, late joins and restarts', () => {
  it("work only if an operator's last word allows it", () => {
    for (let seed = 1; seed <= 100; seed += 1) {
      const failure = failureOf(seed);
      expect(failure, failure).to.equal(undefined);
    }
  });

  it('end but for one when edits have replaced all passwords of a user', () => {
    const failure = failureOf(17_314);
    expect(failure, failure).to.equal(undefined);
  });

  it('end when edits have replaced them, also if the users in force are not the saved ones', () => {
    for (const seed of [1220, 1417, 1637, 2212, 2311]) {
      const trial = new UsersTrial(seed);
      const failure = failureOf(seed, trial);
      expect(failure, failure).to.equal(undefined);
      expect(trial.hasEndedWhileUnsaved, `seed ${seed} reaches the situation`).to.equal(true);
    }
  });
});
