/** Three machines, started as the README says, and what becomes of who forgets where it is. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { decodeStatus, type Status } from '../../../../src/common/message/admin.ts';
import { Authority } from '../../../support/certificates.ts';
import { Machines, noMachinesReason, type Typed } from '../../../support/processes/machines.ts';
import { until } from '../../../support/processes/program.ts';
import { readmeLines } from '../../../support/readme.ts';
import { MACHINES, ThreeMachines } from '../../../support/processes/three-machines.ts';
import { hasTool } from '../../../support/processes/tools.ts';

const ADDRESSES = { one: '10.0.0.1', two: '10.0.0.2', three: '10.0.0.3' };

const README = readmeLines();

/** Where that leaves the password. */
const PASSWORD = '/var/lib/piazza/password';

/** The README's lines for one coordination server, and for a slave on each of the other machines. */
const LINES = [README.coordination, slaveAt('a', ADDRESSES.two), slaveAt('b', ADDRESSES.three)] as const;

function slaveAt(id: string, host: string): string {
  const line = README.slave.replace('--id a', `--id ${id}`).replace('piazza/a', `piazza/${id}`);
  return `${line.replace(ADDRESSES.one, host)} --coordination ${ADDRESSES.one}:17000`;
}

const whyNot = noMachinesReason() ?? (hasTool('redis-cli') ? undefined : 'redis-cli not installed');

(whyNot === undefined ? describe : describe.skip)('on several machines', () => {
  let machines: Machines | undefined;
  let started: Typed[] = [];

  const at = (): Machines => {
    if (machines === undefined) throw new Error('there are no machines');
    return machines;
  };

  const type = (machine: string, line: string): Typed => {
    const typed = at().type(machine, line);
    started.push(typed);
    return typed;
  };

  const makeSecret = (): Promise<unknown> => at().run('one', `sh -c '${README.secret}'`);

  const story = (): string => started.map(({ said }) => said).join('\n');

  const status = async (machine: string, server: string): Promise<Status> => {
    const { out, err } = await at().run(
      machine,
      `piazza-client --connect ${server}:7000 --password-file ${PASSWORD} status --json`,
    );
    const found = decodeStatus(out);
    if (found === undefined) throw new Error(`this is no status: ${out}${err}`);
    return found;
  };

  /** To poll with a client costs a process each time, which would slow down the servers while they start. */
  const allReady = (): Promise<unknown> => Promise.all(started.map((server) => server.says(/^ready /m)));

  const healthy = (machine: string, server: string, slaves: number): Promise<void> =>
    until(
      `healthy with ${slaves} slaves`,
      async () => {
        const now = await status(machine, server);
        return (
          now.state === 'healthy' && now.slaves.filter(({ state }) => state === 'alive').length === slaves
        );
      },
      { now: story },
    );

  it('started as the manual says, none is needed: clients count on while each is killed in turn', async () => {
    const cluster = await ThreeMachines.open(README);
    try {
      for (const machine of MACHINES) cluster.start(machine);
      const isWhole = ({ state, slaves, journal }: Status): boolean =>
        state === 'healthy' &&
        slaves.every((slave) => slave.state === 'alive') &&
        slaves.length === MACHINES.length &&
        journal?.keepers.length === MACHINES.length;
      await cluster.reach('healthy', 'three', isWhole);
      const client = cluster.count(20, MACHINES);
      await client.says(/^\d+ [1-9]/m);
      for (const [index, machine] of MACHINES.entries()) {
        await cluster.machines.kill(machine);
        const other = MACHINES[(index + 1) % MACHINES.length] ?? 'one';
        await cluster.reach(`without ${machine}`, other, ({ waiting, slaves }) => {
          return (waiting?.partitions ?? 0) === 0 && slaves.some(({ state }) => state === 'dead');
        });
        cluster.start(machine);
        await cluster.reach('healthy again', other, isWhole);
      }
      await cluster.stopCounting();
      expect(await client.ended, client.said.slice(-500)).to.equal(0);
      expect(client.said).to.match(/^exact/m);
    } finally {
      await cluster.close();
    }
  });

  it('with two slaves on each, any one may die, and no write is acknowledged on a single one', async () => {
    const cluster = await ThreeMachines.open(README);
    try {
      for (const machine of MACHINES) {
        // A new leader does not know the sizes of the slaves that died with the old one, and would await them for a minute.
        cluster.start(machine, '--partitions 32 --rejoin-grace 2000');
        cluster.startSecondSlave(machine);
      }
      const isSafe = ({ state, slaves, safety }: Status): boolean =>
        state === 'healthy' && slaves.length === 6 && safety?.isSafe === true;
      await cluster.reach('safe', 'two', isSafe);
      expect((await cluster.status('two'))?.replicas).to.equal(3);
      const keys = Array.from({ length: 1_000 }, (_, index) => `k${index}`);
      expect(await cluster.ask('two', `MSET ${keys.join(' v ')} v`)).to.equal('OK\n');

      await cluster.machines.kill('one');
      const hasFailedOver =
        (dead: number) =>
        ({ slaves, waiting }: Status): boolean =>
          slaves.filter(({ state }) => state === 'dead').length === dead && (waiting?.partitions ?? 0) === 0;
      await cluster.reach('without one', 'two', hasFailedOver(2));
      expect(await cluster.ask('two', `MGET ${keys.join(' ')}`)).to.equal('v\n'.repeat(keys.length));
      expect(await cluster.ask('two', 'SET k1 w')).to.equal('OK\n');

      await cluster.reach('healed on two machines', 'two', ({ state }) => state === 'healthy');
      const { slaves = [] } = (await cluster.status('two')) ?? {};
      const pids = slaves.filter(({ id }) => id === 'c' || id === 'three').map(({ pid }) => pid);
      await cluster.machines.run('three', `kill -9 ${pids.join(' ')}`);
      await cluster.reach(
        'with the slaves of one machine',
        'two',
        (now) => now.slaves.filter(({ state }) => state === 'dead').length === 4,
      );
      // All three errors are definite. A partition whose owner has died gets no new one without a second machine.
      for (const key of keys.slice(0, 3))
        expect(await cluster.ask('two', `SET ${key} x`)).to.match(/^(NOREPLICAS|CLUSTERDOWN|TRYAGAIN)/);
    } finally {
      await cluster.close();
    }
  });

  afterEach(async () => {
    await machines?.close();
    await Promise.all(started.map(({ ended }) => ended));
    [machines, started] = [undefined, []];
  });

  it("the README's one command makes one Redis of them", async () => {
    machines = await Machines.open(ADDRESSES);
    await makeSecret();
    // All machines of a room have the same disk.
    for (const machine of MACHINES) type(machine, README.machine.replace(/--dir \S+/, `$&/${machine}`));
    const client = (host: string, args: string): Promise<{ out: string }> =>
      at().run('three', `piazza-client -h ${host} -p 6379 --password-file ${PASSWORD} ${args}`);
    await allReady();
    await until('healthy', async () => (await client(ADDRESSES.one, 'status')).out.startsWith('healthy'), {
      now: story,
    });
    await client(ADDRESSES.one, 'mset a 1 b 2');
    expect((await client(ADDRESSES.two, 'get b')).out).to.equal('2');
  });

  it('a cluster with one coordination server is reached from each of them', async () => {
    machines = await Machines.open(ADDRESSES);
    await makeSecret();
    for (const [index, line] of LINES.entries()) type(['one', 'two', 'three'][index] ?? '', line);
    await allReady();
    await healthy('three', ADDRESSES.one, 2);
    const redis = async (line: string): Promise<string> =>
      (await at().run('three', `sh -c 'redis-cli --no-auth-warning -a $(cat ${PASSWORD}) ${line}'`)).out;
    expect(await redis('-h 10.0.0.1 -p 7000 set hello world')).to.equal('OK\n');
    for (const [key, value] of Object.entries({ hello: 'world', a: '1', b: '2', c: '3', d: '4' })) {
      expect(await redis(`-c -h 10.0.0.2 -p 7001 set ${key} ${value}`), key).to.match(/OK\n$/);
      expect(await redis(`-c -h 10.0.0.3 -p 7001 get ${key}`), key).to.match(new RegExp(`${value}\n$`));
    }
  });

  it('with a certificate, nobody in between reads a key, a value or a password', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'piazza-overheard-'));
    try {
      const authority = new Authority(dir);
      const { cert, key } = authority.sign('servers');
      const ca = authority.files.cert;
      machines = await Machines.open(ADDRESSES);
      await makeSecret();
      await machines.overhear(join(dir, 'heard'));
      for (const [index, line] of LINES.entries())
        type(['one', 'two', 'three'][index] ?? '', `${line} --tls-cert ${cert} --tls-key ${key}`);
      const password = `$(cat ${PASSWORD})`;
      const ask = async (args: string): Promise<string> => (await at().run('three', `sh -c '${args}'`)).out;
      const client = `piazza-client --connect 10.0.0.1:7000 --tls-ca ${ca} --password-file ${PASSWORD}`;
      await allReady();
      await until('healthy', async () => (await ask(`${client} status`)).startsWith('healthy'), {
        now: story,
      });
      const redis = `redis-cli --tls --cacert ${ca} --no-auth-warning -a ${password}`;
      for (const slave of [ADDRESSES.two, ADDRESSES.three])
        expect(
          await ask(`for n in 1 2 3 4; do ${redis} -c -h ${slave} -p 7001 set hidden-$n hidden; done`),
        ).to.equal('OK\n'.repeat(4));
      expect(await ask(`${redis} -h 10.0.0.1 -p 7000 get hidden-1`)).to.equal('hidden\n');
      await ask('redis-cli -h 10.0.0.1 -p 7000 echo in-plain-text');
      const heard = (): Buffer => readFileSync(join(dir, 'heard'));
      // What is said last is written last.
      await until('whether anything is heard', () => heard().includes('in-plain-text'), { now: story });
      expect(heard().includes('hidden')).to.equal(false);
      expect(heard().includes((await ask(`cat ${PASSWORD}`)).trim())).to.equal(false);
    } finally {
      rmSync(dir, { recursive: true });
    }
  });

  it('a slave that does not say where it is, is told the line that does', async () => {
    machines = await Machines.open(ADDRESSES);
    await makeSecret();
    const [coordination, , slave] = LINES;
    type('one', coordination);
    const forgetful = type('three', slave.replace(' --host 10.0.0.3', ''));
    expect(await forgetful.ended).to.equal(2);
    const [, line = ''] = forgetful.said.split('Run:\n');
    expect(line.trim().split(' ').sort()).to.deep.equal(slave.split(' ').sort());
    await type('three', line.trim()).says('ready ');
  });

  it('a slave that nobody can dial is refused until somebody can, and both sides say so', async () => {
    machines = await Machines.open(ADDRESSES);
    await makeSecret();
    const [coordination, slave] = LINES;
    type('one', coordination);
    // It tells an address at which nobody is.
    const lost = type('two', `${slave} --advertise 10.0.0.3`);
    await lost.says('refused this slave for now: clients cannot reach it at 10.0.0.3:7001');
    const { slaves } = await status('one', ADDRESSES.one);
    expect(slaves).to.deep.equal([]);
    const events = await at().run(
      'one',
      `piazza-client --connect 10.0.0.1:7000 --password-file ${PASSWORD} events`,
    );
    expect(events.out).to.match(
      /warn {2}a refused for now: clients cannot reach it at 10\.0\.0\.3:7001.* Start the slave with --host/,
    );
    // Now somebody is: a way to it, as through a router.
    const listen = "node -e \"require('net').createServer(s=>s.end()).listen(+process.argv[1],'10.0.0.3')\"";
    for (const port of [7001, 17001]) type('three', `${listen} ${port}`);
    await lost.says('ready ');
  });

  it('a slave on the loop of one of them keeps the others out, and is named', async () => {
    machines = await Machines.open(ADDRESSES);
    await makeSecret();
    type('one', 'coordination-server --host 0.0.0.0 --protected-mode no --dir /var/lib/c');
    await type('one', 'slave-server --id a --dir /var/lib/a').says('ready ');
    const other = type(
      'two',
      'slave-server --id b --coordination 10.0.0.1:17000 --host 10.0.0.2 --protected-mode no --dir /var/lib/b',
    );
    await other.says(
      'refused this slave for now: a has the address 127.0.0.1, which other machines cannot reach',
    );
  });

  it('`localhost` may be ::1 first', async () => {
    machines = await Machines.open({ one: '10.0.0.1' }, '::1 localhost\n127.0.0.1 localhost\n');
    await makeSecret();
    const server = type('one', 'coordination-server --host localhost --dir /var/lib/c');
    const ids = ['a', 'b'];
    for (const id of ids)
      type(
        'one',
        `slave-server --id ${id} --host localhost --coordination localhost:17000 --dir /var/lib/${id}`,
      );
    await allReady();
    await healthy('one', 'localhost', ids.length);
    expect(server.said).not.to.include('declared dead');
  });
});
