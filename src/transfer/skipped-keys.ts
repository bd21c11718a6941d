/** The keys that `--skip` leaves out. Patterns are those of KEYS, and are compared byte by byte. */
import { matchesExactly } from '../redis/commands/glob.ts';

/** `key` has one character for each byte. */
export type IsSkipped = (key: string) => boolean;

export function skipping(patterns: readonly string[]): IsSkipped {
  const inBytes = patterns.map((pattern) => Buffer.from(pattern).toString('latin1'));
  return inBytes.length === 0 ? () => false : (key) => inBytes.some((one) => matchesExactly(one, key));
}
