/** Encrypted connections at the ports for clients: on both kinds of sockets, and with real processes and clients. */
import { execFile, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect as connectPlainly, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type ConnectionOptions } from 'node:tls';
import { promisify } from 'node:util';

import { expect } from 'chai';
import { Cluster, Redis } from 'ioredis';
import { createClient, createCluster } from 'redis';

import { PiazzaClient } from '../../../src/client/client.ts';
import { ClientTls } from '../../../src/redis/frontend/connections/io/client-tls.ts';
import { ClusterSecret } from '../../../src/common/io/cluster-secret.ts';
import { createLog } from '../../../src/common/io/log.ts';
import type { RespLimits, RespServer } from '../../../src/redis/frontend/connections/io/server.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { Authority } from '../../support/certificates.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { Echo, RawClient, serveEcho, settled, SOCKETS } from '../../support/fakes/echo-server.ts';
import { pageAt } from '../../support/clients/page.ts';
import { hasTool } from '../../support/processes/tools.ts';
import { PATIENCE_MS, programFile, until } from '../../support/processes/program.ts';
import { FOR_PROTOCOL } from '../../../src/common/wire/greeting.ts';

const run = promisify(execFile);
const dir = mkdtempSync(join(tmpdir(), 'piazza-tls-'));
const authority = new Authority(dir);
const ca = readFileSync(authority.files.cert);
const secretFile = join(dir, 'secret');
writeFileSync(secretFile, 's'.repeat(44), { mode: 0o600 });

const PASSWORD = 'open-sesame';

after(() => rmSync(dir, { recursive: true }));

for (const kind of SOCKETS)
  describe(`a port that speaks TLS, on ${kind} sockets`, () => {
    const log = createLog({ format: 'text', level: 'error' });
    const secret = new ClusterSecret(secretFile, log);
    const { cert: tlsCert, key: tlsKey } = authority.sign('server');
    const own = authority.sign('client');
    let server: RespServer;

    const serve = async (
      options: { tlsOnly?: 'no'; tlsClientCa?: string } = {},
      limits: Partial<RespLimits> = {},
    ): Promise<void> => {
      const settings = { tlsCert, tlsKey, tlsClientCa: undefined, tlsOnly: 'yes', ...options } as const;
      const encryption = new ClientTls(secret, settings, log);
      server = await serveEcho(kind, new Echo(), { encryption, limits });
    };

    /** What a client hears in reply to these commands, or why it could not connect. */
    const ask = async (options: ConnectionOptions, ...args: readonly string[]): Promise<string> => {
      const socket = connect({ host: HOST, port: server.port, ca, ...options });
      let heard = '';
      socket.on('data', (chunk: Buffer) => (heard += chunk.toString()));
      socket.on('error', (error: Error) => (heard += error.message));
      socket.end(Buffer.concat(args.map((arg) => encodeCommand(['ECHO', arg]))));
      await new Promise((resolve) => socket.once('close', resolve));
      return heard;
    };

    afterEach(async () => {
      while (server.connections.size > 0) await settled();
      await server.close();
    });

    it('answers a client that writes everything before it reads anything', async () => {
      await serve({}, { outputPauseBytes: 100_000, requestBytesMax: 100_000 });
      const socket = connect({ host: HOST, port: server.port, ca });
      let heard = 0;
      socket.on('data', (chunk: Buffer) => (heard += chunk.length));
      socket.pause();
      const asked = new Array<Buffer>(20).fill(encodeCommand(['ECHO', 'x'.repeat(1_000_000)]));
      await new Promise((resolve) => socket.write(Buffer.concat(asked), resolve));
      socket.end();
      socket.resume();
      await new Promise((resolve) => socket.once('close', resolve));
      expect(heard).to.equal(20 * '$1000000\r\n\r\n'.length + 20_000_000);
    });

    it('answers encrypted and plain clients alike, if both are allowed', async () => {
      await serve({ tlsOnly: 'no' });
      const long = 'x'.repeat(1_000_000);
      expect((await ask({}, 'a', long)) === `$1\r\na\r\n$1000000\r\n${long}\r\n`).to.equal(true);
      const plain = await RawClient.connect(server.port);
      plain.send(['ECHO', 'b']);
      expect(await plain.hear(7)).to.equal('$1\r\nb\r\n');
      plain.socket.destroy();
    });

    it('tells a plain client what to do, and hangs up', async () => {
      await serve();
      const plain = await RawClient.connect(server.port);
      plain.send(['ECHO', 'b'], ['ECHO', 'c']);
      expect(await plain.gone()).to.match(
        /^-ERR this port takes encrypted connections only: use TLS .*\r\n$/,
      );
    });

    it('tells a client that there are too many, so that it understands', async () => {
      await serve({}, { connectionsMax: 0 });
      expect(await ask({}, 'a', 'b')).to.equal('-ERR max number of clients reached\r\n');
    });

    it('knows servers of the cluster by the secret, and wants certificates of all others', async () => {
      await serve({ tlsClientCa: authority.files.cert });
      expect(await ask({}, 'a')).to.include('certificate required');
      const { cert, key } = new Authority(dir, 'other').sign('stranger');
      expect(await ask({ cert: readFileSync(cert), key: readFileSync(key) }, 'a')).to.not.include('$1');
      const known = { cert: readFileSync(own.cert), key: readFileSync(own.key) };
      expect(await ask(known, 'a')).to.equal('$1\r\na\r\n');
      expect(await ask(secret.dialling, 'a')).to.equal('$1\r\na\r\n');
    });

    it('forgets clients that leave before keys are agreed on', async () => {
      await serve();
      for (const hello of [[0x16], [0x16, 3, 1, 0, 5], [0x16, 0xff, 0xff, 0xff, 0xff, 0xff]]) {
        const client = await RawClient.connect(server.port);
        client.socket.end(Buffer.from(hello));
        await client.gone();
      }
    });
  });

/** The slave listens at one address and is known by another. What is sent to it passes through here. */
const [BEHIND, KNOWN] = ['127.0.0.2', '127.0.0.3'];

class Wire {
  readonly #servers: Server[] = [];
  readonly #seen: Buffer[] = [];

  pass(port: number): void {
    const server = createServer({ allowHalfOpen: true }, (socket) => {
      const onward = connectPlainly({ host: BEHIND, port, allowHalfOpen: true });
      for (const [from, to] of [
        [socket, onward],
        [onward, socket],
      ] as const)
        from
          .on('error', () => to.destroy())
          .on('data', (bytes: Buffer) => this.#seen.push(bytes))
          .pipe(to);
    });
    this.#servers.push(server.listen(port, KNOWN));
  }

  get bytes(): Buffer {
    return Buffer.concat(this.#seen);
  }

  close(): void {
    for (const server of this.#servers) server.close();
  }
}

describe('a cluster with a certificate', function () {
  const server = authority.sign('server');
  const files = ['--secret-file', secretFile, '--tls-cert', server.cert, '--tls-key', server.key];
  const users = join(dir, 'users');
  writeFileSync(
    users,
    ['default', 'app'].map((name) => `user ${name} on >${PASSWORD} ~* &* +@all\n`).join(''),
  );
  const wire = new Wire();
  const tls = { ca };
  let cluster: ClusterProcesses;
  let port: number;

  before(async () => {
    cluster = await ClusterProcesses.start({
      slaves: 1,
      slave: files,
      password: PASSWORD,
      coordination: [...files, '--users-file', users, '--replicas', '1'],
      slaveOf: (_, location) => {
        for (const at of [location.port, location.peerPort, location.readPort]) wire.pass(at);
        return ['--host', BEHIND, '--advertise', KNOWN];
      },
    });
    ({ port } = cluster.ports);
  });

  after(async () => {
    await cluster.end();
    wire.close();
  });

  it('serves the usual clients, and hides what they write', async function () {
    if (!hasTool('redis-cli')) this.skip();
    const { cert } = authority.files;
    const { stdout } = await run('redis-cli', [
      '--tls',
      '--cacert',
      cert,
      '--user',
      'app',
      '--pass',
      PASSWORD,
      '--no-auth-warning',
      '-p',
      `${port}`,
      'SET',
      'a',
      'private',
    ]);
    expect(stdout).to.equal('OK\n');

    const login = { username: 'app', password: PASSWORD };
    const single = new Redis({ host: HOST, port, tls, ...login });
    const clustered = new Cluster([{ host: HOST, port }], {
      redisOptions: { tls, ...login },
      slotsRefreshTimeout: PATIENCE_MS,
    });
    expect(await single.get('a')).to.equal('private');
    expect(await clustered.append('a', ' private')).to.equal(15);
    single.disconnect();
    clustered.disconnect();

    const other = createClient({ ...login, socket: { host: HOST, port, tls: true, ca } });
    await other.connect();
    expect(await other.get('a')).to.equal('private private');
    other.destroy();
    const others = createCluster({
      rootNodes: [{ url: `rediss://${HOST}:${port}` }],
      defaults: { ...login, socket: { tls: true, ca } },
    });
    await others.connect();
    expect(await others.get('a')).to.equal('private private');
    others.destroy();

    const own = [
      programFile('piazza-client'),
      '--connect',
      `${HOST}:${port}`,
      '--tls-ca',
      cert,
      '--user',
      'app',
      '--password',
      PASSWORD,
      'get',
      'a',
    ];
    expect((await run(process.execPath, own)).stdout).to.equal('private private');
    if (spawnSync('/usr/bin/python3', ['-c', 'import redis.cluster']).status === 0) {
      const parameters = `'${HOST}', ${port}, ssl=True, ssl_ca_certs='${cert}', username='app', password='${PASSWORD}'`;
      const reads = ['redis.Redis', 'redis.cluster.RedisCluster'].map(
        (kind) => `print(${kind}(${parameters}).get('a'))`,
      );
      const python = await run('/usr/bin/python3', ['-c', `import redis.cluster; ${reads.join('; ')}`]);
      expect(python.stdout).to.equal("b'private private'\n".repeat(2));
    }
    expect(wire.bytes.includes('private') || wire.bytes.includes(PASSWORD)).to.equal(false);
    expect(wire.bytes.length).to.be.above(1_000);
  });

  it('tells plain clients to use TLS', async () => {
    await using client = await PiazzaClient.connect({ addresses: [`${HOST}:${port}`], password: PASSWORD });
    expect(String(await client.get('a').catch((error: unknown) => error))).to.include('use TLS');
  });

  it('encrypts its pages, and lets its dashboard in', async () => {
    const place = `${HOST}:${cluster.ports.httpPort}/commands`;
    const reply = await pageAt(place, {
      isSecure: true,
      timeoutMs: PATIENCE_MS,
      json: [['SET', 'b', 'x']],
      password: PASSWORD,
    });
    expect(reply).to.equal('["OK"]');
  });

  it('does not take a stranger for its gateway', async () => {
    const stranger = new Redis({
      host: KNOWN,
      port: cluster.location('s1').port,
      tls,
      password: PASSWORD,
    });
    for (const args of [
      ['GATEWAY', '0123456789abcdef', '9', FOR_PROTOCOL],
      ['READER', FOR_PROTOCOL],
      ['SCANPART', '0', '', '9'],
    ])
      expect(String(await stranger.call('PIAZZA', ...args).catch((error: unknown) => error))).to.include(
        'only servers of this cluster may send this',
      );
    stranger.disconnect();
  });

  it('shows new clients a new certificate, and keeps the old ones', async () => {
    const serial = async (at = port): Promise<string> => {
      const socket = connect({ host: HOST, port: at, ca });
      await once(socket, 'secureConnect');
      const { serialNumber } = socket.getPeerCertificate();
      socket.destroy();
      return serialNumber;
    };
    const steady = new Redis({ host: HOST, port, tls, password: PASSWORD });
    let ends = 0;
    steady.on('close', () => (ends += 1));
    await steady.incr('count');
    const old = await serial();
    authority.sign('server');
    await until('the new one is shown', async () => {
      await steady.incr('count');
      return (await serial()) !== old;
    });
    expect(await steady.incr('count')).to.be.above(2);
    expect(ends).to.equal(0);
    expect(await serial(cluster.ports.httpPort)).to.equal(await serial());
    const notes = cluster.coordination.errors.filter((line) =>
      line.includes('are shown the new certificate'),
    );
    expect(notes.length, notes.join('\n')).to.equal(1);
    steady.disconnect();
  });
});
