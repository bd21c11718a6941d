/** redis-benchmark, run once. */
import { HOST } from '../support/processes/cluster-processes.ts';
import { toolOutput } from '../support/processes/tools.ts';

export const RUN_MS_MAX = 180_000;

export interface Run {
  readonly host?: string;
  readonly port: number;
  readonly connections: number;
  readonly pipeline: number;
  readonly requests: number;
  /** Keys are drawn from so many. */
  readonly keys: number;
  /** Further options, and what to send. */
  readonly rest: readonly string[];
}

export interface Told {
  readonly perSecond: number;
  /** In milliseconds. */
  readonly p50: number;
  readonly p99: number;
  readonly p999: number;
  /** Processor time that it took for itself, of a hundred of one processor. */
  readonly busy: number;
}

/** The shell tells what its children took: `0m1.250s 0m0.340s`, below its own. */
const AND_TIMES = '"$0" "$@" && times';

export async function redisBenchmark(run: Run): Promise<Told> {
  const { host = HOST, port, connections, pipeline, requests, keys, rest } = run;
  const where = ['-h', host, '-p', `${port}`];
  const load = ['-c', `${connections}`, '-r', `${keys}`, '-n', `${requests}`, '-P', `${pipeline}`];
  const command = ['redis-benchmark', ...where, ...load, ...rest];
  const out = await toolOutput('bash', ['-c', AND_TIMES, ...command], { withinMs: RUN_MS_MAX });
  const perSecond = Number(/throughput summary: ([\d.]+)/.exec(out)?.[1]);
  const [, , p50 = NaN, , p99 = NaN] = (/ p99 +max\n +(.*)/.exec(out)?.[1] ?? '').split(/ +/).map(Number);
  const p999 = [...out.matchAll(/([\d.]+)% <= ([\d.]+) milliseconds/g)]
    .filter(([, share]) => Number(share) >= 99.9)
    .reduce((least, [, , ms]) => Math.min(least, Number(ms)), Infinity);
  if (!Number.isFinite(perSecond + p50 + p99 + p999))
    throw new Error(`redis-benchmark gave no numbers: ${out}`);
  const used = [...(out.trimEnd().split('\n').at(-1) ?? '').matchAll(/(\d+)m([\d.]+)s/g)];
  const seconds = used.reduce((sum, [, minutes, rest]) => sum + 60 * Number(minutes) + Number(rest), 0);
  return { perSecond, p50, p99, p999, busy: (100 * seconds * perSecond) / requests };
}
