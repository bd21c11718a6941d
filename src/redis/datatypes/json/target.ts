/** Resolves the target of a JSON command: its document, its path, and the values that the path matches. */
import { jsonMeterOf, stepsFor } from './costs.ts';
import type { Meter } from '../../../common/memory/meter.ts';
import { key } from '../../../common/ids.ts';
import type { Failure, Reply } from '../../../common/reply.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { argument, type Data } from '../../keyspace/data.ts';
import { type Document, documentAt } from './document/document.ts';
import { depthOf, type Node } from './document/node.ts';
import { NO_KEY, NOT_AN_INTEGER, orRefuse, TOO_DEEP } from './errors.ts';
import { isLegacy, LEGACY_ROOT, parsePath } from './path/parser.ts';
import type { Path } from './path/path.ts';
import { select } from './path/selection.ts';
import { type Compact, compact, NESTING_MAX } from './text/compact.ts';

export interface Target {
  readonly document: Document;
  readonly path: Path;
  readonly matches: readonly Node[];
  readonly meter: Meter;
}

/** Parses an optional path argument. The default is the root in legacy syntax (`.`). */
export const pathIn = (arg: Buffer | undefined): Path | Failure =>
  arg === undefined ? LEGACY_ROOT : parsePath(arg);

export const isLegacyArg = (arg: Buffer | undefined): boolean => arg === undefined || isLegacy(arg);

/** @throws CommandError if the path takes too long. */
export const targetIn = (document: Document, path: Path, meter: Meter): Target => ({
  document,
  path,
  matches: select(document.root, path.steps, meter),
  meter,
});

/**
 * The target of a command whose first argument is the key. Returns undefined if the key does not exist.
 * @throws CommandError if the key holds another type, or if the path is invalid.
 */
export function targetOf(args: readonly Buffer[], data: Data, path = args[2]): Target | undefined {
  const document = documentAt(key(argument(args, 1)), data);
  return document && targetIn(document, orRefuse(pathIn(path)), jsonMeterOf(data));
}

/** @throws CommandError if the key does not exist. */
export function existing(target: Target | undefined): Target {
  if (target === undefined) throw NO_KEY;
  return target;
}

/**
 * Returns a list with the reply for each match. A legacy path gets only the reply for its first match, or `missing`.
 */
export function repliesFor(
  { path, matches, meter }: Target,
  replyFor: (match: Node) => Reply,
  missing: Reply,
): Reply {
  if (path.isLegacy) return matches[0] === undefined ? missing : replyFor(matches[0]);
  return matches.map((match) => {
    meter.spend(stepsFor(match.outline === undefined ? match.end - match.at : 0));
    return replyFor(match);
  });
}

/** @throws CommandError if the argument is not valid JSON. */
export const valueIn = (arg: Buffer): Compact => orRefuse(compact(arg));

/** @throws CommandError if a value with `nesting` levels would exceed the nesting limit at `place`. */
export function checkNesting(place: Node, nesting: number): void {
  if (nesting > 0 && depthOf(place) + nesting > NESTING_MAX) throw TOO_DEEP;
}

/** @throws CommandError if the argument is not an integer. */
export function indexIn(arg: Buffer): number {
  const index = integerOf(arg);
  if (index === undefined) throw NOT_AN_INTEGER;
  return Number(index);
}
