/**
 * The processor time of every command, on small and on large values, at one server and at a ring, beside Redis 8.
 *
 *   npm run bench -- commands [--only '^Z|SCAN'] [--size large] [--shape server] [--seed 1] [--rounds 3] [--ms 60] [--beside COMMIT]
 *
 * One client sends 64 commands at a time. The stores take turns in each work, after a longer turn that warms them up, and the
 * median counts. Redis flushes its append-only file before it replies. The report is sorted by the gap.
 */
import { parseArgs } from 'node:util';

import { commandOf } from '../../src/redis/commands/registry.ts';
import { ClusterProcesses, HOST } from '../support/processes/cluster-processes.ts';
import { PRESENT_BUILD, useBuild } from '../support/processes/earlier-builds.ts';
import { startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { redis8, startServer } from '../support/processes/real-redis.ts';
import { Data, isSized, type Size } from './commands/data.ts';
import { type Row, textOf } from './commands/gaps.ts';
import { type Servers, Side } from './commands/side.ts';
import { type Work, WORKS } from './commands/works.ts';
import { buildOf } from './everyday-contenders.ts';
import { machineFacts, progress, publish, spreadOf } from './report.ts';

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    size: { type: 'string', multiple: true, default: ['small', 'large'] },
    shape: { type: 'string', multiple: true, default: ['server', 'ring'] },
    seed: { type: 'string', default: '1' },
    rounds: { type: 'string', default: '3' },
    ms: { type: 'string', default: '60' },
    beside: { type: 'string' },
  },
});

/** V8 compiles a command's code during its first few hundred milliseconds. */
const WARMING_MS = 400;
/** The code that all commands share takes longer, above all in the four processes of a ring. */
const SHARED_WARMING_MS = 8_000;
const DURABLE = ['--appendonly', 'yes', '--appendfsync', 'always', '--auto-aof-rewrite-percentage', '0'];

async function oneServer(build: string): Promise<Servers> {
  useBuild(build);
  const [server] = await startPiazzaServers(1);
  return { host: server.host, port: server.port, pids: [server.program.pid], end: () => server.remove() };
}

const STORES: Record<string, () => Promise<Servers>> = {
  async redis() {
    const { program } = redis8();
    if (program === undefined) throw new Error('this needs Redis 8, on the PATH or in REDIS_8_SERVER');
    const redis = await startServer(program, ...DURABLE);
    return { host: HOST, port: redis.port, pids: [redis.pid], end: () => redis.stop() };
  },
  server: () => oneServer(PRESENT_BUILD),
  beside: () => oneServer(buildOf(values.beside)),
  async ring() {
    useBuild(PRESENT_BUILD);
    const ring = await ClusterProcesses.start({ slaves: 3 });
    const pids = [ring.coordination, ...ring.ids.map((id) => ring.slave(id))].map(({ pid }) => pid);
    return { host: HOST, port: ring.ports.port, pids, end: () => ring.end() };
  },
};

const sides = new Map<string, Side>();
const untilIdle = (msMax: number) => Promise.all([...sides.values()].map((side) => side.untilIdle(msMax)));
const stepsOf = ({ before, timed, after }: Work) => [before, timed, after];

/** The work that stands in for Redis: a read or a write of a field, unless the table names a nearer one. */
function plainOf({ plain, timed: [[name]] }: Work): Work {
  const nearest = plain ?? (commandOf(Buffer.from(name)).kind === 'write' ? 'HSET' : 'HGET');
  return WORKS.find(({ timed }) => timed[0][0] === nearest);
}

async function load(data: Data, works: readonly Work[]): Promise<void> {
  const text = works.flatMap((work) => [work, plainOf(work)].flatMap(stepsOf)).join(' ');
  for (const [word, commands] of Object.entries(data.writes())) {
    if (!text.includes(word)) continue;
    progress(`writing ${data.size} ${word}`);
    for (const side of sides.values()) if (await side.knows(commands[0][0])) await side.run(commands);
  }
}

async function warm(side: Side, data: Data): Promise<void> {
  for (const work of WORKS.filter(({ name }) => /^H[GS]ET /.test(name)))
    await side.time(work, data, SHARED_WARMING_MS);
}

async function rowOf(work: Work, data: Data): Promise<Row> {
  const isKnown = await sides.get('redis').knows(work.timed[0][0]);
  const turns = [...sides].flatMap(([store, side]) => {
    if (store !== 'redis' || isKnown) return { store, side, work, micros: [] };
    return { store, side: sides.get(values.shape[0]), work: plainOf(work), micros: [] };
  });
  const errors = new Map<string, string>();
  for (let round = 0; round <= Number(values.rounds); round += 1) {
    if (round === 1) await untilIdle(1_500);
    for (const { store, side, work, micros } of turns.filter(({ store }) => !errors.has(store))) {
      const ms = round === 0 && store !== 'redis' ? WARMING_MS : Number(values.ms);
      await side.time(work, data, ms).then(
        (time) => micros.push(time),
        ({ message }) => errors.set(store, `${store}: ${message}`),
      );
    }
  }
  return {
    name: work.name,
    size: isSized(stepsOf(work)) ? data.size : '',
    plain: isKnown ? undefined : plainOf(work).timed[0][0],
    micros: Object.fromEntries(turns.map(({ store, micros }) => [store, spreadOf(micros.slice(1)).median])),
    errors: [...errors.values()],
  };
}

const facts = { ...machineFacts(), 'redis-server': redis8().program, seed: values.seed };
const works = WORKS.filter(({ name }) => new RegExp(values.only).test(name));
const datas = values.size.map((size) => new Data(size as Size, Number(values.seed)));
try {
  for (const store of ['redis', ...values.shape, ...(values.beside === undefined ? [] : ['beside'])])
    sides.set(store, new Side(await STORES[store]()));
  for (const data of datas) await load(data, works);
  for (const [store, side] of sides) if (store !== 'redis') await warm(side, datas[0]);
  await untilIdle(60_000);
  const rows: Row[] = [];
  for (const work of works)
    for (const data of isSized(stepsOf(work)) ? datas : datas.slice(0, 1)) {
      const row = await rowOf(work, data);
      const figures = Object.values(row.micros).map((micros) => micros.toFixed(1));
      progress([row.name, row.size, ...figures, ...row.errors].join('  '));
      rows.push(row);
    }
  publish({ name: 'commands', title: 'Every command', facts, data: rows, text: textOf(rows) });
  if (rows.some(({ errors }) => errors.length > 0)) process.exitCode = 1;
} finally {
  await Promise.all([...sides.values()].map((side) => side.end()));
}
