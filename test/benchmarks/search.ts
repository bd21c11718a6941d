/**
 * Search at one `piazza-server`, beside an empty server on this machine that has RediSearch and JSON.
 *
 *   npm run bench -- search [--beside PORT] [--documents 100000] [--dimensions 128] [--checkpoints 100000]
 *                           [--seconds 2] [--rounds 3] [--only 'tag|vectors'] [--only-beside 'documents|SET']
 *                           [--pictures] [--vector-sets] [--warming-seconds 15]
 *
 * Each phase has a new `piazza-server`, and empties the other server at its end. `--only` chooses rows, and `--only-beside` those
 * of them that the other server gets. The servers take turns: after a warm-up, a row's seconds are divided among
 * its rounds, of which the median is shown. µs: the server's processor time for one operation.
 *
 * `--pictures` takes real vectors of 784 dimensions, from Debian's `dataset-fashion-mnist`. With `--vector-sets`, the other
 * server is a Redis 8, and gets the vectors by `VADD` and `VSIM`.
 */
import { parseArgs } from 'node:util';

import { below, prng } from '../../src/common/util/prng.ts';
import { HOST } from '../support/processes/cluster-processes.ts';
import { startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { until } from '../support/processes/program.ts';
import { type Asker, closedLoad, type Rate } from './closed-load.ts';
import { percentile } from './open-load.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';
import {
  type Batch,
  checkpointsOf,
  DOCUMENT_QUERIES,
  DOCUMENTS_INDEX,
  documentsOf,
  madeVectors,
  pictures,
  SETS,
  STEPS_PER_THREAD,
  type Vectors,
  vectorSetOf,
  vectorsIndexOf,
  type VectorSource,
  vectorsOf,
} from './search-data.ts';
import { Side } from './search-side.ts';
import { WARMING_OPTION, warmUp } from './warming.ts';

const { values } = parseArgs({
  options: {
    beside: { type: 'string' },
    documents: { type: 'string', default: '100000' },
    dimensions: { type: 'string', default: '128' },
    checkpoints: { type: 'string', default: '100000' },
    seconds: { type: 'string', default: '2' },
    rounds: { type: 'string', default: '3' },
    only: { type: 'string', default: '' },
    'only-beside': { type: 'string', default: '' },
    pictures: { type: 'boolean', default: false },
    'vector-sets': { type: 'boolean', default: false },
    ...WARMING_OPTION,
  },
});

const DOCUMENTS = Number(values.documents);
const ROUNDS = Number(values.rounds);
const ROUND_MS = (1_000 * Number(values.seconds)) / ROUNDS;
const SEARCHERS = 8;
const WRITERS = 50;

type Figures = Readonly<Record<string, number>>;

/** By row and figure: the samples of Piazza, and those of the other server. */
const data: Record<string, Record<string, number[][]>> = {};

function note(row: string, side: Side, figures: Figures): void {
  for (const [name, value] of Object.entries(figures))
    ((data[row] ??= {})[name] ??= [[], []])[side.server ? 0 : 1].push(value);
}

const isChosen = (row: string): boolean => new RegExp(values.only).test(row);
const isChosenBeside = (row: string): boolean => isChosen(row) && new RegExp(values['only-beside']).test(row);

const sidesFor = (row: string, sides: readonly Side[]): readonly Side[] =>
  sides.filter(({ server }) => (server ? isChosen(row) : isChosenBeside(row)));

const waitsOf = (waits: number[]): Figures => ({
  'GET meanwhile, p99 in ms': percentile(waits, 0.99),
  'GET meanwhile, longest in ms': spreadOf(waits).max,
});

async function rateOf(side: Side, askers: readonly Asker[]): Promise<Figures> {
  let count = 0;
  const counted = askers.map(({ ask, end }) => ({ end, ask: () => ask().then(() => (count += 1)) }));
  const before = await side.processorMs();
  const { perSecond, p99 } = await closedLoad(counted, ROUND_MS);
  const micros = (1_000 * ((await side.processorMs()) - before)) / count;
  return { 'a second': perSecond, µs: micros, 'p99 in ms': p99 };
}

type Rows = Readonly<Record<string, (side: Side) => Promise<Figures>>>;

async function interleave(sides: readonly Side[], rows: Rows): Promise<void> {
  const turns = Object.keys(rows).flatMap((row) => sidesFor(row, sides).map((side) => ({ row, side })));
  for (const side of sides) {
    const own = turns
      .filter((turn) => turn.side === side)
      .map(
        ({ row }) =>
          () =>
            rows[row](side),
      );
    await warmUp(own, values['warming-seconds']);
  }
  for (let round = 0; round < ROUNDS; round += 1)
    for (const { row, side } of turns) note(row, side, await rows[row](side));
}

async function timeOf(side: Side, count: number, work: () => Promise<unknown>): Promise<Figures> {
  const before = await side.processorMs();
  const began = performance.now();
  await work();
  const seconds = (performance.now() - began) / 1_000;
  await side.untilIdle();
  const micros = (1_000 * ((await side.processorMs()) - before)) / count;
  const memory = (await side.memoryBytes()) / 1e6;
  return { seconds, 'a second': count / seconds, µs: micros, 'memory in MB': memory };
}

async function load(
  sides: readonly Side[],
  index: string,
  batches: readonly Batch[],
  count: number,
): Promise<void> {
  for (const side of sides) {
    progress(`loading ${index} at ${side.host}:${side.port}`);
    const work = (): Promise<void> => side.load(batches).then(() => side.untilSearchable(index, count));
    note(`${index}: loading`, side, await timeOf(side, count, work));
  }
}

/** Kills the server once it has saved its indexes. The times count from the start of the next process. */
async function restart(side: Side, index: string): Promise<void> {
  const row = `${index}: start`;
  if (side.server === undefined || !isChosen(row)) return;
  await side.untilSaved();
  await side.server.kill();
  const began = performance.now();
  const seconds = (): number => (performance.now() - began) / 1_000;
  await side.server.start();
  await until('answering', () => side.ask('GET bystander').then(Boolean));
  note(row, side, { 'seconds until GET': seconds() });
  const waits = await side.waitsDuring(() => side.untilSearchable(index, DOCUMENTS));
  note(row, side, {
    'seconds until a search': seconds(),
    µs: (1_000 * (await side.processorMs())) / DOCUMENTS,
    'memory in MB': (await side.memoryBytes()) / 1e6,
    ...waitsOf(waits),
  });
}

const QUERY_ROWS: Rows = Object.fromEntries(
  Object.entries(DOCUMENT_QUERIES).map(([name, queries]) => [
    `documents: ${name}`,
    (side: Side) => rateOf(side, side.askers(queries, SEARCHERS)),
  ]),
);

async function measureDocuments(sides: readonly Side[]): Promise<void> {
  for (const side of sides) await side.ask(DOCUMENTS_INDEX);
  await load(sides, 'documents', documentsOf(DOCUMENTS), DOCUMENTS);
  await interleave(sides, QUERY_ROWS);
  await restart(sides[0], 'documents');
  // The other server cannot be restarted from here, so both also index the documents that they have.
  for (const side of sidesFor('documents: FT.CREATE', sides)) {
    await side.ask('FT.DROPINDEX documents');
    await side.untilIdle();
    const work = (): Promise<void> =>
      side.ask(DOCUMENTS_INDEX).then(() => side.untilSearchable('documents', DOCUMENTS));
    note('documents: FT.CREATE', side, await timeOf(side, DOCUMENTS, work));
  }
}

async function recallOf(side: Side, { queries, nearest }: Vectors): Promise<number> {
  let hits = 0;
  for (const [at, query] of queries.entries())
    hits += (await side.listOf(query)).filter((key) => nearest[at].includes(String(key))).length;
  return hits / nearest.flat().length;
}

const newVectors = (): VectorSource =>
  values.pictures ? pictures() : madeVectors(Number(values.dimensions));

async function loadVectors(side: Side, vectors: Vectors, dimensions: number): Promise<Vectors> {
  if (side.server === undefined && values['vector-sets']) {
    const set = vectorSetOf(DOCUMENTS, newVectors());
    note('vectors: loading', side, await timeOf(side, DOCUMENTS, () => side.load(set.batches)));
    return { ...vectors, ...set };
  }
  await side.ask(vectorsIndexOf(dimensions));
  await load([side], 'vectors', vectors.batches, DOCUMENTS);
  if (side.server) note('vectors: graphs', side, await timeOf(side, DOCUMENTS, () => side.untilSaved()));
  return vectors;
}

async function measureVectors(sides: readonly Side[]): Promise<void> {
  const row = 'vectors: nearest';
  const source = newVectors();
  const vectors = vectorsOf(DOCUMENTS, source);
  const loaded = new Map<Side, Vectors>();
  for (const side of sides) loaded.set(side, await loadVectors(side, vectors, source.dimensions));
  const askersOf = (side: Side): readonly Asker[] => side.askers(loaded.get(side).queries, SEARCHERS);
  await interleave(sides, { [row]: (side) => rateOf(side, askersOf(side)) });
  for (const side of sidesFor(row, sides)) {
    const work = (): Promise<Rate> => closedLoad(askersOf(side), ROUNDS * ROUND_MS);
    const recall = await recallOf(side, loaded.get(side));
    note(row, side, { recall, ...waitsOf(await side.waitsDuring(work)) });
  }
  await restart(sides[0], 'vectors');
  note('vectors: start', sides[0], await rateOf(sides[0], askersOf(sides[0])));
}

const SET_ROWS: Rows = {
  'SET: no index': (side) => rateOf(side, side.askers(SETS, WRITERS)),
  'SET: index on another prefix': async (side) => {
    await side.ask(DOCUMENTS_INDEX);
    await side.untilSearchable('documents', 0);
    return rateOf(side, side.askers(SETS, WRITERS)).finally(() => side.ask('FT.DROPINDEX documents'));
  },
};

async function measureCheckpoints(sides: readonly Side[]): Promise<void> {
  const { RedisSaver } = await import('@langchain/langgraph-checkpoint-redis');
  const count = Number(values.checkpoints);
  const savers = await Promise.all(
    sides.map(({ host, port }) => RedisSaver.fromUrl(`redis://${host}:${port}`)),
  );
  const random = prng(5);
  const resume = async (side: Side): Promise<void> => {
    const thread = `thread${below(random, Math.ceil(count / STEPS_PER_THREAD))}`;
    const tuple = await savers[sides.indexOf(side)].getTuple({ configurable: { thread_id: thread } });
    if (tuple?.pendingWrites?.length !== 1) throw new Error(`${thread} was not resumed`);
  };
  await load(sides, 'checkpoints', checkpointsOf(count), count);
  await interleave(sides, {
    'checkpoints: resume': (side) => rateOf(side, [{ ask: () => resume(side), end: () => undefined }]),
  });
  await Promise.all(savers.map((saver) => saver.end()));
}

const beside = values.beside === undefined ? [] : [new Side({ host: HOST, port: Number(values.beside) })];

async function runPhase(
  rows: readonly string[],
  measure: (sides: readonly Side[]) => Promise<void>,
): Promise<void> {
  if (!rows.some(isChosen)) return;
  const [server] = await startPiazzaServers(1);
  const sides = [new Side(server, server), ...(rows.some(isChosenBeside) ? beside : [])];
  try {
    for (const side of sides) await side.ask('SET bystander value');
    await measure(sides);
  } finally {
    await server.remove();
    for (const side of beside) await side.ask('FLUSHALL');
  }
}

const indexesAt = async (side: Side): Promise<readonly unknown[]> =>
  values['vector-sets'] ? [] : side.listOf('FT._LIST');

for (const side of beside)
  if ((await side.ask('INFO keyspace')).includes('keys=') || (await indexesAt(side)).length > 0)
    throw new Error(`the server at port ${side.port} is not empty, and this benchmark would flush it`);

const { documents, dimensions, checkpoints } = values;
const facts = { ...machineFacts(), documents, dimensions, checkpoints };
await runPhase(
  ['documents: loading', ...Object.keys(QUERY_ROWS), 'documents: start', 'documents: FT.CREATE'],
  measureDocuments,
);
await runPhase(['vectors: loading', 'vectors: nearest', 'vectors: start'], measureVectors);
await runPhase(Object.keys(SET_ROWS), (sides) => interleave(sides, SET_ROWS));
await runPhase(['checkpoints: loading', 'checkpoints: resume'], measureCheckpoints);

function medianOf(samples: readonly number[]): string {
  const { median } = spreadOf(samples);
  if (samples.length === 0) return '';
  return median >= 100 ? median.toFixed(0) : median.toPrecision(3);
}

const lines = Object.entries(data).flatMap(([row, figures]) =>
  Object.entries(figures).map(([name, sides], at) => [at === 0 ? row : '', name, ...sides.map(medianOf)]),
);
publish({
  name: 'search',
  title: 'Search',
  facts,
  text: table([['row', 'figure', 'Piazza', 'beside'], ...lines]),
  data,
});
