/** What operators see of a ring under load. The cases build on each other. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { processReportsOf } from '../../../../src/common/message/process-reports.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { pause, programFile, until } from '../../../support/processes/program.ts';
import { runTool } from '../../../support/processes/tools.ts';

const SCRIPT = "return redis.call('set', 'trial:' .. redis.call('incr', KEYS[1]), 1)";

describe('a ring under load', () => {
  let cluster: ClusterProcesses;
  let redis: Redis;
  let working: Promise<void>;
  let isWorking = true;
  const errors: string[] = [];

  const client = (...args: readonly string[]) =>
    runTool(process.execPath, [programFile('piazza-client'), '-p', `${cluster.ports.port}`, ...args]);
  const untilHealthy = (slaves: number): Promise<void> =>
    cluster.reach(
      'healthy',
      (status) =>
        status.state === 'healthy' &&
        status.slaves.filter(({ state }) => state === 'alive').length === slaves,
    );

  async function work(): Promise<void> {
    for (let turn = 0; isWorking; turn += 1) {
      const commands = [
        redis.set('hot', 'x'.repeat(5_000)),
        redis.mset(`a${turn}`, 1, `b${turn}`, 1),
        redis.eval(SCRIPT, 1, 'counter'),
      ];
      await Promise.all(commands.map((sent) => sent.catch((error: Error) => errors.push(error.message))));
      // In a pipeline over several partitions, the read would be part of a round.
      await redis.get(`a${turn}`).catch((error: Error) => errors.push(error.message));
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- The pause only keeps the load light.
      await pause(20);
    }
  }

  before(async () => {
    cluster = await ClusterProcesses.start({
      slaves: 3,
      coordination: ['--partitions', '8'],
      slave: ['--durability', 'os'],
    });
    redis = new Redis(cluster.ports.port, HOST);
    working = work();
  });

  after(async () => {
    isWorking = false;
    await working;
    redis?.disconnect();
    await cluster?.end();
  });

  it('has its hot keys printed, whether they are used at the gateway or at a slave', async () => {
    const [hot, direct] = await Promise.all(
      ['hot', 'direct'].map((key) => redis.call('PIAZZA', 'WHERE', key)),
    );
    const slave = new Redis(cluster.location(JSON.parse(`${direct}`).owner).port, HOST);
    const reading = setInterval(() => void slave.get('direct'), 20);
    const { status, out, err } = await client('hotkeys', '--seconds', '3');
    clearInterval(reading);
    await slave.quit();
    expect([status, err]).to.deep.equal([0, '']);
    const { partition, owner } = JSON.parse(`${hot}`);
    expect(out).to.match(new RegExp(`^TRAFFIC .*\\n.*% +${partition} +${owner} +"hot"$`, 'm'));
    expect(out).to.include('"direct"');
  });

  it('has the load of each slave and of the gateway in the metrics and the status', async () => {
    const names = ['cpu_seconds_total', 'thread_busy_seconds_total', 'event_loop_delay_seconds_count'];
    await until('all have reported', async () => {
      const page = await (await fetch(`http://${HOST}:${cluster.ports.httpPort}/metrics`)).text();
      const countOf = (series: string) => page.match(new RegExp(`^piazza_${series} (?!0$)`, 'gm'))?.length;
      return [
        ...names.map((name) => `${name}\\S*`),
        'read_duration_seconds_count\\S*',
        'command_calls_total\\S*command="get"}',
      ].every((series) => countOf(series) === 4);
    });
    expect((await client('status')).out)
      .to.match(/ BUSY\ns1 .* \d+%/)
      .and.match(/leads \(\d+% busy\)/);
  });

  it('counts only the errors that clients got, through a kill, a join and a drain', async () => {
    await cluster.kill('s2');
    await untilHealthy(2);
    await cluster.addSlave();
    await untilHealthy(3);
    expect((await client('drain', 's1')).status).to.equal(0);
    isWorking = false;
    await working;
    // An error of our own at each slave shows when its report includes all earlier ones.
    const { slaves } = await cluster.status();
    const living = slaves.filter(({ id, state }) => id !== 's1' && state === 'alive');
    for (const { id } of living) {
      const slave = new Redis(cluster.location(id).port, HOST);
      await slave.call('GET').catch(() => undefined);
      slave.disconnect();
    }
    const counted = async () =>
      processReportsOf(await cluster.status()).flatMap(({ usage }) => usage?.errors ?? []);
    await until(
      'reported',
      async () => (await counted()).filter(({ name }) => name === 'ERR').length >= living.length,
    );
    const total = (await counted()).reduce((sum, { count }) => sum + count, 0);
    expect(total, JSON.stringify([await counted(), errors])).to.equal(living.length + errors.length);
  });
});
