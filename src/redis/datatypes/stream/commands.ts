/** The commands on streams. */
import type { Row } from '../row.ts';
import { claimingCommands } from './claiming.ts';
import { deletingCommands } from './deleting.ts';
import { entryCommands } from './entries.ts';
import { groupCommands } from './group-commands.ts';
import { infoCommands } from './info.ts';
import { nackingCommands } from './nacking.ts';
import { pendingCommands } from './pending.ts';
import { producerCommands } from './producer-commands.ts';
import { readingCommands } from './reading.ts';
import { restoringCommands } from './restoring.ts';

export const streamCommands: readonly Row[] = [
  ...entryCommands,
  ...deletingCommands,
  ...readingCommands,
  ...groupCommands,
  ...pendingCommands,
  ...claimingCommands,
  ...nackingCommands,
  ...producerCommands,
  ...infoCommands,
  ...restoringCommands,
];
