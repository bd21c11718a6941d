/** Adds up the servers' replies to HOTKEYS GET. */
import type { ConsoleReply } from '../common/message/console.ts';
import { argOf, inGroupsOf, listOf } from './replies.ts';

export interface HotKey {
  readonly key: string;
  /** Microseconds or bytes. */
  readonly amount: number;
  /** The key's part of the amount of all commands on keys, from 0 to 1. */
  readonly share: number;
}

export interface HotKeysSummary {
  /** How many servers have a result, and how many of them are still tracking. */
  readonly results: number;
  readonly active: number;
  readonly tookMs: number;
  readonly byTime: readonly HotKey[];
  readonly byBytes: readonly HotKey[];
}

type Result = ReadonlyMap<string, ConsoleReply | undefined>;

const pairsIn = (reply: ConsoleReply | undefined) =>
  inGroupsOf(2, listOf(reply)).map(([name, value]) => [argOf(name), value] as const);

const numberOf = (result: Result, field: string): number => Number(argOf(result.get(field)));

const sumOf = (results: readonly Result[], field: string): number =>
  results.reduce((sum, result) => sum + numberOf(result, field), 0);

/** The amounts of a sampled result are multiplied by its ratio, so that they compare with the totals. */
function rankingOf(results: readonly Result[], field: string, totalField: string): readonly HotKey[] {
  const amounts = new Map<string, number>();
  for (const result of results)
    for (const [key, amount] of pairsIn(result.get(field)))
      amounts.set(key, (amounts.get(key) ?? 0) + Number(argOf(amount)) * numberOf(result, 'sample-ratio'));
  const total = sumOf(results, totalField);
  return Array.from(amounts, ([key, amount]) => ({ key, amount, share: Math.min(1, amount / total) })).sort(
    (a, b) => b.amount - a.amount,
  );
}

export function hotKeysIn(replies: readonly ConsoleReply[]): HotKeysSummary {
  const results = replies.flatMap((reply) => listOf(reply).map((result) => new Map(pairsIn(result))));
  return {
    results: results.length,
    active: sumOf(results, 'tracking-active'),
    tookMs: Math.max(0, ...results.map((result) => numberOf(result, 'collection-duration-ms'))),
    byTime: rankingOf(results, 'by-cpu-time-us', 'all-commands-all-slots-us'),
    byBytes: rankingOf(results, 'by-net-bytes', 'net-bytes-all-commands-all-slots'),
  };
}
