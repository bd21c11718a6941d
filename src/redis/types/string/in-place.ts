/** Opens the string at a key, to read or change a part of it. A change does not touch the time to live. */
import type { Key } from '../../../common/ids.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { tooLarge } from '../../commands/errors.ts';
import { VALUE_BYTES_MAX } from '../../commands/limits.ts';
import type { Data } from '../../keyspace/data.ts';
import type { Draft } from '../../keyspace/draft.ts';
import { Refusal } from '../../keyspace/refusal.ts';
import { PlainString, type StringBytes, type WritableString } from './string-bytes.ts';

const TOO_LARGE = new Refusal(tooLarge);

/** @throws Refusal if there is something else. */
export function stringAt(name: Key, data: Data): StringBytes | undefined {
  const found = data.get(name);
  return found && new PlainString(found.value);
}

/**
 * Gives `edit` the string, filled with zeros up to `lengthMin`, and stores it if it has changed.
 * @throws Refusal if there is something else, or if no string can be so long.
 */
export function editString<Result>(
  name: Key,
  draft: Draft,
  lengthMin: number,
  edit: (string: WritableString) => Result,
): Result {
  const found = draft.get(name);
  if (lengthMin > VALUE_BYTES_MAX) throw TOO_LARGE;
  const string = new PlainString(found?.value ?? EMPTY, lengthMin);
  const result = edit(string);
  if (string.isChanged) draft.set(name, string.value, found?.expiresAt);
  return result;
}
