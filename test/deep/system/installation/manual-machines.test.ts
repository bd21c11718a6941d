/** The manual's steps that change or give up machines of `piazza-server`, with the commands and output of its pages. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { renameSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';

import { askOnce } from '../../../support/clients/asking.ts';
import { type ManualStep, manualStep } from '../../../support/manual-step.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';
import { type PiazzaServer, piazzaServers, removeAll } from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';
import { describeWith, redis8 } from '../../../support/processes/real-redis.ts';
import { toolOutput } from '../../../support/processes/tools.ts';

keepDefaultTimings();

/** By default, the replica of a stopped machine is rebuilt only after a minute. */
const SHORT_GRACE = ['--rejoin-grace', '10000'];

const addressOf = ({ host, port }: PiazzaServer): string => `${host}:${port}`;

const listOf = (servers: readonly PiazzaServer[]): string => servers.map(({ host }) => host).join();

async function run(server: PiazzaServer, { args, output }: ManualStep): Promise<void> {
  const { status, out, err } = await server.client(...args);
  expect(status, out + err).to.equal(0);
  expect(out + err, out + err).to.match(output);
}

/** Repeats a command of `piazza-client` until it prints what the page shows, and resolves with that. */
async function untilPrinted(server: PiazzaServer, { args, output }: ManualStep): Promise<string> {
  let out = '';
  const isPrinted = async (): Promise<boolean> => {
    ({ out } = await server.client(...args));
    return output.test(out);
  };
  await until(String(output), isPrinted, { now: () => out });
  return out;
}

async function untilSafe(server: PiazzaServer, section: string): Promise<void> {
  const { args, output } = manualStep(section, 'curl');
  let said = '';
  const isSafe = async (): Promise<boolean> => {
    const { status, text } = await server.get(new URL(args[0]).pathname);
    said = text;
    return status === 200 && output.test(text);
  };
  await until('safe', isSafe, { now: () => said });
}

/** Starts a server with the section's command, in which `list` stands for the page's addresses. */
async function start(server: PiazzaServer, section: string, list: readonly PiazzaServer[]): Promise<void> {
  const { args, output } = manualStep(section, 'piazza-server', {
    '/var/lib/piazza': server.dir,
    '…': SHORT_GRACE,
  });
  server.args = args.map((arg) => (arg.startsWith('10.0.0.1,') ? listOf(list) : arg));
  expect(await server.start()).to.match(output);
}

async function restart(server: PiazzaServer, section: string, list: readonly PiazzaServer[]): Promise<void> {
  expect(await server.stop()).to.equal(0);
  await start(server, section, list);
  await untilSafe(server, section);
}

async function startWithKey(servers: readonly PiazzaServer[], section: string): Promise<void> {
  for (const server of servers) server.args = ['--servers', listOf(servers)];
  await Promise.all(servers.map((server) => server.start()));
  await untilSafe(servers[0], section);
  expect(await askOnce(servers[0], 'SET key old')).to.equal('+OK');
}

async function expectOnly(kept: readonly PiazzaServer[], section: string): Promise<void> {
  const status = await untilPrinted(kept[0], manualStep(section, 'healthy'));
  expect([...new Set(status.match(/127(\.\d+){3}/g))], status).to.have.members(kept.map(({ host }) => host));
  await kept[0].kill();
  await until(
    'served by the other two',
    async () => (await askOnce(kept[2], 'SET key new GET')) === '$3 old',
  );
}

describe("the manual's steps", () => {
  let servers: readonly PiazzaServer[] = [];

  afterEach(() => removeAll(servers));

  it('replace a machine by one with a new address', async () => {
    const section = 'operating.md#Replacing a machine';
    servers = piazzaServers(4);
    const [first, second, old, fresh] = servers;
    const kept = [first, second, fresh];
    await startWithKey([first, second, old], section);

    await old.kill();
    await untilPrinted(first, manualStep(section, 'down'));
    await start(fresh, section, kept);
    await untilSafe(fresh, section);
    await run(first, manualStep(section, 'forget', { '10.0.0.3:6379': addressOf(old) }));
    for (const server of [first, second]) await restart(server, section, kept);
    await expectOnly(kept, section);
  });

  it('remove two machines of five', async () => {
    const section = 'operating.md#Removing machines';
    servers = piazzaServers(5);
    const [kept, removed] = [servers.slice(0, 3), servers.slice(3)];
    await startWithKey(servers, section);

    for (const server of kept) await restart(server, section, kept);
    for (const server of removed) await restart(server, section, [...kept, server]);
    for (const server of removed) {
      expect(await server.stop()).to.equal(0);
      await untilSafe(kept[0], section);
    }
    for (const server of removed)
      await run(kept[0], manualStep(section, 'forget', { '10.0.0.5:6379': addressOf(server) }));
    await expectOnly(kept, section);
  });

  it('join the keys of a new cluster, which emptied machines have founded, to the old ones', async () => {
    const section = 'emergencies.md#A new cluster';
    servers = piazzaServers(3);
    const [first, second, old] = servers;
    const emptied = [first, second];
    const file = { 'new.rdb': join(first.dir, 'new.rdb') };
    await startWithKey(servers, section);
    await Promise.all([old.kill(), removeAll(emptied)]);
    await Promise.all(emptied.map((server) => server.start()));
    await until('founded', async () => (await askOnce(first, 'MSET key new later new last new')) === '+OK');
    await old.start().catch(String);
    await until('refused', () => old.program.isOver, { now: () => old.program.tail });

    await untilPrinted(first, manualStep(section, 'empty cluster'));
    await run(first, manualStep(section, 'backup', file));
    await Promise.all(emptied.map((server) => server.stop()));
    for (const { dir } of emptied) renameSync(join(dir, 'piazza-server'), join(dir, 'aside'));
    await old.start();
    await untilPrinted(old, manualStep(section, 'no quorum'));
    await run(old, manualStep(section, 'force-quorum'));
    await Promise.all(emptied.map((server) => server.start()));
    await untilSafe(first, section);
    await run(first, manualStep(section, 'restore', file));
    expect(await askOnce(second, 'MGET key later')).to.equal('*2 $3 old $3 new');
  });

  describeWith(redis8(), 'back to Redis', (program) => {
    const section = 'moving.md#Going back with a dump';

    async function send({ host, port }: PiazzaServer, command: string): Promise<string> {
      const { args, output } = manualStep(section, command);
      const printed = await toolOutput('redis-cli', ['--no-raw', '-h', host, '-p', `${port}`, ...args]);
      expect(printed).to.match(output);
      return printed;
    }

    it('carry all keys in a dump', async () => {
      servers = piazzaServers(1);
      const [server] = servers;
      await server.start();
      await askOnce(server, 'SET key old EX 600', 'RPUSH list a b');

      const count = await send(server, 'DBSIZE');
      await send(server, 'SAVE');
      expect(await server.stop()).to.equal(0);
      const { args, output } = manualStep(section, 'redis-server', { '/var/lib/piazza': server.dir });
      const redis = spawn(program, [...args, '--bind', server.host, '--port', `${server.port}`]);
      const ended = once(redis, 'close');
      let log = '';
      redis.stdout.setEncoding('utf8').on('data', (text: string) => (log += text));
      try {
        await until('ready', () => output.test(log), { now: () => log });
        expect(await send(server, 'DBSIZE')).to.equal(count);
        expect(await askOnce(server, 'LRANGE list 0 -1')).to.equal('*2 $1 a $1 b');
      } finally {
        redis.kill('SIGKILL');
        await ended;
      }
    });
  });
});
