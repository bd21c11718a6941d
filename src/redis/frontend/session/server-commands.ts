/** The small commands about a server: TIME, ROLE, LATENCY, MODULE, LOLWUT, COMMANDLOG, HOTKEYS, and most of MEMORY. */
import { EMPTY } from '../../../common/util/empty.ts';
import { Double, Failure, OK, Pairs, type Reply } from '../../../common/reply.ts';
import { helpOf as helpOfKeyed } from '../../commands/help.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { type CommandSpec, nameOf } from '../../commands/registry.ts';
import { fullVersionOf } from '../../../common/redis-version.ts';
import { histogramsReply } from '../info/latency-monitor.ts';
import { fieldsOf } from '../info/merged-info.ts';
import { histogramsOf, wholeInfo } from '../info/whole-info.ts';
import { moduleListOf } from './modules.ts';
import { helpOf } from './scripting.ts';
import type { SessionCommand, SessionDeps } from './session.ts';
import { roleOf } from './standalone.ts';

/** Seconds and microseconds. The clock has whole milliseconds, so the last three digits are 0. */
export const time: SessionCommand = (_, __, { nowMs }) =>
  [Math.floor(nowMs / 1_000), (nowMs % 1_000) * 1_000].map((part) => Buffer.from(`${part}`));

/** As in INFO, every node of a cluster is a master, without an offset and without replicas. */
export const role: SessionCommand = (_, { isForReads }, { standalone }) =>
  standalone === undefined ? [Buffer.from('master'), 0, []] : roleOf(standalone, isForReads);

export const latency: SessionCommand = (args, _, deps) => {
  const [, arg = EMPTY, ...more] = args;
  if (isKeyword(arg, 'histogram')) return histogramsReply(histogramsOf(deps), more);
  if (isKeyword(arg, 'help')) return latencyHelp;
  const elsewhere = deps.otherReports?.details.flatMap(({ spikes }) => spikes);
  return deps.latencyMonitor.answer(args, deps.settings.tuning.spikeMs < Infinity, elsewhere);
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

export const modules: SessionCommand = ([, arg = EMPTY], _, server) =>
  isKeyword(arg, 'help')
    ? helpOf('MODULE', ['LIST', '    Return the modules, which are built in.'])
    : moduleListOf(server);

export const lolwut: SessionCommand = (_, __, { version, settings }) =>
  Buffer.from(`Piazza ver. ${version}, Redis ver. ${fullVersionOf(settings.redisVersion)}\n`);

const badLog = new Failure('ERR type should be one of the following: slow, large-request, large-reply');

/** `COMMANDLOG GET count type`, `LEN type`, `RESET type` */
export const commandlog: SessionCommand = (args, _, { slowLog, stats }) => {
  if (args.length === 2) return commandlogHelp;
  const logs = { slow: slowLog, 'large-request': stats.largeRequests, 'large-reply': stats.largeReplies };
  const found = Object.entries(logs).find(([type]) => isKeyword(args.at(-1) ?? EMPTY, type));
  return found === undefined ? badLog : found[1].answer(args.slice(0, -1));
};

const commandlogHelp = helpOf('COMMANDLOG', [
  'GET <count> <type>',
  '    Return the latest entries (-1: all) of the log SLOW, LARGE-REQUEST or LARGE-REPLY. Each has',
  '    an id, a timestamp, microseconds or bytes, the arguments, and the address and name of the client.',
  'LEN <type>',
  '    Return the length of that log.',
  'RESET <type>',
  '    Empty that log.',
]);

export const hotkeys: SessionCommand = (args, _, { hotKeys, standalone }) =>
  isKeyword(args[1] ?? EMPTY, 'help') ? hotkeysHelp : hotKeys.answer(args, standalone === undefined);

const hotkeysHelp = helpOf('HOTKEYS', [
  'START METRICS <count> [CPU] [NET] [COUNT <k>] [DURATION <seconds>] [SAMPLE <ratio>] [SLOTS <count> <slot> ...]',
  '    Begin to rank keys by the time (CPU) or the bytes (NET) of their commands.',
  '    COUNT is the length of each ranking (default: 10). DURATION ends the tracking by itself.',
  '    SAMPLE counts one command in <ratio>. SLOTS counts only the keys of these slots of a ring.',
  'STOP',
  '    End the tracking, and keep its result.',
  'GET',
  '    Return the result so far.',
  'RESET',
  '    Forget the result of a tracking that has ended.',
]);

/** The reply to a keyless subcommand (`isKeyless`), such as MEMORY STATS or OBJECT HELP; otherwise undefined. */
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
  const sections = wholeInfo(deps);
  const memory = new Map(fieldsOf(sections, 'Memory'));
  const figure = (name: string): number => parseFloat(`${memory.get(name) ?? 0}`);
  const counts = fieldsOf(sections, 'Keyspace').map(([, text]) =>
    Number(/keys=(\d+)/.exec(`${text}`)?.[1] ?? 0),
  );
  const keys = counts.reduce((sum, count) => sum + count, 0);
  return new Pairs([
    ['peak.allocated', figure('used_memory_peak')],
    ['total.allocated', figure('used_memory')],
    ['startup.allocated', figure('used_memory_startup')],
    ['replication.backlog', figure('mem_replication_backlog')],
    ['clients.slaves', figure('mem_clients_slaves')],
    ['clients.normal', figure('mem_clients_normal')],
    ['aof.buffer', figure('mem_aof_buffer')],
    ['lua.caches', figure('used_memory_scripts_eval')],
    ['functions.caches', figure('used_memory_functions')],
    ['overhead.total', figure('used_memory_overhead')],
    ['keys.count', keys],
    ['keys.bytes-per-key', keys === 0 ? 0 : Math.round(figure('used_memory_dataset') / keys)],
    ['dataset.bytes', figure('used_memory_dataset')],
    ['dataset.percentage', new Double(figure('used_memory_dataset_perc'))],
    ['peak.percentage', new Double(figure('used_memory_peak_perc'))],
    ['allocator.allocated', figure('allocator_allocated')],
    ['allocator.active', figure('allocator_active')],
    ['allocator.resident', figure('allocator_resident')],
    ['fragmentation', new Double(figure('mem_fragmentation_ratio'))],
    ['fragmentation.bytes', figure('mem_fragmentation_bytes')],
  ]);
}
