/** Parses the replies of SLOWLOG GET, CLIENT LIST and INFO. */
import type { ConsoleReply } from '../common/message/console.ts';
import { bytesText } from '../common/text/amounts.ts';
import { isCut, listOf, readableOf, scalarOf, startOf, textsOf, typedText, argOf } from './replies.ts';

export interface Slow {
  readonly id: string;
  /** When the command ran, in milliseconds since 1970, by the reporting server's clock. */
  readonly at: number;
  readonly tookMs: number;
  readonly args: readonly string[];
  /** The client's address and name. */
  readonly client: readonly string[];
}

export const slowLogIn = (reply: ConsoleReply): readonly Slow[] =>
  listOf(reply).map((entry) => {
    const [id, seconds, micros, args, ...client] = listOf(entry);
    return {
      id: argOf(id),
      at: Number(argOf(seconds)) * 1_000,
      tookMs: Number(argOf(micros)) / 1_000,
      args: textsOf(args).map(startOf),
      client: client.map(argOf),
    };
  });

/** A command in one line. Binary arguments, such as those of BullMQ, are shown only by their size. */
export const briefOf = (args: readonly string[]): string =>
  args
    .map((arg) => (readableOf(arg) === undefined ? `(${bytesText(arg.length)})` : typedText(arg)))
    .join(' ');

/** The commands whose second argument identifies a script or a function. */
const SCRIPTS = /^(EVAL|EVALSHA|FCALL)(_RO)?$/;

export interface SlowGroup {
  /** The command, with its script if it runs one. */
  readonly name: string;
  readonly count: number;
  readonly totalMs: number;
  readonly longestMs: number;
}

/** Groups the entries by command, with the largest total time first. */
export function groupsOf(entries: readonly Slow[]): readonly SlowGroup[] {
  const groups = new Map<string, SlowGroup>();
  for (const { args, tookMs } of entries) {
    const command = (args[0] ?? '').replaceAll(/[a-z]/g, (letter) => letter.toUpperCase());
    const name = briefOf([command, ...args.slice(1, SCRIPTS.test(command) ? 2 : 1)]);
    const { count = 0, totalMs = 0, longestMs = 0 } = groups.get(name) ?? {};
    groups.set(name, {
      name,
      count: count + 1,
      totalMs: totalMs + tookMs,
      longestMs: Math.max(longestMs, tookMs),
    });
  }
  return [...groups.values()].sort((a, b) => b.totalMs - a.totalMs);
}

/** The `name=value` pairs of one line. */
export type Fields = ReadonlyMap<string, string>;

const fieldsIn = (line: string, separator: string): Fields =>
  new Map(
    line.split(separator).map((pair) => {
      const [name = '', ...value] = pair.split('=');
      return [name, value.join('=')];
    }),
  );

export interface ClientList {
  readonly clients: readonly Fields[];
  /** The reply was truncated, so there are more clients. */
  readonly isCut: boolean;
}

export function clientsIn(reply: ConsoleReply): ClientList {
  // The text after the last line break is empty, or a truncated line.
  const lines = argOf(reply).split('\n').slice(0, -1);
  return { clients: lines.map((line) => fieldsIn(line, ' ')), isCut: isCut(scalarOf(reply)) };
}

/** A gateway lists the clients of all servers, and a slave lists its own again. */
export const distinctClientsOf = (lists: readonly ClientList[]): Fields[] => [
  ...new Map(lists.flatMap(({ clients }) => clients).map((client) => [client.get('id'), client])).values(),
];

/** One INFO line, such as the statistics of one command, summed over all servers. */
export interface Statistic {
  readonly name: string;
  readonly sumOf: (field: string) => number;
}

/** Sums the INFO lines that begin with `prefix`, such as `cmdstat_`. The results are named without the prefix. */
export function statisticsIn(infos: readonly ConsoleReply[], prefix: string): readonly Statistic[] {
  const lines = infos.flatMap((info) => argOf(info).split('\r\n')).filter((line) => line.startsWith(prefix));
  const byName = new Map<string, readonly Fields[]>();
  for (const line of lines) {
    const colon = line.lastIndexOf(':');
    const name = line.slice(prefix.length, colon);
    byName.set(name, [...(byName.get(name) ?? []), fieldsIn(line.slice(colon + 1), ',')]);
  }
  return Array.from(byName, ([name, all]) => ({
    name,
    sumOf: (field) => all.reduce((sum, fields) => sum + Number(fields.get(field) ?? 0), 0),
  }));
}
