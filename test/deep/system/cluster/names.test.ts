/** Three machines that know each other by name, and a DNS server that is silent, slow, wrong, or tells of a move. */
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { expect } from 'chai';

import { decodeStatus, type Status } from '../../../../src/common/message/admin.ts';
import { Machines, noMachinesReason, type Typed } from '../../../support/processes/machines.ts';
import { until } from '../../../support/processes/program.ts';
import { hasTool } from '../../../support/processes/tools.ts';

const ADDRESSES = { a: '10.0.0.1', b: '10.0.0.2', c: '10.0.0.3', spare: '10.0.0.4', clients: '10.0.0.9' };
const NAMES = ['a.piazza.test', 'b.piazza.test', 'c.piazza.test'];
const NAME_SERVER = `${process.execPath} --import ${resolve('node_modules/tsx/dist/loader.mjs')} ${resolve('test/support/clients/name-server.ts')}`;

const whyNot = noMachinesReason() ?? (hasTool('redis-cli') ? undefined : 'redis-cli not installed');

(whyNot === undefined ? describe : describe.skip)('machines with names', () => {
  /** By name: the machine on which it runs. */
  const places: Record<string, string> = Object.fromEntries(NAMES.map((name) => [name, name[0]]));
  const started: Typed[] = [];
  let dir: string, machines: Machines;

  const now = (): string => started.map(({ said }) => said.slice(-3_000)).join('\n----\n');

  function setZone(changes: object = {}): void {
    const addresses = Object.fromEntries(NAMES.map((name) => [name, ADDRESSES[places[name]]]));
    writeFileSync(join(dir, 'new'), JSON.stringify({ addresses, ...changes }));
    renameSync(join(dir, 'new'), join(dir, 'zone'));
  }

  function start(name: string): void {
    const files = `--dir /var/lib/${name} --secret-file ${dir}/secret --protected-mode no`;
    started.push(machines.type(places[name], `piazza-server --servers ${NAMES.join()} ${files}`));
  }

  const ask = async (name: string, command: string): Promise<string> =>
    (await machines.run('clients', `redis-cli -h ${ADDRESSES[places[name]]} ${command}`)).out;

  const status = async (): Promise<Status | undefined> => decodeStatus(await ask(NAMES[0], 'PIAZZA STATUS'));

  const untilSafe = (): Promise<void> =>
    until('safe', async () => (await status())?.safety?.isSafe === true, { now });

  const ROLES = {
    leader: ({ machines: all }: Status) => all.find(({ servers }) => servers[0].state === 'leads').address,
    master: ({ slaves }: Status) => slaves.find(({ own }) => own.partitions > 0).address,
  };

  /** Kills each in turn, and starts it again while DNS is as it is. */
  async function failOver(): Promise<void> {
    for (const addressIn of Object.values(ROLES)) {
      const [victim] = addressIn(await status()).split(':');
      const survivors = NAMES.filter((name) => name !== victim);
      const from = started.map(({ said }) => said.length);
      await machines.kill(places[victim]);
      for (const name of survivors)
        await until(`a write at ${name}`, async () => /^\d/.test(await ask(name, 'INCR n')), { now });
      const news = started.map(({ said }, at) => said.slice(from[at])).join('');
      for (const name of survivors) expect(news).not.to.match(new RegExp(`${name}\\S* declared dead`));
      start(victim);
      await untilSafe();
    }
  }

  const untilDoctorSays = (args: string): Promise<void> =>
    until(
      `"${args}" from the doctor`,
      async () =>
        (await machines.run('clients', `piazza-client -h ${ADDRESSES.a} -p 6379 status`)).out.includes(args),
      { now },
    );

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-names-'));
    writeFileSync(join(dir, 'secret'), 's'.repeat(40), { mode: 0o600 });
    setZone();
    machines = await Machines.open(ADDRESSES);
    await machines.useNameServer(ADDRESSES.clients);
    await machines.type('clients', `${NAME_SERVER} ${dir}/zone`).says('listening');
    NAMES.forEach(start);
    await untilSafe();
  });

  after(async () => {
    await machines.close();
    rmSync(dir, { recursive: true });
  });

  it('fail over while DNS works', failOver);

  it('fail over and restart while DNS gives addresses that nobody has, and say so', async () => {
    setZone({ addresses: Object.fromEntries(NAMES.map((name, at) => [name, `10.0.0.${101 + at}`])) });
    await failOver();
    await untilDoctorSays('no server answers at the address that DNS gives');
  });

  it('follow a name to a new address, and fail over', async () => {
    await machines.kill('c', true);
    places[NAMES[2]] = 'spare';
    setZone();
    start(NAMES[2]);
    await until('moved', async () => /^\d/.test(await ask(NAMES[2], 'INCR n')), { now });
    await untilSafe();
    await failOver();
  });

  for (const [what, delayMs] of [
    ['takes two seconds', 2_000],
    ['is silent', -1],
  ] as const)
    it(`fail over and restart while DNS ${what}, and say so`, async () => {
      setZone({ delayMs });
      await failOver();
      await untilDoctorSays('DNS answers slowly or not at all');
    });
});
