/** All commands of Piazza. Each has a row in the file of its family. */
import { blockingPops } from '../blocking/pops.ts';
import { migrateRow } from '../migrate/steps.ts';
import type { Row } from './row.ts';
import { cluster } from './rows/cluster.ts';
import { connection } from './rows/connection.ts';
import { pubsub } from './rows/pubsub.ts';
import { ring } from './rows/keyspace.ts';
import { discovery, server } from './rows/server.ts';
import { scripting } from './rows/scripting.ts';
import { transactions } from './rows/transactions.ts';
import { genericCommands } from '../types/generic/commands.ts';
import { geoCommands } from '../types/geo/commands.ts';
import { hashCommands } from '../types/hash/commands.ts';
import { hyperLogLogCommands } from '../types/hyperloglog/commands.ts';
import { jsonCommands } from '../types/json/commands.ts';
import { listCommands } from '../types/list/commands.ts';
import { setCommands } from '../types/set/commands.ts';
import { streamCommands } from '../types/stream/commands.ts';
import { stringCommands } from '../types/string/commands.ts';
import { sortedSetCommands } from '../types/zset/commands.ts';
import { searchCommands } from '../search/rows.ts';

export const table: readonly Row[] = [
  ...stringCommands,
  ...hashCommands,
  ...listCommands,
  ...setCommands,
  ...sortedSetCommands,
  ...streamCommands,
  ...geoCommands,
  ...hyperLogLogCommands,
  ...jsonCommands,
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
