/** A short run with sick machines. `onset.test.ts` has the other sicknesses. */
import { expect } from 'chai';

import { attempt, complaintOf } from '../trial.ts';
import { sickPlanOf } from './plan.ts';

const ONE_REDIS = { servers: 3, slaves: 3, partitions: 1, replication: 'successor' } as const;

describe('one sick machine of three', () => {
  it('costs no data and no service, as a leader without heartbeats or as a damaged owner', () => {
    const sicknesses = [
      { kind: 'heartbeats-lost', role: 'leader', ms: 3_000 },
      { kind: 'damaged-table', role: 'owner', ms: 1_000 },
    ] as const;
    const outcome = attempt({ ...sickPlanOf(1, { ...ONE_REDIS, clients: ['gateway'] }), sicknesses });
    expect(complaintOf(outcome)).to.equal(undefined);
    expect(outcome.situations).to.include('damage-set-aside');
  });
});
