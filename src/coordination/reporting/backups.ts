/** When the last backup finished. Only operators need that, and it is shown once it is durable. */
import { backupChange } from '../journal.ts';
import type { State } from '../state.ts';

export function noteBackup(state: State): undefined {
  const at = Math.floor(state.wall);
  state.changes.push(backupChange(at));
  state.continuations.push(() => void (state.lastBackupAt = at));
  return undefined;
}
