/** The commands that read a vector set without a search. */
import { Double, Failure, NO_LIST, type Reply, Simple } from '../../../common/reply.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { booleanReply } from '../../resp/booleans.ts';
import { wrongArity } from '../../resp/errors.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { fieldsReply } from '../module-commands.ts';
import { chosenFrom, oneOf } from '../random-choice.ts';
import { attributesIn, componentsIn, type Header, normIn, rangeIn } from './layout.ts';
import { vectorSetAt } from './vector-set.ts';
import { decodeVector } from './vectors.ts';

const noSuchKey = new Failure('ERR key does not exist');
const invalidOption = new Failure('ERR invalid option');
const invalidRandomCount = new Failure('ERR COUNT value is not an integer');
const invalidCount = new Failure('ERR invalid COUNT value');
const invalidStart = new Failure('ERR invalid start range format');
const invalidEnd = new Failure('ERR invalid end range format');
const swappedEnds = new Failure("ERR '-' can only be used as first argument, '+' only as second");

export const card: Read = (args, data) => vectorSetAt(args, data).memberCount;

export const dim: Read = (args, data) => {
  const set = vectorSetAt(args, data);
  return set.exists ? set.header.dimensions : noSuchKey;
};

export const isMember: Read = (args, data) => booleanReply(vectorSetAt(args, data).has(argument(args, 2)));

export const getAttributes: Read = (args, data) => {
  const set = vectorSetAt(args, data);
  const value = set.get(argument(args, 2));
  return value && attributesIn(set.header, value);
};

/** `VEMB key name [RAW]` */
export const embedding: Read = (args, data) => {
  if (!args.slice(3).every((option) => isKeyword(option, 'raw'))) return invalidOption;
  const set = vectorSetAt(args, data);
  const value = set.get(argument(args, 2));
  if (value === undefined) return undefined;
  if (args.length > 3) return rawReply(set.header, value);
  return Array.from(decodeVector(set.header, value), (number) => new Double(number));
};

function rawReply(header: Header, value: Buffer): Reply {
  const common = [new Simple(header.quantization), componentsIn(header, value), new Double(normIn(value))];
  return header.quantization === 'int8' ? [...common, new Double(rangeIn(value))] : common;
}

/** The fields about Redis' graph describe a graph of one layer. */
export const info: Read = (args, data) => {
  const set = vectorSetAt(args, data);
  if (!set.exists) return NO_LIST;
  const { quantization, links, dimensions, inputDimensions } = set.header;
  return fieldsReply([
    ['quant-type', new Simple(quantization)],
    ['hnsw-m', links],
    ['vector-dim', dimensions],
    ['projection-input-dim', inputDimensions],
    ['size', set.memberCount],
    ['max-level', 0],
    ['attributes-count', set.attributesCount],
    ['vset-uid', 0],
    ['hnsw-max-node-uid', set.memberCount],
  ]);
};

/** `VRANDMEMBER key [count]` */
export const randomMember: Read = (args, data) => {
  if (args.length > 3) return wrongArity('VRANDMEMBER');
  if (args.length === 2) {
    const { names } = vectorSetAt(args, data);
    return names.length === 0 ? undefined : oneOf(names, data.random);
  }
  const wanted = integerOf(argument(args, 2));
  if (wanted === undefined) return invalidRandomCount;
  return wanted === 0 ? [] : chosenFrom(vectorSetAt(args, data).names, Number(wanted), data.random);
};

interface Bound {
  readonly sign: string;
  readonly name: Buffer;
}

/** A bound is `-`, `+`, or a name that is not empty after `[` or `(`. */
function boundOf(arg: Buffer): Bound | undefined {
  const sign = arg.toString('latin1', 0, 1);
  const signs = arg.length === 1 ? ['-', '+'] : ['[', '('];
  return signs.includes(sign) ? { sign, name: arg.subarray(1) } : undefined;
}

function boundsOf(args: readonly Buffer[]): readonly [start: Bound, end: Bound] | Failure {
  const start = boundOf(argument(args, 2));
  const end = boundOf(argument(args, 3));
  if (start === undefined) return invalidStart;
  if (end === undefined) return invalidEnd;
  return start.sign === '+' || end.sign === '-' ? swappedEnds : [start, end];
}

/** `VRANGE key start end [count]`. A negative count is no limit. */
export const range: Read = (args, data) => {
  if (args.length > 5) return wrongArity('VRANGE');
  const count = args.length === 5 ? integerOf(argument(args, 4)) : -1;
  if (count === undefined) return invalidCount;
  const bounds = boundsOf(args);
  if (bounds instanceof Failure) return bounds;
  const set = vectorSetAt(args, data);
  if (!set.exists) return [];
  const [start, end] = bounds;
  const from = start.sign === '(' ? set.placeBehind(start.name) : set.placeOf(start.name);
  const behind = end.sign === '(' ? set.placeOf(end.name) : set.placeBehind(end.name);
  const to = end.sign === '+' ? set.memberCount : behind;
  return set.names.slice(from, count < 0 ? to : Math.min(to, from + Number(count)));
};
