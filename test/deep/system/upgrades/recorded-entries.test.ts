/** Machines that restart while DNS is silent or wrong, each of a kind whose entry only its record tells. */
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { expect } from 'chai';

import { decodeStatus } from '../../../../src/common/message/admin.ts';
import { Machines, noMachinesReason, type Typed } from '../../../support/processes/machines.ts';
import { PATIENT } from '../../../support/processes/patient.ts';
import { until } from '../../../support/processes/program.ts';
import { hasTool } from '../../../support/processes/tools.ts';

const HOSTS = { one: '10.0.0.1', two: '10.0.0.2', clients: '10.0.0.9' };
const NAME_SERVER = `${process.execPath} --import ${resolve('node_modules/tsx/dist/loader.mjs')} ${resolve('test/support/clients/name-server.ts')}`;

const SERVERS = {
  // It has run alone, so its id does not tell its entry. Its address is on the loopback interface.
  a: { host: 'one', hostname: 'ip-10-0-0-5', address: '10.0.0.5', options: '' },
  b: { host: 'two', hostname: 'b', address: '10.0.0.2', options: '--bind 127.0.0.1,10.0.0.2' },
  // A second entry on the host that is named after the first.
  c: { host: 'two', hostname: 'b', address: '10.0.0.3', options: '--bind 10.0.0.3' },
};
type Name = keyof typeof SERVERS;
const NAMES: readonly Name[] = ['a', 'b', 'c'];
const entryOf = (name: Name): string => `${name}.piazza.test`;
const LIST = `--servers ${NAMES.map(entryOf).join()}`;

const whyNot = noMachinesReason() ?? (hasTool('redis-cli') ? undefined : 'redis-cli not installed');

(whyNot === undefined ? describe : describe.skip)('machines that have joined under names', () => {
  const running = new Map<Name, Typed>();
  let dir: string, machines: Machines;

  const now = (): string => [...running.values()].map(({ said }) => said.slice(-3_000)).join('\n----\n');
  const recordOf = (name: string): string => join(dir, name, 'piazza-server', 'joined');

  function setZone(addressOf: (name: Name) => string, delayMs = 0): void {
    const addresses = Object.fromEntries(NAMES.map((name) => [entryOf(name), addressOf(name)]));
    writeFileSync(join(dir, 'new'), JSON.stringify({ addresses, delayMs }));
    renameSync(join(dir, 'new'), join(dir, 'zone'));
  }

  const rightly = (name: Name): string => SERVERS[name].address;

  function start(name: Name, list = LIST): Typed {
    const { host, hostname, options } = SERVERS[name];
    const files = `--dir ${dir}/${name} --secret-file ${dir}/secret --protected-mode no`;
    const line = `hostname ${hostname} && exec piazza-server ${list} ${options} ${files} ${PATIENT.join(' ')}`;
    const server = machines.type(host, `unshare --uts sh -c '${line}'`);
    running.set(name, server);
    return server;
  }

  async function killAll(): Promise<void> {
    for (const host of ['one', 'two']) await machines.kill(host);
    await Promise.all([...running.values()].map(({ ended }) => ended));
  }

  const ask = async (name: Name, command: string): Promise<string> =>
    (await machines.run('clients', `redis-cli -h ${rightly(name)} ${command}`)).out;

  async function startAll(): Promise<void> {
    for (const name of NAMES) start(name);
    const status = async () => decodeStatus(await ask('a', 'PIAZZA STATUS'));
    await until('safe', async () => (await status())?.safety?.isSafe === true, { now });
    for (const name of NAMES)
      await until(`a write at ${name}`, async () => /^\d/.test(await ask(name, 'INCR n')), { now });
    expect((await status())?.slaves.map(({ id, address }) => `${id} ${address}`)).to.have.members([
      'ip-10-0-0-5-6379 a.piazza.test:6379',
      'b.piazza.test-6379 b.piazza.test:6379',
      'c.piazza.test-6379 c.piazza.test:6379',
    ]);
    for (const name of NAMES)
      expect(JSON.parse(readFileSync(recordOf(name), 'utf8'))).to.include({
        entry: `${entryOf(name)}:6379`,
        address: rightly(name),
      });
  }

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-records-'));
    writeFileSync(join(dir, 'secret'), 's'.repeat(40), { mode: 0o600 });
    setZone(rightly);
    machines = await Machines.open(HOSTS);
    await machines.run('one', 'ip addr add 10.0.0.5/32 dev lo');
    await machines.run('two', 'ip addr add 10.0.0.3/24 dev eth0');
    await machines.useNameServer(HOSTS.clients);
    await machines.type('clients', `${NAME_SERVER} ${dir}/zone`).says('listening');
    await start('a', '').says('ready ');
    await killAll();
    await startAll();
  });

  beforeEach(killAll);

  after(async () => {
    await machines.close();
    rmSync(dir, { recursive: true });
  });

  it('keep their entries while DNS is silent', async () => {
    setZone(rightly, -1);
    await startAll();
  });

  it('keep their entries while DNS has swapped their names', async () => {
    setZone((name) => rightly(({ a: 'b', b: 'c', c: 'a' } as const)[name]));
    await startAll();
  });

  it('listen where they did while DNS gives 127.0.0.1', async () => {
    setZone(() => '127.0.0.1');
    await startAll();
  });

  it('go by DNS if the record is lost or damaged, and write it again', async () => {
    setZone(rightly);
    rmSync(recordOf('a'));
    writeFileSync(recordOf('b'), '{"entry');
    await startAll();
    expect(running.get('b')?.said).to.include('joined cannot be read');
  });

  it('record no entry that the cluster refuses', async () => {
    setZone(rightly);
    await startAll();
    await machines.kill('one');
    await running.get('a')?.ended;
    rmSync(recordOf('a'));
    await start('a', `${LIST} --advertise ${entryOf('b')} --bind 10.0.0.5`).says('refused this slave');
    expect(existsSync(recordOf('a'))).to.equal(false);
  });
});
