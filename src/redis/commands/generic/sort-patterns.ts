/**
 * Looks up the BY and GET patterns of SORT. The element replaces the first star of the pattern:
 *
 *     weight_*        the string at that key
 *     user_*->name    the field `name` of the hash at that key
 *     #               the element itself
 *
 * A pattern finds nothing if it has no star, or if the key holds another type.
 */
import { Hash, valueOfField } from '../../datatypes/hash/hash.ts';
import { withTimes } from '../../datatypes/hash/timed-hash.ts';
import { hasTimes } from '../../keyspace/record.ts';
import type { Key } from '../../../common/ids.ts';
import type { Data } from '../../keyspace/data.ts';
import { nameOf } from '../../keyspace/elements.ts';
import { isOfType } from '../../keyspace/entry.ts';
import { isLarge } from '../../keyspace/pages/large.ts';
import { stringIn } from '../../keyspace/strings/paged-string.ts';

/** @throws CommandError if the key is in another partition. */
export type Search = (element: Buffer, data: Data) => Buffer | undefined;

const ARROW = '->';

export function searchFor(pattern: Buffer): Search {
  if (pattern.equals(ITSELF)) return itself;
  const star = pattern.indexOf('*');
  if (star === -1) return () => undefined;
  const arrow = pattern.indexOf(ARROW, star);
  const fieldStart = arrow + ARROW.length;
  // An arrow at the very end of the pattern is part of the key.
  const hasField = arrow !== -1 && fieldStart < pattern.length;
  const before = nameOf(pattern.subarray(0, star));
  const behind = nameOf(pattern.subarray(star + 1, hasField ? arrow : undefined));
  const valueOf = hasField ? fieldAt(pattern.subarray(fieldStart)) : stringAt;
  // The cast is safe: like a key, the string has one character for each byte.
  return (element, data) => valueOf(`${before}${nameOf(element)}${behind}` as Key, data);
}

const ITSELF = Buffer.from('#');

export const itself: Search = (element) => element;

type Look = (name: Key, data: Data) => Buffer | undefined;

const stringAt: Look = (name, data) => stringIn(data.beside(name), data);

const fieldAt =
  (field: Buffer): Look =>
  (name, data) => {
    const found = data.beside(name);
    if (found === undefined || !isOfType(found, Hash.type)) return undefined;
    if (!isLarge(found.value) && !hasTimes(found.value)) return valueOfField(found.value, field);
    return withTimes(data.open(name, Hash), data).get(field);
  };
