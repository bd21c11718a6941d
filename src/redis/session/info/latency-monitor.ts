/**
 * LATENCY: the commands that reached `latency-monitor-threshold`, as the events `command` and `fast-command`, and the
 * histograms of `latency-tracking`. Times are those of the slow log.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { Pairs, type Reply } from '../../../common/reply.ts';
import { echoing, textOf } from '../../commands/errors.ts';
import { isWord } from '../../commands/parse/word.ts';
import { commandOf } from '../../commands/registry.ts';
import type { LatencyHistogram } from './latency-histogram.ts';

/** As in Redis. */
const SAMPLES_MAX = 160;

/** Since 1970, and the longest time in it. */
type Sample = [second: number, ms: number];

interface Series {
  /** The newest is last. */
  readonly samples: Sample[];
  msMax: number;
  msSum: number;
  count: number;
}

export class LatencyMonitor {
  readonly #events = new Map<string, Series>();

  note([name = EMPTY]: readonly Buffer[], tookMs: number, nowMs: number): void {
    const event = commandOf(name)?.flags.includes('fast') === true ? 'fast-command' : 'command';
    const series = this.#events.get(event) ?? { samples: [], msMax: 0, msSum: 0, count: 0 };
    const second = Math.floor(nowMs / 1_000);
    const ms = Math.floor(tookMs);
    const last = series.samples.at(-1);
    if (last?.[0] === second) last[1] = Math.max(last[1], ms);
    else if (series.samples.push([second, ms]) > SAMPLES_MAX) series.samples.shift();
    series.msMax = Math.max(series.msMax, ms);
    series.msSum += ms;
    series.count += 1;
    this.#events.set(event, series);
  }

  /** The reply to `LATENCY LATEST`, `HISTORY`, `GRAPH`, `RESET` or `DOCTOR`. `isOn`: there is a threshold. */
  answer([, word = EMPTY, ...more]: readonly Buffer[], isOn: boolean): Reply {
    const names = more.map(textOf);
    if (isWord(word, 'history'))
      return this.#events.get(names[0] ?? '')?.samples.map((one) => [...one]) ?? [];
    if (isWord(word, 'graph')) return this.#graph(names[0] ?? '');
    if (isWord(word, 'doctor')) return Buffer.from(this.#report(isOn));
    if (isWord(word, 'reset'))
      return (names.length > 0 ? names : [...this.#events.keys()]).filter((name) => this.#events.delete(name))
        .length;
    return Array.from(this.#events, ([name, { samples, msMax, msSum, count }]) => [
      Buffer.from(name),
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

/** The reply to `LATENCY HISTOGRAM name …`. A container stands for its subcommands. */
export function histogramsReply(all: ReadonlyMap<string, LatencyHistogram>, words: readonly Buffer[]): Reply {
  const wanted = new Set(words.map((word) => textOf(word).toLowerCase()));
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
