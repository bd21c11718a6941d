/** Whether two replies to a command say the same, and if not, where they part: short enough to be read. */
import type { Answer } from './connection.ts';
import type { Command } from './scene.ts';

/** Replies whose rows Redis gives in any order, and how many elements a row has. */
const UNORDERED: Readonly<Record<string, number>> = {
  HGETALL: 2,
  HKEYS: 1,
  HVALS: 1,
  KEYS: 1,
  SMEMBERS: 1,
  SDIFF: 1,
  SINTER: 1,
  SUNION: 1,
};

const [ARGS_SHOWN, CHARACTERS_SHOWN, ERROR_CHARACTERS_SHOWN] = [12, 32, 300];

export function differenceIn(command: Command, ours: Answer, theirs: Answer): string | undefined {
  const [name = ''] = command;
  const where = partingOf(settled(name, ours), settled(name, theirs));
  return where && `${shownCommand(command)}\n${where}`;
}

function settled(name: string, reply: Answer): Answer {
  // It repeats the key, and in Piazza only as far as that is UTF-8.
  if (typeof reply === 'string' && reply.startsWith('-NOGROUP ')) return '-NOGROUP';
  if (/^B?Z/.test(name)) return withPlainScores(reply);
  if (name === 'XINFO') return withoutLags(reply);
  const width = UNORDERED[name];
  if (width === undefined || typeof reply === 'string') return reply;
  const { sign, items } = reply;
  const rows = items.flatMap((item, at) =>
    at % width === 0 ? [{ first: item, row: items.slice(at, at + width) }] : [],
  );
  rows.sort((one, other) => Number(one.first > other.first) - Number(one.first < other.first));
  return { sign, items: rows.flatMap(({ row }) => row) };
}

/**
 * Valkey keeps the sign of a zero in large sorted sets, and not in small ones. Piazza keeps none. And one score in a thousand has
 * a digit more than it needs there.
 */
function withPlainScores(reply: Answer): Answer {
  if (typeof reply !== 'string') return { sign: reply.sign, items: reply.items.map(withPlainScores) };
  const isLoose =
    /^[$,](?:-0|-?\d+\.\d+(?:e[-+]\d+)?|-?\d{19,})$/.test(reply) &&
    (reply.length > 16 || reply.endsWith('-0'));
  return isLoose ? `${reply.charAt(0)}${Number(reply.slice(1))}` : reply;
}

/** Valkey 9.1.0 counts trimmed entries in a group's lag. `stream-oracle.test.ts` compares lags with those of Redis 8. */
function withoutLags(reply: Answer): Answer {
  if (typeof reply === 'string') return reply;
  const { sign, items } = reply;
  return { sign, items: items.map((item, at) => (items[at - 1] === '$lag' ? '' : withoutLags(item))) };
}

function partingOf(ours: Answer | undefined, theirs: Answer | undefined): string | undefined {
  if (ours === theirs) return undefined;
  const both = (): string => `  Piazza: ${shownReply(ours)}\n  Valkey: ${shownReply(theirs)}`;
  if (typeof ours !== 'object' || typeof theirs !== 'object' || ours.sign !== theirs.sign) return both();
  for (let at = 0; at < Math.max(ours.items.length, theirs.items.length); at += 1) {
    const where = partingOf(ours.items[at], theirs.items[at]);
    if (where !== undefined) return `${both()}\n  at element ${at}:\n${where}`;
  }
  return undefined;
}

export function shownReply(reply: Answer | undefined): string {
  if (reply === undefined) return 'nothing';
  if (typeof reply !== 'string') return `${reply.sign}${reply.items.length} elements`;
  return reply.startsWith('$') ? shownArg(reply.slice(1)) : reply.slice(0, ERROR_CHARACTERS_SHOWN);
}

export function shownCommand(command: Command): string {
  const shown = command.slice(0, ARGS_SHOWN).map(shownArg).join(' ');
  return command.length > ARGS_SHOWN ? `${shown} … (${command.length} words)` : shown;
}

function shownArg(arg: string): string {
  if (arg.length <= CHARACTERS_SHOWN) return /^[!-~]+$/.test(arg) ? arg : JSON.stringify(arg);
  return `${JSON.stringify(`${arg.slice(0, 10)}…${arg.slice(-10)}`)}(${arg.length} bytes)`;
}
