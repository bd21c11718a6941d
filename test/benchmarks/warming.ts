/**
 * What comes before a steady rate is measured. V8's compiler dominates the first seconds of a server, so a benchmark
 * without a warm-up measures the compiler.
 */

/** For `parseArgs`. */
export const WARMING_OPTION = { 'warming-seconds': { type: 'string', default: '15' } } as const;

/** Loads one server for about this long. A load of a fixed size may ignore the time. */
export type Turn = (ms: number) => Promise<unknown>;

/** Turns are short and come again, since code that was compiled for one work is compiled anew when it meets another. */
const TURN_MS_MAX = 1_000;
const PASSES_MIN = 2;

/** Runs all turns in order, again and again, until the time is over. Each runs at least once. */
export async function warmUp(turns: readonly Turn[], seconds: string): Promise<void> {
  if (turns.length === 0) return;
  const ms = 1_000 * Number(seconds);
  const turnMs = Math.min(TURN_MS_MAX, ms / PASSES_MIN / turns.length);
  const end = performance.now() + ms;
  do for (const turn of turns) await turn(turnMs);
  while (performance.now() < end);
}
