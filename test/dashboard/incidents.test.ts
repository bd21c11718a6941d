import { expect } from 'chai';

import type { ClusterEvent } from '../../src/common/message/admin.ts';
import { incidentsOf } from '../../src/dashboard/incidents.ts';
import { event } from './scenes.ts';

const told = (...events: readonly ClusterEvent[]): ReturnType<typeof incidentsOf> =>
  incidentsOf(events.toReversed());

const death = (number: number, slave: string): ClusterEvent =>
  event(number, 'declared-dead', { slave, why: 'its process has exited', since: 1_000 * number - 600 });

describe('an incident', () => {
  it('is a death with all that follows from it', () => {
    const [incident, ...more] = told(
      event(1, 'healthy'),
      death(2, 's3'),
      event(3, 'healing'),
      event(4, 'promoted', { until: 2_500, shares: { s1: 30, s2: 40 } }),
      event(5, 'promoted', { until: 2_600, shares: { s1: 10 } }),
      event(6, 'healthy'),
      event(7, 'promoted', { shares: { s1: 99 } }),
    );
    expect(more).to.deep.equal([]);
    expect(incident).to.deep.equal({
      number: 2,
      since: 1_400,
      deaths: [{ slave: 's3', why: 'its process has exited' }],
      newOwners: { at: 2_600, shares: { s1: 40, s2: 40 } },
      end: { at: 6_000, hasAllReplicas: true },
    });
  });

  it('takes in deaths that come before it is over, and the next one is another', () => {
    const incidents = told(death(1, 's1'), death(2, 's2'), event(3, 'degraded'), death(4, 's3'));
    const names = incidents.map(({ deaths }) => deaths.map(({ slave }) => slave));
    expect(names).to.deep.equal([['s3'], ['s1', 's2']]);
    expect(incidents[1]?.end?.hasAllReplicas).to.equal(false);
    expect(incidents[0]?.end).to.equal(undefined);
  });
});
