/** VSIM and VLINKS, the commands that search a vector set. */
import { key } from '../../../common/ids.ts';
import { Double, Failure, Pairs, PerProtocol, type Reply } from '../../../common/reply.ts';
import { flat } from '../../../common/util/add-to.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import { wrongArity } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { doubleOf } from '../../resp/parse/double.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { similarityOf } from './distances.ts';
import { filterOf } from './filter/evaluation.ts';
import { parseFilter, type Program } from './filter/parser.ts';
import { attributesIn } from './layout.ts';
import { nearestByHints } from './hinted.ts';
import { nearestIn, type Neighbour } from './nearest.ts';
import { projected } from './projection.ts';
import {
  invalidVector,
  otherDimensions,
  otherInputDimensions,
  takeEf,
  takeNumbers,
} from './vector-argument.ts';
import { type VectorSet, vectorSetAt } from './vector-set.ts';
import { decodeVector, encodeVector } from './vectors.ts';

const noSuchMember = new Failure('ERR element not found in set');
const invalidCount = new Failure('ERR invalid COUNT');
const invalidEpsilon = new Failure('ERR invalid EPSILON');
const invalidFilterEf = new Failure('ERR invalid FILTER-EF');
const invalidOption = new Failure('ERR syntax error in VSIM command');

const USUAL_COUNT = 10;

interface Options {
  withScores: boolean;
  withAttributes: boolean;
  count: number;
  distanceMax: number;
  filter: Program | undefined;
  effort: number;
  isExact: boolean;
}

/** `VSIM key ELE name | vector [option …]` */
export const similar: Read = (args, data) => {
  const set = vectorSetAt(args, data);
  if (!set.exists) return [];
  const parser = new ArgumentParser(args, 2);
  const numbers = parser.take('ele', 1) ? numbersOfMember(set, parser.bytes()) : givenNumbers(set, parser);
  if (numbers instanceof Failure) return numbers;
  const options = optionsOf(parser);
  if (options instanceof Failure) return options;
  const { count, distanceMax, filter, effort, isExact } = options;
  const passes = filter && filterOf(filter, data.timer());
  const search = { query: encodeVector(set.header, numbers), count, distanceMax, passes };
  const found = isExact
    ? undefined
    : nearestByHints(key(argument(args, 1)), data, set, { ...search, effort });
  return replyOf(set, found ?? nearestIn(set, search), options);
};

function numbersOfMember(set: VectorSet, name: Buffer): Float32Array | Failure {
  const value = set.get(name);
  return value === undefined ? noSuchMember : decodeVector(set.header, value);
}

/** A set with REDUCE also takes a vector that is reduced already. */
function givenNumbers({ header }: VectorSet, parser: ArgumentParser): Float32Array | Failure {
  const numbers = takeNumbers(parser);
  if (numbers === undefined) return invalidVector;
  const { length } = numbers;
  if (length === header.dimensions) return numbers;
  if (header.inputDimensions === 0) return otherDimensions(length, header);
  return length === header.inputDimensions
    ? projected(header, numbers)
    : otherInputDimensions(length, header);
}

function optionsOf(parser: ArgumentParser): Options | Failure {
  const options: Options = {
    withScores: false,
    withAttributes: false,
    count: USUAL_COUNT,
    distanceMax: Infinity,
    filter: undefined,
    effort: 0,
    isExact: false,
  };
  while (parser.hasMore) {
    if (parser.take('withscores')) options.withScores = true;
    else if (parser.take('withattribs')) options.withAttributes = true;
    else if (parser.take('count', 1)) options.count = parser.atLeast(1, invalidCount);
    else if (parser.take('epsilon', 1)) options.distanceMax = 2 * takeEpsilon(parser);
    else if (parser.take('filter', 1)) options.filter = parser.check(parseFilter(parser.bytes()));
    else takeTuning(parser, options);
  }
  return parser.finish(options);
}

function takeEpsilon(parser: ArgumentParser): number {
  const epsilon = doubleOf(parser.bytes()) ?? 0;
  if (epsilon <= 0) parser.fail(invalidEpsilon);
  return Math.fround(epsilon);
}

/** FILTER-EF and NOTHREAD are checked, and have no effect. */
function takeTuning(parser: ArgumentParser, options: Options): void {
  if (parser.take('ef', 1)) options.effort = takeEf(parser);
  else if (parser.take('truth')) options.isExact = true;
  else if (parser.take('filter-ef', 1)) parser.atLeast(1, invalidFilterEf);
  else if (!parser.take('nothread')) parser.fail(invalidOption);
}

function replyOf(
  set: VectorSet,
  found: readonly Neighbour[],
  { withScores, withAttributes }: Options,
): Reply {
  if (!withScores && !withAttributes) return found.map(({ name }) => name);
  const budget = new ResultBudget(found.length);
  const attributesOf = (name: Buffer): Reply => {
    const value = set.get(name);
    budget.add(name.length + (value?.length ?? 0));
    return value && attributesIn(set.header, value);
  };
  const rows = found.map(({ name, distance }) => {
    const score = new Double(similarityOf(distance));
    return [name, score, withAttributes ? attributesOf(name) : undefined] as const;
  });
  if (withScores && withAttributes)
    return new PerProtocol(flat<Reply>(rows), new Pairs(rows.map(([name, ...both]) => [name, both])));
  return new Pairs(rows.map(([name, score, attributes]) => [name, withScores ? score : attributes]));
}

/** `VLINKS key name [WITHSCORES]`. The reply is one layer, with the M nearest members. */
export const links: Read = (args, data) => {
  const withScores = args.length === 4 && isKeyword(argument(args, 3), 'withscores');
  if (args.length > 3 && !withScores) return wrongArity('VLINKS');
  const set = vectorSetAt(args, data);
  const own = argument(args, 2);
  const query = set.get(own);
  if (query === undefined) return undefined;
  const count = set.header.links;
  const search = { query, count: count + 1, distanceMax: Infinity, passes: undefined };
  const found = nearestByHints(key(argument(args, 1)), data, set, { ...search, effort: 0 });
  const others = (found ?? nearestIn(set, search)).filter(({ name }) => !name.equals(own)).slice(0, count);
  if (!withScores) return [others.map(({ name }) => name)];
  return [
    new Pairs(others.map(({ name, distance }) => [name, new Double(Math.fround(similarityOf(distance)))])),
  ];
};
