/** Says how a key differs between this cluster (`here`) and the other side (`there`). */
import { counted } from '../../common/text/amounts.ts';
import { libraryNameIn } from '../../redis/frontend/scripting/libraries.ts';
import { jsonType } from '../../redis/datatypes/json/type.ts';
import type { Digest } from './digest.ts';

/**
 * The tolerance for expiry times. Redis 6.2 reports only relative TTLs, and a partition's clock may be a little ahead.
 */
const TOLERANCE_MS = 1_000;

/** The digests of one key on both sides. A digest is undefined if that side lacks the key. */
export interface Pair {
  readonly here: Digest | undefined;
  readonly there: Digest | undefined;
}

/**
 * Before 7.0, Redis replicates relative TTLs. So keys live longer here, by the replication lag at the time of their
 * write.
 */
export const sendsDurations = (version: string): boolean => Number.parseInt(version, 10) < 7;

/** Returns undefined if both sides are equal. With `mayLiveLonger`, a later expiry time `here` is no difference. */
export function differenceOf({ here, there }: Pair, mayLiveLonger = false): string | undefined {
  if (here === undefined) return there === undefined ? undefined : 'only there';
  if (there === undefined) return 'only here';
  if (here.type !== there.type) return `type: ${here.type} here, ${there.type} there`;
  return (
    valueDifference(here, there) ??
    streamDifference(here, there) ??
    (here.links === there.links ? undefined : 'other compaction rules') ??
    timeDifference(here, there, mayLiveLonger)
  );
}

/** Whether neither side has changed between two readings. */
export const isUnchanged = (before: Pair, after: Pair): boolean =>
  differenceOf({ here: before.here, there: after.here }) === undefined &&
  differenceOf({ here: before.there, there: after.there }) === undefined;

function valueDifference(here: Digest, there: Digest): string | undefined {
  if (here.size === there.size && here.elements === there.elements) return undefined;
  if (here.type === 'string' || here.type === jsonType.name) return 'another value';
  if (here.size === there.size) return `other elements in this ${here.type}`;
  return `${counted(here.size, 'element', 'elements')} here, ${there.size} there`;
}

function streamDifference(here: Digest, there: Digest): string | undefined {
  if (here.lastId !== there.lastId) return 'another last id';
  if (here.groups !== there.groups) return 'other groups, or groups at other ids';
  return here.pending === there.pending ? undefined : 'other pending ids';
}

function timeDifference(here: Digest, there: Digest, mayLiveLonger: boolean): string | undefined {
  const livesLonger = (here.expiresAtMs ?? -Infinity) > (there.expiresAtMs ?? Infinity);
  if (!areNear(here.expiresAtMs, there.expiresAtMs) && !(mayLiveLonger && livesLonger))
    return `expires ${timeText(here.expiresAtMs)} here, ${timeText(there.expiresAtMs)} there`;
  const ours = here.keptTimes;
  const theirs = there.keptTimes;
  const areAllNear =
    ours !== undefined &&
    ours.size === theirs?.size &&
    [...ours].every(([field, time]) => areNear(time, theirs.get(field)));
  return here.times === there.times || areAllNear ? undefined : 'other expiry times of fields';
}

const areNear = (one: number | undefined, other: number | undefined): boolean =>
  one === undefined || other === undefined ? one === other : Math.abs(one - other) < TOLERANCE_MS;

/** Shows an expiry time in Unix milliseconds, like PEXPIRETIME. */
const timeText = (ms: number | undefined): string => (ms === undefined ? 'never' : `at ${ms}`);

/** One line for each function library that differs. `here` and `there` are the source code of each side's libraries. */
export function libraryDifferences(here: readonly string[], there: readonly string[]): readonly string[] {
  const byName = (texts: readonly string[]): ReadonlyMap<string, string> =>
    new Map(texts.map((text) => [nameOf(text), text]));
  const ours = byName(here);
  const theirs = byName(there);
  return [...new Set([...ours.keys(), ...theirs.keys()])]
    .filter((name) => ours.get(name) !== theirs.get(name))
    .map((name) => {
      const how = ours.has(name) ? (theirs.has(name) ? 'another text' : 'only here') : 'only there';
      return `function library ${name}: ${how}`;
    });
}

/** The library's name. It is safe to print, since a valid name has only letters, digits and underscores. */
function nameOf(text: string): string {
  const name = libraryNameIn(text);
  return typeof name === 'string' ? name : '(of another engine)';
}
