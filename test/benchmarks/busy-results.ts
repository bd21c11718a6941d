/** What came of servers on a quiet and on a busy machine: as tables, and as a verdict on Piazza. */
import { failedOf, failureWords, type Harm, type Writes } from '../support/busy.ts';
import { percentile } from './open-load.ts';
import { table } from './report.ts';

export type Contender = 'piazza' | 'redis' | 'etcd';

/** Of a hundred of one processor. */
interface Share {
  readonly all: number;
  /** The busiest of the servers that hold data. */
  readonly busiest: number;
}

export interface Quiet {
  readonly contender: Contender;
  readonly idle: Share;
  /** At 200 writes a second. */
  readonly writing: Share;
}

export interface Busy {
  readonly contender: Contender;
  readonly load: string;
  readonly writes: Writes;
  /** Left out: it cannot be asked. */
  readonly harm: Harm | undefined;
}

export const figuresOf = (writes: Writes): Readonly<Record<string, unknown>> => ({
  sent: writes.sent,
  answered: writes.latencies.length,
  failures: Object.fromEntries(writes.failures),
  p50: percentile(writes.latencies, 0.5),
  p99: percentile(writes.latencies, 0.99),
  max: percentile(writes.latencies, 1),
  clients: writes.clients,
});

export function busyTable(busy: readonly Busy[]): string {
  const head = [
    'beside',
    'cluster',
    'sent',
    'answered',
    'failed',
    'median ms',
    'p99',
    'slowest',
    'clients %',
  ];
  const harms = ['declared dead', 'epochs moved', 'false sleeps'];
  const rows = busy.map(({ load, contender, writes, harm }) => {
    const { latencies } = writes;
    const times = [0.5, 0.99, 1].map((share) =>
      latencies.length === 0 ? '' : percentile(latencies, share).toFixed(share === 0.5 ? 1 : 0),
    );
    const counts = [`${writes.sent}`, `${latencies.length}`, failureWords(writes)];
    const harmed = harm === undefined ? ['', '', ''] : [`${harm.deaths}`, `${harm.epochs}`, `${harm.sleeps}`];
    return [load, contender, ...counts, ...times, writes.clients.toFixed(0), ...harmed];
  });
  return table([[...head, ...harms], ...rows]);
}

export function quietTable(quiet: readonly Quiet[]): string {
  const head = [
    '% of a processor, quiet machine',
    'idle: all servers',
    'the busiest with data',
    '200 writes/s: all servers',
    'the busiest with data',
  ];
  const rows = quiet.map(({ contender, idle, writing }) => [
    contender,
    ...[idle.all, idle.busiest, writing.all, writing.busiest].map((share) => share.toFixed(1)),
  ]);
  return table([head, ...rows]);
}

/** Of those that etcd needs for a write. */
const MEDIANS_MAX = 2;
/** In percent of a processor. */
const IDLE_MAX = { all: 2, busiest: 0.5 };
const WRITING_MAX = 5;

export interface Results {
  readonly quiet: readonly Quiet[];
  readonly busy: readonly Busy[];
}

/** What Piazza did wrong: nothing dies while this is measured, so no write has a reason to fail. */
export function complaintsOf({ quiet, busy }: Results, isStrict: boolean): readonly string[] {
  const plain = busy
    .filter(({ contender }) => contender === 'piazza')
    .flatMap(({ load, writes, harm }) => {
      const wrong = [
        count(failedOf(writes), 'writes failed'),
        count(harm?.deaths ?? 0, 'slaves declared dead'),
        count(harm?.epochs ?? 0, 'epochs moved'),
      ].filter((text) => text !== '');
      return wrong.length === 0 ? [] : [`beside ${load}: ${wrong.join(', ')}`];
    });
  return isStrict ? [...plain, ...slowOnes(busy), ...greedyOnes(quiet)] : plain;
}

const count = (number: number, what: string): string => (number === 0 ? '' : `${number} ${what}`);

function slowOnes(busy: readonly Busy[]): readonly string[] {
  const medianOf = (load: string, of: Contender): number => {
    const latencies = busy.find((one) => one.load === load && one.contender === of)?.writes.latencies;
    return latencies?.length === 0 ? Infinity : percentile(latencies ?? [], 0.5);
  };
  return [...new Set(busy.map(({ load }) => load))].flatMap((load) => {
    const [ours, theirs] = [medianOf(load, 'piazza'), medianOf(load, 'etcd')];
    if (ours <= MEDIANS_MAX * theirs) return [];
    return [`beside ${load}: the median is ${msText(ours)}, and etcd's ${msText(theirs)}`];
  });
}

function msText(ms: number): string {
  if (Number.isNaN(ms)) return 'not measured';
  return ms === Infinity ? 'endless, for nothing was answered' : `${ms.toFixed(0)} ms`;
}

function greedyOnes(quiet: readonly Quiet[]): readonly string[] {
  const ours = quiet.find(({ contender }) => contender === 'piazza');
  if (ours === undefined) return ['the processor time is unknown'];
  const limits: readonly (readonly [what: string, share: number, max: number])[] = [
    ['an idle cluster', ours.idle.all, IDLE_MAX.all],
    ['an idle slave', ours.idle.busiest, IDLE_MAX.busiest],
    ['a slave at 200 writes/s', ours.writing.busiest, WRITING_MAX],
  ];
  return limits
    .filter(([, share, max]) => share > max)
    .map(([what, share, max]) => `${what} takes ${share.toFixed(1)} % of a processor, not ${max}`);
}
