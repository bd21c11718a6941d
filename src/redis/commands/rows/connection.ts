/** The commands about a client's own connection. */
import { command, type Row } from '../../datatypes/row.ts';

export const connection: readonly Row[] = [
  command('connection', 'ping', 'Answer PONG, or the given text'),
  command('connection', 'echo', 'Answer with the given text'),
  command('connection', 'hello', 'Choose the protocol version, and authenticate'),
  command('connection', 'quit', 'Close the connection'),
  command('connection', 'reset', 'Reset the connection to its initial state'),
  command('connection', 'select', 'Select the database of this connection', {
    remark: '16 databases, or as many as `--databases` says',
  }),
  command('connection', 'auth', 'Authenticate the connection'),
  command('connection', 'client', 'Commands about connections', {
    remark:
      'at a gateway, covers [all servers](clients.md#clients-of-several-machines). `PAUSE` never holds an `UNPAUSE`. See [client-side caching](caching.md#client-side-caching)',
    subcommands: {
      id: 'The client ID of this connection',
      getname: 'The name that this connection was given',
      setname: 'Give this connection a name',
      setinfo: 'Set information specific to the client or connection',
      list: 'List the client connections',
      info: 'Returns information about the current client connection',
      kill: 'Close client connections',
      pause: 'Suspend commands processing',
      unpause: 'Resume paused clients',
      unblock: 'Unblock a client that is in a blocking command',
      tracking: 'Enable or disable key tracking for client-side caching',
      trackinginfo: 'The client-side caching settings of this connection',
      getredir: 'The client ID that invalidation messages are redirected to',
      caching: 'Whether the keys of the next command are tracked',
      'no-evict': 'Protect this connection from client eviction',
      'no-touch': 'Let the commands of this connection not count as uses of keys',
      capa: 'Announce capabilities of the client',
      reply: 'Turn replies on or off for this connection',
    },
  }),
  command('connection', 'readonly', 'Allow reads from replicas on this connection'),
  command('connection', 'readwrite', 'Disallow reads from replicas on this connection'),
  command('connection', 'asking', 'Sent by cluster clients after an ASK redirect'),
];
