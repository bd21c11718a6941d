/**
 * How long a death is felt: from the SIGKILL of a slave to the first write that is acknowledged on one of its keys.
 *
 *   npm run bench -- failover [--kills 20] [--pauses 5] [--slaves 4] [--apart 5] [--strict]
 *
 * All options of the cluster are the defaults, and so are those of an `ioredis.Cluster` that writes through all kills: which of
 * its commands fail is told, those that were on their way apart. Through the gateway, one writer for each of the dead slave's keys
 * tries again and again; the first to be answered OK ends the measured time, the last one tells when all of the
 * dead slave's partitions were served again. A pause (SIGSTOP) is a death without a word: nothing refuses a
 * connection, so the window has to run out.
 *
 * Then, with two copies and with three, so many kills (`--apart`) tell reads and writes apart, and keys that the dead slave owned
 * from those of which it held a copy (probes.ts). A read of the latter has no reason to fail: with `--strict` one that
 * does ends the benchmark with status 1.
 */
import { parseArgs } from 'node:util';

import { Cluster, Redis } from 'ioredis';

import { slotOf } from '../../src/common/slot.ts';
import { ClusterProcesses, HOST, type SlaveLocation } from '../support/processes/cluster-processes.ts';
import { pause } from '../support/processes/program.ts';
import { goFirst } from '../support/processes/session.ts';
import { type Cost, costsOf, costTable, needlesslyRefused } from './probes.ts';
import { machineFacts, progress, publish, type Spread, spreadOf, table } from './report.ts';

type Blow = 'kill' | 'pause';

interface Felt {
  readonly firstMs: number;
  readonly allMs: number;
  /** Commands of the cluster client that failed: on their way when the blow fell, and sent later. */
  readonly lost: number;
  readonly failed: number;
}

const KEYS_TRIED = 100_000;
/** Keys of the dead slave that are written; one writer each. */
const KEYS_WATCHED = 24;
const STEADY_MS = 300;
/** How long the cluster client goes on once all is served again. */
const AFTERWARDS_MS = 300;
const WRITERS = 16;
/** A failover that takes longer is reported as one that never came. */
const PATIENCE_MS = 30_000;

const { values } = parseArgs({
  options: {
    kills: { type: 'string', default: '20' },
    pauses: { type: 'string', default: '5' },
    slaves: { type: 'string', default: '4' },
    apart: { type: 'string', default: '5' },
    strict: { type: 'boolean', default: false },
  },
});

const AIMS =
  'Aims from SIGKILL to the first write: a median of at most 900 ms, never more than 1,600 ms. No read is refused whose owner lives.';

async function main(): Promise<void> {
  const facts = machineFacts();
  const counts = { kill: Number(values.kills), pause: Number(values.pauses) };
  const felt = async (cluster: ClusterProcesses): Promise<Record<Blow, readonly Felt[]>> => ({
    kill: await blows(cluster, 'kill', counts.kill),
    pause: await blows(cluster, 'pause', counts.pause),
  });
  const isAsked = counts.kill + counts.pause > 0;
  const { kill: kills, pause: pauses } = isAsked ? await withCluster([], felt) : { kill: [], pause: [] };
  const apart: Cost[] = [];
  for (const replicas of [2, 3]) {
    progress(`reads and writes apart, ${replicas} copies`);
    const how = { replicas, kills: Number(values.apart) };
    apart.push(...(await withCluster(['--replicas', `${replicas}`], (cluster) => costsOf(cluster, how))));
  }
  publish({
    name: 'failover',
    title: 'From a death to the next write',
    facts: { ...facts, cluster: `${values.slaves} slaves, default options` },
    text: [...(kills.length === 0 ? [] : [textOf(kills, pauses)]), costTable(apart), AIMS].join('\n\n'),
    data: { kills, pauses, apart },
  });
  const refused = needlesslyRefused(apart);
  if (refused > 0) progress(`${refused} reads were refused whose owner lived`);
  if (values.strict && refused > 0) process.exitCode = 1;
}

async function withCluster<T>(
  coordination: readonly string[],
  work: (cluster: ClusterProcesses) => Promise<T>,
): Promise<T> {
  const cluster = await ClusterProcesses.start({ slaves: Number(values.slaves), coordination });
  try {
    return await work(cluster);
  } finally {
    await cluster.end();
  }
}

async function blows(cluster: ClusterProcesses, blow: Blow, count: number): Promise<readonly Felt[]> {
  const felt: Felt[] = [];
  for (let turn = 0; turn < count; turn += 1) {
    const victim = cluster.ids[turn % cluster.ids.length] ?? '';
    const one = await strike(cluster, blow, victim);
    progress(
      `${blow} ${turn + 1} (${victim}): first write after ${one.firstMs.toFixed(0)} ms, all after ${one.allMs.toFixed(0)} ms; ` +
        `of the cluster client ${one.lost} failed on their way, ${one.failed} later`,
    );
    felt.push(one);
  }
  return felt;
}

async function strike(cluster: ClusterProcesses, blow: Blow, victim: string): Promise<Felt> {
  const gateway = new Redis({ host: HOST, port: cluster.ports.port, maxRetriesPerRequest: 0 });
  // A client without a patience of its own waits for a paused slave as long as that is paused.
  const traffic = blow === 'kill' ? new Traffic(cluster.ports.port) : undefined;
  try {
    const keys = await keysOf(gateway, cluster.location(victim));
    for (const key of keys) await gateway.set(key, 'before');
    await pause(STEADY_MS);
    const struckAt = performance.now();
    if (blow === 'kill') cluster.slave(victim).signal('SIGKILL');
    else cluster.pause(victim);
    const felt = await Promise.all(keys.map((key) => firstWrite(gateway, key, struckAt)));
    await pause(AFTERWARDS_MS);
    const failures = (await traffic?.end()) ?? [];
    const lost = failures.filter((sentAt) => sentAt < struckAt).length;
    return {
      firstMs: Math.min(...felt),
      allMs: Math.max(...felt),
      lost,
      failed: failures.length - lost,
    };
  } finally {
    gateway.disconnect();
    if (blow === 'pause') cluster.resume(victim);
    else await cluster.slave(victim).ended;
    await cluster.startAll();
  }
}

/** Writers of one `ioredis.Cluster` with its default options, each command behind the last. */
class Traffic {
  readonly #client: Cluster;
  readonly #writers: readonly Promise<void>[];
  /** When each command that failed was sent. */
  readonly #failures: number[] = [];
  #isOver = false;

  constructor(port: number) {
    this.#client = new Cluster([{ host: HOST, port }]);
    this.#writers = Array.from({ length: WRITERS }, (_, writer) => this.#write(writer));
  }

  async end(): Promise<readonly number[]> {
    this.#isOver = true;
    await Promise.all(this.#writers);
    this.#client.disconnect();
    return this.#failures;
  }

  async #write(writer: number): Promise<void> {
    for (let count = 0; !this.#isOver; count += 1) {
      const sentAt = performance.now();
      try {
        await this.#client.set(`traffic:${writer}:${count % 100}`, `${count}`);
      } catch (error) {
        this.#failures.push(sentAt);
        progress(`${(performance.now() - sentAt).toFixed(0)} ms after it was sent: ${String(error)}`);
      }
    }
  }
}

/** A key in each of its ranges of slots, or in as many as are watched. */
async function keysOf(gateway: Redis, { port }: SlaveLocation): Promise<readonly string[]> {
  const slots = await gateway.cluster('SLOTS');
  const own = slots.filter(([, , owner]) => Number(owner?.[1]) === port);
  const keys = new Map<number, string>();
  for (let number = 0; number < KEYS_TRIED && keys.size < Math.min(own.length, KEYS_WATCHED); number += 1) {
    const slot = slotOf(`key:${number}`);
    const range = own.findIndex(([first, last]) => first <= slot && slot <= last);
    if (range !== -1) keys.set(range, `key:${number}`);
  }
  return [...keys.values()];
}

async function firstWrite(gateway: Redis, key: string, struckAt: number): Promise<number> {
  for (;;) {
    try {
      await gateway.set(key, 'after');
      return performance.now() - struckAt;
    } catch {
      if (performance.now() - struckAt > PATIENCE_MS) return Infinity;
      await pause(1);
    }
  }
}

function textOf(kills: readonly Felt[], pauses: readonly Felt[]): string {
  const row = (what: string, felt: readonly Felt[], of: (one: Felt) => number): readonly string[] => {
    const { median, min, max }: Spread = spreadOf(felt.map(of));
    return [what, `${felt.length}`, ...[median, min, max].map((ms) => ms.toFixed(0))];
  };
  const sum = (of: (one: Felt) => number): number => kills.reduce((total, one) => total + of(one), 0);
  const times = table([
    ['ms', 'times', 'median', 'min', 'max'],
    row('SIGKILL to the first write', kills, ({ firstMs }) => firstMs),
    row('SIGKILL to a write in each range', kills, ({ allMs }) => allMs),
    ...(pauses.length === 0
      ? []
      : [
          row('SIGSTOP to the first write', pauses, ({ firstMs }) => firstMs),
          row('SIGSTOP to a write in each range', pauses, ({ allMs }) => allMs),
        ]),
  ]);
  const [lost, failed] = [sum((one) => one.lost), sum((one) => one.failed)];
  return `${times}

An \`ioredis.Cluster\` with default options wrote through all kills, ${WRITERS} commands at a time. Of those on their way when a slave died
${lost} failed, of those sent later ${failed}.`;
}

// Servers and clients are in this session: what is measured is their own time, not their wait for a processor.
const goBack = goFirst();
await main().finally(goBack);
