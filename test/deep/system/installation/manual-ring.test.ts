/** The manual's steps for the ring of `npm start` and for `--with-slaves`, typed on machines of the test's own. */
import { expect } from 'chai';

import packageJson from '../../../../package.json' with { type: 'json' };
import { decodeStatus, type Status } from '../../../../src/common/message/admin.ts';
import { type ManualStep, manualStep } from '../../../support/manual-step.ts';
import { Machines, noMachinesReason, type Typed } from '../../../support/processes/machines.ts';
import { STATUS_POLL_MS, until } from '../../../support/processes/program.ts';
import { hasTool } from '../../../support/processes/tools.ts';
import { readmeLines } from '../../../support/readme.ts';

const ADDRESSES = { one: '10.0.0.1', two: '10.0.0.2', three: '10.0.0.3', four: '10.0.0.4' };
const THREE = ['one', 'two', 'three'] as const;

/** The folder in which the operator types. */
const HOME = '/var/lib';
const NPM_START = packageJson.scripts.start.replace(/exec .*main\.js/, 'coordination-server');
const KEYS = Array.from({ length: 300 }, (_, index) => `k${index}`);

const whyNot = noMachinesReason() ?? (hasTool('redis-cli') ? undefined : 'redis-cli not installed');

(whyNot === undefined ? describe : describe.skip)("the manual's steps for a ring", () => {
  let machines: Machines;
  let started: Typed[] = [];
  let password = '';

  beforeEach(async () => {
    machines = await Machines.open(ADDRESSES);
    [started, password] = [[], ''];
  });

  afterEach(() => machines.close());

  const story = (): string => started.map(({ said }) => said.slice(-3_000)).join('\n----\n');

  const inHome = (line: string): string =>
    `env -C ${HOME} ${password && `REDISCLI_AUTH=${password} `}${line}`;

  async function run(line: string, machine = 'one'): Promise<string> {
    const login = password && line.startsWith('piazza-client') ? `PIAZZA_PASSWORD=${password} ` : '';
    const { out, err } = await machines.run(machine, inHome(login + line));
    return (out + err).trim();
  }

  async function start(
    { line, output }: Pick<ManualStep, 'line' | 'output'>,
    machine = 'one',
  ): Promise<Typed> {
    // All machines of a room have the same disk.
    const here = line.replace(`--host ${ADDRESSES.one}`, `--host ${ADDRESSES[machine]}`);
    const typed = machines.type(
      machine,
      inHome(machine === 'one' ? here : here.replace('/ring/', `/${machine}/`)),
    );
    started.push(typed);
    await typed.says(output);
    return typed;
  }

  const npmStart = (): Promise<Typed> => start({ line: NPM_START, output: /cluster is healthy|started s3/ });

  async function stop(typed: Typed, options = '$'): Promise<void> {
    await machines.run('one', `pkill -TERM -f 'bin/coordination-serve[r] ?${options}'`);
    expect(await typed.ended, typed.said).to.equal(0);
  }

  async function untilPrinted({ line, output }: Pick<ManualStep, 'line' | 'output'>): Promise<void> {
    let said = '';
    const isPrinted = async (): Promise<boolean> => output.test((said = await run(line)));
    await until(line, isPrinted, { pollMs: 250, now: () => `${said}\n${story()}` });
  }

  const ask = (command: string, host = '127.0.0.1', port = 7000): Promise<string> =>
    run(`redis-cli -h ${host} -p ${port} ${command}`, host === '127.0.0.1' ? 'one' : 'four');

  async function reach(what: string, holds: (status: Status) => boolean, host?: string): Promise<Status> {
    let status: Status;
    const isThere = async (): Promise<boolean> =>
      holds((status = decodeStatus(await ask('PIAZZA STATUS', host))));
    const now = (): string => `${JSON.stringify(status)}\n${story()}`;
    await until(what, isThere, { pollMs: STATUS_POLL_MS, now });
    return status;
  }

  const withSlaves = (count: number, host?: string): Promise<Status> =>
    reach(
      `healthy with ${count} slaves`,
      ({ state, slaves }) => state === 'healthy' && slaves.length === count && slaves.every(isOwning),
      host,
    );

  const fill = async (host?: string): Promise<unknown> =>
    expect(await ask(`MSET ${KEYS.join(' v ')} v`, host)).to.equal('OK');

  const expectKeys = async (host?: string, port?: number): Promise<unknown> =>
    expect((await ask(`MGET ${KEYS.join(' ')}`, host, port)).split('\n')).to.deep.equal(KEYS.map(() => 'v'));

  async function makeSecrets(): Promise<void> {
    await machines.run('one', `sh -c '${readmeLines().secret}'`);
    password = await run('cat /var/lib/piazza/password');
  }

  it('set a password, add a slave and a gateway, save, and drain a slave for good', async () => {
    const ring = await npmStart();
    await withSlaves(3);
    await fill();
    for (const command of ['CONFIG SET requirepass sesame', 'BGSAVE'])
      expect(await ask(command, undefined, 7001)).to.include('send this to a gateway');
    expect(await ask('CONFIG SET requirepass sesame')).to.equal('OK');
    for (const port of [7000, 7002]) expect(await ask('GET k1', undefined, port)).to.match(/^NOAUTH/);
    password = 'sesame';
    expect(await ask('CONFIG GET requirepass')).to.equal('requirepass\nsesame');

    await start(manualStep('operating.md#Adding a slave', 'slave-server'));
    await untilPrinted(manualStep('operating.md#Adding a slave', 'status'));
    const { journal } = await withSlaves(4);

    const gateway = await start(manualStep('operating.md#Adding a gateway', 'coordination-server'));
    await untilPrinted(manualStep('operating.md#Adding a gateway', 'curl'));
    await expectKeys(undefined, 7100);
    expect(await run('env -u REDISCLI_AUTH redis-cli -p 7100 GET k1')).to.match(/^NOAUTH/);

    const before = Number(await ask('LASTSAVE', undefined, 7100));
    expect(await ask('BGSAVE', undefined, 7100)).to.equal('Background saving started');
    await until('saved', async () => Number(await ask('LASTSAVE', undefined, 7100)) > before, { now: story });
    const [, name, , dir] = (await ask('CONFIG GET dbfilename dir', undefined, 7100)).split('\n');
    expect(await run(`redis-check-rdb ${dir}/${name}`)).to.include(`${KEYS.length} keys read`);

    const withGateway = await withSlaves(4);
    expect(serverStatesOf(withGateway)).to.have.members(['leads', 'gateway']);
    expect(withGateway.journal.keepers.filter(isServer)).to.deep.equal(journal.keepers.filter(isServer));
    await stop(gateway, '--gateway-only');

    await untilPrinted(manualStep('operating.md#Removing a slave', 'drain'));
    await stop(ring);
    expect(ring.said).not.to.match(/is down|cannot be reached/);
    const again = await npmStart();
    expect((await withSlaves(3)).slaves.map(({ id }) => id)).to.have.members(['s1', 's3', 's4']);
    expect(again.said).to.match(/s2 was drained, and is not started; to add it again, delete \S+s2\.drained/);
    expect(await run('env -u REDISCLI_AUTH redis-cli -p 7000 GET k1')).to.match(/^NOAUTH/);
    await expectKeys();

    await stop(again);
    await run('rm piazza-data/s2.drained');
    await npmStart();
    await withSlaves(4);
  });

  it('go from npm start to three machines, of which the old one may then die', async () => {
    const section = 'operating.md#From `npm start` to three machines';
    const ring = await npmStart();
    await withSlaves(3);
    await fill();
    await makeSecrets();
    await stop(ring);
    await run(manualStep(section, 'mv ').line);
    for (const machine of THREE) await start(manualStep(section, 'coordination-server'), machine);
    await withSlaves(9, ADDRESSES.two);
    await untilPrinted(manualStep(section, 'curl'));

    await machines.kill('one');
    await reach('failed over', hasFailedOver(3), ADDRESSES.two);
    await expectKeys(ADDRESSES.two);
    await fill(ADDRESSES.three);
  });

  it('run several slaves on each machine, and a machine that stops hands over its partitions', async () => {
    const section = 'deploying.md#Using all cores';
    const step = manualStep(section, 'coordination-server');
    const two = { ...step, line: step.line.replace('--with-slaves 4', '--with-slaves 2') };
    await makeSecrets();
    const [first] = await Promise.all(THREE.map((machine) => start(two, machine)));
    await start({ ...two, line: two.line.replace(/--password-file \S+/, '--gateway-only yes') }, 'four');
    const { slaves } = await withSlaves(8, ADDRESSES.four);
    expect(slaves.map(({ id }) => id)).to.include.members(['10.0.0.1-7001', '10.0.0.4-7002']);
    await untilPrinted(manualStep(section, 'curl'));
    await fill(ADDRESSES.four);

    const marks = started.map(({ said }) => said.length);
    await stop(first, `.*--host ${ADDRESSES.one}`);
    expect(started.map(({ said }, at) => said.slice(marks[at])).join('\n')).not.to.include('declared dead');
    await expectKeys(ADDRESSES.four);
    await fill(ADDRESSES.two);
  });
});

const isOwning = ({ state, own }: Status['slaves'][number]): boolean =>
  state === 'alive' && own.partitions > 0;

const isServer = (name: string): boolean => name.includes('coordination server');

const serverStatesOf = ({ machines }: Status): readonly string[] =>
  machines.flatMap(({ servers }) => servers.map(({ state }) => state));

const hasFailedOver =
  (dead: number) =>
  ({ slaves, waiting }: Status): boolean =>
    slaves.filter(({ state }) => state === 'dead').length === dead && waiting.partitions === 0;
