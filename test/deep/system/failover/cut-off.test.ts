/** A slave whose packets just vanish sends its clients away; one that only lacks its coordination server does not. */
import { expect } from 'chai';

import { decodeStatus } from '../../../../src/common/message/admin.ts';
import { Machines, noMachinesReason, type Typed } from '../../../support/processes/machines.ts';
import { pause, until } from '../../../support/processes/program.ts';
import { hasTool } from '../../../support/processes/tools.ts';

const COORDINATION = '10.0.0.1';
const SLAVES = { a: '10.0.0.2', b: '10.0.0.3', c: '10.0.0.4' };

/** Many windows in which nobody asks for anything. */
const IDLE_MS = 5_000;

const whyNot = noMachinesReason() ?? (hasTool('redis-cli') ? undefined : 'redis-cli not installed');

(whyNot === undefined ? describe : describe.skip)('a slave that is cut off', () => {
  let machines: Machines | undefined;

  const at = (): Machines => {
    if (machines === undefined) throw new Error('there are no machines');
    return machines;
  };

  const redis = async (line: string): Promise<string> => (await at().run('client', `redis-cli ${line}`)).out;

  /** A client that only waits: it says when it is sent away. */
  async function visit(host: string): Promise<Typed> {
    const script = `const s=require('net').connect(7001,'${host}',()=>console.log('in'));s.on('data',()=>0).on('end',()=>console.log('out'))`;
    const visitor = at().type('client', `node -e "${script}"`);
    await visitor.says('in');
    return visitor;
  }

  beforeEach(async () => {
    machines = await Machines.open({ coordination: COORDINATION, ...SLAVES, client: '10.0.0.9' });
    const server = machines.type(
      'coordination',
      `coordination-server --host ${COORDINATION} --protected-mode no --partitions 16 --dir /var/lib/coordination`,
    );
    for (const [id, host] of Object.entries(SLAVES)) {
      const where = `--coordination ${COORDINATION}:17000 --host ${host} --protected-mode no --port 7001 --dir /var/lib/${id}`;
      machines.type(id, `slave-server --id ${id} ${where}`);
    }
    const isHealthy = async (): Promise<boolean> => {
      const { out } = await at().run('client', `piazza-client --connect ${COORDINATION}:7000 status --json`);
      const status = decodeStatus(out);
      return status?.state === 'healthy' && status.slaves.every(({ state }) => state === 'alive');
    };
    await until('healthy', isHealthy, { now: () => server.said });
  });

  afterEach(async () => {
    await machines?.close();
    machines = undefined;
  });

  it('sends its clients away, and tells no slot table until it hears somebody again', async () => {
    const { a, ...others } = SLAVES;
    const visitor = await visit(a);
    await at().cut('a', a, { coordination: COORDINATION, ...others });
    // `test/slave/control/isolation.test.ts` asserts how soon.
    await visitor.says('out');
    for (const table of ['slots', 'shards', 'nodes'])
      expect(await redis(`-h ${a} -p 7001 cluster ${table}`), table).to.match(/^CLUSTERDOWN .*ask another/);
    expect(await redis(`-h ${others.b} -p 7001 cluster nodes`)).to.include(a);
  });

  it('from its coordination server alone serves on, also when nobody has asked for anything for long', async () => {
    const visitor = await visit(SLAVES.a);
    await at().cut('coordination', COORDINATION, SLAVES);
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- The silence must outlast the slave's timers.
    await pause(IDLE_MS);
    expect(visitor.said).to.equal('in\n');
    for (const key of ['p', 'q', 'r', 's'])
      expect(await redis(`-c -h ${SLAVES.a} -p 7001 set ${key} value`), key).to.match(/OK\n$/);
    expect(await redis(`-h ${SLAVES.a} -p 7001 cluster nodes`)).to.include('myself');
  });
});
