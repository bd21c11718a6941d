/** The real graph library, in the threads and files of a real server. */
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { prng } from '../../../../src/common/util/prng.ts';
import { encodeCommand } from '../../../../src/redis/resp/writer.ts';
import { VECTOR_OVERHEAD_BYTES } from '../../../../src/redis/search/vectors/field-graphs.ts';
import { newIndex } from '../../../../src/slave/io/search/usearch.ts';
import { Side } from '../../../benchmarks/search-side.ts';
import { bundledProgram } from '../../../support/processes/bundled-program.ts';
import { standardFilesOf } from '../../../support/processes/descriptors.ts';
import { type PiazzaServer, startPiazzaServers } from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';
import { toolOutput } from '../../../support/processes/tools.ts';

const COUNT = 12_000;
const DIMENSIONS = 16;
const COPIES = 200;

/** Every third vector is one of `COPIES` equal ones, and every third nearly equal to as many. */
function vectorsOf(): readonly Float32Array[] {
  const random = prng(1);
  const draw = (): Float32Array => new Float32Array(DIMENSIONS).map(() => random.next());
  const originals = Array.from({ length: (2 * COUNT) / 3 / COPIES + 2 }, draw);
  return Array.from({ length: COUNT }, (_, n) => {
    const original = originals[2 * (n % Math.floor(originals.length / 2)) + (n % 3 === 1 ? 1 : 0)];
    if (n % 3 === 0) return draw();
    return n % 3 === 1 ? original : original.map((value) => value + random.next() / 1e4);
  });
}

describe('the graph library', () => {
  it('compares codes as they are', () => {
    const codes = new Int8Array(32).fill(-127);
    const distances = [false, true].map((isIp) => {
      const index = newIndex({ width: 32, isIp, m: 2, efConstruction: 1 });
      index.add(BigUint64Array.of(7n), codes, 1);
      return index.search(new Int8Array(32).fill(3), 1, 1)[1][0];
    });
    expect(distances).to.deep.equal([32 * 130 ** 2, 1 + 32 * 127 * 3]);
  });

  describe('in a process with few descriptors', () => {
    let report: {
      outcomes: Record<string, string>;
      count: number;
      fileBytes: number;
      openBytes: number;
      closedBytes: number;
    };

    before(async () => {
      const child = [process.execPath, await bundledProgram('test/deep/system/search/graph-child.ts')];
      const folder = mkdtempSync(join(tmpdir(), 'piazza-graphs-'));
      report = JSON.parse(await toolOutput('sh', ['-c', 'ulimit -n 100; exec "$@"', 'sh', ...child, folder]));
    });

    it('closes no descriptor of others, whatever fails', () => {
      const done = Object.keys(report.outcomes).filter((name) => report.outcomes[name] !== 'CacheFailure');
      expect(done.map((name) => `${name}: ${report.outcomes[name]}`)).to.deep.equal([
        'closing: done',
        'a graph without vectors: done',
        'closing without a free descriptor: done',
        "another user's file: done",
      ]);
    });

    it('takes no more memory than is counted, and frees most of it when a graph is closed', () => {
      const { count, fileBytes, openBytes, closedBytes } = report;
      const noiseBytes = 1 << 19;
      expect(openBytes).to.be.within(fileBytes, fileBytes + count * VECTOR_OVERHEAD_BYTES + noiseBytes);
      expect(closedBytes).to.be.below(openBytes / 3);
    });
  });
});

describe('vector graphs at a real server', () => {
  const vectors = vectorsOf();
  let server: PiazzaServer;
  let side: Side;

  const graphFiles = (): readonly string[] =>
    readdirSync(join(server.dir, 'piazza-server/slave'), { recursive: true, encoding: 'utf8' }).filter(
      (name) => name.endsWith('.graph'),
    );

  /** The share of the results that are as near as the tenth of an exact search. */
  async function recallOf(filter: string): Promise<number> {
    const distancesOf = async (vector: Float32Array, options: string): Promise<number[]> => {
      const query = `(${filter})=>[KNN 10 @v $q ${options} AS d]`;
      const rest = ['PARAMS', '2', 'q', Buffer.from(vector.buffer), 'RETURN', '1', 'd', 'DIALECT', '2'];
      const reply = await side.listOf(encodeCommand(['FT.SEARCH', 'i', query, ...rest]));
      return reply.filter(Array.isArray).map(([, distance]) => Number(String(distance)));
    };
    let hits = 0;
    for (const vector of vectors.slice(0, 45)) {
      const target = vector.map((value) => value + 0.01);
      const last = Math.max(...(await distancesOf(target, 'EF_RUNTIME 100000')));
      hits += (await distancesOf(target, '')).filter((distance) => distance <= last).length;
    }
    return hits / 450;
  }

  function write(prefix: string, some: readonly Float32Array[]): Promise<void> {
    const writes = some.map(({ buffer }, n) =>
      encodeCommand(['HSET', `${prefix}:${n}`, 'n', `${n % 7}`, 'v', Buffer.from(buffer)]),
    );
    return side.load([{ bytes: Buffer.concat(writes), count: some.length }]);
  }

  function createIndex(name: string, efConstruction: number): Promise<Buffer> {
    const options = `TYPE FLOAT32 DIM ${DIMENSIONS} DISTANCE_METRIC L2 EF_CONSTRUCTION ${efConstruction}`;
    return side.ask(`FT.CREATE ${name} SCHEMA n NUMERIC v VECTOR HNSW 8 ${options}`);
  }

  function isListed(graph: string): boolean {
    const folder = join(server.dir, 'piazza-server/slave/indexes');
    const manifests = readdirSync(folder).filter((name) => name.startsWith('manifest'));
    return (
      manifests.length === 1 && readFileSync(join(folder, manifests[0]), 'latin1').includes(basename(graph))
    );
  }

  /** A graph is open before the manifest lists it. */
  const untilGraphs = (count: number): Promise<void> =>
    until(`${count} graphs are open`, () => graphFiles().filter(isListed).length === count, {
      now: () => `${graphFiles().join()} ${server.program.tail}`,
    });

  before(async () => {
    [server] = await startPiazzaServers(1);
    side = new Side(server, server);
    await write('d', vectors);
    await createIndex('i', 64);
    await untilGraphs(1);
  });

  after(() => server.remove());

  it('keep their recall among duplicates, under a filter and after deletions', async () => {
    expect(await recallOf('*')).to.be.above(0.99);
    expect(await recallOf('@n:[0 3]')).to.be.above(0.99);
    await side.ask(`DEL ${Array.from({ length: 700 }, (_, n) => `d:${n}`).join(' ')}`);
    expect(await recallOf('*')).to.be.above(0.99);
  });

  it('are loaded after a kill, and deleted with their index', async () => {
    const files = graphFiles();
    await server.kill();
    await server.start();
    // A build begins only after the loaded graphs are open, and a graph that does not open is built anew.
    await createIndex('later', 4);
    await untilGraphs(2);
    expect(graphFiles()).to.include.members(files);
    expect(await recallOf('*')).to.be.above(0.99);
    await side.ask('FT.DROPINDEX later');
    await until('the graph is gone', () => graphFiles().join() === files.join());
  });

  it('leave the log alone when they are dropped and replaced', async () => {
    await createIndex('dropped', 4);
    await untilGraphs(2);
    await side.ask('FT.DROPINDEX dropped');
    for (const value of ['x'.repeat(1 << 20), 'small']) await side.ask(`SET k ${value}`);
    await until('the graph is gone', () => graphFiles().length === 1);
    await write('more', vectors.slice(0, 300));
    await until('its successor is written', () => graphFiles().length === 2);
    await createIndex('next', 4);
    await untilGraphs(2);
    await side.ask('SET k last');
    expect(standardFilesOf(server.program.pid)[0]).to.equal('/dev/null');
  });

  it("give nobody another client's messages when they are dropped", async () => {
    const [admin, subscriber] = [0, 1].map(
      () => new Redis(server.port, server.host, { lazyConnect: true, retryStrategy: () => undefined }),
    );
    await admin.config('SET', 'requirepass', 'secret');
    await admin.call('FT.DROPINDEX', 'next');
    subscriber.options.password = 'secret';
    await subscriber.subscribe('news');
    await admin.call('FT.DROPINDEX', 'i');
    const stranger = connect(server.port, server.host);
    await once(stranger, 'connect');
    const heard = Promise.race([once(subscriber, 'message'), once(stranger, 'data')]);
    await admin.publish('news', 'private');
    expect(await heard).to.deep.equal(['news', 'private']);
    expect(standardFilesOf(server.program.pid)[0]).to.equal('/dev/null');
    for (const client of [admin, subscriber]) client.disconnect();
    stranger.destroy();
  });
});
