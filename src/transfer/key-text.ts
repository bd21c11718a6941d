/** Formats a key for a message: quoted and escaped, and followed by its database if that is not 0. */
import { type Key, keyBytes } from '../common/ids.ts';
import { quoted } from '../common/text/quoted.ts';

/** Longer names are shortened in the middle, since similar names often differ at the end. */
const SHOWN_BYTES_MAX = 200;

export function keyText(database: number, key: Key): string {
  const bytes = keyBytes(key);
  const half = SHOWN_BYTES_MAX / 2;
  const name =
    bytes.length <= SHOWN_BYTES_MAX
      ? quoted(bytes)
      : `${quoted(bytes.subarray(0, half))}…${quoted(bytes.subarray(-half))}`;
  return database === 0 ? name : `${name} in database ${database}`;
}
