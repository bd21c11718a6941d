/**
 * What keys cost while nobody asks for them: memory, disk, and the time to start with them; beside Redis with its log on disk.
 *
 *   npm run bench -- holding [--keys 1000000,10000000]
 *
 * One slave and one redis-server, values of 64 bytes. Memory is what the process has for itself, just after all was written and
 * after a start; pages of the store that the system keeps for it, and may take away, stand apart. A start ends with the first value
 * that is read.
 */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { encodeCommand } from '../../src/redis/resp/writer.ts';
import { ClusterProcesses } from '../support/processes/cluster-processes.ts';
import { memoryOf } from '../support/processes/memory.ts';
import { pause } from '../support/processes/program.ts';
import { toolOutput } from '../support/processes/tools.ts';
import { type RunningRedis, startRedis } from './background.ts';
import { Line } from './closed-load.ts';
import { machineFacts, progress, publish, table } from './report.ts';

const { values } = parseArgs({ options: { keys: { type: 'string', default: '1000000' } } });

const MIB = 1 << 20;
const CONNECTIONS = 8;
const BATCH = 500;
/** After the last write: tables are filled once a second, and what is collected is collected. */
const SETTLING_MS = 5_000;
const START_MS_MAX = 600_000;

interface Held {
  readonly writtenMiB: number;
  readonly startedMiB: number;
  readonly pagesMiB: number;
  readonly diskBytesPerKey: number;
  readonly startMs: number;
}

/** A server that can be filled, and started again with what it has. */
interface Server {
  readonly port: number;
  readonly dir: string;
  pid(): Promise<number>;
  /** Ends it, and starts it again without waiting for its data. */
  restart(): Promise<void>;
  end(): Promise<void>;
}

async function piazza(): Promise<Server> {
  const coordination = ['--replicas', '1', '--partitions', '64'];
  const cluster = await ClusterProcesses.start({ slaves: 1, coordination, slave: ['--durability', 'os'] });
  const { port, dir } = cluster.location('s1');
  return {
    port,
    dir,
    pid: async () => cluster.slave('s1').pid,
    restart: async () => {
      cluster.slave('s1').signal('SIGTERM');
      await cluster.slave('s1').ended;
      // That it is ready may come later than anybody waits for it here: what counts is the first value.
      cluster.startSlave('s1').catch(() => undefined);
    },
    end: () => cluster.end(),
  };
}

async function redis(): Promise<Server> {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-bench-holding-'));
  const start = (): Promise<RunningRedis> => startRedis('--appendonly', 'yes', '--dir', dir);
  let server = await start();
  return {
    dir,
    get port() {
      return server.port;
    },
    pid: async () => {
      const info = await toolOutput('redis-cli', ['-p', `${server.port}`, 'INFO', 'server']);
      return Number(/process_id:(\d+)/.exec(info)?.[1]);
    },
    restart: async () => {
      await server.stop();
      server = await start();
    },
    end: async () => {
      await server.stop();
      rmSync(dir, { recursive: true, force: true });
    },
  };
}

/** 64 bytes that nothing makes much shorter. */
const valueOf = (): string => randomBytes(32).toString('hex');

async function fill(port: number, keys: number): Promise<void> {
  let next = 0;
  const go = async (): Promise<void> => {
    const line = new Line(port);
    while (next < keys) {
      const first = next;
      next += BATCH;
      const count = Math.min(BATCH, keys - first);
      const commands = Array.from({ length: count }, (_, index) =>
        encodeCommand(['SET', `key:${first + index}`, valueOf()]),
      );
      await line.ask(Buffer.concat(commands), count);
    }
    line.end();
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, go));
}

/** From the end of the old process to the first value. */
async function restartMs(server: Server): Promise<number> {
  const began = performance.now();
  await server.restart();
  for (;;) {
    const line = new Line(server.port);
    const isRead = await line.ask(encodeCommand(['GET', 'key:0'])).then(
      () => true,
      () => false,
    );
    line.end();
    const took = performance.now() - began;
    if (isRead) return took;
    if (took > START_MS_MAX) throw new Error('it does not start');
    await pause(5);
  }
}

async function measure(start: () => Promise<Server>, keys: number): Promise<Held> {
  const server = await start();
  try {
    await fill(server.port, keys);
    await pause(SETTLING_MS);
    const written = memoryOf(await server.pid());
    const [bytes = ''] = (await toolOutput('du', ['-s', '-B1', server.dir])).split('\t');
    const startMs = await restartMs(server);
    const started = memoryOf(await server.pid());
    return {
      writtenMiB: written.own / MIB,
      startedMiB: started.own / MIB,
      pagesMiB: started.pages / MIB,
      diskBytesPerKey: Number(bytes) / keys,
      startMs,
    };
  } finally {
    await server.end();
  }
}

const rowOf = (keys: number, name: string, held: Held): readonly string[] => [
  keys.toLocaleString('en'),
  name,
  held.writtenMiB.toFixed(0),
  held.startedMiB.toFixed(0),
  held.pagesMiB.toFixed(0),
  held.diskBytesPerKey.toFixed(0),
  (held.startMs / 1_000).toFixed(1),
];

async function main(): Promise<void> {
  const facts = machineFacts();
  const found: { readonly keys: number; readonly name: string; readonly held: Held }[] = [];
  for (const keys of values.keys.split(',').map(Number)) {
    for (const [name, start] of [['Piazza', piazza] as const, ['redis-server, appendonly', redis] as const]) {
      const held = await measure(start, keys);
      progress(`${name}, ${keys} keys: ${JSON.stringify(held)}`);
      found.push({ keys, name, held });
    }
  }
  publish({
    name: 'holding',
    title: 'What keys cost',
    facts: { ...facts, work: 'one server each, one copy, values of 64 bytes' },
    text: table([
      [
        'keys',
        'server',
        'MiB, just written',
        'MiB, started',
        'and pages of the store',
        'bytes on disk a key',
        'start s',
      ],
      ...found.map(({ keys, name, held }) => rowOf(keys, name, held)),
    ]),
    data: found,
  });
}

await main();
