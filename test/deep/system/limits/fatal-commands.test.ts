/** A command that meets a mistake of ours takes one slave at most (B3, B4). The mistakes are planted in Node's own `Math`. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { until } from '../../../support/processes/program.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';
import { FATAL_WORK_ENV } from '../../../support/processes/supervised.ts';

keepDefaultTimings();

const MISTAKES = 'Math.sinh = () => { throw new TypeError("planted"); }; Math.cosh = () => { for (;;); };';

describe('a command', () => {
  let cluster: ClusterProcesses;
  let redis: Redis;

  const deaths = (): readonly string[] =>
    cluster.coordination.errors.filter((line) => line.includes('declared dead'));

  const errorOf = (call: string): Promise<string> =>
    redis.eval(`redis.call('set', KEYS[1], 'changed') return ${call}`, 1, 'k').then(String, String);

  before(async () => {
    const slaveEnv = { NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(MISTAKES)}` };
    cluster = await ClusterProcesses.start({
      slaves: 3,
      slaveEnv,
      coordination: ['--request-timeout', '60000'],
    });
    redis = new Redis({ host: HOST, port: cluster.ports.port });
    await redis.set('k', 'before');
  });

  after(async () => {
    redis.disconnect();
    await cluster.end();
  });

  it('that throws fails alone, and the log says why', async () => {
    const { owner } = await cluster.where('k');
    expect(await errorOf('math.sinh(1)')).to.contain('ERR internal error');
    expect([await redis.get('k'), deaths()]).to.deep.equal(['before', []]);
    expect(cluster.slave(owner.id).tail).to.contain('TypeError: planted');
  });

  it('that hangs its owner is not run by the next one, even if the client sends it again', async () => {
    for (let attempt = 0; attempt < 2; attempt += 1)
      expect(await errorOf('math.cosh(1)'), cluster.story).to.contain('refused for a minute');
    expect(await redis.get('k')).to.equal('before');
    expect(deaths()).to.have.length(1);
  });
});

describe('a command that fills the heap of a slave in a ring', () => {
  let cluster: ClusterProcesses;
  let redis: Redis;

  before(async () => {
    cluster = await ClusterProcesses.start({ slaves: 3, slaveEnv: FATAL_WORK_ENV });
    redis = new Redis({ host: HOST, port: cluster.ports.port });
  });

  after(async () => {
    redis.disconnect();
    await cluster.end();
  });

  it('is refused by the next owner, and by that slave when it is back', async () => {
    const send = (): Promise<string> => redis.eval('return math.cosh(1)', 1, 'k').then(String, String);
    const { owner } = await cluster.where('k');
    // Filling the heap takes up the command's own --request-timeout, which can end before the failover does.
    expect(await send(), cluster.story).to.match(/refused for a minute|UNCERTAIN connection-lost/);
    await cluster.slave(owner.id).ended;
    await until('failed over', () =>
      redis.exists('k').then(
        () => true,
        () => false,
      ),
    );
    expect(await send(), cluster.story).to.contain('refused for a minute');
    await cluster.startAll();
    expect(cluster.slave(owner.id).tail).to.contain('has crashed while it ran a command');
    expect(await send()).to.contain('refused for a minute');
    expect(cluster.ids.filter((id) => cluster.slave(id).isOver)).to.deep.equal([]);
  });
});
