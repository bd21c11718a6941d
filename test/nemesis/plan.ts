/** What the command line asks of a run. */
import { parseArgs } from 'node:util';

import { memoryValueOf } from '../../src/common/maxmemory.ts';
import { below, prng } from '../../src/common/util/prng.ts';
import { type Replication, REPLICATIONS, traits } from '../../src/common/replication.ts';
import type { Durability } from '../../src/storage/wal/group-commit.ts';

const PROGRAMS = ['coordination-server', 'piazza-server'] as const;

export interface RunPlan {
  readonly seconds: number;
  readonly seed: number;
  /** `coordination-server`: with `slave-server`. */
  readonly program: (typeof PROGRAMS)[number];
  /** Coordination servers in processes of their own. */
  readonly servers: number;
  /** Or the machines of `piazza-server`. */
  readonly slaves: number;
  readonly partitions: number;
  readonly replicas: number;
  readonly replication: Replication;
  readonly durability: Durability;
  /** With a bound, such as `4mb`, further clients use the cluster as a cache, and keys that expire may go early. */
  readonly maxmemory?: string;
  /** Further clients keep a ledger in the types of Redis' modules, which is archived. */
  readonly hasDocuments?: true;
  /** Clients make transfers and send ordered pipelines over partitions, while a slave joins and is drained. */
  readonly transfers?: 'alone' | 'beside the usual clients';
  /** Names or families; empty: the usual ones. */
  readonly faults: readonly string[];
  /** Keep history and logs also when all is well. */
  readonly keep: boolean;
}

const SECONDS_MAX = 24 * 3_600;
const SLAVES_MAX = 20;
/** The judge of copies knows no more. */
const PARTITIONS_MAX = 256;

/** Throws with a line that says what is wrong. */
export function planOf(args: readonly string[], anySeed: number): RunPlan {
  const { values } = parseArgs({
    args: [...args],
    options: {
      seconds: { type: 'string', default: '120' },
      seed: { type: 'string', default: String(anySeed) },
      program: { type: 'string', default: 'coordination-server' },
      servers: { type: 'string' },
      slaves: { type: 'string' },
      partitions: { type: 'string' },
      replicas: { type: 'string' },
      replication: { type: 'string', default: 'successor' },
      durability: { type: 'string', default: 'fsync' },
      maxmemory: { type: 'string' },
      documents: { type: 'boolean', default: false },
      transfers: { type: 'boolean', default: false },
      faults: { type: 'string', default: '' },
      keep: { type: 'boolean', default: false },
    },
  });
  const program = oneOf('program', values.program, PROGRAMS);
  const replication = oneOf('replication', values.replication, REPLICATIONS);
  const seed = whole('seed', values.seed, [0, 2 ** 32 - 1]);
  const isMachine = program === 'piazza-server';
  const hasThreeCopies = isMachine || traits[replication].isSelfGoverned;
  // Fewer than usual heal sooner, so more faults meet a cluster that is whole.
  const partitions = whole('partitions', values.partitions ?? (isMachine ? '1' : '64'), [1, PARTITIONS_MAX]);
  const plan = {
    seconds: whole('seconds', values.seconds, [1, SECONDS_MAX]),
    seed,
    program,
    ...(isMachine ? machinesOf(values) : serversOf(values, seed)),
    partitions,
    replicas: whole('replicas', values.replicas ?? (hasThreeCopies ? '3' : '2'), [2, 3]),
    replication,
    durability: oneOf('durability', values.durability, ['fsync', 'os'] as const),
    ...(values.maxmemory !== undefined && { maxmemory: memoryValue(values.maxmemory) }),
    ...ledgerOf(values, partitions > 1 && values.maxmemory === undefined),
    faults: values.faults.split(',').filter((name) => name !== ''),
    keep: values.keep,
  };
  if (plan.slaves < plan.replicas)
    throw new Error(`--replicas ${plan.replicas} needs as many slaves, not ${plan.slaves}`);
  return plan;
}

/** Documents and transfers each have an archiver. A ring has transfers by default, unless it is a cache. */
function ledgerOf(
  { documents, transfers }: Readonly<Record<'documents' | 'transfers', boolean>>,
  isDefault: boolean,
): Pick<RunPlan, 'hasDocuments' | 'transfers'> {
  if (documents && transfers) throw new Error('--documents and --transfers each need a run of their own');
  if (documents) return { hasDocuments: true };
  if (transfers) return { transfers: 'alone' };
  return isDefault ? { transfers: 'beside the usual clients' } : {};
}

type Counts = Pick<RunPlan, 'servers' | 'slaves'>;
type Given = { readonly [Name in keyof Counts]?: string | undefined };

function serversOf({ servers, slaves = '5' }: Given, seed: number): Counts {
  // Half of all runs have one, as most clusters do.
  const drawn = [1, 1, 2, 3][below(prng(seed), 4)] ?? 1;
  return {
    servers: whole('servers', servers ?? `${drawn}`, [1, 3]),
    slaves: whole('slaves', slaves, [2, SLAVES_MAX]),
  };
}

function machinesOf({ servers = '3', slaves }: Given): Counts {
  if (slaves !== undefined) throw new Error('--program piazza-server has --servers instead of --slaves');
  return { servers: 0, slaves: whole('servers', servers, [3, 5]) };
}

function oneOf<Arg extends string>(name: string, text: string, args: readonly Arg[]): Arg {
  const found = args.find((arg) => arg === text);
  if (found === undefined) throw new Error(`--${name} is one of ${args.join(', ')}, not "${text}"`);
  return found;
}

function memoryValue(text: string): string {
  if ((memoryValueOf(text) ?? 0n) === 0n) throw new Error(`--maxmemory is a size such as 4mb, not "${text}"`);
  return text;
}

function whole(name: string, text: string, [min, max]: readonly [number, number]): number {
  if (!/^\d{1,10}$/.test(text) || Number(text) < min || Number(text) > max)
    throw new Error(`--${name} is a whole number from ${min} to ${max}, not "${text}"`);
  return Number(text);
}
