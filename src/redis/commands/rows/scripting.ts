/** The commands about scripts and functions. Scripts are run by the server that has the data (`scripting/interpreter.ts`). */
import type { Write } from '../../keyspace/write-set.ts';
import type { Read } from '../../keyspace/data.ts';
import { command, read, type Row, write } from '../row.ts';

const run: Write = (args, writeSet) => writeSet.script(args);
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
      'an error that aborts the script rolls it back, as does exceeding `--script-time-limit` (5 s of CPU time); other clients wait instead of getting `BUSY`. All its keys, declared or not, must be in one partition. It can call commands on keys, the whole-keyspace commands that `MULTI` allows, and `TIME`, `PUBLISH`, `SPUBLISH`, `PUBSUB`, `INFO`, `COMMAND`, `SLOWLOG`, `SELECT`, `PING`, `ECHO`. As in Valkey, `server` is an alias of `redis`',
  }),
  write('evalsha', run, 'Run a cached script by its SHA1 digest', writing),
  read('eval_ro', look, 'Run a read-only script', { shaped: true }),
  read('evalsha_ro', look, 'Run a cached read-only script by its SHA1 digest', { shaped: true }),
  write('fcall', run, 'Call a function', writing),
  read('fcall_ro', look, 'Call a read-only function', { shaped: true }),
  command('server', 'script', 'Commands about scripts', {
    remark:
      '`LOAD` and `FLUSH` apply to every server. `KILL` has no effect: scripts time out. A server evicts its oldest scripts above 64 MiB',
    subcommands: {
      debug: 'Only NO: there is no debugger',
      exists: 'Which of these scripts are in the script cache',
      flush: 'Empty the script cache',
      kill: 'Always an error: no command arrives while a script runs',
      load: 'Load a script into the script cache',
      show: 'The text of a cached script',
    },
  }),
  command('server', 'function', 'Commands about functions', {
    remark:
      'slaves forward changes to the coordination server, and accept repeats, because cluster clients send them to every slave. At most 500 functions and 1 MiB in all. `KILL` has no effect: calls time out',
    subcommands: {
      delete: 'Remove a library',
      dump: 'Serialize all function libraries',
      flush: 'Remove all libraries',
      kill: 'Always an error: no command arrives while a function runs',
      list: 'The libraries with their functions',
      load: 'Add a library, or replace it',
      restore: 'Restore function libraries from a FUNCTION DUMP payload',
      stats: 'How many libraries and functions there are',
    },
  }),
];
