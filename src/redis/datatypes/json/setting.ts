/** The commands that put or remove whole values: `JSON.SET`, `MSET`, `MERGE`, `DEL` and `CLEAR`. */
import { jsonMeterOf, takeWritten } from './costs.ts';
import type { Meter } from '../../../common/memory/meter.ts';
import { type Key, key } from '../../../common/ids.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { syntaxError, wrongArity } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { argument } from '../../keyspace/data.ts';
import type { Write, WriteSet } from '../../keyspace/write-set.ts';
import { addition, changeEach, outermost, removals, replacement } from './changes.ts';
import { Document, documentAt, entryOfDocument, storeText } from './document/document.ts';
import * as nodes from './document/node.ts';
import { NOT_AT_ROOT, orRefuse, refusal } from './errors.ts';
import { type Location, locationsOf, nodesAt } from './locations.ts';
import { mergePatch } from './merge-patch.ts';
import { parsePath } from './path/parser.ts';
import { isStatic, type Path } from './path/path.ts';
import { checkNesting, existing, pathIn, type Target, targetIn, targetOf, valueIn } from './target.ts';
import type { Compact } from './text/compact.ts';
import { listed, member } from './text/joining.ts';

const notStatic = new Failure('Err wrong static path');
const outOfRange = new Failure('ERR array index out of range');
const WRONG_FORMAT = refusal('ERR wrong format');
const NO_BSON = refusal('ERR FORMAT BSON is not supported: send the value as JSON');
const WRONG_FLOAT_TYPE = refusal('ERR invalid FPHA type');

/** The maximum ratio of a parsed path's memory to the length of its text. */
const PARSED_PATH_FACTOR = 128;

type Condition = 'nx' | 'xx' | undefined;

interface Assignment {
  readonly name: Key;
  readonly path: Path;
  readonly value: Compact;
  readonly condition?: Condition;
}

/** Parses the three arguments `key path value`, starting at `index`. */
const assignmentAt = (args: readonly Buffer[], index: number, condition?: Condition): Assignment => ({
  name: key(argument(args, index)),
  value: valueIn(argument(args, index + 2)),
  path: orRefuse(parsePath(argument(args, index + 1))),
  condition,
});

/** The option `FPHA`, with which Redis 8.8 rounds numbers in arrays to save memory, is accepted but has no effect. */
export const set: Write = (args, writeSet) => {
  const parser = new ArgumentParser(args, 4);
  let condition: Condition;
  while (parser.hasMore) {
    if (parser.take('format', 1)) checkFormat(parser.text());
    else if (parser.take('fpha', 1)) checkFloatType(parser.text());
    else if (condition !== undefined) return syntaxError;
    else if ((condition = parser.takeOneOf(['nx', 'xx'])) === undefined) return syntaxError;
  }
  return assign(assignmentAt(args, 1, condition), writeSet, jsonMeterOf(writeSet));
};

function checkFormat(format: string): void {
  if (format !== 'JSON' && format !== 'STRING') throw format === 'BSON' ? NO_BSON : WRONG_FORMAT;
}

function checkFloatType(type: string): void {
  if (!/^(?:bf16|fp16|fp32|fp64)$/i.test(type)) throw WRONG_FLOAT_TYPE;
}

/**
 * As in RedisJSON, each path refers to the document as it was before the command. A match that has since been removed
 * is skipped.
 */
export const mset: Write = (args, writeSet) => {
  if (args.length % 3 !== 1) return wrongArity('json.mset');
  const meter = jsonMeterOf(writeSet);
  const names = new Set<Key>();
  const assignments = Array.from({ length: (args.length - 1) / 3 }, (_, index) => {
    meter.take(PARSED_PATH_FACTOR * argument(args, 2 + 3 * index).length);
    const assignment = assignmentAt(args, 1 + 3 * index);
    const locations = names.has(assignment.name)
      ? meter.briefly(() => locationsFor(assignment, writeSet, meter))
      : [];
    names.add(assignment.name);
    return { assignment, locations };
  });
  for (const { assignment, locations } of assignments) {
    const { writtenBytes } = writeSet;
    if (locations !== undefined) meter.briefly(() => assignAt(locations, assignment, writeSet, meter));
    takeWritten(meter, writeSet.writtenBytes - writtenBytes);
  }
  return OK;
};

/**
 * The locations that an assignment replaces. Empty if it sets the root or a new member, and undefined if the new
 * member's parent is missing.
 */
function locationsFor(
  { name, path }: Assignment,
  writeSet: WriteSet,
  meter: Meter,
): readonly Location[] | undefined {
  const document = path.steps.length > 0 ? documentAt(name, writeSet) : undefined;
  if (document === undefined) return [];
  const target = targetIn(document, path, meter);
  // Count a whole slab of Node's buffer pool: a small buffer that we retain keeps its slab alive, including any
  // document text that was loaded into the slab for this path.
  meter.lastingly(() => meter.take(0, Buffer.poolSize));
  if (target.matches.length > 0) return meter.lastingly(() => locationsOf(target.matches, meter));
  return orRefuse(placeForNew(target)) && [];
}

function assignAt(
  locations: readonly Location[],
  assignment: Assignment,
  writeSet: WriteSet,
  meter: Meter,
): Reply {
  const { name, path, value } = assignment;
  const document = locations.length > 0 ? documentAt(name, writeSet) : undefined;
  if (document === undefined) return orRefuse(assign(assignment, writeSet, meter));
  const matches = nodesAt(document.root, locations, meter).filter((node) => node !== undefined);
  return replaceAll({ document, path, matches, meter }, value, writeSet);
}

function assign({ name, path, value, condition }: Assignment, writeSet: WriteSet, meter: Meter): Reply {
  const found = entryOfDocument(name, writeSet);
  if (found === undefined && condition === 'xx') return undefined;
  if (path.steps.length === 0) {
    if (found !== undefined && condition === 'nx') return undefined;
    storeText(name, value.text, writeSet, found?.expiresAt);
    return OK;
  }
  if (found === undefined) throw NOT_AT_ROOT;
  const target = targetIn(new Document(name, found, writeSet), path, meter);
  if (condition !== 'nx' && target.matches.length > 0) return replaceAll(target, value, writeSet);
  return condition === 'xx' ? undefined : addMember(target, value, writeSet);
}

function replaceAll(target: Target, { text, nesting }: Compact, writeSet: WriteSet): Reply {
  const matches = outermost(target.matches);
  changeEach({ ...target, matches }, writeSet, {
    change(match) {
      checkNesting(match, nesting);
      return { splices: [replacement(match, text)], result: true };
    },
  });
  return OK;
}

interface NewPlace {
  readonly parent: nodes.Node;
  readonly names: readonly Buffer[];
}

/** Where a path would add a new member. Only its last name can be added, and only to an existing value. */
function placeForNew({ document, path, matches, meter }: Target): NewPlace | Failure | undefined {
  if (!isStatic(path)) return notStatic;
  if (matches.length > 0) return undefined;
  const last = path.steps.at(-1);
  if (last?.kind !== 'names') return outOfRange;
  const [parent] = targetIn(document, { ...path, steps: path.steps.slice(0, -1) }, meter).matches;
  return parent && { parent, names: last.names };
}

function addMember(target: Target, value: Compact, writeSet: WriteSet): Reply {
  const place = placeForNew(target);
  if (place === undefined || place instanceof Failure) return place;
  const { parent, names } = place;
  if (!nodes.isObject(parent)) return undefined;
  checkNesting(parent, 1 + value.nesting);
  const added = listed(names.map((name) => member(name, value.text)));
  target.document.change([addition(parent, added, !nodes.isEmpty(parent))], writeSet);
  return OK;
}

export const merge: Write = (args, writeSet) => {
  const parser = new ArgumentParser(args, 4);
  while (parser.take('format', 1)) checkFormat(parser.text());
  if (parser.hasMore) return syntaxError;
  const assignment = assignmentAt(args, 1);
  const { name, path, value } = assignment;
  const meter = jsonMeterOf(writeSet);
  const document = documentAt(name, writeSet);
  if (document === undefined) return assign(assignment, writeSet, meter);
  const target = targetIn(document, path, meter);
  if (target.matches.length === 0) return addMember(target, value, writeSet);
  const splicesFor = mergePatch(value.text, meter);
  changeEach(target, writeSet, {
    first: 'outer',
    change(match) {
      checkNesting(match, value.nesting);
      return { splices: splicesFor(match), result: true };
    },
  });
  return OK;
};

export const del: Write = (args, writeSet) => {
  const name = key(argument(args, 1));
  const found = entryOfDocument(name, writeSet);
  if (found === undefined) return 0;
  const path = orRefuse(pathIn(args[2]));
  if (path.steps.length === 0) return Number(writeSet.delete(name));
  const { document, matches } = targetIn(new Document(name, found, writeSet), path, jsonMeterOf(writeSet));
  const removed = outermost(matches);
  if (removed.length > 0) document.change(removals(removed), writeSet);
  return removed.length;
};

const CLEARED = { array: Buffer.from('[]'), object: Buffer.from('{}'), number: Buffer.from('0') };

const isFull = (match: nodes.Node): boolean =>
  nodes.isNumber(match)
    ? Number(nodes.digitsOf(match)) !== 0
    : nodes.isContainer(match) && !nodes.isEmpty(match);

function clearedTextOf(match: nodes.Node): Buffer {
  if (nodes.isNumber(match)) return CLEARED.number;
  return nodes.isArray(match) ? CLEARED.array : CLEARED.object;
}

export const clear: Write = (args, writeSet) => {
  const { document, matches } = existing(targetOf(args, writeSet));
  const splices = outermost(matches)
    .filter(isFull)
    .map((match) => replacement(match, clearedTextOf(match)));
  if (splices.length > 0) document.change(splices, writeSet);
  return splices.length;
};
