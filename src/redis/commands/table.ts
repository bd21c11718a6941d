/** All commands of Piazza. Each has a row in the file of its family. */
import { bits } from '../types/string/bits.ts';
import { commonSubsequence } from '../types/string/common-subsequence.ts';
import { counters } from '../types/string/counters.ts';
import { dumps } from '../types/generic/dumps.ts';
import { expiry } from '../types/generic/expiry.ts';
import { hashReading } from '../types/hash/reading.ts';
import { hashWriting } from '../types/hash/writing.ts';
import { keys } from '../types/generic/keys.ts';
import { listReading } from '../types/list/reading.ts';
import { listTaking } from '../types/list/taking.ts';
import { listWriting } from '../types/list/writing.ts';
import { looking } from '../types/generic/object.ts';
import { moving } from '../types/generic/moving.ts';
import { setCombining } from '../types/set/combining.ts';
import { setReading } from '../types/set/reading.ts';
import { setWriting } from '../types/set/writing.ts';
import { sortedSetAdding } from '../types/zset/adding.ts';
import { sortedSetCombining } from '../types/zset/combining.ts';
import { sortedSetReading } from '../types/zset/reading.ts';
import { sortedSetRemoving } from '../types/zset/removing.ts';
import { sortedSetSelecting } from '../types/zset/selecting.ts';
import { sorting } from '../types/generic/sorting.ts';
import { strings } from '../types/string/strings.ts';
import { values } from '../types/string/values.ts';
import { blockingPops } from '../blocking/pops.ts';
import type { Row } from './row.ts';
import { cluster } from './rows/cluster.ts';
import { connection } from './rows/connection.ts';
import { pubsub } from './rows/pubsub.ts';
import { ring } from './rows/keyspace.ts';
import { discovery, server } from './rows/server.ts';
import { scripting } from './rows/scripting.ts';
import { transactions } from './rows/transactions.ts';

export const table: readonly Row[] = [
  ...values,
  ...strings,
  ...counters,
  commonSubsequence,
  ...bits,
  ...hashWriting,
  ...hashReading,
  ...listWriting,
  ...listTaking,
  ...listReading,
  ...setWriting,
  ...setReading,
  ...setCombining,
  ...sortedSetAdding,
  ...sortedSetRemoving,
  ...sortedSetReading,
  ...sortedSetSelecting,
  ...sortedSetCombining,
  ...blockingPops,
  ...keys,
  ...expiry,
  ...moving,
  ...dumps,
  ...looking,
  ...sorting,
  ...transactions,
  ...pubsub,
  ...connection,
  ...server,
  ...ring,
  ...cluster,
  ...discovery,
  ...scripting,
];
