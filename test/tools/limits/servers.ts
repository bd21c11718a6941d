/** The limits of connections, users, memory and the cluster. */
import { coordinationSettings } from '../../../src/common/config/coordination-settings.ts';
import { serverSettings } from '../../../src/common/config/server-settings.ts';
import { scaledToMemory, shareOfMemory } from '../../../src/common/memory/limits.ts';
import { RULES_MAX } from '../../../src/redis/acl/rule-count.ts';
import { limitsForMemory, respLimits } from '../../../src/redis/frontend/connections/io/server.ts';
import { BYTES_MAX as TRACKED_BYTES_MAX } from '../../../src/redis/frontend/tracking/tracked-keys.ts';
import { TRACKED_MAX } from '../../../src/redis/settings/tuning.ts';
import { storageLimits } from '../../../src/storage/limits.ts';
import { SHARES } from './shares.ts';
import { count, ERROR, LIMIT, type Limits, size } from './table.ts';

export const connectionLimits: Limits = () => {
  const limits = { ...respLimits, ...limitsForMemory() };
  return [
    [
      'The connections of a server',
      count(limits.connectionsMax),
      'new ones are refused; `maxclients` changes the limit, and a low `ulimit -n` lowers it',
    ],
    [
      'The unfinished commands, open transactions and subscriptions of all clients',
      size(limits.processGatheredBytesMax),
      'the client with the most is disconnected',
    ],
    [
      'The unread replies of all clients',
      size(limits.processUnreadBytesMax),
      'the clients with the most are disconnected',
    ],
    [
      'The unread messages of a subscriber',
      size(limits.pushedBytesMax),
      'it is disconnected; `client-output-buffer-limit` changes the limit',
    ],
    [
      "A machine's table for client-side caching",
      `${count(TRACKED_MAX)} keys, ${size(scaledToMemory(TRACKED_BYTES_MAX))}`,
      'the oldest keys are invalidated; `tracking-table-max-keys` changes the number',
    ],
    ['The ACL rules of a user, counting each database in `db=`', count(RULES_MAX), ERROR],
    ['The memory of all users', size(shareOfMemory() / SHARES.users.divisor), LIMIT],
  ];
};

export const memoryLimits: Limits = ({ heapBytes, usable }) => [
  [
    "A server's heap and buffers",
    size(usable.bytes),
    `large commands get ${LIMIT}; the limit grows with the memory`,
  ],
  [
    "The part of Node's heap that may be in use",
    `${Math.round((100 * usable.heapBytes) / heapBytes)} %`,
    `large commands get ${LIMIT}`,
  ],
  [
    'The [key index](deploying.md#memory)',
    size(storageLimits().indexBytesMax),
    'it is dropped, and [less damage is detected](guarantees.md#damaged-data)',
  ],
];

export function clusterRows(): readonly (readonly string[])[] {
  const { databases, partitions, replicas } = coordinationSettings;
  return [
    ['number of', 'at most', 'option'],
    ['databases', count(databases.max), `\`--databases\`, by default ${databases.preset}`],
    [
      'partitions',
      count(partitions.max),
      `\`--partitions\`, by default ${serverSettings.partitions.shownPreset} at \`piazza-server\` and ${partitions.shownPreset} at \`coordination-server\`; fixed when the cluster is created`,
    ],
    ['replicas of a key', count(replicas.max), '`--replicas`; `coordination-server` also takes `all`'],
  ];
}
