/** The command table rows for all sorted set commands. */
import type { Row } from '../row.ts';
import { sortedSetAdding } from './adding.ts';
import { sortedSetCombining } from './combining.ts';
import { sortedSetReading } from './reading.ts';
import { sortedSetRemoving } from './removing.ts';
import { sortedSetSelecting } from './selecting.ts';

export const sortedSetCommands: readonly Row[] = [
  ...sortedSetAdding,
  ...sortedSetRemoving,
  ...sortedSetReading,
  ...sortedSetSelecting,
  ...sortedSetCombining,
];
