/** The commands about scripts and functions. Scripts are run by the server that has the data (`scripting/interpreter.ts`). */
import type { Read, Write } from '../../keyspace/draft.ts';
import { command, read, type Row, write } from '../row.ts';

const run: Write = (args, draft) => draft.script(args);
const look: Read = (args, data) => data.script(args);

/**
 * A script may write, and what it answers may be all that is left of what it took away.
 * Whether it needs space shows in its calls.
 */
const writing = { takes: true, grows: false, shaped: true };

export const scripting: readonly Row[] = [
  write('eval', run, 'Run a script', {
    ...writing,
    remark:
      'an error that ends the script undoes it; all its keys must be in one partition, declared or not; it is undone after 5 s of processor time (`--script-time-limit`), and other clients wait for it instead of hearing `BUSY`; it can call commands on keys, those about all keys that `MULTI` takes, and `TIME`, `PUBLISH`, `SPUBLISH`, `PUBSUB`, `INFO`, `COMMAND`, `SLOWLOG`, `SELECT`, `PING`, `ECHO`. As in Valkey, `redis` is also called `server`',
  }),
  write('evalsha', run, 'Run a script that the server knows', writing),
  read('eval_ro', look, 'Run a script that only reads', { shaped: true }),
  read('evalsha_ro', look, 'Run a script that only reads, and that the server knows', { shaped: true }),
  write('fcall', run, 'Call a function', writing),
  read('fcall_ro', look, 'Call a function that only reads', { shaped: true }),
  command('server', 'script', 'Commands about scripts', {
    remark:
      '`LOAD` and `FLUSH` count at every server. No script can be killed: each ends by itself. A server forgets the oldest scripts if all take more than 64 MiB',
    subcommands: {
      exists: 'Which of these scripts are known',
      flush: 'Forget all scripts',
      kill: 'Always an error: no command arrives while a script runs',
      load: 'Make a script known',
    },
  }),
  command('server', 'function', 'Commands about functions', {
    remark:
      'a slave passes changes on to the coordination server. Cluster clients send them to every slave, so there it is no error if they are done already. All together have at most 1 MiB and 500 functions. None can be killed: each call ends by itself',
    subcommands: {
      delete: 'Remove a library',
      dump: 'All libraries in one string',
      flush: 'Remove all libraries',
      kill: 'Always an error: no command arrives while a function runs',
      list: 'The libraries with their functions',
      load: 'Add a library, or replace it',
      restore: 'Add the libraries of such a string',
      stats: 'How many libraries and functions there are',
    },
  }),
];
