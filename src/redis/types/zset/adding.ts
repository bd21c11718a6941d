/** ZADD and ZINCRBY. */
import { noteProgress } from '../../../common/progress.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { doubleOf } from '../../commands/parse/double.ts';
import { notAFloat, syntaxError } from '../../commands/errors.ts';
import { type Row, write } from '../../commands/row.ts';
import { isWord } from '../../commands/parse/word.ts';
import { argument, type Draft, type Write } from '../../keyspace/draft.ts';
import { scoreAnswer, setOf } from './answers.ts';
import type { Scored } from './sorted-set.ts';

const OPTIONS = ['nx', 'xx', 'gt', 'lt', 'ch', 'incr'] as const;
type Option = (typeof OPTIONS)[number];

const newAndKnown = new Failure('ERR XX and NX options at the same time are not compatible');
const contradictory = new Failure('ERR GT, LT, and/or NX options at the same time are not compatible');
const onlyOne = new Failure('ERR INCR option supports a single increment-element pair');
const notANumber = new Failure('ERR resulting score is not a number (NaN)');

/** `ZADD key [NX | XX] [GT | LT] [CH] [INCR] score member …` */
const zadd: Write = (args, draft) => add(args, draft, optionsOf(args));

/** Redis takes the options of ZADD here too. */
const zincrby: Write = (args, draft) => add(args, draft, [...optionsOf(args), 'incr']);

/** In their order, and with repetitions. */
function optionsOf(args: readonly Buffer[]): readonly Option[] {
  const options: Option[] = [];
  for (const word of args.slice(2)) {
    const option = OPTIONS.find((name) => isWord(word, name));
    if (option === undefined) break;
    options.push(option);
  }
  return options;
}

function add(args: readonly Buffer[], draft: Draft, listed: readonly Option[]): Reply {
  const options = new Set(listed);
  const pairs = pairsIn(args.slice(2 + optionsOf(args).length), options);
  if (pairs instanceof Failure) return pairs;
  const set = setOf(args, draft);
  const { size } = set;
  let changed = 0;
  let latest: number | undefined;
  for (const { member, score: given } of pairs) {
    // Without options, the score that it has makes no difference.
    const known = options.size === 0 ? undefined : set.scoreOf(member);
    const score = options.has('incr') && known !== undefined ? known + given : given;
    if (!isAllowed(options, known, score)) continue;
    // Only INCR can come to this, and it has one pair, so nothing has changed.
    if (Number.isNaN(score)) return notANumber;
    if (set.set(member, score)) changed += 1;
    latest = score;
  }
  if (options.has('incr')) return scoreAnswer(latest);
  return options.has('ch') ? changed : set.size - size;
}

function pairsIn(words: readonly Buffer[], options: ReadonlySet<Option>): readonly Scored[] | Failure {
  if (words.length === 0 || words.length % 2 === 1) return syntaxError;
  if (options.has('nx') && options.has('xx')) return newAndKnown;
  if (['nx', 'gt', 'lt'].filter((name) => options.has(name as Option)).length > 1) return contradictory;
  if (options.has('incr') && words.length > 2) return onlyOne;
  const pairs: Scored[] = [];
  for (let index = 0; index < words.length; index += 2) {
    noteProgress();
    const score = doubleOf(argument(words, index));
    if (score === undefined) return notAFloat;
    pairs.push({ score, member: argument(words, index + 1) });
  }
  return pairs;
}

function isAllowed(options: ReadonlySet<Option>, known: number | undefined, score: number): boolean {
  if (known === undefined) return !options.has('xx');
  if (options.has('nx') || (options.has('gt') && score <= known)) return false;
  return !(options.has('lt') && score >= known);
}

export const sortedSetAdding: readonly Row[] = [
  write('zadd', zadd, 'Add members to a sorted set, or change their scores', {
    event: (args) => (optionsOf(args).includes('incr') ? 'zincr' : 'zadd'),
    shaped: true,
  }),
  write('zincrby', zincrby, 'Add to the score of a member', { event: 'zincr', shaped: true }),
];
