/** The limits of keys, values, commands, replies, transactions and scripts. */
import {
  BUSY_THRESHOLD_MS,
  SCRIPT_TIME_LIMIT_MS_MAX,
  scriptTimeLimitMsFor,
} from '../../../src/common/busy.ts';
import { key } from '../../../src/common/ids.ts';
import {
  COSTLY_BYTES_MAX,
  KEY_BYTES_MAX,
  STRING_BYTES_MAX,
  VALUE_BYTES_MAX,
  wholeBytesMax,
  WRITTEN_BYTES_MAX,
} from '../../../src/common/limits.ts';
import { scaledToAmpleMemory, scaledToMemory } from '../../../src/common/memory/limits.ts';
import { PATTERN_BYTES_MAX, WILD_PLACES_MAX } from '../../../src/redis/commands/pattern-limits.ts';
import { REPEATED_MAX } from '../../../src/redis/datatypes/random-choice.ts';
import { NAME_BYTES_MAX } from '../../../src/redis/datatypes/stream/layout.ts';
import { limitsForMemory, respLimits } from '../../../src/redis/frontend/connections/io/server.ts';
import { BYTES_MAX as SCRIPT_BYTES_MAX } from '../../../src/redis/frontend/scripting/script-memory.ts';
import {
  FUNCTIONS_MAX,
  LIBRARIES_BYTES_MAX,
  LIBRARIES_MAX,
} from '../../../src/redis/frontend/scripting/libraries.ts';
import { LOADED_BYTES_MAX } from '../../../src/redis/frontend/scripting/script-cache.ts';
import { BYTES_MAX as ASSEMBLED_BYTES_MAX } from '../../../src/redis/frontend/session/reply-assembly.ts';
import { watchedBytesMax, watchWeightOf } from '../../../src/redis/frontend/transactions/client-watches.ts';
import { TRANSACTION_LIMITS } from '../../../src/redis/frontend/transactions/transaction.ts';
import { ELEMENT_BYTES, replyBytesMax } from '../../../src/redis/keyspace/result-budget.ts';
import { LOG_BYTES_MAX } from '../../../src/redis/lua/libraries/redis-library.ts';
import { TEXT_BYTES_MAX } from '../../../src/redis/lua/script.ts';
import { REPLY_BYTES_MAX } from '../../../src/redis/resp/scanner.ts';
import { ROUND_MS_MAX } from '../../../src/slave/serving/conductor/calls.ts';
import { CACHED_BYTES_MAX } from '../../../src/slave/serving/writes/reply-cache-admission.ts';
import { count, ERROR, LIMIT, type Limits, seconds, size } from './table.ts';

const requestLimitsHere = (): typeof respLimits.request => ({ ...respLimits, ...limitsForMemory() }).request;

const argumentsOf = (command: string): string => size(COSTLY_BYTES_MAX.get(command) ?? NaN);

export const valueLimits: Limits = () => [
  ['A key', size(KEY_BYTES_MAX), LIMIT],
  ['A value, an element or a message', size(requestLimitsHere().argumentBytesMax), LIMIT],
  [
    'A string that grows by `APPEND`, `SETRANGE`, `SETBIT` or `BITFIELD`',
    size(STRING_BYTES_MAX),
    `${ERROR}; \`proto-max-bulk-len\` lowers the limit`,
  ],
  [
    'A string that is read whole, or a value in `RESTORE`',
    size(wholeBytesMax()),
    `${LIMIT}; read a string in parts with \`GETRANGE\``,
  ],
  ["The name of a stream's group, consumer or producer", size(NAME_BYTES_MAX), LIMIT],
];

export const commandLimits: Limits = () => [
  ['The arguments of a command', count(requestLimitsHere().argumentsMax), LIMIT],
  ['A command, with its framing', size(requestLimitsHere().commandBytesMax), LIMIT],
  ['What a command, transaction or script writes, with its keys', size(WRITTEN_BYTES_MAX), LIMIT],
  [
    'The arguments of `KEYS`, the scans, `CONFIG`, `COMMAND`, `INFO` and the like',
    argumentsOf('keys'),
    LIMIT,
  ],
  ['The arguments of `ACL SETUSER`', argumentsOf('acl|setuser'), LIMIT],
  ['A glob pattern', size(PATTERN_BYTES_MAX), LIMIT],
  [
    'The parts of a pattern that lie between two stars and contain `?` or a class, together',
    `${count(WILD_PLACES_MAX)} characters`,
    LIMIT,
  ],
];

export const replyLimits: Limits = () => [
  ['Any reply, with its framing', size(REPLY_BYTES_MAX), LIMIT],
  ['The reply to a destructive read, such as `LPOP`, `GETDEL` or a script', size(CACHED_BYTES_MAX), LIMIT],
  [
    'All [streamed replies](data-types.md#collections) that a server is gathering',
    size(scaledToMemory(ASSEMBLED_BYTES_MAX)),
    `${LIMIT}; read the collection in parts`,
  ],
  [
    `The elements or keys that another command collects, counting ${ELEMENT_BYTES} extra bytes for each`,
    size(replyBytesMax()),
    `${LIMIT}; use a scan or a range`,
  ],
  ['Random elements with a negative count', count(REPEATED_MAX), LIMIT],
];

export const scriptLimits: Limits = () => [
  [
    'The commands of a transaction',
    `${count(TRANSACTION_LIMITS.commands)} commands, ${size(scaledToMemory(TRANSACTION_LIMITS.bytes))}`,
    LIMIT,
  ],
  [
    `The keys that a connection watches, counting ${watchWeightOf(key(Buffer.alloc(0)))} extra bytes for each`,
    size(watchedBytesMax()),
    LIMIT,
  ],
  [
    'The CPU time of a script or transaction',
    seconds(scriptTimeLimitMsFor(BUSY_THRESHOLD_MS)),
    `it is [rolled back](scripts.md); \`--script-time-limit\` allows up to ${seconds(SCRIPT_TIME_LIMIT_MS_MAX)}`,
  ],
  ['The memory of a running script', size(scaledToMemory(SCRIPT_BYTES_MAX)), 'it fails, and is rolled back'],
  [
    'What all function libraries keep between calls',
    size(scaledToMemory(SCRIPT_BYTES_MAX)),
    'the largest is [loaded anew](scripts.md)',
  ],
  ['A line of `redis.log`', size(LOG_BYTES_MAX), 'it is cut'],
  ['The text of a script', size(TEXT_BYTES_MAX), ERROR],
  [
    'All scripts of `SCRIPT LOAD`',
    size(scaledToAmpleMemory(LOADED_BYTES_MAX)),
    'the least recently used are evicted, and get `NOSCRIPT`',
  ],
  [
    'All function libraries',
    `${count(LIBRARIES_MAX)} libraries, ${count(FUNCTIONS_MAX)} functions, ${size(LIBRARIES_BYTES_MAX)}`,
    ERROR,
  ],
];

export const crossPartitionLimits: Limits = () => [
  ['What it changes in each partition', size(VALUE_BYTES_MAX), LIMIT],
  ['Its reply, if it may write', size(VALUE_BYTES_MAX), LIMIT],
  ['Its time, including the waits for keys of other slaves', seconds(ROUND_MS_MAX), LIMIT],
];
