/**
 * More than two copies: two slaves die in the same instant, others die in the middle of a join, and nothing is lost;
 * and where everybody is to hold everything, a newcomer does.
 */
import { expect } from 'chai';

import { loadedCluster, PARTITIONS } from '../../../support/processes/loaded-cluster.ts';
import { pause, until } from '../../../support/processes/program.ts';
import { inTurn, withSeeds } from '../../../support/seeds.ts';
import { isWholeWith } from '../../../support/wholeness.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';

keepDefaultTimings();

/** Twice the default of `--lease`. */
const PAST_PROMISES_MS = 1_000;

// The tests below this one have the default protocol.
withSeeds('three copies', (seed) => {
  for (const replication of inTurn(seed, ['chain', 'two-phase'], 2))
    describe(`a cluster with three copies, under load, with ${replication}`, () => {
      const start = loadedCluster({ coordination: ['--replicas', '3', '--replication', replication] });

      it('loses nothing and stays in service when two slaves are killed at the same instant', async () => {
        const { cluster, load } = await start();
        load.start();
        await load.goOn();
        await Promise.all(['s1', 's3'].map((id) => cluster.kill(id)));
        await cluster.reach('as whole as two can be', ({ state, slaves }) => {
          const dead = slaves.filter((slave) => slave.state === 'dead');
          return state === 'degraded' && dead.length === 2;
        });
        await load.goOn();
        await Promise.all(['s1', 's3'].map((id) => cluster.startSlave(id)));
        await cluster.reach('healthy with all four', isWholeWith('s1', 's2', 's3', 's4'));
        await load.stop();
        await load.readAll();
        expect(load.ledger.violations, load.summary).to.deep.equal([]);
      });
    });
});

describe('a cluster with three copies that is joined', () => {
  // A restarted coordination server does not know the sizes of the dead, and would await them for a minute.
  const start = loadedCluster({ coordination: ['--replicas', '3', '--rejoin-grace', '2000'] });

  it('heals when an owner, the newcomer and the coordination server die in the middle of a join', async () => {
    const { cluster, load } = await start();
    load.start();
    await load.goOn();
    const newcomer = await cluster.addSlave();
    const holdsSomething = async (): Promise<boolean> =>
      (await cluster.status()).slaves.some(({ id, previous }) => id === newcomer && previous.partitions > 0);
    // `reach` polls too seldom to catch the beginning of the join.
    await until('it holds something', holdsSomething, { now: () => cluster.story });
    await Promise.all([cluster.kill(newcomer), cluster.kill('s2'), cluster.killCoordination()]);
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- The promises of the dead must run out while nobody leads.
    await pause(PAST_PROMISES_MS);
    await cluster.startCoordination();
    await cluster.reach('healthy without the two', isWholeWith('s1', 's3', 's4'));
    await Promise.all([newcomer, 's2'].map((id) => cluster.startSlave(id)));
    await cluster.reach('healthy with all five', isWholeWith('s1', 's2', 's3', 's4', newcomer));
    await load.stop();
    await load.readAll();
    expect(load.ledger.violations, load.summary).to.deep.equal([]);
  });
});

describe('a cluster in which everybody holds everything', () => {
  const start = loadedCluster({ slaves: 3, coordination: ['--replicas', 'all'] });

  it('gives a newcomer all of it, and serves from the last one that is left', async () => {
    const { cluster, load } = await start();
    const newcomer = await cluster.addSlave();
    await cluster.reach('healthy with four', ({ state, slaves }) => {
      const held = slaves.map(({ own, previous }) => own.partitions + previous.partitions);
      return state === 'healthy' && held.length === 4 && held.every((count) => count === PARTITIONS);
    });
    load.start();
    await load.goOn();
    await Promise.all(['s1', 's2', 's3'].map((id) => cluster.kill(id)));
    await cluster.reach('served by the last', ({ state, slaves }) => {
      const last = slaves.find(({ id }) => id === newcomer);
      return state !== 'unavailable' && last?.own.partitions === PARTITIONS;
    });
    await load.stop();
    await load.readAll();
    expect(load.ledger.violations, load.summary).to.deep.equal([]);
  });
});
