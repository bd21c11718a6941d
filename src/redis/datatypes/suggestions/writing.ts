/** The commands that change a dictionary of suggestions. They check their arguments in RediSearch's order. */
import { fault } from '../../../common/fault.ts';
import { noteWork } from '../../../common/memory/drawing.ts';
import { Failure, OK } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { argument } from '../../keyspace/data.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { wrongArity } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { failureAbout, numberOf } from './arguments.ts';
import { isStorable, type Suggestion, TEXT_BYTES_MAX, TEXT_CHARACTERS_MAX } from './layout.ts';
import { dictionaryAt } from './suggestion-dictionary.ts';

const ADD_ARGS_MAX = 7;

const invalidScore = new Failure('ERR invalid score');
const missingPayload = new Failure('Invalid payload: Expected an argument, but none provided');
const badRow = new Failure('ERR Bad data format');
const unstorableText = fault(
  'LIMIT',
  `a suggestion has at most ${TEXT_CHARACTERS_MAX} characters and ${TEXT_BYTES_MAX} bytes, and no zero byte`,
);

interface Options {
  readonly isIncrement: boolean;
  readonly payload: Buffer;
}

/** `FT.SUGADD key text score [INCR] [PAYLOAD payload]`. Without a new payload, a suggestion keeps its old one. */
export const add: Write = (args, writeSet) => {
  if (args.length > ADD_ARGS_MAX) return wrongArity('ft.sugadd');
  const options = optionsOf(new ArgumentParser(args, 4));
  if (options instanceof Failure) return options;
  const dictionary = dictionaryAt(args, writeSet);
  const text = argument(args, 2);
  const given = scoreOf(argument(args, 3));
  if (given === undefined) return invalidScore;
  // RediSearch takes an empty text or a score of 0 as a request to do nothing.
  if (text.length === 0 || given === 0) return dictionary.size;
  if (!isStorable(text)) return unstorableText;
  const suggestion = updated(dictionary.get(text) ?? { text, score: 0, payload: EMPTY }, given, options);
  if (Number.isNaN(suggestion.score)) return invalidScore;
  dictionary.put(suggestion);
  return dictionary.size;
};

const updated = (before: Suggestion, score: number, { isIncrement, payload }: Options): Suggestion => ({
  text: before.text,
  score: isIncrement ? before.score + score : score,
  payload: payload.length > 0 ? payload : before.payload,
});

function optionsOf(parser: ArgumentParser): Options | Failure {
  let isIncrement = false;
  let payload = EMPTY;
  while (parser.hasMore) {
    if (parser.take('incr')) isIncrement = true;
    else if (parser.take('payload', 1)) payload = parser.bytes();
    else if (parser.take('payload')) return missingPayload;
    else return failureAbout(parser.bytes(), (arg) => `Unknown argument \`${arg}\``);
  }
  return { isIncrement, payload };
}

function scoreOf(arg: Buffer): number | undefined {
  const score = numberOf(arg);
  return score === undefined ? undefined : Math.fround(score);
}

export const remove: Write = (args, writeSet) =>
  Number(dictionaryAt(args, writeSet).delete(argument(args, 2)));

/**
 * `FT._SUGRESTORE key text score payload …`. `piazza-client` uses the command for dictionaries that are too large for
 * RESTORE. FT.SUGADD would need a request for each suggestion, and would skip those whose score has fallen to 0.
 */
export const restore: Write = (args, writeSet) => {
  if (args.length % 3 !== 2) return wrongArity('ft._sugrestore');
  const dictionary = dictionaryAt(args, writeSet);
  const suggestions: Suggestion[] = [];
  for (let at = 2; at < args.length; at += 3) {
    noteWork();
    const text = argument(args, at);
    const score = scoreOf(argument(args, at + 1));
    if (score === undefined || !isStorable(text)) return badRow;
    suggestions.push({ text, score, payload: argument(args, at + 2) });
  }
  for (const suggestion of suggestions) dictionary.put(suggestion);
  return OK;
};
