/** The real graph library, in the threads and files of a real server. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { expect } from 'chai';

import { prng } from '../../../src/common/util/prng.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { newIndex } from '../../../src/slave/io/search/usearch.ts';
import { Side } from '../../benchmarks/search-side.ts';
import { type PiazzaServer, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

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

  before(async () => {
    [server] = await startPiazzaServers(1);
    side = new Side(server, server);
    const options = `TYPE FLOAT32 DIM ${DIMENSIONS} DISTANCE_METRIC L2 EF_CONSTRUCTION 64`;
    const writes = vectors.map(({ buffer }, n) =>
      encodeCommand(['HSET', `d:${n}`, 'n', `${n % 7}`, 'v', Buffer.from(buffer)]),
    );
    await side.load([{ bytes: Buffer.concat(writes), count: COUNT }]);
    await side.ask(`FT.CREATE i SCHEMA n NUMERIC v VECTOR HNSW 8 ${options}`);
    await until('a graph is mapped', async () => isMapped(), { withinMs: 60_000 });
  });

  const isMapped = (): boolean =>
    readFileSync(`/proc/${server.program.pid}/maps`, 'latin1').includes('.graph');

  after(() => server.remove());

  it('keep their recall among duplicates, under a filter and after deletions', async () => {
    expect(await recallOf('*')).to.be.above(0.99);
    expect(await recallOf('@n:[0 3]')).to.be.above(0.99);
    await side.ask(`DEL ${Array.from({ length: 700 }, (_, n) => `d:${n}`).join(' ')}`);
    expect(await recallOf('*')).to.be.above(0.99);
  });

  it('are loaded after a kill, and unmapped and deleted with their index', async () => {
    const files = graphFiles();
    await until('the graph is saved', async () => isListed(files[0]), { withinMs: 60_000 });
    await server.kill();
    await server.start();
    await until('the graph is mapped again', async () => isMapped());
    expect(graphFiles()).to.deep.equal(files);
    expect(await recallOf('*')).to.be.above(0.99);
    await side.ask('FT.DROPINDEX i');
    await until('the graph is gone', async () => !isMapped() && graphFiles().length === 0);
  });

  function isListed(graph: string): boolean {
    const folder = join(server.dir, 'piazza-server/slave/indexes');
    const manifests = readdirSync(folder).filter((name) => name.startsWith('manifest'));
    return (
      manifests.length === 1 && readFileSync(join(folder, manifests[0]), 'latin1').includes(basename(graph))
    );
  }
});
