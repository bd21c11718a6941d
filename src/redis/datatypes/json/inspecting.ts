/**
 * The commands that describe the values at a path, such as `JSON.TYPE` and `JSON.ARRLEN`. As in RedisJSON, almost every
 * command has its own way of reporting a missing key or path.
 */
import { jsonMeterOf } from './costs.ts';
import { key } from '../../../common/ids.ts';
import { Failure, PerProtocol, type Reply } from '../../../common/reply.ts';
import { wrongArity } from '../../resp/errors.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import { nearest } from './arrays.ts';
import { areEqual } from './comparison.ts';
import { documentAt } from './document/document.ts';
import * as nodes from './document/node.ts';
import type { Node } from './document/node.ts';
import { NO_KEY, NO_PATH, noPathOr, wrongValueType } from './errors.ts';
import { nameReply, respOf } from './expansion.ts';
import { lengthOfString } from './scalars.ts';
import {
  indexIn,
  isLegacyArg,
  pathIn,
  repliesFor,
  type Target,
  targetIn,
  targetOf,
  valueIn,
} from './target.ts';

const noKey = NO_KEY.failure;
const noPath = NO_PATH.failure;
const noArray = noPathOr('not an array').failure;
const noObject = noPathOr('not an object').failure;
const notAString = wrongValueType('string').failure;
const notAnArray = wrongValueType('array').failure;
const notAnObject = wrongValueType('object').failure;

/** A command's errors for when it finds nothing to inspect. An omitted error means a nil reply. */
interface Absences {
  /** The error for a missing key with a `$` path. With such a path, a match of the wrong kind always gives nil. */
  readonly key?: Failure;
  readonly legacyKey?: Failure;
  /** The error for a legacy path without a match. If omitted, a legacy path with a syntax error gives nil, too. */
  readonly legacyPath?: Failure;
  readonly legacyKind?: Failure;
}

/** Returns the reply for one match, or undefined if the match is of the wrong kind. */
type Inspect = (match: Node, target: Target) => Reply;

function inspect(args: readonly Buffer[], data: Data, absences: Absences, replyFor: Inspect): Reply {
  const isLegacy = isLegacyArg(args[2]);
  const document = documentAt(key(argument(args, 1)), data);
  if (document === undefined) return isLegacy ? absences.legacyKey : absences.key;
  const path = pathIn(args[2]);
  if (path instanceof Failure) return isLegacy && absences.legacyPath === undefined ? undefined : path;
  const target = targetIn(document, path, jsonMeterOf(data));
  const otherKind = isLegacy ? absences.legacyKind : undefined;
  return repliesFor(target, (match) => replyFor(match, target) ?? otherKind, absences.legacyPath);
}

export const type: Read = (args, data) => {
  const reply = inspect(args, data, {}, (match) => Buffer.from(nodes.typeOf(match)));
  return reply instanceof Failure ? reply : new PerProtocol(reply, [reply]);
};

export const strLen: Read = (args, data) =>
  inspect(args, data, { key: noKey, legacyPath: noPath, legacyKind: notAString }, (match) =>
    nodes.isString(match) ? lengthOfString(match) : undefined,
  );

export const arrLen: Read = (args, data) =>
  inspect(args, data, { key: noKey, legacyPath: noPath, legacyKind: noArray }, (match) =>
    nodes.isArray(match) ? nodes.countOf(match) : undefined,
  );

export const objLen: Read = (args, data) =>
  inspect(args, data, { key: noObject, legacyKind: notAnObject }, (match) =>
    nodes.isObject(match) ? nodes.countOf(match) : undefined,
  );

export const objKeys: Read = (args, data) => {
  const budget = new ResultBudget();
  return inspect(args, data, { key: noKey, legacyKind: noObject }, (match) => {
    if (!nodes.isObject(match)) return undefined;
    const names: Buffer[] = [];
    nodes.forEachChild(match, (member) => names.push(nameReply(member, budget)));
    return names;
  });
};

export const resp: Read = (args, data) => {
  const budget = new ResultBudget();
  return inspect(args, data, { legacyPath: noPath }, (match) => respOf(match, budget));
};

/** `key path value [start [stop]]`. The stop is not included, and 0 means the end. */
export const arrIndex: Read = (args, data) => {
  if (args.length > 6) return wrongArity('json.arrindex');
  const [start = 0, stop = 0] = args.slice(4).map(indexIn);
  const wanted = nodes.outlinedNodeOf(valueIn(argument(args, 3)).text);
  const absences = { key: noPath, legacyKey: noPath, legacyPath: noPath, legacyKind: notAnArray };
  return inspect(args, data, absences, (match, { meter }) => {
    if (!nodes.isArray(match)) return undefined;
    const count = nodes.countOf(match);
    const from = nearest(start, count);
    const to = stop > 0 ? stop : count + stop;
    const isIt = (element: Node): boolean =>
      element.index >= from && element.index < to && areEqual(element, wanted, 'by-type', meter);
    return nodes.findChild(match, isIt, nodes.between(from, to))?.index ?? -1;
  });
};

/** `MEMORY key [path]`: the length of the value's text in bytes. */
export const debug: Read = (args, data) => {
  const target = targetOf(args.slice(1), data);
  if (target === undefined) return isLegacyArg(args[3]) ? 0 : [];
  return repliesFor(target, ({ at, end }) => end - at, noPath);
};
