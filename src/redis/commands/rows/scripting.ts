/** The commands about scripts and functions. Scripts are run by the server that has the data (`scripting/interpreter.ts`). */
import type { Write } from '../../keyspace/write-set.ts';
import type { Read } from '../../keyspace/data.ts';
import { command, read, type Row, write } from '../../datatypes/row.ts';

const run: Write = (args, writeSet) => writeSet.script(args);
const look: Read = (args, data) => data.script(args);

/**
 * The flags of scripts that may write. `takes`: the reply may be the only copy of data that the script removed, so it
 * is cached for retries. `grows` is false, because the need for space is checked for each command that the script
 * calls.
 */
const writing = { takes: true, grows: false, shaped: true };

export const scripting: readonly Row[] = [
  write('eval', run, 'Run a script', {
    ...writing,
    remark: 'see [scripts](scripts.md)',
  }),
  write('evalsha', run, 'Run a cached script by its SHA1 digest', writing),
  read('eval_ro', look, 'Run a read-only script', { shaped: true }),
  read('evalsha_ro', look, 'Run a cached read-only script by its SHA1 digest', { shaped: true }),
  write('fcall', run, 'Call a function', writing),
  read('fcall_ro', look, 'Call a read-only function', { shaped: true }),
  command('server', 'script', 'Commands about scripts', {
    remark:
      '`LOAD` and `FLUSH` apply to every server. Scripts have [limits](limits.md#transactions-and-scripts)',
    subcommands: {
      debug: 'Only NO: there is no debugger',
      exists: 'Which of these scripts are in the script cache',
      flush: 'Empty the script cache',
      kill: 'End a script that has run for long, and undo it',
      load: 'Load a script into the script cache',
      show: 'The text of a cached script',
    },
  }),
  command('server', 'function', 'Commands about functions', {
    remark:
      'in a ring, slaves accept repeated changes, because cluster clients send them to every slave. Libraries have [limits](limits.md#transactions-and-scripts)',
    subcommands: {
      delete: 'Remove a library',
      dump: 'Serialize all function libraries',
      flush: 'Remove all libraries',
      kill: 'End a function that has run for long, and undo it',
      list: 'The libraries with their functions',
      load: 'Add a library, or replace it',
      restore: 'Restore function libraries from a FUNCTION DUMP payload',
      stats: 'The running function, and the number of libraries and functions',
    },
  }),
];
