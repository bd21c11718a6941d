/** The coordination server as a process: slaves made of a link and a datagram socket, kills, and restarts. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { epoch } from '../../../../src/common/ids.ts';
import { dialLink } from '../../../../src/common/io/link.ts';
import { seal } from '../../../../src/common/store/sealed.ts';
import { openDiskStore } from '../../../../src/storage/io/disk-store.ts';
import {
  decodeKeyRanges,
  decodeRing,
  decodeStatus,
  decodeWhere,
  type Status,
} from '../../../../src/common/message/admin.ts';
import { hex, LinkSlave, until } from '../../../support/fakes/link-slave.ts';
import { PATIENCE_MS } from '../../../support/processes/program.ts';
import { Spawned } from '../../../support/processes/spawned.ts';

const HOST = '127.0.0.1';

/** A failure timeout that ends in no test. */
const ENDLESS_MS = 60_000;

describe('the coordination server', () => {
  let dir = '';
  const servers: Spawned[] = [];
  const slaves: LinkSlave[] = [];
  const clients: Redis[] = [];

  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'piazza-coordination-'));
  });

  afterEach(async () => {
    for (const client of clients.splice(0)) client.disconnect();
    await Promise.all(slaves.splice(0).map((slave) => slave.end()));
    for (const server of servers) server.kill('SIGKILL');
    await Promise.all(servers.splice(0).map(({ ended }) => ended));
    await rm(dir, { recursive: true, force: true });
  });

  /** An option given twice is an error: these are the defaults of this test, as far as it does not choose others. */
  function spawned(chosen: Readonly<Record<string, string | number>> = {}): Spawned {
    const defaults = {
      port: 0,
      dir: join(dir, 'coordination'),
      partitions: 16,
      heartbeat: 50,
      window: 3_000,
      promise: 100,
      'request-timeout': 10_000,
      // These slaves report no size, and would be awaited for a minute.
      'rejoin-grace': 2_000,
    };
    const args = Object.entries({ ...defaults, ...chosen }).flatMap(([option, value]) => [
      `--${option}`,
      `${value}`,
    ]);
    const server = new Spawned('dist/coordination/main.js', args);
    servers.push(server);
    return server;
  }

  async function portsOf(server: Spawned): Promise<{ port: number; peerPort: number; httpPort: number }> {
    const [, port, peerPort, httpPort] =
      /port=(\d+) peer-port=(\d+) http-port=(\d+)/.exec(await server.line('ready ')) ?? [];
    return { port: Number(port), peerPort: Number(peerPort), httpPort: Number(httpPort) };
  }

  async function started(chosen: Readonly<Record<string, string | number>> = {}) {
    const server = spawned(chosen);
    const ports = await portsOf(server);
    const page = async (path: string): Promise<{ status: number; text: string }> => {
      const response = await fetch(`http://${HOST}:${ports.httpPort}${path}`);
      return { status: response.status, text: await response.text() };
    };
    const status = async (): Promise<Status> => decodeStatus((await page('/status')).text) as Status;
    return { server, ...ports, page, status };
  }

  function slave(id: string): LinkSlave {
    const made = new LinkSlave(id);
    slaves.push(made);
    return made;
  }

  const stageOf = (status: Status, id: string): string | undefined =>
    status.slaves.find((one) => one.id === id)?.state;

  const isHealthy = (status: () => Promise<Status>) => async () => (await status()).state === 'healthy';

  it('gives the first slave everything, after it has listened for a window', async () => {
    const { peerPort, status } = await started({ replicas: 1 });
    const s1 = slave('s1');
    const reply = await s1.join(peerPort);
    expect(reply.kind).to.equal('registered');
    await until(
      () => s1.view?.configurations.every(({ members }) => members[0]?.store === s1.store) === true,
    );
    await until(isHealthy(status));
    expect((await status()).slaves[0]).to.deep.include({
      id: 's1',
      state: 'alive',
      own: { partitions: 16, keys: 0 },
    });
  });

  it('brings in a second slave, copies first', async () => {
    const { peerPort, status, server } = await started();
    const [s1, s2] = [slave('s1'), slave('s2')];
    await s1.join(peerPort);
    await until(() => (s1.view?.epoch ?? 0) > 0);
    await until(async () => (await status()).state === 'degraded');
    await s2.join(peerPort);
    await until(isHealthy(status));
    const { slaves: found } = await status();
    expect(found.map(({ own, previous }) => own.partitions + previous.partitions)).to.deep.equal([16, 16]);
    await until(() => server.errors.some((line) => line.includes('the cluster is healthy')));
  });

  it('copies what is opened late, too', async () => {
    const { peerPort, status } = await started();
    const [s1, s2] = [slave('s1'), slave('s2')];
    s1.opensAfterMs = 300;
    await s1.join(peerPort);
    await until(() => (s1.view?.epoch ?? 0) > 0);
    await s2.join(peerPort);
    await until(isHealthy(status));
  });

  it('declares a slave dead at once whose process is gone, without waiting for the failure timeout', async () => {
    const { server, peerPort, status } = await started({ window: ENDLESS_MS });
    const [s1, s2] = [slave('s1'), slave('s2')];
    await Promise.all([s1.join(peerPort), s2.join(peerPort)]);
    await until(isHealthy(status));
    await s2.die();
    await until(async () => stageOf(await status(), 's2') === 'dead');
    await until(async () => (await status()).state === 'degraded');
    expect(await server.error('s2 declared dead')).to.include('s2 declared dead: its process has exited');
    expect(s1.view?.configurations.every(({ members }) => members.length === 1)).to.equal(true);
  });

  it('is the same cluster, with the same epochs, after a kill -9', async () => {
    // The slaves come back only after the test has looked around, and no window is to end meanwhile.
    const window = ENDLESS_MS;
    const first = await started({ window });
    const [s1, s2] = [slave('s1'), slave('s2')];
    await Promise.all([s1.join(first.peerPort), s2.join(first.peerPort)]);
    await until(isHealthy(first.status));
    const { epoch: before } = await first.status();
    const { clusterId } = s1;
    first.server.kill('SIGKILL');
    await first.server.ended;

    const second = await started({ window, partitions: 32 });
    expect(await second.server.error('created with')).to.match(
      /created with --partitions 16, which cannot be changed: 32 is ignored/,
    );
    expect((await second.status()).epoch).to.equal(before);
    await Promise.all([s1.join(second.peerPort), s2.join(second.peerPort)]);
    await until(isHealthy(second.status));
    expect([s1.clusterId, s2.clusterId]).to.deep.equal([clusterId, clusterId]);
    // The slaves are the same starts that they were: nobody had to be fenced.
    expect((await second.status()).epoch).to.equal(before);
  });

  it('turns away a store of another cluster, for good', async () => {
    const { peerPort } = await started();
    const reply = await slave('s1').join(peerPort, { clusterId: hex(16) });
    expect(reply).to.deep.include({ kind: 'refused', isFinal: true });
  });

  it('stops when a slave knows of more than its metadata log does', async () => {
    const { peerPort, server } = await started();
    const s1 = slave('s1');
    await s1.join(peerPort);
    await s1.die();
    void s1.join(peerPort, { epoch: epoch(1_000_000) }).catch(() => undefined);
    expect((await server.ended).status).to.equal(1);
    expect(server.errors.at(-1)).to.match(/this metadata log ends at \d+: it is stale/);
    // Nobody answers it any more: its waiting ends here.
    s1.heard.push({ kind: 'refused', why: 'the server is gone', isFinal: true });
  });

  it('cuts whoever it cannot understand, and goes on', async () => {
    const { peerPort, page, status, server } = await started({ replicas: 1 });
    const [s1, stranger] = [slave('s1'), slave('s2')];
    await s1.join(peerPort);
    await stranger.join(peerPort);
    stranger.send(Buffer.from('\x01what is this'));
    await until(() => !stranger.isLinked);
    expect(s1.isLinked).to.equal(true);
    expect((await page('/metrics')).text).to.match(/piazza_control_frames_malformed_total 1\n/);
    expect(server.errors.filter((line) => line.includes('its connection was closed'))).to.have.lengthOf(1);
    expect((await stranger.join(peerPort)).kind).to.equal('registered');
    await until(isHealthy(status));
  });

  it('lets nobody stay connected who does not register', async () => {
    const { peerPort } = await started();
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- The time to register has a lower bound.
    const before = performance.now();
    await new Promise<void>((resolve, reject) => {
      const handler = { frames: () => undefined, closed: () => resolve() };
      dialLink({ host: HOST, port: peerPort, timeoutMs: PATIENCE_MS, handler: () => handler }).catch(reject);
    });
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- The time to register has a lower bound.
    expect(performance.now() - before).to.be.above(4_500);
  });

  it('says over HTTP how things are', async () => {
    const { peerPort, page, status } = await started({ replicas: 1 });
    expect(await page('/healthz')).to.deep.equal({ status: 200, text: 'ok\n' });
    expect(await page('/readyz')).to.deep.equal({
      status: 503,
      text: 'unavailable: no slave has joined yet\n',
    });
    await slave('s1').join(peerPort);
    await until(isHealthy(status));
    expect((await page('/readyz')).status).to.equal(200);
    expect((await page('/')).text).to.match(/^healthy {2}reads and writes go on\nwarning +versions: /);
    expect((await status()).coordination?.pid).to.be.a('number');
    const { text } = await page('/metrics');
    expect(text).to.match(/piazza_slaves\{stage="alive"\} 1\n/);
    expect(text).to.match(/piazza_partitions 16\n/);
    expect(text).to.match(/piazza_heartbeats_total [1-9]/);
  });

  it('says over RESP how things are', async () => {
    const { port, peerPort, status } = await started({ replicas: 1 });
    await slave('s1').join(peerPort);
    await until(isHealthy(status));
    const client = new Redis({ host: HOST, port, maxRetriesPerRequest: 1 });
    clients.push(client);
    const ask = async (...args: readonly string[]): Promise<string> =>
      String(await client.call('PIAZZA', ...args));
    expect(decodeStatus(await ask('STATUS'))?.state).to.equal('healthy');
    expect(decodeWhere(await ask('WHERE', 'colour'))).to.deep.include({
      key: 'colour',
      owner: 's1',
      copies: [],
    });
    expect(decodeKeyRanges(await ask('KEYRANGE'))).to.have.lengthOf(1);
    expect(decodeKeyRanges(await ask('KEYRANGE_READ'))).to.have.lengthOf(1);
    expect(decodeRing(await ask('RING'))?.owners).to.deep.equal(Array.from({ length: 16 }, () => 0));
    expect(await client.info('piazza')).to.include('piazza_state:healthy');
    const complaint = await ask('WHERE').catch(String);
    expect(complaint).to.include("wrong number of arguments for 'piazza|where' command");
  });

  it('stops when asked to, and is found again as it was', async () => {
    const first = await started({ replicas: 1 });
    const s1 = slave('s1');
    await s1.join(first.peerPort);
    await until(isHealthy(first.status));
    const { epoch: before } = await first.status();
    first.server.kill('SIGTERM');
    expect(await first.server.ended).to.deep.equal({ status: 0, signal: undefined });
    const second = await started({ replicas: 1 });
    expect((await second.status()).epoch).to.equal(before);
  });

  describe('does not start, and says in one line what to do,', () => {
    async function expectRefusal(server: Spawned, line: RegExp): Promise<void> {
      expect((await server.ended).status).to.equal(1);
      expect(server.lines).to.deep.equal([]);
      expect(server.errors).to.have.lengthOf(1);
      expect(server.errors[0]).to.match(line);
    }

    it('when its directory is in use', async () => {
      await started();
      await expectRefusal(
        spawned(),
        /is in use by process \d+: stop that process, or choose another directory with --dir/,
      );
    });

    it('when its directory cannot be made', async () => {
      await expectRefusal(
        spawned({ dir: '/dev/null/below' }),
        /choose a directory that this user can write to with --dir/,
      );
    });

    it("when its directory is a slave's", async () => {
      await put(join(dir, 'coordination'), 'i', 'the identity of a store');
      await expectRefusal(
        spawned(),
        /holds something other than the metadata log of a cluster: choose another directory/,
      );
    });

    it('when its metadata log is damaged', async () => {
      await put(join(dir, 'coordination'), 'm', 'not what was sealed');
      await expectRefusal(
        spawned(),
        /is damaged \(the head of the metadata log does not match its checksum\)\. Start this server with an empty directory, .* Never put an old version/,
      );
    });

    it('when its metadata log is from a later version, which it leaves as it is', async () => {
      const later = seal({ format: 99, clusterId: 'c' });
      await put(join(dir, 'coordination'), 'm', later);
      for (let attempt = 1; attempt <= 2; attempt += 1)
        await expectRefusal(
          spawned(),
          /was written by a later version of Piazza \(format 99\), and this one reads up to format \d+: start that version/,
        );
    });

    it('when a port is taken', async () => {
      const { port } = await started();
      const taken = spawned({ dir: join(dir, 'other'), port, 'peer-port': 0, 'http-port': 0 });
      expect((await taken.ended).status).to.equal(1);
      expect(taken.errors.at(-1)).to.match(
        /port \d+ is already in use on 127.0.0.1: .* choose another with --port/,
      );
      expect(taken.lines).to.deep.equal([]);
      // No cluster is left behind, whose settings would be in force from now on.
      const next = await started({ dir: join(dir, 'other'), partitions: 8 });
      expect(next.server.errors.join()).to.not.include('is ignored');
    });
  });
});

async function put(dir: string, key: string, value: string | Buffer): Promise<void> {
  const store = openDiskStore({
    dir,
    durability: 'fsync',
    onFailure: (error) => {
      throw error;
    },
  });
  await new Promise<void>((done) => {
    store.commit(
      [{ kind: 'put', key: Buffer.from(key), value: typeof value === 'string' ? Buffer.from(value) : value }],
      done,
    );
  });
  await store.close();
}
