/** All commands of Piazza. Each has a row in the file of its family. */
import { DATA_TYPES } from '../datatypes/table.ts';
import { blockingPops } from './blocking/pops.ts';
import { migrateRow } from './migrate/steps.ts';
import type { Row } from '../datatypes/row.ts';
import { cluster } from './rows/cluster.ts';
import { connection } from './rows/connection.ts';
import { pubsub } from './rows/pubsub.ts';
import { ring } from './rows/keyspace.ts';
import { discovery, server } from './rows/server.ts';
import { scripting } from './rows/scripting.ts';
import { transactions } from './rows/transactions.ts';
import { genericCommands } from './generic/commands.ts';
import { searchCommands } from '../search/rows.ts';

export const table: readonly Row[] = [
  ...DATA_TYPES.flatMap(({ commands }) => commands),
  ...searchCommands,
  ...blockingPops,
  ...genericCommands,
  migrateRow,
  ...transactions,
  ...pubsub,
  ...connection,
  ...server,
  ...ring,
  ...cluster,
  ...discovery,
  ...scripting,
];
