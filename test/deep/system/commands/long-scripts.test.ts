/** Scripts that fail or run for long, at every port of three machines. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { programFile, until } from '../../../support/processes/program.ts';
import { runTool } from '../../../support/processes/tools.ts';

const FAILING = "redis.call('incr', KEYS[1]) redis.call('publish', 'tries', 'x') error('no')";
const ENDLESS = "redis.call('set', KEYS[1], 1) while true do end";

const outcomeOf = (asked: Promise<unknown>): Promise<string> => asked.then(String, ({ message }) => message);

function withMachines(count: number, args: readonly string[] = []) {
  const scene = { servers: [] as readonly PiazzaServer[], clients: [] as Redis[], connect };
  const opened: Redis[] = [];

  function connect({ host, port }: PiazzaServer): Redis {
    const client = new Redis({ host, port, retryStrategy: null });
    opened.push(client);
    return client;
  }

  before(async () => {
    scene.servers = await startPiazzaServers(count, args);
    scene.clients = scene.servers.map(connect);
    await Promise.all(scene.clients.map((client) => client.ping()));
  });

  after(async () => {
    for (const client of opened) client.disconnect();
    await removeAll(scene.servers);
  });

  return scene;
}

describe('scripts at three machines', () => {
  const scene = withMachines(3);

  it('keep what they wrote and published before an error', async () => {
    const listener = scene.connect(scene.servers[0]);
    let heard = 0;
    listener.on('message', () => (heard += 1));
    await listener.subscribe('tries');
    for (const client of scene.clients) {
      expect(await outcomeOf(client.eval(FAILING, 1, 'tries'))).to.match(/^ERR user_script:1: no/);
      expect(await outcomeOf(client.eval("redis.call('publish', 'tries', 'x') error('no')", 0))).to.match(
        /no/,
      );
    }
    expect(await scene.clients[0].get('tries')).to.equal('3');
    await until('six messages', () => heard === 6);
  });

  it('are killed from any port, while all ports answer BUSY', async () => {
    const { servers, clients, connect } = scene;
    const runners = servers.map(connect);
    await Promise.all(runners.map((runner) => runner.ping()));
    await clients[0].config('SET', 'busy-reply-threshold', '50');
    for (const runner of runners)
      for (const killer of clients) {
        const ended = outcomeOf(runner.eval(ENDLESS, 1, 'endless'));
        for (const client of clients)
          await until('BUSY', async () => (await outcomeOf(client.ping())).startsWith('BUSY '));
        expect(await killer.script('KILL')).to.equal('OK');
        expect(await ended).to.equal('ERR Script killed by user with SCRIPT KILL.');
        expect(await killer.exists('endless')).to.equal(0);
      }
  });

  it('show a function that runs, and kill it', async () => {
    const { servers, clients, connect } = scene;
    const library = "#!lua name=l\nredis.register_function('spin', function() while true do end end)";
    await clients[0].function('LOAD', library);
    await clients[0].config('SET', 'busy-reply-threshold', '50');
    const runner = connect(servers[0]);
    for (const killer of clients) {
      const ended = outcomeOf(runner.fcall('spin', 0));
      await until('it runs', async () => String(await killer.function('STATS')).includes('fcall,spin,0'));
      expect(await outcomeOf(killer.script('KILL'))).to.match(/^BUSY .*FUNCTION KILL/);
      expect(await killer.function('KILL')).to.equal('OK');
      expect(await ended).to.equal('ERR Script killed by user with FUNCTION KILL.');
    }
  });

  it('take effect once, however often they begin', async () => {
    const script = "for i = 1, 50000 do redis.call('incr', KEYS[1]) end";
    const { clients } = scene;
    await clients[0].config('SET', 'busy-reply-threshold', '5');
    for (const [index, client] of clients.entries()) {
      const [, count] = await Promise.all([client.eval(script, 1, 'once'), client.get('once')]);
      expect(count).to.equal(`${50_000 * (index + 1)}`);
    }
  });

  it('take effect once if the master dies between two runs, and leave no port busy', async () => {
    const script =
      "redis.call('incr', KEYS[1]) local t = os.clock() while os.clock() < t + 2 do end return 7";
    const { servers, clients, connect } = scene;
    await clients[0].config('SET', 'busy-reply-threshold', '50');
    const named = await servers[0].namedMaster();
    const master = servers.findIndex(({ host }) => named.split(':')[0] === host);
    const living = clients.filter((_, index) => index !== master);
    const ended = outcomeOf(connect(servers[(master + 1) % 3]).eval(script, 1, 'failover'));
    await until('BUSY', async () => (await outcomeOf(living[0].ping())).startsWith('BUSY '));
    await servers[master].kill();
    expect(await ended).to.equal('7');
    for (const client of living)
      await until('the count', async () => (await outcomeOf(client.get('failover'))) === '1');
  });
});

describe('a script that fails after a write, with --script-errors undo', () => {
  const scene = withMachines(1, ['--script-errors', 'undo']);

  it('is undone, and the log and the diagnosis name the option', async () => {
    const [[server], [client]] = [scene.servers, scene.clients];
    expect(await outcomeOf(client.eval(FAILING, 1, 'tries'))).to.match(/^ERR user_script:1: no/);
    expect(await client.exists('tries')).to.equal(0);
    await until('the log', () => /was undone.*--script-errors keep/.test(server.program.tail));
    const doctor = [programFile('piazza-client'), '--connect', `${server.host}:${server.port}`, 'doctor'];
    await until('the finding', async () =>
      (await runTool(process.execPath, doctor)).out.includes('--script-errors keep'),
    );
  });
});
