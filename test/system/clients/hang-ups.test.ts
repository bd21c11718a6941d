/** What a client has sent runs in its time, or never: clients that send and close, or give up at a server that hangs. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { GIVEN_UP_MS } from '../../../src/redis/frontend/connections/input-end.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { keepDefaultTimings } from '../../support/processes/patient.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
  untilHealthy,
} from '../../support/processes/piazza-servers.ts';
import { pause, type Program, until } from '../../support/processes/program.ts';
import { describeWith, startServer, valkey9 } from '../../support/processes/real-redis.ts';

// A hung or busy server is judged by the failure timeout.
keepDefaultTimings();

interface Place {
  readonly host: string;
  readonly port: number;
}

/** Longer than the failure timeout. */
const STANDSTILL_MS = 1_000;

/** Longer than the pauses after which a woken server would send a command again. */
const AFTERMATH_MS = 1_500;

async function sent({ host, port }: Place, text: string): Promise<Socket> {
  const socket = connect({ host, port }).on('error', () => undefined);
  await once(socket, 'connect');
  await new Promise((resolve) => socket.write(text, resolve));
  return socket;
}

/** A server takes nothing from a client that resets its connection before it is accepted, for lack of its address. */
async function forget(place: Place, text: string, ending: 'destroy' | 'resetAndDestroy'): Promise<void> {
  const socket = await sent(place, ending === 'destroy' ? text : 'PING\r\n');
  if (ending === 'resetAndDestroy') {
    await once(socket, 'data');
    await new Promise((resolve) => socket.write(text, resolve));
  }
  socket[ending]();
}

async function ask({ host, port }: Place, name: string, ...args: readonly string[]): Promise<unknown> {
  const redis = new Redis({ host, port, enableReadyCheck: false }).on('error', () => undefined);
  return await redis.call(name, ...args).finally(() => redis.disconnect());
}

const eventually = (place: Place, command: string, expected: string): Promise<unknown> =>
  until(`${command} gives ${expected}`, async () => {
    const [name, ...args] = command.split(' ');
    return (await ask(place, name, ...args).then(String, String)) === expected;
  });

/** All inputs fit into one read of Redis, which runs them whole. */
function runsWhatWasSent(placeOf: () => Place): void {
  for (const ending of ['destroy', 'resetAndDestroy'] as const) {
    it(`runs 200 commands before ${ending}, and before the client's next connection`, async () => {
      for (let round = 0; round < 5; round += 1) {
        const key = `n-${ending}-${round}`;
        await forget(placeOf(), `INCR ${key}\r\n`.repeat(200), ending);
        expect(await ask(placeOf(), 'GET', key)).to.equal('200');
      }
    });

    it(`runs two transactions before ${ending}, and no unfinished one`, async () => {
      const [a, b, c, d, e] = [...'abcde'].map((name) => `${name}-${ending}`);
      const lines = `MULTI\r\nSET ${a} 1\r\nSET ${b} 2\r\nEXEC\r\nMULTI\r\nSET ${c} 3\r\nSET ${d} 4\r\nEXEC\r\n`;
      await forget(placeOf(), `${lines}MULTI\r\nSET ${e} 5\r\n`, ending);
      await eventually(placeOf(), `MGET ${a} ${b} ${c} ${d} ${e}`, '1,2,3,4,');
    });
  }

  it('stops at a command that would block', async () => {
    (await sent(placeOf(), `${'INCR before\r\n'.repeat(200)}BLPOP none 0\r\nSET after 1\r\n`)).destroy();
    await eventually(placeOf(), 'GET before', '200');
    await until('nobody is blocked', async () =>
      String(await ask(placeOf(), 'INFO', 'clients')).includes('blocked_clients:0\r'),
    );
    await ask(placeOf(), 'RPUSH', 'none', 'kept');
    expect([await ask(placeOf(), 'LPOP', 'none'), await ask(placeOf(), 'GET', 'after')]).to.eql([
      'kept',
      null,
    ]);
  });
}

/** Sends a write to the hung server, gives it up, and writes the key elsewhere. */
async function givesUpAt(hung: Place, program: Program, elsewhere: Place, closes: boolean): Promise<void> {
  const known = await sent(hung, 'PING\r\n');
  await once(known, 'data');
  program.signal('SIGSTOP');
  known.write('SET state running\r\n');
  const queued = await sent(hung, 'SET state running\r\n');
  // eslint-disable-next-line eslint-js/no-restricted-syntax -- The standstill must outlast the failure timeout.
  await pause(STANDSTILL_MS);
  if (closes) for (const socket of [known, queued]) socket.destroy();
  await eventually(elsewhere, 'SET state done', 'OK');
  program.signal('SIGCONT');
  await eventually(hung, 'SET later 1', 'OK');
  // eslint-disable-next-line eslint-js/no-restricted-syntax -- It outlasts the server's timers, which tell of nothing.
  await pause(AFTERMATH_MS);
  await eventually(hung, 'EXISTS state', '1');
  expect(await ask(hung, 'GET', 'state')).to.equal('done');
  await until('the clients are told', () => known.resume().destroyed && queued.resume().destroyed);
}

describeWith(valkey9(), 'Valkey, with a client that hangs up', (program) => {
  let server;
  before(async () => void (server = await startServer(program)));
  after(() => server.stop());
  runsWhatWasSent(() => ({ host: HOST, port: server.port }));
});

for (const sockets of ['auto', 'net'])
  describe(`a ring on ${sockets} sockets, with a client that hangs up`, () => {
    let cluster: ClusterProcesses;
    const gateway = (): Place => ({ host: HOST, port: cluster.ports.port });
    before(async () => {
      cluster = await ClusterProcesses.start({ slaves: 3, coordination: ['--sockets', sockets] });
    });
    after(() => cluster?.end());

    runsWhatWasSent(gateway);

    it('runs no write that was given up at its hung gateway', async () => {
      const { owner } = await cluster.where('state');
      await givesUpAt(gateway(), cluster.coordination, { host: HOST, port: owner.port }, true);
      expect(cluster.story).to.include('this process stood still');
    });
  });

describe('a gateway whose turn is long, but no standstill', () => {
  it('runs the write of a client that has sent and closed, and not one that was given up', async () => {
    const coordination = ['--failure-timeout', '8000'];
    const cluster = await ClusterProcesses.start({ slaves: 3, coordination });
    try {
      const gateway = { host: HOST, port: cluster.ports.port };
      const owner = { host: HOST, port: (await cluster.where('state')).owner.port };
      const [known, resetting] = [await sent(gateway, 'PING\r\n'), await sent(gateway, 'PING\r\n')];
      await Promise.all([once(known, 'data'), once(resetting, 'data')]);
      cluster.coordination.signal('SIGSTOP');
      known.write('SET state known\r\n');
      resetting.write('SET state resetting\r\n');
      const queued = await sent(gateway, 'SET state queued\r\nSET other running\r\n');
      const muted = await sent(gateway, 'CLIENT REPLY OFF\r\nSET muted 1\r\n');
      await once(connect(gateway).end('SET forgotten 1\r\n').resume(), 'finish');
      const behind = await sent(gateway, 'SET state behind\r\n');
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- The clients must wait long enough to have given up.
      await pause(5 * GIVEN_UP_MS);
      for (const socket of [known, queued, muted, behind]) socket.destroy();
      resetting.resetAndDestroy();
      await eventually(owner, 'SET state done', 'OK');
      cluster.coordination.signal('SIGCONT');
      await eventually(gateway, 'MGET forgotten muted', '1,1');
      await eventually(gateway, 'MSET later 1 other done', 'OK');
      expect(await ask(gateway, 'GET', 'state')).to.equal('done');
      expect(cluster.story).not.to.include('stood still');
    } finally {
      await cluster.end();
    }
  });
});

describe('three machines, with a client that hangs up', () => {
  let servers: readonly PiazzaServer[];
  before(async () => void (servers = await startPiazzaServers(3)));
  after(() => removeAll(servers));

  async function roles(): Promise<readonly PiazzaServer[]> {
    await untilHealthy(servers);
    const address = await servers[0].namedMaster();
    const isMaster = ({ host, port }: Place): number => Number(`${host}:${port}` === address);
    return servers.toSorted((one, other) => isMaster(other) - isMaster(one));
  }

  runsWhatWasSent(() => servers[1]);

  it('run all that has arrived of a long pipeline', async () => {
    const [master] = await roles();
    (await sent(master, 'INCR long\r\n'.repeat(2_500))).destroy();
    await eventually(master, 'GET long', '2500');
  });

  it('keep their clients through a long script', async () => {
    const [master] = await roles();
    const script = 'local sum = 0 for i = 1, tonumber(ARGV[1]) do sum = sum + i % 7 end return 1';
    const idle = (await sent(master, 'PING\r\n')).resume();
    for (let steps = 1e7, tookMs = 0; tookMs < 1_000; steps *= 2) {
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- The script must outlast the failure timeout.
      const beganAt = performance.now();
      expect(await ask(master, 'EVAL', script, '1', 'busy', `${steps}`)).to.equal(1);
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- The script must outlast the failure timeout.
      tookMs = performance.now() - beganAt;
    }
    expect(idle.destroyed).to.equal(false);
    idle.destroy();
    expect(master.program.tail).not.to.include('stood still');
  });

  it('run no write that was given up at a hung master', async () => {
    const [master, other] = await roles();
    await givesUpAt(master, master.program, other, true);
  });

  it('run no write from a hung replica, although its client has not closed', async () => {
    const [master, other] = await roles();
    await givesUpAt(other, other.program, master, false);
  });
});

describe('a server that is stopped', () => {
  it('first runs the commands of a client that has sent and closed', async () => {
    const servers = await startPiazzaServers(1);
    try {
      const [server] = servers;
      const [socket, other] = [await sent(server, 'PING\r\n'), await sent(server, 'PING\r\n')];
      await Promise.all([once(socket, 'data'), once(other, 'data')]);
      const commands = `CLIENT REPLY OFF\r\n${'INCR n\r\nGET n\r\n'.repeat(350)}`;
      await new Promise((resolve) => socket.write(commands, resolve));
      socket.destroy();
      // The server has the commands when it answers a later one. A new connection would wait until they have run.
      other.write('PING\r\n');
      await once(other, 'data');
      other.destroy();
      expect(await server.stop()).to.equal(0);
      await server.start();
      await eventually(server, 'GET n', '350');
    } finally {
      await removeAll(servers);
    }
  });
});

describe('a sole server that has stood still', () => {
  it('keeps its clients, and runs their commands, as Redis does', async () => {
    const servers = await startPiazzaServers(1);
    try {
      const [server] = servers;
      const socket = await sent(server, 'PING\r\n');
      await once(socket, 'data');
      server.program.signal('SIGSTOP');
      socket.write('SET state running\r\n');
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- The standstill must outlast the failure timeout.
      await pause(STANDSTILL_MS);
      server.program.signal('SIGCONT');
      await eventually(server, 'GET state', 'running');
      socket.destroy();
    } finally {
      await removeAll(servers);
    }
  });
});
