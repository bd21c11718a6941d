/** The setting that selects the socket implementation for client connections, shared by all server programs. */
import type { Settings } from './setting.ts';

export const socketsSettings = {
  sockets: {
    kind: 'choice',
    option: 'sockets',
    group: 'Advanced',
    choices: ['auto', 'net'],
    preset: 'auto',
    what: "socket layer for clients: the fastest on this machine, or Node's own",
    why: 'On Linux, epoll takes less CPU time. `multiplexing_api` in INFO shows which is in use.',
  },
} as const satisfies Settings;
