/** The small commands about a server: TIME, ROLE, LATENCY, MODULE, LOLWUT, COMMANDLOG, and most of MEMORY. */
import { EMPTY } from '../../common/util/empty.ts';
import { Double, Failure, OK, Pairs, type Reply } from '../../common/reply.ts';
import { helpOf as helpOfKeyed } from '../commands/help.ts';
import { isWord } from '../commands/parse/word.ts';
import { type CommandSpec, nameOf } from '../commands/registry.ts';
import { REDIS_VERSION } from '../../common/redis-version.ts';
import { histogramsReply } from './info/latency-monitor.ts';
import { helpOf } from './scripting.ts';
import type { SessionCommand, SessionDeps } from './session.ts';
import { roleOf } from './standalone.ts';

/** Seconds and microseconds. The clock has whole milliseconds, so the last three digits are 0. */
export const time: SessionCommand = (_, __, { nowMs }) =>
  [Math.floor(nowMs / 1_000), (nowMs % 1_000) * 1_000].map((part) => Buffer.from(`${part}`));

/** As in INFO, every node of a cluster is a master, without an offset and without replicas. */
export const role: SessionCommand = (_, { isForReads }, { standalone }) =>
  standalone === undefined ? [Buffer.from('master'), 0, []] : roleOf(standalone, isForReads);

export const latency: SessionCommand = (args, _, { latencyMonitor, figures, settings }) => {
  const [, word = EMPTY, ...more] = args;
  if (isWord(word, 'histogram')) return histogramsReply(figures.histograms, more);
  return isWord(word, 'help') ? latencyHelp : latencyMonitor.answer(args, settings.tuning.spikeMs < Infinity);
};

const latencyHelp = helpOf('LATENCY', [
  'DOCTOR',
  '    Sum up the latency spikes.',
  'GRAPH <event>',
  '    Draw the samples of an event.',
  'HISTOGRAM [<command> ...]',
  '    Return how long the calls of these commands took (default: of all).',
  'HISTORY <event>',
  '    Return the time and the latency of each sample of an event.',
  'LATEST',
  '    Return the latest sample of each event.',
  'RESET [<event> ...]',
  '    Forget the samples of these events (default: of all).',
]);

export const modules: SessionCommand = ([, word = EMPTY]) =>
  isWord(word, 'help') ? helpOf('MODULE', ['LIST', '    There are no modules.']) : [];

export const lolwut: SessionCommand = (_, __, { version }) =>
  Buffer.from(`Piazza ver. ${version}, Redis ver. ${REDIS_VERSION}\n`);

const badLog = new Failure('ERR type should be one of the following: slow, large-request, large-reply');
const onlySlow = new Failure('ERR large requests and replies are not logged: use the type slow');

/** `COMMANDLOG GET count type`, `LEN type`, `RESET type` */
export const commandlog: SessionCommand = (args, _, { slowLog }) => {
  if (args.length === 2) return commandlogHelp;
  const type = args.at(-1) ?? EMPTY;
  if (isWord(type, 'slow')) return slowLog.answer(args.slice(0, -1));
  return isWord(type, 'large-request') || isWord(type, 'large-reply') ? onlySlow : badLog;
};

const commandlogHelp = helpOf('COMMANDLOG', [
  'GET <count> SLOW',
  '    The same as SLOWLOG GET.',
  'LEN SLOW',
  '    The same as SLOWLOG LEN.',
  'RESET SLOW',
  '    The same as SLOWLOG RESET.',
]);

/** The reply to a subcommand without keys of a command on keys (`isKeyless`); undefined for other commands. */
export function keylessReply(spec: CommandSpec, args: readonly Buffer[], deps: SessionDeps): Reply {
  switch (nameOf(spec, args)) {
    case 'memory|stats':
      return memoryStats(deps);
    case 'memory|doctor':
      return Buffer.from(
        'The data is on disk, and memory is not examined: see INFO memory and piazza-client doctor.\n',
      );
    case 'memory|purge':
      return OK;
    default:
      return helpOfKeyed(spec, args);
  }
}

function memoryStats(deps: SessionDeps): Reply {
  const sections = deps.info();
  const fieldsOf = (wanted: string) => sections.find(([title]) => title === wanted)?.[1] ?? [];
  const memory = new Map(fieldsOf('Memory'));
  const figure = (name: string): number => Number(memory.get(name) ?? 0);
  const counts = fieldsOf('Keyspace').map(([, text]) => Number(/keys=(\d+)/.exec(`${text}`)?.[1] ?? 0));
  return new Pairs([
    ['peak.allocated', figure('used_memory_peak')],
    ['total.allocated', figure('used_memory')],
    ['keys.count', counts.reduce((sum, count) => sum + count, 0)],
    ['allocator.resident', figure('used_memory_rss')],
    ['fragmentation', new Double(figure('mem_fragmentation_ratio'))],
  ]);
}
