/** TIME, ROLE and LATENCY. */
import { EMPTY } from '../../common/util/empty.ts';
import { type Reply, Simple } from '../../common/reply.ts';
import { isWord } from '../commands/parse/word.ts';
import type { SessionCommand } from './session.ts';
import { roleOf } from './standalone.ts';

/** Seconds and microseconds. The clock has whole milliseconds, so the last three digits are 0. */
export const time: SessionCommand = (_, __, { nowMs }) =>
  [Math.floor(nowMs / 1_000), (nowMs % 1_000) * 1_000].map((part) => Buffer.from(`${part}`));

/** As in INFO, every node of a cluster is a master, without an offset and without replicas. */
export const role: SessionCommand = (_, { isForReads }, { standalone }) =>
  standalone === undefined ? [Buffer.from('master'), 0, []] : roleOf(standalone, isForReads);

/** Nothing is monitored, as in Redis by default. */
export const latency: SessionCommand = ([, word = EMPTY]) => {
  if (isWord(word, 'reset')) return 0;
  return isWord(word, 'help') ? latencyHelp : [];
};

const latencyHelp: Reply = [
  'LATENCY <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'HISTORY <event>',
  '    Nothing is monitored: no samples.',
  'LATEST',
  '    Nothing is monitored: no events.',
  'RESET [<event> ...]',
  '    Reset nothing.',
  'HELP',
  '    Prints this help.',
].map((line) => new Simple(line));
