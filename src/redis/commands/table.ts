/** All commands of Piazza. Each has a row in the file of its family. */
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
import { geoCommands } from '../datatypes/geo/commands.ts';
import { hashCommands } from '../datatypes/hash/commands.ts';
import { hyperLogLogCommands } from '../datatypes/hyperloglog/commands.ts';
import { jsonCommands } from '../datatypes/json/commands.ts';
import { listCommands } from '../datatypes/list/commands.ts';
import { setCommands } from '../datatypes/set/commands.ts';
import { streamCommands } from '../datatypes/stream/commands.ts';
import { stringCommands } from '../datatypes/string/commands.ts';
import { sortedSetCommands } from '../datatypes/zset/commands.ts';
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
