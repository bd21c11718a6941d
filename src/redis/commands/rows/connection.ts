/** The commands about a client's own connection. */
import { command, type Row } from '../row.ts';

export const connection: readonly Row[] = [
  command('connection', 'ping', 'Answer PONG, or the given text'),
  command('connection', 'echo', 'Answer with the given text'),
  command('connection', 'hello', 'Choose the version of the protocol, and log in'),
  command('connection', 'quit', 'Hang up'),
  command('connection', 'reset', 'Begin anew, as if just connected'),
  command('connection', 'select', 'Choose a database for what follows', {
    remark: '16 databases, or as many as `--databases` says',
  }),
  command('connection', 'auth', 'Log in'),
  command('connection', 'client', 'Commands about connections', {
    remark:
      '`PAUSE` affects only this server, and never holds an `UNPAUSE`. `TRACKING` covers every key at the gateway, and at a slave the keys read there; `NOLOOP` has no effect ([client-side caching](#client-side-caching)). `NO-EVICT` has no effect: there is no eviction',
    subcommands: {
      id: 'The number of this connection',
      getname: 'The name that this connection was given',
      setname: 'Give this connection a name',
      setinfo: 'Set information specific to the client or connection',
      list: 'All connections, one a line',
      info: 'Returns information about the current client connection',
      kill: 'Hang up on clients',
      pause: 'Suspend commands processing',
      unpause: 'Let clients go on that were paused',
      unblock: 'Let a client go that waits for an element',
      tracking: 'Hear when keys change that this client has read, or no longer',
      trackinginfo: 'What this connection has asked to hear about its cache',
      getredir: 'The connection that hears instead of this one',
      caching: 'Whether the keys of the next command are to be watched',
      'no-evict': 'Protect this connection from being closed when memory is short',
      reply: 'Whether this connection wants any answers',
    },
  }),
  command('connection', 'readonly', 'Read from copies over this connection, too'),
  command('connection', 'readwrite', 'Read only from owners over this connection again'),
  command('connection', 'asking', 'Sent by cluster clients before they repeat a command elsewhere'),
];
