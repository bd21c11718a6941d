/**
 * The LATENCY command. It reports commands that reached `latency-monitor-threshold` (as the events `command` and
 * `fast-command`), and the histograms of `latency-tracking`. Durations are measured as for the slow log.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { Pairs, type Reply } from '../../../common/reply.ts';
import { echoing, textOf } from '../../resp/errors.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { commandOf } from '../../commands/registry.ts';
import type { LatencyHistogram } from './latency-histogram.ts';

/** The samples kept per event, as in Redis. */
const SAMPLES_MAX = 160;

/** A Unix time in seconds, and the highest latency during that second. */
type Sample = readonly [second: number, ms: number];

export interface Spikes {
  readonly event: string;
  /** The newest is last. */
  readonly samples: readonly Sample[];
  readonly msMax: number;
  readonly msSum: number;
  readonly count: number;
}

function together(a: Spikes | undefined, b: Spikes): Spikes {
  if (a === undefined) return b;
  const worst = new Map(a.samples);
  for (const [second, ms] of b.samples) worst.set(second, Math.max(ms, worst.get(second) ?? 0));
  return {
    event: b.event,
    samples: [...worst].sort(([one], [other]) => one - other).slice(-SAMPLES_MAX),
    msMax: Math.max(a.msMax, b.msMax),
    msSum: a.msSum + b.msSum,
    count: a.count + b.count,
  };
}

export class LatencyMonitor {
  readonly #events = new Map<string, Spikes>();

  /** The latency spikes of this machine. */
  get spikes(): readonly Spikes[] {
    return [...this.#events.values()];
  }

  note([name = EMPTY]: readonly Buffer[], tookMs: number, nowMs: number): void {
    const event = commandOf(name)?.flags.includes('fast') === true ? 'fast-command' : 'command';
    const ms = Math.floor(tookMs);
    this.#add({ event, samples: [[Math.floor(nowMs / 1_000), ms]], msMax: ms, msSum: ms, count: 1 });
  }

  #add(spikes: Spikes): void {
    this.#events.set(spikes.event, together(this.#events.get(spikes.event), spikes));
  }

  /** Resets the named events, or all events if `names` is empty. Returns the number of events reset. */
  reset(names: readonly string[]): number {
    return (names.length > 0 ? names : [...this.#events.keys()]).filter((name) => this.#events.delete(name))
      .length;
  }

  /**
   * The reply to `LATENCY LATEST`, `HISTORY`, `GRAPH`, `RESET` or `DOCTOR`. `isOn` says whether a threshold is set.
   * `elsewhere` holds the other servers' spikes.
   */
  answer(args: readonly Buffer[], isOn: boolean, elsewhere: readonly Spikes[] = []): Reply {
    const all = new LatencyMonitor();
    for (const spikes of [...this.spikes, ...elsewhere].sort((a, b) => (a.event < b.event ? -1 : 1)))
      all.#add(spikes);
    if (isKeyword(args[1] ?? EMPTY, 'reset')) this.reset(args.slice(2).map(textOf));
    return all.#replyTo(args, isOn);
  }

  #replyTo([, arg = EMPTY, ...more]: readonly Buffer[], isOn: boolean): Reply {
    const names = more.map(textOf);
    if (isKeyword(arg, 'history')) return this.#events.get(names[0] ?? '')?.samples ?? [];
    if (isKeyword(arg, 'graph')) return this.#graph(names[0] ?? '');
    if (isKeyword(arg, 'doctor')) return Buffer.from(this.#report(isOn));
    if (isKeyword(arg, 'reset')) return this.reset(names);
    return this.spikes.map(({ event, samples, msMax, msSum, count }) => [
      Buffer.from(event),
      ...(samples.at(-1) ?? []),
      msMax,
      msSum,
      count,
    ]);
  }

  #graph(name: string): Reply {
    const series = this.#events.get(name);
    if (series === undefined) return echoing(`ERR No samples available for event '${name}'`);
    const times = series.samples.map(([, ms]) => ms);
    const low = Math.min(...times);
    const high = Math.max(...times);
    const line = times.map((ms) => '_o#'.charAt(Math.round((2 * (ms - low)) / (high - low || 1)))).join('');
    return Buffer.from(
      `${name} - high ${high} ms, low ${low} ms (all time high ${series.msMax} ms)\n${line}\n`,
    );
  }

  #report(isOn: boolean): string {
    const lines = Array.from(
      this.#events,
      ([name, { msMax, msSum, count }]) =>
        `${name}: ${count} latency spikes (average ${Math.round(msSum / count)} ms, worst ${msMax} ms).\n`,
    );
    if (lines.length > 0)
      return `${lines.join('')}For the causes, see SLOWLOG GET and piazza-client doctor.\n`;
    return isOn
      ? 'No latency spike was observed.\n'
      : 'Latency monitoring is disabled: enable it with CONFIG SET latency-monitor-threshold <milliseconds>.\n';
  }
}

/** The reply to `LATENCY HISTOGRAM name …`. A name such as `client` selects all of that command's subcommands. */
export function histogramsReply(all: ReadonlyMap<string, LatencyHistogram>, args: readonly Buffer[]): Reply {
  const wanted = new Set(args.map((arg) => textOf(arg).toLowerCase()));
  const isWanted = (name: string): boolean =>
    wanted.size === 0 || wanted.has(name) || wanted.has(name.replace(/\|.*/, ''));
  const replyOf = (histogram: LatencyHistogram): Reply =>
    new Pairs([
      ['calls', histogram.calls],
      ['histogram_usec', new Pairs([...histogram.cumulated()])],
    ]);
  return new Pairs(
    [...all].flatMap(([name, one]) => (isWanted(name) ? [[name, replyOf(one)] as const] : [])),
  );
}
