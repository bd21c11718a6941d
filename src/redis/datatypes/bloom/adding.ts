/** BF.RESERVE, BF.ADD, BF.MADD and BF.INSERT. Their errors have RedisBloom's texts, of which some lack `ERR`. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { argument } from '../../keyspace/data.ts';
import type { Write, WriteSet } from '../../keyspace/write-set.ts';
import { booleanReply } from '../../resp/booleans.ts';
import { wrongArity } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { doubleOf } from '../../resp/parse/double.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { Addition, BloomFilter } from './bloom-filter.ts';
import { OPTION, withSubFilter } from './header.ts';
import { filterAt, itemsIn, notFound, TOO_LARGE } from './opening.ts';

interface Sizing {
  readonly errorRate: number;
  readonly capacity: number;
  /** 0 also means that the filter does not scale. */
  readonly expansion: number;
  readonly isNonScaling: boolean;
}

/** The defaults of Redis' `bf-error-rate`, `bf-initial-size` and `bf-expansion-factor`. */
const SIZING_PRESET: Sizing = { errorRate: 0.01, capacity: 100, expansion: 2, isNonScaling: false };

/** A higher error rate is lowered to this one. */
const ERROR_RATE_MAX = 0.25;
export const CAPACITY_MAX = 2 ** 30;
const EXPANSION_MAX = 32_768;

const RESERVE_ARGS_MAX = 7;

const isErrorRate = (rate: number): boolean => rate > 0 && rate < 1;
const isCapacity = (count: number): boolean => count >= 1 && count <= CAPACITY_MAX;
const isExpansion = (factor: number): boolean => factor >= 0 && factor <= EXPANSION_MAX;

export const filterIsFull = new Failure('ERR non scaling filter is full');

const REPLIES: Readonly<Record<Addition, Reply>> = {
  added: booleanReply(true),
  known: booleanReply(false),
  full: filterIsFull,
  'too large': new Failure('ERR problem inserting into filter'),
};

/** `BF.RESERVE key error_rate capacity [EXPANSION expansion] [NONSCALING]` */
export const reserve: Write = (args, writeSet) => {
  const sizing = args.length > RESERVE_ARGS_MAX ? wrongArity('bf.reserve') : reservedIn(args);
  if (sizing instanceof Failure) return sizing;
  const filter = filterAt(args, writeSet);
  if (filter.exists) return new Failure('ERR item exists');
  createSized(filter, sizing);
  return OK;
};

function reservedIn(args: readonly Buffer[]): Sizing | Failure {
  const errorRate = doubleOf(argument(args, 2));
  if (errorRate === undefined) return new Failure('ERR bad error rate');
  if (!isErrorRate(errorRate)) return new Failure('ERR error rate must be in the range (0.000000, 1.000000)');
  const capacity = Number(integerOf(argument(args, 3)));
  if (Number.isNaN(capacity)) return new Failure('ERR bad capacity');
  if (!isCapacity(capacity)) return new Failure(`ERR capacity must be in the range [1, ${CAPACITY_MAX}]`);
  const options = args.slice(4);
  const isNonScaling = options.some((arg) => isKeyword(arg, 'nonscaling'));
  const expansion = expansionIn(options, isNonScaling);
  return expansion instanceof Failure ? expansion : { errorRate, capacity, expansion, isNonScaling };
}

function expansionIn(options: readonly Buffer[], isNonScaling: boolean): number | Failure {
  const at = options.findIndex((arg) => isKeyword(arg, 'expansion'));
  if (at === -1) return SIZING_PRESET.expansion;
  if (at + 1 === options.length) return new Failure('ERR no expansion');
  const expansion = Number(integerOf(argument(options, at + 1)));
  if (Number.isNaN(expansion)) return new Failure('ERR bad expansion');
  if (expansion !== 0 && isNonScaling) return new Failure('Nonscaling filters cannot expand');
  return isExpansion(expansion)
    ? expansion
    : new Failure(`ERR expansion must be in the range [0, ${EXPANSION_MAX}]`);
}

/** `BF.ADD key item` */
export const add: Write = (args, writeSet) => added(args, writeSet)[0];

/** `BF.MADD key item …` */
export const madd: Write = added;

function added(args: readonly Buffer[], writeSet: WriteSet): readonly Reply[] {
  const items = itemsIn(args, 2);
  const filter = filterAt(args, writeSet);
  if (!filter.exists) createSized(filter, SIZING_PRESET);
  return repliesOf(filter.addAll(items));
}

const repliesOf = (additions: readonly Addition[]): readonly Reply[] =>
  additions.map((addition) => {
    noteWork();
    return REPLIES[addition];
  });

/** `BF.INSERT key [CAPACITY capacity] [ERROR error] [EXPANSION expansion] [NOCREATE] [NONSCALING] ITEMS item …` */
export const insert: Write = (args, writeSet) => {
  const insertion = insertionIn(args);
  if (insertion instanceof Failure) return insertion;
  const filter = filterAt(args, writeSet);
  if (!filter.exists && !insertion.creates) return notFound;
  if (!filter.exists) createSized(filter, insertion);
  return repliesOf(filter.addAll(insertion.items));
};

interface Insertion extends Sizing {
  readonly creates: boolean;
  readonly items: readonly Buffer[];
}

const badErrorRate = new Failure('Bad error rate');
const badCapacity = new Failure('Bad capacity');
const badExpansion = new Failure('Bad expansion');
const unknownArgument = new Failure('Unknown argument received');
const tooFew = wrongArity('bf.insert');

function insertionIn(args: readonly Buffer[]): Insertion | Failure {
  const parser = new ArgumentParser(args, 2);
  const checked = (value: number, isValid: (value: number) => boolean, invalid: Failure): number => {
    if (!isValid(value)) parser.fail(invalid);
    return value;
  };
  let { errorRate, capacity, expansion, isNonScaling } = SIZING_PRESET;
  let creates = true;
  while (parser.hasMore && !parser.take('items')) {
    if (parser.take('nocreate')) creates = false;
    else if (parser.take('nonscaling')) isNonScaling = true;
    else if (parser.take('error', 1))
      errorRate = checked(doubleOf(parser.bytes()) ?? 0, isErrorRate, badErrorRate);
    else if (parser.take('capacity', 1))
      capacity = checked(parser.integer(badCapacity), isCapacity, badCapacity);
    else if (parser.take('expansion', 1))
      expansion = checked(parser.integer(badExpansion), isExpansion, badExpansion);
    else parser.fail(parser.takeOneOf(['error', 'capacity', 'expansion']) ? tooFew : unknownArgument);
  }
  if (!parser.hasMore) parser.fail(tooFew);
  const items = parser.hasMore ? itemsIn(args, parser.position) : [];
  parser.several(items.length);
  return parser.finish({ errorRate, capacity, expansion, isNonScaling, creates, items });
}

/** @throws CommandError if the filter would be too large. */
function createSized(filter: BloomFilter, sizing: Sizing): void {
  const { capacity, expansion } = sizing;
  const scales = !sizing.isNonScaling && expansion > 0;
  const options = OPTION.exactSize | OPTION.wideHashes | (scales ? 0 : OPTION.nonScaling);
  // The halved rates of all sub-filters add up to the requested rate.
  const errorRate = Math.min(sizing.errorRate, ERROR_RATE_MAX) / (scales ? 2 : 1);
  const header = withSubFilter({ options, expansion, subFilters: [] }, capacity, errorRate);
  if (header === undefined) throw TOO_LARGE;
  filter.create(header);
}
