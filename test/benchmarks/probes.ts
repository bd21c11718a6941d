/**
 * Keys that are read and written all the time while a slave dies: what a death costs those whom it concerns.
 *
 *     the dead slave owned the key           somebody else has to take over     asked at the gateway
 *     it held a copy, the owner lives        nothing need be felt               asked at the owner, MOVED is followed
 *
 * Each key has a connection for its reads and one for its writes, and each is due at a fixed rate, so that one that waits
 * hides no other.
 */
import { Redis } from 'ioredis';

import { decodeKeyRanges, type KeyRange } from '../../src/common/message/admin.ts';
import { slotOf } from '../../src/common/slot.ts';
import { type ClusterProcesses, HOST } from '../support/processes/cluster-processes.ts';
import { atRate } from '../support/metronome.ts';
import { pause } from '../support/processes/program.ts';
import { spreadOf, table } from './report.ts';

export type Role = 'owner' | 'copy';
export type What = 'read' | 'write';

/** Of one kill: commands on keys for which the dead slave was that. */
export interface Cost {
  readonly replicas: number;
  /** What the dead slave was to the keys. */
  readonly role: Role;
  readonly what: What;
  readonly asked: number;
  readonly refused: number;
  /** Answered, but later than LATE_MS. */
  readonly late: number;
  /** The longest that a key was without a reply that was no error. */
  readonly silentMs: number;
}

const KEYS_EACH = 8;
const KEYS_TRIED = 20_000;
const PER_SECOND = 50;
const LATE_MS = 100;
const STEADY_MS = 500;
/** Longer than a failover takes, and than the gateway waits for one. */
const WATCH_MS = 4_000;
const MOVES_MAX = 3;

interface Answer {
  readonly dueAt: number;
  readonly answeredAt: number;
  readonly isOk: boolean;
}

class Probe {
  readonly role: Role;
  readonly what: What;
  readonly answers: Answer[] = [];
  readonly #key: string;
  readonly #clients: Redis[] = [];
  readonly #stop: () => void;
  #open = 0;

  constructor({ role, key, port }: Watched, what: What) {
    [this.role, this.what, this.#key] = [role, what, key];
    this.#connect(port);
    this.#stop = atRate(PER_SECOND, (dueAt) => void this.#ask(dueAt));
  }

  async end(): Promise<void> {
    this.#stop();
    for (const end = performance.now() + WATCH_MS; this.#open > 0 && performance.now() < end;)
      await pause(10);
    for (const client of this.#clients) client.disconnect();
  }

  async #ask(dueAt: number): Promise<void> {
    this.#open += 1;
    const isOk = await this.#answered(MOVES_MAX);
    this.#open -= 1;
    this.answers.push({ dueAt, answeredAt: performance.now(), isOk });
  }

  async #answered(moves: number): Promise<boolean> {
    const client = this.#clients.at(-1);
    try {
      await (this.what === 'read' ? client?.get(this.#key) : client?.set(this.#key, 'after'));
      return true;
    } catch (error) {
      const port = /^MOVED \d+ \S+:(\d+)$/.exec(error instanceof Error ? error.message : '')?.[1];
      if (port === undefined || moves === 0) return false;
      // Others that were on their way with this one may have gone there already.
      if (client === this.#clients.at(-1)) this.#connect(Number(port));
      return this.#answered(moves - 1);
    }
  }

  #connect(port: number): void {
    const client = new Redis({
      host: HOST,
      port,
      maxRetriesPerRequest: 0,
      autoResendUnfulfilledCommands: false,
    });
    client.on('error', () => undefined);
    this.#clients.push(client);
  }
}

interface Watched {
  readonly key: string;
  readonly role: Role;
  /** Where it is asked for. */
  readonly port: number;
}

/** Kills one slave after the other; the cluster is whole again after each. */
export async function costsOf(
  cluster: ClusterProcesses,
  { replicas, kills }: { readonly replicas: number; readonly kills: number },
): Promise<readonly Cost[]> {
  const costs: Cost[] = [];
  for (let turn = 0; turn < kills; turn += 1) {
    const victim = cluster.ids[turn % cluster.ids.length] ?? '';
    const probes = (await watchedOf(cluster, victim)).flatMap((watched) => [
      new Probe(watched, 'read'),
      new Probe(watched, 'write'),
    ]);
    await pause(STEADY_MS);
    const struckAt = performance.now();
    await cluster.kill(victim);
    await pause(WATCH_MS);
    await Promise.all(probes.map((probe) => probe.end()));
    for (const role of ['owner', 'copy'] as const)
      for (const what of ['read', 'write'] as const) {
        const own = probes.filter((probe) => probe.role === role && probe.what === what);
        costs.push({ replicas, role, what, ...sumOf(own, struckAt) });
      }
    await cluster.startAll();
  }
  return costs;
}

async function watchedOf(cluster: ClusterProcesses, victim: string): Promise<readonly Watched[]> {
  const gateway = new Redis({ host: HOST, port: cluster.ports.port });
  try {
    const ranges = decodeKeyRanges(String(await gateway.call('PIAZZA', 'KEYRANGE_READ'))) ?? [];
    const found: Watched[] = [];
    for (let number = 0; number < KEYS_TRIED && found.length < 2 * KEYS_EACH; number += 1) {
      const key = `key:${number}`;
      const slot = slotOf(key);
      const range = ranges.find(({ firstSlot, lastSlot }) => firstSlot <= slot && slot <= lastSlot);
      const role = range === undefined ? undefined : roleOf(range, victim);
      if (role === undefined || found.filter((one) => one.role === role).length === KEYS_EACH) continue;
      const port = role === 'owner' ? cluster.ports.port : cluster.location(range?.owner ?? '').port;
      found.push({ key, role, port });
    }
    for (const { key } of found) await gateway.set(key, 'before');
    return found;
  } finally {
    gateway.disconnect();
  }
}

function roleOf({ owner, copies }: KeyRange, slave: string): Role | undefined {
  if (owner === slave) return 'owner';
  return copies.some(({ id }) => id === slave) ? 'copy' : undefined;
}

function sumOf(
  probes: readonly Probe[],
  struckAt: number,
): Pick<Cost, 'asked' | 'refused' | 'late' | 'silentMs'> {
  const replies = probes.flatMap((probe) => probe.answers.filter(({ answeredAt }) => answeredAt >= struckAt));
  return {
    asked: replies.length,
    refused: replies.filter(({ isOk }) => !isOk).length,
    late: replies.filter(({ isOk, dueAt, answeredAt }) => isOk && answeredAt - dueAt > LATE_MS).length,
    silentMs: Math.max(...probes.map((probe) => silenceOf(probe.answers, struckAt))),
  };
}

/** The longest time without a good reply, from the last one before the blow to the end of the watch. */
function silenceOf(replies: readonly Answer[], struckAt: number): number {
  const good = replies.filter(({ isOk }) => isOk).map(({ answeredAt }) => answeredAt);
  const before = good.findLast((at) => at < struckAt) ?? struckAt;
  const end = replies.at(-1)?.answeredAt ?? Infinity;
  const times = [before, ...good.filter((at) => at >= struckAt), end];
  return Math.max(...times.slice(1).map((at, index) => at - (times[index] ?? at)));
}

/** Reads that no death need disturb: their owner lives. */
export const needlesslyRefused = (costs: readonly Cost[]): number =>
  costs
    .filter(({ role, what }) => role === 'copy' && what === 'read')
    .reduce((sum, { refused }) => sum + refused, 0);

export function costTable(costs: readonly Cost[]): string {
  const head = ['copies', 'the dead slave', 'command', 'asked', 'refused', `over ${LATE_MS} ms late`];
  const kindOf = ({ replicas, role, what }: Cost): string => `${replicas} ${role} ${what}`;
  const rows = [...new Set(costs.map(kindOf))].map((kind) => {
    const group = costs.filter((cost) => kindOf(cost) === kind);
    const [first] = group;
    const sum = (of: (cost: Cost) => number): string => `${group.reduce((all, cost) => all + of(cost), 0)}`;
    const { median, max } = spreadOf(group.map(({ silentMs }) => silentMs));
    return [
      `${first?.replicas}`,
      first?.role === 'owner' ? 'owned the key' : 'held a copy',
      first?.what ?? '',
      sum(({ asked }) => asked),
      sum(({ refused }) => refused),
      sum(({ late }) => late),
      median.toFixed(0),
      max.toFixed(0),
    ];
  });
  return table([[...head, 'ms without an answer: median', 'max'], ...rows]);
}
