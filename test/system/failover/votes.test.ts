import { expect } from 'chai';
import { Redis } from 'ioredis';

import { decodeStatus, type Status } from '../../../src/common/message/admin.ts';
import { type PiazzaServer, piazzaServers, removeAll } from '../../support/processes/piazza-servers.ts';
import { pause, until } from '../../support/processes/program.ts';
import { keepDefaultTimings } from '../../support/processes/patient.ts';

keepDefaultTimings();

/** A slave that is silent for so long loses its vote. */
const VOTER_CHANGE_MS = 1_600;

async function ask({ host, port }: PiazzaServer, name: string, ...args: string[]): Promise<unknown> {
  const client = new Redis({ host, port, enableReadyCheck: false, retryStrategy: () => undefined });
  try {
    return await client.call(name, ...args);
  } finally {
    client.disconnect();
  }
}

describe('a machine of piazza-server that is the last in its list', () => {
  const servers = piazzaServers(3, ['--request-timeout', '60000']);
  const [first, second, old] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
  const now = (): string => servers.map(({ program }) => program.tail).join('\n');

  const reach = (what: string, at: PiazzaServer, holds: (status: Status) => boolean): Promise<unknown> =>
    until(
      what,
      async () => {
        const status = decodeStatus(`${await ask(at, 'PIAZZA', 'STATUS').catch(String)}`);
        return status !== undefined && holds(status);
      },
      { now },
    );

  after(() => removeAll(servers));

  it('grows to three, with three copies and a vote for each', async () => {
    old.args = [];
    await old.start();
    expect(await ask(old, 'INCR', 'n')).to.equal(1);
    await old.stop();
    old.args = first.args;
    await old.start();
    await Promise.all([first.start(), second.start()]);
    await reach('three machines', old, ({ state, replicas, slaves, journal }) => {
      const votes = journal?.keepers.filter((name) => name.startsWith('coordination server'));
      const isKept = votes?.length === 3 && journal?.keepers.length === 3;
      return state === 'healthy' && replicas === 3 && slaves.length === 3 && isKept;
    });
    expect(await ask(first, 'INCR', 'n')).to.equal(2);
  });

  it('is not needed when it dies after another, and that one comes back', async () => {
    await first.kill();
    await until('a warning', () => new RegExp(`warn .*${first.host}:\\d+ is down`).test(old.program.tail), {
      now,
    });
    expect(await ask(second, 'INCR', 'n')).to.equal(3);
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- It outlasts the timer after which a vote could move.
    await pause(VOTER_CHANGE_MS);
    await old.kill();
    await first.start();
    await reach(
      'two machines',
      second,
      ({ slaves, waiting }) =>
        waiting?.partitions === 0 && slaves.filter(({ state }) => state === 'alive').length === 2,
    );
    expect(await ask(first, 'INCR', 'n')).to.equal(4);
  });
});
