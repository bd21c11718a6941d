/** The one line in which an archiver tells the cluster all that is wrong with its bucket. */
import { TROUBLE_LENGTH_MAX } from '../common/message/archive.ts';

/** The last troubles are only counted if they do not fit. The first trouble is always shown, cut if need be. */
export function troubleLineOf(troubles: readonly string[]): string | undefined {
  for (let shown = troubles.length; shown > 0; shown -= 1) {
    const line = troubles.slice(0, shown).join('; ');
    const rest = shown < troubles.length ? `; and ${troubles.length - shown} more` : '';
    const room = TROUBLE_LENGTH_MAX - rest.length;
    if (line.length <= room || shown === 1) return line.slice(0, room) + rest;
  }
  return undefined;
}
