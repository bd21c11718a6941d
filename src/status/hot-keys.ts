/** Adds up the servers' replies to HOTKEYS GET, for the dashboard and the command line. */

/** A reply whose scalars are all texts, with one character for each byte. */
export type TextReply = string | readonly TextReply[];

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

type Result = ReadonlyMap<string, TextReply | undefined>;

const elementsOf = (reply: TextReply | undefined): readonly TextReply[] =>
  typeof reply === 'object' ? reply : [];

const pairsIn = (reply: TextReply | undefined) =>
  elementsOf(reply).flatMap((name, at, all) =>
    at % 2 === 0 && typeof name === 'string' ? [[name, all[at + 1]] as const] : [],
  );

const numberOf = (result: Result, field: string): number => Number(result.get(field) ?? 0);

const sumOf = (results: readonly Result[], field: string): number =>
  results.reduce((sum, result) => sum + numberOf(result, field), 0);

/** The amounts of a sampled result are multiplied by its ratio, so that they compare with the totals. */
function rankingOf(results: readonly Result[], field: string, totalField: string): readonly HotKey[] {
  const amounts = new Map<string, number>();
  for (const result of results)
    for (const [key, amount] of pairsIn(result.get(field)))
      amounts.set(key, (amounts.get(key) ?? 0) + Number(amount ?? 0) * numberOf(result, 'sample-ratio'));
  const total = sumOf(results, totalField);
  return Array.from(amounts, ([key, amount]) => ({ key, amount, share: Math.min(1, amount / total) })).sort(
    (a, b) => b.amount - a.amount,
  );
}

export function summedHotKeys(replies: readonly TextReply[]): HotKeysSummary {
  const results = replies.flatMap((reply) => elementsOf(reply).map((result) => new Map(pairsIn(result))));
  return {
    results: results.length,
    active: sumOf(results, 'tracking-active'),
    tookMs: Math.max(0, ...results.map((result) => numberOf(result, 'collection-duration-ms'))),
    byTime: rankingOf(results, 'by-cpu-time-us', 'all-commands-all-slots-us'),
    byBytes: rankingOf(results, 'by-net-bytes', 'net-bytes-all-commands-all-slots'),
  };
}
