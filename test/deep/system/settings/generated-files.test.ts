/** Files as charts and installers generate them, on one machine and on three. The replies are those of Valkey 9.1. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';

import { askOnce } from '../../../support/clients/asking.ts';
import { keepDefaultTimings, PATIENT } from '../../../support/processes/patient.ts';
import {
  PiazzaServer,
  piazzaServers,
  removeAll,
  untilHealthy,
} from '../../../support/processes/piazza-servers.ts';
import { Program, until } from '../../../support/processes/program.ts';
import { toolOutput } from '../../../support/processes/tools.ts';
import { FOR_PROTOCOL } from '../../../../src/common/wire/greeting.ts';

// Added options would override a file's timeout, and launchers give `-v` alone.
keepDefaultTimings();

const LINES = [
  'rename-command FLUSHALL ""',
  'rename-command CONFIG hush',
  'rename-command ACL rights',
  'rename-command FUNCTION library',
  'rename-command GET fetch',
  'rename-command DEL get',
  'rename-command PUBLISH tell',
  'acl-pubsub-default allchannels',
  'user a on nopass ~a* +get +eval (~b* +set)',
];

const READY = /^\d+:M \d\d [A-Z][a-z]{2} \d{4} \d\d:\d\d:\d\d\.\d{3} \* Ready to accept connections tcp$/;

const unknown = (name: string): RegExp => new RegExp(`^-ERR unknown command '${name}'`);

const calling = (...args: readonly string[]): string =>
  `EVAL return(redis.call(${args.map((arg) => `'${arg}'`).join()})) 0`;

/** Resolves when it says what launchers of a Redis wait for. */
async function startWith(server: PiazzaServer, lines: readonly string[]): Promise<void> {
  writeFileSync(join(server.dir, 'redis.conf'), lines.join('\n'));
  server.args = [...server.args, '--include', join(server.dir, 'redis.conf')];
  await server.start();
  await until('Ready to accept', () => server.program.lines.some((line) => READY.test(line)));
}

for (const count of [1, 3])
  describe(`a generated redis.conf on ${count === 1 ? 'one machine' : 'three machines'}`, () => {
    const servers = piazzaServers(count, PATIENT);
    /** Each machine hides one more command, which the others know. */
    const own = ['STRLEN', 'EXISTS', 'TTL'].slice(0, count);

    before(async () => {
      const secret = join(servers[0]?.dir ?? '', 'secret');
      writeFileSync(secret, 'a'.repeat(44), { mode: 0o600 });
      await Promise.all(
        servers.map((server, at) =>
          startWith(server, [...LINES, `secret-file ${secret}`, `rename-command ${own[at]} ""`]),
        ),
      );
      await untilHealthy(servers);
    });

    after(() => removeAll(servers));

    it('has its first line for programs that know Piazza', () => {
      for (const { program } of servers) expect(program.lines[0]).to.match(/^ready port=/);
    });

    if (count === 1)
      it('tells a launcher on standard output why a second one cannot start', async () => {
        const { dir, host, port } = servers[0] ?? expect.fail();
        const second = new Program('piazza-server', ['--dir', dir, '--bind', host, '--port', `${port}`]);
        expect((await second.ended).status).to.equal(1);
        expect(second.lines.join('\n')).to.match(/^\d+:M .* # .*in use.*fatal error\)$/);
      });

    it('has the new names at every port', async () => {
      for (const { host, port, readPort } of servers) {
        expect(await askOnce({ host, port }, 'SET k v', 'FETCH k')).to.equal('$1 v');
        expect(await askOnce({ host, port: readPort }, 'GET k')).to.match(/^-READONLY/);
        expect(await askOnce({ host, port }, 'GET k')).to.equal(':1');
        for (const at of [port, readPort]) {
          expect(await askOnce({ host, port: at }, 'FLUSHALL')).to.match(unknown('FLUSHALL'));
          expect(await askOnce({ host, port: at }, `PIAZZA READER ${FOR_PROTOCOL}`, 'DEL k')).to.match(
            unknown('DEL'),
          );
        }
      }
    });

    it('brings changes by the new names to the whole cluster', async () => {
      for (const server of servers) {
        expect(await askOnce(server, 'hush SET maxmemory 1gb')).to.equal('+OK');
        expect(await askOnce(server, 'library FLUSH')).to.equal('+OK');
        expect(await askOnce(server, `rights SETUSER ${server.host} (+get ~x)`)).to.equal('+OK');
        expect(await askOnce(server, 'rights LIST')).to.include(
          `user ${server.host} off &* -@all (~x &* -@all +get)`,
        );
        expect(await askOnce(server, 'hush GET acl-pubsub-default')).to.include('allchannels');
      }
    });

    it("runs scripts by the names of the client's machine, whichever one owns the keys", async () => {
      for (const [at, server] of servers.entries()) {
        expect(await askOnce(server, 'SET s v', calling('fetch', 's'))).to.equal('$1 v');
        expect(await askOnce(server, calling('flushall'))).to.match(/^-ERR Unknown/);
        for (const [place, name] of own.entries()) {
          const script = `EVAL redis.call('fetch','s');return(redis.call('${name}','s')) 1 s`;
          expect(await askOnce(server, script)).to.match(place === at ? /^-ERR Unknown/ : /^:/);
          expect(await askOnce(server, 'MULTI', script, 'EXEC')).to.match(
            place === at ? /^\*1 -ERR Unknown/ : /^\*1 :/,
          );
          expect(await askOnce(server, calling(name, 's'))).to.match(place === at ? /^-ERR Unknown/ : /^:/);
        }
      }
    });

    it('publishes by the new name in front of a script of the same transaction', async () => {
      for (const server of servers)
        expect(await askOnce(server, 'MULTI', 'tell news x', 'EVAL return(1) 1 s', 'EXEC')).to.equal(
          '*2 :0 :1',
        );
    });

    it('has the new names at the HTTP port', async () => {
      for (const { host, httpPort } of servers) {
        const post = async (command: readonly string[]): Promise<string> => {
          const request = {
            method: 'POST',
            headers: { 'content-type': 'application/json' },
            body: JSON.stringify([command]),
          };
          return (await fetch(`http://${host}:${httpPort}/commands`, request)).text();
        };
        expect(await post(['FLUSHALL'])).to.include("unknown command 'FLUSHALL'");
        expect(await post(['FETCH', 'nothing'])).to.equal('[null]');
      }
    });

    it('gives users their selectors, also in scripts', async () => {
      for (const server of servers) {
        const as = (command: string): Promise<string> => askOnce(server, 'AUTH a x', command);
        expect(await as('SET b 1')).to.equal('+OK');
        expect(await as(calling('set', 'b', '2'))).to.equal('+OK');
        expect(await as('SET a 1')).to.match(/^-NOPERM/);
        expect(await as('FETCH b')).to.match(/^-NOPERM/);
        expect(await as(calling('fetch', 'b'))).to.match(/^-ERR ACL failure in script/);
      }
    });
  });

describe('a single piazza-server', () => {
  const made: PiazzaServer[] = [];
  const fresh = (): PiazzaServer => {
    made.push(...piazzaServers(1));
    return made.at(-1) ?? expect.fail();
  };

  afterEach(() => removeAll(made.splice(0)));

  it('has all slots with cluster-enabled', async () => {
    const server = fresh();
    await startWith(server, ['cluster-enabled yes']);
    expect(await askOnce(server, 'CLUSTER INFO')).to.include('cluster_slots_assigned:16384');
    expect(await askOnce(server, 'MSET a 1 b 2')).to.equal('+OK');
  });

  it('does not take the place of one node of several', async () => {
    const { dir, host } = fresh();
    writeFileSync(join(dir, 'nodes.conf'), `${'a'.repeat(40)} :0 myself\n${'b'.repeat(40)} :0 master\n`);
    const program = new Program('piazza-server', [
      '--dir',
      dir,
      '--bind',
      host,
      '--port',
      '0',
      '--cluster-enabled',
      'yes',
    ]);
    expect((await program.ended).status).to.equal(1);
    expect(program.errors.join()).to.include('a Redis Cluster of 2 nodes');
    expect(program.lines.join(), 'for launchers').to.match(/ # .*fatal error/);
  });

  it('reads, and refuses writes, with min-replicas-to-write 1', async () => {
    const server = fresh();
    await startWith(server, ['min-replicas-to-write 1', 'request-timeout 1000']);
    expect(await askOnce(server, 'GET a')).to.equal('$-1');
    expect(await askOnce(server, 'SET a 1')).to.match(/^-NOREPLICAS/);
  });

  it("tells the image's health check where to ask", async () => {
    const { dir, host } = fresh();
    const variable = `PIAZZA_PROBE_FILE=${join(dir, 'probe.json')}`;
    const server = new PiazzaServer(host, ['env', variable]);
    made.push(server);
    await server.start();
    await toolOutput('env', [variable, process.execPath, 'deploy/probe.js', '/healthz']);
  });

  it('names first the version that INFO does', async () => {
    const program = new Program('piazza-server', ['-v']);
    await program.ended;
    expect(program.lines).to.have.length(1);
    expect(program.lines[0]).to.match(/^Redis server v=7\.4\.0 piazza=\d+\.\d+\.\d+(-[\w.]+)?$/);
  });
});
