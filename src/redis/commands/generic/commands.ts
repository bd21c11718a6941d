/** The command table rows for commands that work on keys of any type. */
import type { Row } from '../../datatypes/row.ts';
import { dumps } from './dumps.ts';
import { expiry } from '../../datatypes/expiry.ts';
import { keys } from './keys.ts';
import { moving } from './moving.ts';
import { objectCommands } from './object.ts';
import { sorting } from './sorting.ts';

export const genericCommands: readonly Row[] = [
  ...keys,
  ...expiry,
  ...moving,
  ...dumps,
  ...objectCommands,
  ...sorting,
];
