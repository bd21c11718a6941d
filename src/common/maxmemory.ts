/**
 * The `maxmemory` limit on a whole cluster's data, and its eviction policy. Partition owners enforce the limit
 * (`slave/eviction`).
 */
import { integer, oneOf, optional, record } from './wire/shape.ts';

/** The eviction policies, in the order in which Redis lists them. */
export const POLICIES = [
  'volatile-lru',
  'volatile-lfu',
  'volatile-random',
  'volatile-ttl',
  'volatile-lrm',
  'allkeys-lru',
  'allkeys-lfu',
  'allkeys-random',
  'allkeys-lrm',
  'noeviction',
] as const;

export type Policy = (typeof POLICIES)[number];

/** Whether the policy evicts the least frequently used keys. */
export const isLfu = (policy: Policy): boolean => policy === 'allkeys-lfu' || policy === 'volatile-lfu';

/** Whether the policy evicts the least recently modified keys. */
export const isLrm = (policy: Policy): boolean => policy === 'allkeys-lrm' || policy === 'volatile-lrm';

export interface Maxmemory {
  /** The limit in bytes, or 0 for no limit. */
  readonly bytes: number;
  readonly policy: Policy;
}

/** `lfu-log-factor` and `lfu-decay-time`. */
export interface Lfu {
  readonly logFactor: number;
  /** The idle time after which a key's access counter is decremented. With 0, counters never decay. */
  readonly decayMinutes: number;
}

export const LFU_PRESET: Lfu = { logFactor: 10, decayMinutes: 1 };

/** The values that a `CONFIG SET` changes. */
export interface MaxmemoryChange {
  readonly bytes?: number | undefined;
  readonly policy?: Policy | undefined;
}

/** The startup options that the operator has edited: those that differ from the server's `SettledOptions`. */
export interface MaxmemoryEdit extends MaxmemoryChange {
  /** The server's `SettledOptions.writtenAt`. */
  readonly writtenAt?: number | undefined;
}

/**
 * The `maxmemory` options of a server's config that the cluster already knows, because it has applied them, or CONFIG
 * REWRITE wrote them. At a restart, only options that differ from these count as an operator's edit, and override the
 * cluster's current values.
 */
export interface SettledOptions {
  readonly options: Maxmemory;
  /** The version of the cluster-wide settings at the server's last CONFIG REWRITE. Omitted if there was none. */
  readonly writtenAt?: number | undefined;
}

/** What CONFIG REWRITE tells the local coordination server before and after it replaces the config file. */
export type RewriteStep =
  | { readonly kind: 'writing' | 'written'; readonly settled: SettledOptions }
  | { readonly kind: 'failed' };

export const NO_MAXMEMORY: Maxmemory = { bytes: 0, policy: 'noeviction' };

export const maxmemoryOf = (config: {
  readonly maxmemoryBytes: number;
  readonly maxmemoryPolicy: Policy;
}): Maxmemory => ({
  bytes: config.maxmemoryBytes,
  policy: config.maxmemoryPolicy,
});

export const isSameMaxmemory = (a: Maxmemory, b: Maxmemory): boolean =>
  a.bytes === b.bytes && a.policy === b.policy;

export const changedMaxmemory = (before: Maxmemory, { bytes, policy }: MaxmemoryChange): Maxmemory => ({
  bytes: bytes ?? before.bytes,
  policy: policy ?? before.policy,
});

const bytes = integer(0, Number.MAX_SAFE_INTEGER);
const policy = oneOf(...POLICIES);

export const maxmemory = record<Maxmemory>({ bytes, policy });
export const maxmemoryChange = record<MaxmemoryChange>({ bytes: optional(bytes), policy: optional(policy) });
export const maxmemoryEdit = record<MaxmemoryEdit>({
  bytes: optional(bytes),
  policy: optional(policy),
  writtenAt: optional(integer(0, Number.MAX_SAFE_INTEGER)),
});

const UNITS: Readonly<Record<string, bigint>> = {
  '': 1n,
  b: 1n,
  k: 1_000n,
  kb: 1n << 10n,
  m: 1_000_000n,
  mb: 1n << 20n,
  g: 1_000_000_000n,
  gb: 1n << 30n,
};

/** Parses a Redis memory value, such as `100mb`, into bytes. As in Redis, a value without digits is 0. */
export function memoryValueOf(text: string): bigint | undefined {
  const found = /^(\d{0,20})([kmg]?b?)$/i.exec(text);
  if (found === null) return undefined;
  const [, digits = '', unit = ''] = found;
  return BigInt(digits) * (UNITS[unit.toLowerCase()] ?? 1n);
}
