/** Joins an archiver's problems with its bucket into the single line that it reports to the cluster. */
import { TROUBLE_LENGTH_MAX } from '../common/message/archive.ts';

/**
 * Problems that do not fit are summarised as "and N more". The first problem is always shown, truncated if necessary.
 */
export function troubleLineOf(troubles: readonly string[]): string | undefined {
  for (let shown = troubles.length; shown > 0; shown -= 1) {
    const line = troubles.slice(0, shown).join('; ');
    const rest = shown < troubles.length ? `; and ${troubles.length - shown} more` : '';
    const room = TROUBLE_LENGTH_MAX - rest.length;
    if (line.length <= room || shown === 1) return line.slice(0, room) + rest;
  }
  return undefined;
}
