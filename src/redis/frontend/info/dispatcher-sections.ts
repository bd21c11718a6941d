/** What INFO says about the clients, scripts and settings of a dispatcher. */
import type { PauseState } from '../../../common/message/usage.ts';
import type { PubSub } from '../pubsub/pubsub.ts';
import type { Subscribers } from '../pubsub/subscribers.ts';
import type { DatasetState } from '../session/dataset-state.ts';
import type { Session, SessionDeps } from '../session/session.ts';
import { type InfoField, type InfoSection, versionSection } from './info.ts';
import { withHuman } from './memory-fields.ts';
import { moduleFieldsOf } from '../session/modules.ts';

const DENIALS = [
  ['auth', 'acl_access_denied_auth'],
  ['command', 'acl_access_denied_cmd'],
  ['key', 'acl_access_denied_key'],
  ['channel', 'acl_access_denied_channel'],
  ['database', 'acl_access_denied_db'],
] as const;

type Described = SessionDeps & {
  readonly dataset: DatasetState;
  readonly subscribers: Subscribers;
  readonly pubsub: PubSub;
};

export const dispatcherSections = (dispatcher: Described): readonly InfoSection[] => [
  versionSection(dispatcher.settings.redisVersion),
  ['Server', [['availability_zone', dispatcher.settings.zone]]],
  ['Clients', clientCounts(dispatcher)],
  ['Persistence', [['loading', Number(dispatcher.dataset.isLoading)], ...(dispatcher.saving?.info ?? [])]],
  ['Modules', moduleFieldsOf(dispatcher)],
  ...dispatcher.subscribers.info(),
  ...(dispatcher.otherReports === undefined ? [] : [subscriptionsAtAll(dispatcher.pubsub)]),
  ...dispatcher.stats.info(),
  ...dispatcher.hotKeys.sections,
  ...furtherSections(dispatcher, [...dispatcher.sessions()]),
];

const clientCounts = (dispatcher: Described): readonly InfoField[] => [
  ['connected_clients', [...dispatcher.sessions()].length],
  ['blocked_clients', dispatcher.blocked.size + dispatcher.pause.waiting.size],
  ...dispatcher.blocked.keyCounts,
  ['tracking_clients', dispatcher.tracking.trackingClients.size],
];

/** A channel counts once, although it may have subscribers at several machines. */
const subscriptionsAtAll = (pubsub: PubSub): InfoSection => [
  'Stats',
  [
    ['pubsub_channels', pubsub.sizeOf('channel')],
    ['pubsub_patterns', pubsub.sizeOf('pattern')],
    ['pubsubshard_channels', pubsub.sizeOf('shard')],
  ],
];

function furtherSections(dispatcher: SessionDeps, sessions: readonly Session[]): readonly InfoSection[] {
  const { settings, scripts, libraries, accounts } = dispatcher;
  const largest = (bytesOf: (one: Session) => number): number =>
    sessions.reduce((most, one) => Math.max(most, bytesOf(one)), 0);
  const watched = sessions.map((one) => dispatcher.standingOf(one).watched);
  return [
    [
      'Server',
      [
        ['process_supervised', settings.shownOf('supervised') || 'no'],
        ['config_file', settings.filePath.replaceAll(/[\r\n]/g, ' ')],
        ['hz', settings.shownOf('hz')],
        ['configured_hz', settings.shownOf('hz')],
      ],
    ],
    [
      'Clients',
      [
        ['client_recent_max_input_buffer', largest((one) => one.inputBytes)],
        ['client_recent_max_output_buffer', largest((one) => one.outputBytes)],
        ['pubsub_clients', sessions.filter((one) => one.subscriptions > 0).length],
        ['watching_clients', watched.filter((count) => count > 0).length],
        ['total_watched_keys', watched.reduce((sum, count) => sum + count, 0)],
        ...pauseFields(dispatcher.pause.state),
      ],
    ],
    [
      'Memory',
      [
        ['mem_clients_normal', sessions.reduce((sum, one) => sum + one.inputBytes + one.outputBytes, 0)],
        ...scriptFields(
          scripts.bytes,
          libraries.texts.reduce((sum, { length }) => sum + length, 0),
        ),
        ['number_of_cached_scripts', scripts.size],
        ['number_of_functions', libraries.functionCount],
        ['number_of_libraries', libraries.all.size],
      ],
    ],
    [
      'Replication',
      [...replicationIds(dispatcher.clusterId), ['repl_backlog_size', settings.shownOf('repl-backlog-size')]],
    ],
    [
      'Stats',
      [
        ['evicted_scripts', scripts.evicted],
        ...DENIALS.map(([reason, field]) => [field, accounts.log.counts.get(reason) ?? 0] as const),
      ],
    ],
  ];
}

const REPLICATION_ID_DIGITS = 40;

/** All servers of a cluster have one history of writes, which a failover continues. So its id is that of the cluster. */
const replicationIds = (clusterId = ''): readonly InfoField[] => [
  ['master_replid', clusterId.padEnd(REPLICATION_ID_DIGITS, '0')],
  ['master_replid2', ''.padEnd(REPLICATION_ID_DIGITS, '0')],
];

const pauseFields = ({ leftMs, isForAll }: PauseState): readonly InfoField[] => [
  ['paused_reason', leftMs > 0 ? 'client_pause' : 'none'],
  ['paused_actions', leftMs === 0 ? 'none' : isForAll ? 'all' : 'write'],
  ['paused_timeout_milliseconds', leftMs],
];

/**
 * Our Lua has no heap of its own, and keeps only code between scripts. That memory is estimated from the length of the
 * source.
 */
const scriptFields = (ofScripts: number, ofFunctions: number): readonly InfoField[] => [
  ...withHuman('used_memory_lua', ofScripts),
  ['used_memory_vm_eval', ofScripts],
  ['used_memory_scripts_eval', ofScripts],
  ['used_memory_vm_functions', ofFunctions],
  ...withHuman('used_memory_vm_total', ofScripts + ofFunctions),
  ['used_memory_functions', ofFunctions],
  ...withHuman('used_memory_scripts', ofScripts + ofFunctions),
];
