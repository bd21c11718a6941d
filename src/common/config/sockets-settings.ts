/** The setting for the sockets of clients, in both servers. */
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
