/** What INFO says about the clients, scripts and settings of a dispatcher. */
import type { Session, SessionDeps } from '../session.ts';
import type { InfoSection } from './info.ts';

const DENIALS = [
  ['auth', 'acl_access_denied_auth'],
  ['command', 'acl_access_denied_cmd'],
  ['key', 'acl_access_denied_key'],
  ['channel', 'acl_access_denied_channel'],
] as const;

export function dispatcherSections(
  dispatcher: Pick<SessionDeps, 'settings' | 'scripts' | 'libraries' | 'accounts'>,
  sessions: readonly Session[],
): readonly InfoSection[] {
  const { settings, scripts, libraries, accounts } = dispatcher;
  const largest = (bytesOf: (one: Session) => number): number =>
    sessions.reduce((most, one) => Math.max(most, bytesOf(one)), 0);
  return [
    [
      'Server',
      [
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
      ],
    ],
    [
      'Memory',
      [
        ['mem_clients_normal', sessions.reduce((sum, one) => sum + one.inputBytes + one.outputBytes, 0)],
        ['used_memory_scripts', scripts.bytes],
        ['number_of_cached_scripts', scripts.size],
        ['number_of_functions', libraries.functionCount],
        ['number_of_libraries', libraries.all.size],
      ],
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
