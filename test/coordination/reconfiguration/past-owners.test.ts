import { expect } from 'chai';

import {
  hasUnknownOwner,
  type PastOwners,
  withOwner,
} from '../../../src/coordination/reconfiguration/past-owners.ts';
import { configuration } from '../../support/fakes/slave-bench.ts';

/** The first of these owns epoch 10, and a fence gives each further one the next tenth epoch. */
function pastOf(nonces: readonly string[]): PastOwners {
  const configurations = nonces.map((nonce, at) => configuration(10 * (at + 1), 'abc', nonce));
  let past;
  for (const [at, result] of configurations.slice(1).entries())
    past = withOwner(past, { before: configurations[at], result }, 0, 32);
  return past;
}

const isUnknown = (past: PastOwners, epoch: number, nonce: string): boolean =>
  hasUnknownOwner(configuration(epoch, 'abc', nonce), past);

describe('the past owners of a partition', () => {
  it('know each configuration of their history, also those of grows', () => {
    const nonces = ['a.1', 'b.1', 'a.1', 'c.1', 'a.2'];
    const past = pastOf(nonces);
    for (const [at, nonce] of nonces.entries())
      for (const grows of [0, 9]) expect(isUnknown(past, 10 * (at + 1) + grows, nonce)).to.equal(false);
  });

  it('know no other start, and none outside its time', () => {
    const past = pastOf(['a.1', 'a.3']);
    const verdicts = [isUnknown(past, 20, 'a.2'), isUnknown(past, 20, 'a.1'), isUnknown(past, 19, 'a.3')];
    expect(verdicts).to.deep.equal([true, true, true]);
  });

  it('forget nothing over a thousand transfers', () => {
    const past = pastOf(['a.1', ...Array.from({ length: 1_000 }, (_, at) => `${'abc'[at % 3]}.2`)]);
    expect([past.list.length, isUnknown(past, 25, 'a.1')]).to.deep.equal([4, true]);
  });

  it('are bounded, and do not judge the time of those that are dropped', () => {
    const nonces = Array.from({ length: 100 }, (_, at) => (at % 7 === 0 ? 'b.1' : `a.${at}`));
    const past = pastOf(nonces);
    expect(past.list).to.have.length(32);
    expect(nonces.filter((nonce, at) => isUnknown(past, 10 * (at + 1) + 9, nonce))).to.deep.equal([]);
  });

  it('begin anew with a configuration that a member has brought in', () => {
    const fence = { before: configuration(25, 'abc', 'c.7'), result: configuration(30, 'abc', 'a.3') };
    const past = withOwner(pastOf(['a.1', 'a.2']), fence, 0, 32);
    expect([isUnknown(past, 25, 'c.7'), isUnknown(past, 22, 'b.5')]).to.deep.equal([false, false]);
  });
});
