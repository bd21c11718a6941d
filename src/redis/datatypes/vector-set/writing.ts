/** The commands that change a vector set. They check their arguments in the order in which Redis does. */
import { fault } from '../../../common/fault.ts';
import { draw } from '../../../common/memory/drawing.ts';
import { Failure, OK } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { joined } from '../../../common/util/slices.ts';
import { argument } from '../../keyspace/data.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { booleanReply } from '../../resp/booleans.ts';
import { wrongArity } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { rowsOf } from '../sorted-rows.ts';
import {
  attributesIn,
  decodeHeader,
  hasLargeProjection,
  type Header,
  HEADER_KEY,
  isMemberKey,
  LINKS,
  nameIn,
  type Quantization,
  vectorBytesOf,
} from './layout.ts';
import { projected } from './projection.ts';
import {
  invalidVector,
  otherDimensions,
  otherInputDimensions,
  takeEf,
  takeNumbers,
} from './vector-argument.ts';
import { vectorSetAt } from './vector-set.ts';
import { encodeVector } from './vectors.ts';

const invalidLinks = new Failure('ERR invalid M');
const invalidOption = new Failure('ERR invalid option after element');
const otherQuantization = new Failure('ERR asked quantization mismatch with existing vector set');
const otherLinks = new Failure('ERR asked M value mismatch with existing vector set');
const notProjected = new Failure('ERR cannot add projection to existing set without projection');
const badRow = new Failure('ERR Bad data format');
const largeProjection = fault(
  'LIMIT',
  'the dimensions before and after REDUCE, multiplied, are at most 16,777,216: reduce to fewer',
);

interface Options {
  readonly quantization: Quantization;
  readonly links: number;
  readonly attributes: Buffer | undefined;
}

interface Addition {
  /** The header of the set that the command would create. */
  readonly header: Header;
  readonly numbers: Float32Array;
  readonly name: Buffer;
  readonly attributes: Buffer | undefined;
}

/** `VADD key [REDUCE dimensions] vector name [option …]` */
export const add: Write = (args, writeSet) => {
  const addition = additionOf(args);
  if (addition instanceof Failure) return addition;
  const { header, numbers, name } = addition;
  const set = vectorSetAt(args, writeSet);
  const refusal = set.exists ? mismatchOf(addition, set.header) : undefined;
  if (refusal !== undefined) return refusal;
  if (hasLargeProjection(header)) return largeProjection;
  if (!set.exists) set.create(header);
  const before = set.get(name);
  const vector = encodeVector(header, header.inputDimensions > 0 ? projected(header, numbers) : numbers);
  set.put(name, valueOf(vector, addition.attributes ?? (before && attributesIn(header, before))), before);
  return booleanReply(before === undefined);
};

function valueOf(vector: Buffer, attributes: Buffer = EMPTY): Buffer {
  draw(attributes.length);
  return joined([vector, attributes]);
}

function additionOf(args: readonly Buffer[]): Addition | Failure {
  const parser = new ArgumentParser(args, 2);
  const reduced = parser.take('reduce', 2) ? parser.atLeast(1, invalidVector) : 0;
  const numbers = takeNumbers(parser);
  if (numbers === undefined || reduced > numbers.length) return invalidVector;
  if (!parser.hasMore) return wrongArity('VADD');
  const name = parser.bytes();
  const options = optionsOf(parser);
  if (options instanceof Failure) return options;
  const { quantization, links, attributes } = options;
  const inputDimensions = reduced > 0 ? numbers.length : 0;
  const header = { quantization, links, dimensions: reduced || numbers.length, inputDimensions };
  return { header, numbers, name, attributes };
}

function optionsOf(parser: ArgumentParser): Options | Failure {
  let quantization: Quantization = 'int8';
  let links: number = LINKS.usual;
  let attributes: Buffer | undefined;
  while (parser.hasMore) {
    if (parser.take('noquant')) quantization = 'f32';
    else if (parser.take('q8')) quantization = 'int8';
    else if (parser.take('bin')) quantization = 'bin';
    else if (parser.take('setattr', 1)) attributes = parser.bytes();
    else if (parser.take('ef', 1)) takeEf(parser);
    else if (parser.take('m', 1)) links = parser.atLeast(LINKS.least, invalidLinks);
    else if (!parser.take('cas')) parser.fail(invalidOption);
    if (links > LINKS.most) parser.fail(invalidLinks);
  }
  return parser.finish({ quantization, links, attributes });
}

/** Every VADD must repeat the options with which its set was created. */
function mismatchOf({ header: asked, numbers: { length } }: Addition, header: Header): Failure | undefined {
  if (asked.quantization !== header.quantization) return otherQuantization;
  if (asked.links !== header.links) return otherLinks;
  if (header.inputDimensions === 0) {
    if (length !== header.dimensions) return otherDimensions(length, header);
    return asked.inputDimensions > 0 ? notProjected : undefined;
  }
  if (asked.inputDimensions === 0 || asked.dimensions !== header.dimensions)
    return otherDimensions(length, header);
  return length === header.inputDimensions ? undefined : otherInputDimensions(length, header);
}

export const remove: Write = (args, writeSet) =>
  booleanReply(vectorSetAt(args, writeSet).delete(argument(args, 2)));

/** Empty attributes remove those that the member has. */
export const setAttributes: Write = (args, writeSet) => {
  const set = vectorSetAt(args, writeSet);
  const name = argument(args, 2);
  const before = set.get(name);
  if (before !== undefined)
    set.put(name, valueOf(before.subarray(0, vectorBytesOf(set.header)), argument(args, 3)), before);
  return booleanReply(before !== undefined);
};

/**
 * `V._RESTORE key row value …`: adds stored members (`layout.ts`) to a set, after its header if it is new.
 * `piazza-client` uses the command for sets that are too large for RESTORE. VADD cannot serve, since it would quantize
 * and project the vectors a second time.
 */
export const restore: Write = (args, writeSet) => {
  if (args.length % 2 > 0) return wrongArity('v._restore');
  const set = vectorSetAt(args, writeSet);
  const isNew = !set.exists;
  if (isNew && !argument(args, 2).equals(HEADER_KEY)) return badRow;
  const header = isNew ? decodeHeader(argument(args, 3)) : set.header;
  if (header === undefined) return badRow;
  const members = rowsOf({ texts: args.slice(isNew ? 4 : 2), scores: [] });
  if (!members.every(([key, value]) => isMemberKey(key) && value.length >= vectorBytesOf(header)))
    return badRow;
  if (isNew) set.create(header);
  for (const [key, value] of members) {
    draw(value.length);
    set.put(nameIn(key), value, set.get(nameIn(key)));
  }
  return OK;
};
