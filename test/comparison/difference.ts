/** Whether two answers to a command say the same, and if not, where they part: short enough to be read. */
import type { Answer } from './connection.ts';
import type { Command } from './scene.ts';

/** Answers whose rows Redis gives in any order, and how many elements a row has. */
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

const [WORDS_SHOWN, CHARACTERS_SHOWN, ERROR_CHARACTERS_SHOWN] = [12, 32, 300];

export function differenceIn(command: Command, ours: Answer, theirs: Answer): string | undefined {
  const [name = ''] = command;
  const where = partingOf(settled(name, ours), settled(name, theirs));
  return where && `${shownCommand(command)}\n${where}`;
}

function settled(name: string, answer: Answer): Answer {
  // It repeats the key, and in Piazza only as far as that is UTF-8.
  if (typeof answer === 'string' && answer.startsWith('-NOGROUP ')) return '-NOGROUP';
  if (/^B?Z/.test(name)) return withPlainScores(answer);
  const width = UNORDERED[name];
  if (width === undefined || typeof answer === 'string') return answer;
  const { sign, items } = answer;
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
function withPlainScores(answer: Answer): Answer {
  if (typeof answer !== 'string') return { sign: answer.sign, items: answer.items.map(withPlainScores) };
  const isLoose =
    /^[$,](?:-0|-?\d+\.\d+(?:e[-+]\d+)?|-?\d{19,})$/.test(answer) &&
    (answer.length > 16 || answer.endsWith('-0'));
  return isLoose ? `${answer.charAt(0)}${Number(answer.slice(1))}` : answer;
}

function partingOf(ours: Answer | undefined, theirs: Answer | undefined): string | undefined {
  if (ours === theirs) return undefined;
  const both = (): string => `  Piazza: ${shownAnswer(ours)}\n  Valkey: ${shownAnswer(theirs)}`;
  if (typeof ours !== 'object' || typeof theirs !== 'object' || ours.sign !== theirs.sign) return both();
  for (let at = 0; at < Math.max(ours.items.length, theirs.items.length); at += 1) {
    const where = partingOf(ours.items[at], theirs.items[at]);
    if (where !== undefined) return `${both()}\n  at element ${at}:\n${where}`;
  }
  return undefined;
}

export function shownAnswer(answer: Answer | undefined): string {
  if (answer === undefined) return 'nothing';
  if (typeof answer !== 'string') return `${answer.sign}${answer.items.length} elements`;
  return answer.startsWith('$') ? shownWord(answer.slice(1)) : answer.slice(0, ERROR_CHARACTERS_SHOWN);
}

export function shownCommand(command: Command): string {
  const shown = command.slice(0, WORDS_SHOWN).map(shownWord).join(' ');
  return command.length > WORDS_SHOWN ? `${shown} … (${command.length} words)` : shown;
}

function shownWord(word: string): string {
  if (word.length <= CHARACTERS_SHOWN) return /^[!-~]+$/.test(word) ? word : JSON.stringify(word);
  return `${JSON.stringify(`${word.slice(0, 10)}…${word.slice(-10)}`)}(${word.length} bytes)`;
}
